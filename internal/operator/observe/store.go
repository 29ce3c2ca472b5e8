package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// defaultServiceAccount is the ServiceAccount of pods that do not name one.
const defaultServiceAccount = "default"

func newStoreProblem(why reason.Reason, cause string, a ...advice.Advice) *state.Problem {
	return &state.Problem{Reason: why, Message: cause, Advice: a}
}

// GetStore returns the named EtcdBackupStore, or else a problem. ifMisspelled is further advice for a store that does not exist.
func (o *Observer) GetStore(ctx context.Context, namespace, name string, ifMisspelled ...advice.Advice) (*v1alpha1.EtcdBackupStore, *state.Problem, error) {
	if name == "" {
		return nil, newStoreProblem(reason.StoreNotFound, "No EtcdBackupStore is named", o.AdviseOnOtherStore(ctx, namespace, "")), nil
	}
	store := &v1alpha1.EtcdBackupStore{}
	if found, err := GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackupStore, namespace, name, store); !found || store.Spec.URL == "" { // A stub has no spec.
		return nil, o.describeMissingStore(ctx, namespace, name, ifMisspelled), err
	}
	return store, nil, nil
}

// describeMissingStore advises to correct the name first if another store has a similar one.
func (o *Observer) describeMissingStore(ctx context.Context, namespace, name string, ifMisspelled []advice.Advice) *state.Problem {
	intended := o.FindIntendedName(ctx, &v1alpha1.EtcdBackupStoreList{}, namespace, name)
	var corrections []advice.Advice
	for _, correction := range ifMisspelled {
		corrections = append(corrections, correction.Suggest("store", cmp.Or(intended, o.findOnlyStore(ctx, namespace, ""))))
	}

	create := listAdvice(advice.CreateStore.With("store", name))
	all := slices.Concat(create, corrections)
	if intended != "" {
		all = slices.Concat(corrections, create)
	}
	return newStoreProblem(reason.StoreNotFound, message.Absence(v1alpha1.KindEtcdBackupStore, name, intended), all...)
}

// AdviseOnStoreName returns how to correct the name of a store. named is the name that owner has itself. If that is empty, the name is that of c.
func AdviseOnStoreName(owner client.Object, named string, c *v1alpha1.EtcdCluster) advice.Advice {
	if named == "" && c != nil {
		return advice.CorrectStoreName.With("kind", v1alpha1.KindEtcdCluster, "name", c.Name, "sourceStore", "")
	}
	switch owner.(type) {
	case *v1alpha1.EtcdCluster:
		return advice.CorrectStoreName.With("kind", v1alpha1.KindEtcdCluster, "name", owner.GetName(), "store", "")
	case *v1alpha1.EtcdBackupSchedule:
		return advice.CorrectStoreName.With("kind", v1alpha1.KindEtcdBackupSchedule, "name", owner.GetName(), "sourceStore", "")
	case *v1alpha1.EtcdBackup:
		return advice.ApplyWithRightName.With("kind", v1alpha1.KindEtcdBackup, "name", owner.GetName(), "rightCluster", "")
	default:
		return advice.CorrectRestore.With("restore", owner.GetName(), "rightCluster", "", "backup", "").Proven()
	}
}

// GetStoreOfBackup is GetStore for a backup. Once that has started, the result never has another URL. c may be nil.
func (o *Observer) GetStoreOfBackup(ctx context.Context, b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) (*v1alpha1.EtcdBackupStore, *state.Problem, error) {
	store, problem, err := o.GetStore(ctx, b.Namespace, storeref.OfBackup(b, c), AdviseOnStoreName(b, b.Spec.StoreName, c))
	if err != nil || b.Status.StoreURL == "" || b.Status.StoreURL == storeref.URL(store) {
		return store, problem, err
	}
	if RecordedOutcome(b) != "" { // An unfinished backup must not continue with the keys of another store.
		list := &v1alpha1.EtcdBackupStoreList{}
		if err := o.Cached.List(ctx, list, client.InNamespace(b.Namespace), client.UnsafeDisableDeepCopy); err != nil {
			return nil, nil, fmt.Errorf("list EtcdBackupStores: %w", err)
		}
		if store = storeref.Holding(b, list.Items); store != nil {
			return store.DeepCopy(), nil, nil
		}
	}
	return nil, newStoreProblem(reason.StoreNotFound, fmt.Sprintf("EtcdBackupStore %q was deleted, or has another URL now", b.Status.StoreName),
		advice.RecreateStore.With("store", b.Status.StoreName, "url", b.Status.StoreURL)), nil
}

// CheckWritable returns why the backups of a cluster may not be written to or deleted from a store, or nil. c may be nil.
func (o *Observer) CheckWritable(ctx context.Context, store *v1alpha1.EtcdBackupStore, c *v1alpha1.EtcdCluster) (*state.Problem, error) {
	if store.Spec.ReadOnly {
		return newStoreProblem(reason.StoreReadOnly, fmt.Sprintf("EtcdBackupStore %q has spec.readOnly", store.Name),
			advice.AllowStoreWrites.With("store", store.Name), o.AdviseOnOtherStore(ctx, store.Namespace, "").If(c != nil)), nil
	}
	if storeref.OfBootstrap(c) == "" || !c.Spec.Bootstrap.Copy {
		return nil, nil
	}
	original, _, err := o.GetStore(ctx, c.Namespace, storeref.OfBootstrap(c))
	if s := backuppod.SelectForBootstrap(c); storeref.URL(original) != storeref.URL(store) || s.Namespace != c.Namespace || s.Cluster != c.Name || s.File != "" {
		return nil, err
	}
	return newStoreProblem(reason.StoreReadOnly, fmt.Sprintf("EtcdCluster %q is a copy, and needs a store with another URL than EtcdBackupStore %q, "+
		"which has the backups of its original under the same name", c.Name, store.Name), advice.GiveCopyOwnStore.With("original", original.Name)), nil
}

