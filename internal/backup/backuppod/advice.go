package backuppod

import (
	"cmp"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

type adviceByReason = map[backupformat.Reason][]advice.Advice

// These tables have the advice for a failure that names none. SetS3Credentials stands for the credentials of any store.
var (
	defaultAdvice = adviceByReason{
		backupformat.BadCredentials: {advice.SetS3Credentials}, backupformat.NoIdentity: {advice.GrantCloudIdentity, advice.SetS3Credentials},
		backupformat.AccessDenied: {advice.GrantStoreAccess, advice.SetS3Credentials}, // Some stores have no other answer to a wrong key.
		backupformat.StoreRefused: {advice.CheckStoreServer}, backupformat.DeletionRefused: {advice.AllowStoreDeletion},
		backupformat.WrongBucket: {advice.CorrectStoreURL, advice.CreateBucket}, backupformat.BadLocation: {advice.CorrectStoreSetting},
		backupformat.Unreachable: {advice.SetStoreEndpoint, advice.CheckStoreNetwork}, backupformat.ProxyDenied: {advice.AllowStoreInProxy},
		backupformat.UntrustedCertificate: {advice.TrustStoreCA}, backupformat.ColdStorage: {advice.RehydrateObject},
		backupformat.StoreFull: {advice.FreeStoreSpace}, backupformat.ReadOnly: {advice.CheckStoreServer},
		backupformat.BadKey: {advice.CorrectStoreKeys}, backupformat.WrongKey: {advice.AddAgeIdentity},
		backupformat.Damaged: {advice.AuditStore}, backupformat.BrokenManifest: {advice.AuditStore}, backupformat.NotTrusted: {advice.AuditStore},
		backupformat.UnknownFormat: {advice.UpgradeForNewerFormat}, backupformat.DiskFailed: {advice.FreeJobDisk},
		backupformat.NoMember: {advice.ShowStatus, advice.AllowEgress}, backupformat.ArchiveRefused: {advice.ShowStatus},
		backupformat.NoQuorum: {advice.ShowStatus, advice.SaveOneMember}, backupformat.KeysDiffer: {advice.ShowStatus, advice.SaveOneMember},
		backupformat.SourceRefused: {advice.CorrectSourceSecret}, backupformat.DifferentClusters: {advice.ListVotersOfSource},
		backupformat.UnsupportedEtcd: {advice.UpgradeSourceEtcd}, backupformat.EncryptionNotChosen: {advice.EncryptStore, advice.AllowUnencrypted},
	}
	volumeAdvice = adviceByReason{
		backupformat.AccessDenied: {advice.GrantVolumeAccess}, backupformat.WrongBucket: {advice.CheckStoreServer},
		backupformat.StoreFull: {advice.ExpandStoreVolume, advice.FreeStoreSpace},
	}
	externalAdvice = adviceByReason{
		backupformat.NoMember: {advice.CheckSourceEtcd},
		backupformat.NoQuorum: {advice.CheckSourceEtcd, advice.SaveOneMember}, backupformat.KeysDiffer: {advice.SaveOneMember},
	}
)

// nameableAdvice is all that a result may name.
var nameableAdvice = []advice.Advice{
	advice.SetS3Credentials, advice.SetStoreEndpoint, advice.SetStoreRegion, advice.SetStoreEncryption, advice.CorrectStoreSetting,
	advice.GrantStoreAccess, advice.AllowStoreDeletion, advice.CheckStoreServer, advice.CheckStoreNetwork, advice.TrustStoreCA, advice.AuditStore,
	advice.AddAgeIdentity, advice.TrustRotatedKey, advice.AllowUnprotected, advice.UseKeylessStore, advice.UsePlainSnapshot,
	advice.CorrectStoreURL, advice.ListBackups, advice.ChooseArchivedMoment, advice.BackUpTimeline, advice.CorrectExclude, advice.ExcludeFromRestore,
	advice.SelectOwnInstead, advice.UseMovedCluster, advice.SelectMovedCluster,
	advice.SelectOwnNewest, advice.ChangeVersion, advice.ExpandVolumes, advice.RepairNewVolume,
	advice.SetSourceUser, advice.ListVotersOfSource, advice.SetVerifyWith, advice.DisarmSourceAlarm, advice.EndOtherMove,
	advice.CheckBackupImage, advice.SynchronizeClocks, advice.RaiseJobMemory, advice.RaiseJobStorage, advice.FixInjectedContainer, advice.InspectJob,
	advice.RestoreArchivedHistory, advice.KeepPresentHistory, advice.RestoreOtherHistory, advice.BootstrapArchivedHistory, advice.BootstrapOtherHistory,
}

// Advisor builds the advice for a Job from NewJob. A pod is not trusted with a command, so only Histories and Choice come from its result.
type Advisor struct {
	Job *batchv1.Job
	// StoreName is the name of the Job's EtcdBackupStore, or empty if that is unknown.
	StoreName string
	// ReadSecret, unless it is nil, returns the store's Secret or nil. Only the names of its keys become part of an advice.
	ReadSecret func(name string) *corev1.Secret
	// Histories and Choice are those fields of the result, or nil. Their values only select data in the store, which the Job does anyway.
	Histories *backupformat.Point
	Choice    *backupformat.Choice
}

// Advise returns the advice for the reason and the names that the Job has reported. An unknown name gets none.
func (a Advisor) Advise(reason backupformat.Reason, names []string) []advice.Advice {
	var m message.Message
	request := RequestOf(a.Job)
	// The names replace the advice for the reason, except for those that only avoid the cause by selecting other data.
	if !slices.ContainsFunc(names, func(name string) bool {
		return name != advice.ExcludeFromRestore.Name && name != advice.ChooseArchivedMoment.Name
	}) {
		switch m.Advice = defaultAdvice[reason]; {
		case MountedPVCName(a.Job) != "" && volumeAdvice[reason] != nil:
			m.Advice = volumeAdvice[reason]
		case request.Source.SecretName != "" && externalAdvice[reason] != nil:
			m.Advice = externalAdvice[reason]
		}
	}
	for _, name := range names {
		m = m.Advise(advice.Lookup(name).If(slices.Contains(nameableAdvice, advice.Lookup(name))))
	}
	var filled message.Message
	for _, entry := range m.Advice {
		filled = filled.Advise(a.complete(entry, request)...)
	}
	return filled.Advice
}

// complete returns what to advise for an entry. A saved copy of the keys comes first, because only that has a command.
func (a Advisor) complete(entry advice.Advice, r backupformat.Request) []advice.Advice {
	encryption, signing := findSecret(a.Job, encryptionVolume), findSecret(a.Job, signingVolume)
	switch {
	case entry == advice.TrustRotatedKey && signing != "":
		return []advice.Advice{advice.AddFormerIdentities.With("keys", signing)}
	case entry == advice.AddAgeIdentity && encryption != "":
		return []advice.Advice{advice.AddFormerIdentities.With("keys", encryption), a.Fill(entry)}
	default:
		return []advice.Advice{a.Fill(a.adapt(entry, r))}
	}
}

// adapt returns the variant of an entry that fits the Job's store and owner.
func (a Advisor) adapt(entry advice.Advice, r backupformat.Request) advice.Advice {
	isBootstrap := a.ownerKind() == v1alpha1.KindEtcdCluster
	switch entry {
	case advice.ExcludeFromRestore:
		return cmp.Or(advice.ExcludeAtBootstrap.If(isBootstrap), entry)
	case advice.SelectMovedCluster:
		return cmp.Or(advice.RecoverMovedCluster.If(isBootstrap), entry)
	case advice.CorrectStoreURL: // A PVC can be read without an EtcdBackupStore.
		return entry.If(a.StoreName != "" || MountedPVCName(a.Job) == "")
	case advice.SetS3Credentials, advice.SetStoreEndpoint, advice.TrustStoreCA, advice.SetStoreEncryption:
		if SecretName(a.Job) == "" {
			return advice.AddStoreSecret.If(MountedPVCName(a.Job) == "")
		}
	}
	if scheme, _, _ := strings.Cut(r.Store.URL, ":"); entry == advice.SetS3Credentials {
		return cmp.Or(advice.SetGCSCredentials.If(scheme == "gs"), advice.SetAzureCredentials.If(scheme == "azblob"), entry)
	}
	return entry
}

// Fill completes an entry of the catalog with the values of the Job.
func (a Advisor) Fill(entry advice.Advice) advice.Advice {
	r, field := RequestOf(a.Job), "spec.job"
	switch kind := a.ownerKind(); {
	case kind == v1alpha1.KindEtcdBackup && entry == advice.CorrectJobTemplate: // Its decider knows whether a schedule has the settings.
		return advice.Advice{}
	case kind == v1alpha1.KindEtcdBackupSchedule:
		field = "spec.template.job"
	case kind == v1alpha1.KindEtcdCluster:
		field = "spec.bootstrap.job"
	}
	secret := &corev1.Secret{}
	if a.ReadSecret != nil && (entry == advice.SetS3Credentials || entry == advice.SetAzureCredentials || entry == advice.SetStoreEndpoint) {
		secret = cmp.Or(a.ReadSecret(SecretName(a.Job)), secret)
	}
	end, backup := "TIME", "BACKUP" // An empty value would leave its field out.
	if a.Histories != nil {
		end, backup = backupformat.FormatMoment(a.Histories.Time), a.Histories.OtherHistory
	}
	entries, movedNamespace, movedCluster := a.readChoice()
	entry = entry.With("time", end, "backup", backup, "entries", strings.Join(entries, ", "), "newNamespace", movedNamespace, "newCluster", movedCluster,
		"job", a.Job.Name, "kind", a.ownerKind(), "field", field, "store", a.StoreName, "secret", SecretName(a.Job), "pvc", MountedPVCName(a.Job),
		"source", r.Source.SecretName, "exclude", strings.Join(slices.Concat(r.Selection.Exclude, entries), ", "), // A patch replaces the whole list.
		"idKey", cmp.Or(findKey(secret, "access-key-id"), "access-key-id"), "secretKey", cmp.Or(findKey(secret, "secret-access-key"), "secret-access-key"),
		"tokenKey", findKey(secret, "session-token"), "endpointKey", cmp.Or(findKey(secret, "endpoint"), "endpoint"),
		"azureKey", cmp.Or(findKey(secret, "account-key"), findKey(secret, "sas-token"), "account-key"))
	if entry.IsLastResort { // A Job names one only when it has given up.
		return entry.Proven()
	}
	return entry
}

// readChoice returns the values of Choice. The Job of an earlier release reports none, and gets placeholders.
func (a Advisor) readChoice() (entries []string, movedNamespace, movedCluster string) {
	const maxEntries = 64 // the limit of the schema
	entries, movedNamespace, movedCluster = []string{"ENTRY"}, "NEW_NAMESPACE", "NEW_CLUSTER"
	choice := cmp.Or(a.Choice, &backupformat.Choice{})

	hasOnlyWords := !slices.ContainsFunc(choice.Exclude, func(entry string) bool { return !advice.IsPlainWord(entry) })
	if hasOnlyWords && len(choice.Exclude) > 0 && len(choice.Exclude) <= maxEntries {
		entries = choice.Exclude
	}
	if namespace, cluster, _ := strings.Cut(choice.MovedTo, "/"); advice.IsPlainWord(namespace) && advice.IsPlainWord(cluster) {
		movedNamespace, movedCluster = namespace, cluster
	}
	return entries, movedNamespace, movedCluster
}

// ownerKind returns the kind whose spec has the Job's settings. A Job of the plugin has those of its store.
func (a Advisor) ownerKind() string {
	return cmp.Or(metav1.GetControllerOf(a.Job), &metav1.OwnerReference{Kind: v1alpha1.KindEtcdBackupStore}).Kind
}

// findKey returns the name under which the Secret has a key, or "". A second name with another value would make the Secret invalid.
func findKey(secret *corev1.Secret, key string) (found string) {
	for name, value := range secret.Data {
		if len(value) > 0 && (name == key || backupformat.KeyAliases[name] == key) {
			found = max(found, name)
		}
	}
	return found
}

// SecretName returns the name of the Secret with the credentials of a Job's store, or "".
func SecretName(job *batchv1.Job) string { return findSecret(job, credentialsVolume) }

// findSecret returns the name of the Secret in a volume of a Job, or "".
func findSecret(job *batchv1.Job, volume string) string {
	for _, v := range job.Spec.Template.Spec.Volumes {
		if v.Name == volume && v.Secret != nil {
			return v.Secret.SecretName
		}
	}
	return ""
}