// CheckStoreInputs checks the objects that a Job needs to use a store: its PVC, its Secrets and the ServiceAccount in job, which
// may be nil. An error means that Kubernetes could not be read.
func (o *Observer) CheckStoreInputs(ctx context.Context, store *v1alpha1.EtcdBackupStore, job *v1alpha1.PodTemplate) (StoreSecrets, *state.Problem, error) {
	pvc := &corev1.PersistentVolumeClaim{}
	if problem, err := o.readStoreVolume(ctx, store.Namespace, store.Spec, pvc); problem != nil || err != nil {
		return StoreSecrets{}, problem, err
	}

	needs := KeyNeeds{Write: !store.Spec.ReadOnly, Verify: true, Decrypt: !HasOfflineIdentities(store.Spec)}
	secrets, problem, err := o.CheckJobPrerequisites(ctx, store, job, needs)
	secrets.VolumeUID = pvc.UID
	return secrets, problem, err
}

// CheckJobPrerequisites returns a problem if a Job that accesses the store lacks a Secret or may not use its
// ServiceAccount. If job is nil, only the Secrets are checked.
func (o *Observer) CheckJobPrerequisites(
	ctx context.Context, store *v1alpha1.EtcdBackupStore, job *v1alpha1.PodTemplate, needs KeyNeeds,
) (secrets StoreSecrets, problem *state.Problem, err error) {
	if secrets, problem, err = o.checkStoreSecrets(ctx, store, needs); problem == nil && err == nil && job != nil {
		needsIdentity := !secrets.HasCredentials && resource.StorePVCName(store.Spec) == ""
		account := &corev1.ServiceAccount{}
		problem, err = o.readServiceAccount(ctx, store.Namespace, job.ServiceAccountName, needsIdentity, account)
		if needsIdentity { // The clouds bind their identities by annotations.
			secrets.Identity = resource.Scope(account.UID, account.Annotations)
		}
	}
	return secrets, problem, err
}

// readServiceAccount fills account, and returns why a Job may not use it, or nil. name is empty for the default one, which is
// read only if the Job authenticates with its cloud identity.
func (o *Observer) readServiceAccount(ctx context.Context, namespace, name string, needsIdentity bool, account *corev1.ServiceAccount) (*state.Problem, error) {
	isDefault, detail := name == "", ""
	if isDefault {
		if !needsIdentity {
			return nil, nil
		}
		name, detail = defaultServiceAccount, ", and the store has no credentials in a Secret"
	}
	switch found, err := GetIfExists(ctx, o.Live, "ServiceAccount", namespace, name, account); {
	case err != nil:
		return nil, err
	case !found:
		return newStoreProblem(reason.SecretInvalid, fmt.Sprintf("There is no ServiceAccount %q in this namespace%s", name, detail),
			advice.CreateBackupAccount.With("account", name), advice.AddStoreCredentials.If(isDefault)), nil
	case account.Annotations[v1alpha1.AnnotationBackups] != "true":
		return newStoreProblem(reason.SecretInvalid, fmt.Sprintf("ServiceAccount %q does not allow backups to use it%s", name, detail),
			advice.AllowBackupAccount.With("account", name), advice.AddStoreCredentials.If(isDefault)), nil
	}
	return nil, nil
}

// CheckStoreVolume returns a problem if no new pod can mount the PVC of a volume store, or if it is the volume of a member.
func (o *Observer) CheckStoreVolume(ctx context.Context, namespace string, store v1alpha1.EtcdBackupStoreSpec) (*state.Problem, error) {
	return o.readStoreVolume(ctx, namespace, store, &corev1.PersistentVolumeClaim{})
}

// readStoreVolume is CheckStoreVolume, and fills pvc.
func (o *Observer) readStoreVolume(
	ctx context.Context, namespace string, store v1alpha1.EtcdBackupStoreSpec, pvc *corev1.PersistentVolumeClaim,
) (*state.Problem, error) {
	name := resource.StorePVCName(store)
	if name == "" {
		return nil, nil
	}
	switch found, err := GetIfExists(ctx, o.Live, "PVC", namespace, name, pvc); { // The cache has only PVCs with the operator's labels.
	case err != nil:
		return nil, err
	case !found:
		return newStoreProblem(reason.StoreVolumeMissing, fmt.Sprintf("There is no PVC %q in this namespace", name), advice.CreateStorePVC.With("pvc", name)), nil
	case pvc.DeletionTimestamp != nil:
		return newStoreProblem(reason.StoreVolumeMissing, fmt.Sprintf("PVC %q is being deleted", name),
			advice.RetainStoreVolume.With("volume", pvc.Spec.VolumeName).If(pvc.Spec.VolumeName != ""), o.AdviseOnOtherStore(ctx, namespace, name)), nil
	case pvc.Labels[resource.ManagedByLabel] == resource.ManagedByValue && pvc.Labels[v1alpha1.LabelCluster] != "":
		return newStoreProblem(reason.MembersVolume, fmt.Sprintf("%s is on a volume of EtcdCluster %q, and would be lost together with it. Backups need another PVC",
			store.URL, pvc.Labels[v1alpha1.LabelCluster]), o.AdviseOnOtherStore(ctx, namespace, name)), nil
	}
	return nil, nil
}
