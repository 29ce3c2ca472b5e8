package storejob

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Request holds the flags with which restore, download and ui select a past state.
type Request struct {
	// Backup is NAME or NAME.UID in a store, or etcdbackup/NAME. If it is empty, Moment selects the state.
	Backup string
	// Moment is zero for the newest state: the newest backup, and the archive to its end. AddFlags does not register its flags.
	Moment Moment
	// KeepHistory is the number of earlier revisions that a download from the archive keeps.
	KeepHistory int64
	Store       string
	// From is [NAMESPACE/]CLUSTER, a directory of the store.
	From             string
	AllowUnprotected bool
}

// AddFlags registers --store, --from and --allow-unprotected.
func (r *Request) AddFlags(cmd *cobra.Command, sess *session.Session) {
	AddStoreFlag(cmd, sess, &r.Store)
	cmd.Flags().StringVar(&r.From, "from", "", "`[NAMESPACE/]CLUSTER` that was backed up, as the backups command lists it")
	cmd.Flags().BoolVar(&r.AllowUnprotected, "allow-unprotected", false, "accept the named backup without the encryption or signature that its store requires")
	_ = cmd.RegisterFlagCompletionFunc("from", sess.CompleteWith(func(ctx context.Context, _ []string) ([]string, error) { return sess.ClusterNames(ctx, nil) }))
}

func (r *Request) validate() error {
	if r.Backup != "" && !r.Moment.IsZero() {
		return exit.UsageErrorf("--at and --revision choose the backup themselves. Name either a backup or a moment")
	}
	return r.Moment.Validate()
}

// parseFrom returns the directory of --from with a final slash, or "".
func (r *Request) parseFrom(namespace string) (string, error) {
	switch slashes := strings.Count(r.From, "/"); {
	case r.From == "":
		return "", nil
	case slashes > 1 || backupformat.Name(r.From).Validate() != nil:
		return "", exit.UsageErrorf("--from %q is neither CLUSTER nor NAMESPACE/CLUSTER", r.From)
	case slashes == 0:
		return namespace + "/" + r.From + "/", nil
	}
	return r.From + "/", nil
}

// Selected is the past state that a Request stands for.
type Selected struct {
	backupformat.CatalogEntry
	// Point is the state that the archive reaches, and CatalogEntry is then only its base. Nil means only that backup.
	Point    *backupformat.Point
	Settings Settings
	// Object is the EtcdBackup of the data, or nil.
	Object *v1alpha1.EtcdBackup
	// Cluster is the cluster that was backed up. It is nil unless that exists in the namespace.
	Cluster *v1alpha1.EtcdCluster
	// Newer is the name of the cluster's newest complete EtcdBackup, or empty if that is not newer than this backup.
	Newer string
	// HasArchive is true if a schedule archives Cluster.
	HasArchive bool

	jobs   *Jobs
	moment Moment
	// fork is set if Point is in a later timeline than its base.
	fork *backupformat.ForkPeriod
	// selection has chosen the state, unless that was named.
	selection        backupformat.Selection
	allowUnprotected bool
	// listed is false if only the EtcdBackup describes the data. Its protection is then unknown until a Job reads it.
	listed bool
}

// ShortName returns the name of the backup without directory and UID.
func (s *Selected) ShortName() string { return s.Name.Owner() }

// Describe returns the age, revision and origin of the state as a noun phrase. It says so if the state is older than the requested moment.
func (s *Selected) Describe(now time.Time) string {
	switch p := s.Point; {
	case p != nil:
		return fmt.Sprintf("the state of %s at %s (%s ago, revision %d), from the backup %s and the archive in EtcdBackupStore %s", s.Name.ClusterPath(),
			backupformat.FormatMoment(p.Time), duration.HumanDuration(max(0, now.Sub(p.Time))), p.Revision, s.ShortName(), s.Settings.Store.Name)
	case !s.moment.At.IsZero():
		return fmt.Sprintf("%s. There is no archive, so this is only the newest backup until %s, and lacks the writes of the last %s before then",
			s.describeBackup(now), s.moment, duration.HumanDuration(max(0, s.moment.At.Sub(s.CreatedAt))))
	}
	return s.describeBackup(now)
}

func (s *Selected) describeBackup(now time.Time) string {
	return fmt.Sprintf("%s (%s old, from %s, revision %d) of %s in EtcdBackupStore %s", s.ShortName(),
		duration.HumanDuration(max(0, now.Sub(s.CreatedAt))), s.CreatedAt.UTC().Format(time.RFC3339), s.Revision, s.Name.ClusterPath(), s.Settings.Store.Name)
}

// BackupSelector returns a source that selects exactly this state, for any cluster in the namespace, however the archive grows.
func (s *Selected) BackupSelector() *v1alpha1.BackupSelector {
	source := &v1alpha1.BackupSelector{AllowUnprotected: s.allowUnprotected}
	if s.Object != nil {
		source.BackupName = s.Object.Name
		return source
	}
	switch source.StoreName = s.Settings.Store.Name; {
	case s.Point == nil:
		source.StoredName = s.Name.Base()
	case s.moment.At.IsZero():
		source.Revision, source.Exclude = s.Point.Revision, s.selection.Exclude
	default: // The archive has passed this time. It is more exact than the revision, which users and roles do not change.
		source.At, source.Exclude = s.moment.formatAt(), s.selection.Exclude
	}
	source.ClusterNamespace, source.ClusterName = s.Name.Namespace(), s.Name.Cluster()
	return source
}

// StateForDryRun returns what a dry run of BackupSelector would select in the archive. It returns nil if only the operator's Job
// can tell: if this Job has selected by another request, or has done without the keys that the restore needs.
func (s *Selected) StateForDryRun() *backupformat.SelectedState {
	encryption := s.Settings.Store.Spec.Encryption
	mayLackKeys := encryption != nil && encryption.OfflineIdentities
	if s.Point == nil || s.moment.IsZero() || mayLackKeys {
		return nil
	}

	state := &backupformat.SelectedState{Base: s.Name, Timeline: s.Timeline, Point: *s.Point}
	if s.fork != nil {
		state.Timeline = s.fork.Timeline
	}
	return state
}

// JobTemplate returns the settings of a Job that restores this state. It returns nil if there are none, or if the
// operator takes them from the EtcdBackup.
func (s *Selected) JobTemplate() *v1alpha1.JobTemplate {
	if s.Object != nil || equality.Semantic.DeepEqual(s.Settings.Job, v1alpha1.JobTemplate{}) {
		return nil
	}
	return &s.Settings.Job
}

// NameEndByTime makes BackupSelector name the archive's end by its time, because its revision omits later changes of users and roles.
// It changes nothing if the time does not select the same revision, as while the archiver catches up.
func (s *Selected) NameEndByTime(ctx context.Context) {
	selection, moment := s.selection, Moment{At: s.Point.Time}
	selection.At = moment.At
	c, err := s.jobs.List(ctx, s.Settings, nil, selection, ListTimeout)
	if r := c.Recovery; err == nil && moment.Validate() == nil && r.Backup == s.Name && r.Point != nil && r.Point.Revision == s.Point.Revision {
		s.moment, s.Point, s.fork = moment, r.Point, r.Fork
	}
}

func (s *Selected) location() string { return storeref.URL(s.Settings.Store) + "/" + string(s.Name) }

// checkUsable refuses early, and in the words of the command line, a backup that the Job would refuse.
func (s *Selected) checkUsable() error {
	switch missing := DescribeMissingProtection(s.Settings.Store, s.CatalogEntry); {
	case s.Object != nil && IsDeleting(s.Object):
		return exit.UsageErrorf("EtcdBackup %s is being deleted, so nothing was done. Choose another backup", s.Object.Name)
	case s.Problem == backupformat.UnknownFormat:
		return fmt.Errorf("%s has a newer format, so nothing was done. Upgrade Quorate to the release that wrote it, or choose another backup", s.location())
	case s.Problem != "":
		return fmt.Errorf("%s cannot be read (%s), so nothing was done. Choose another backup", s.location(), s.Problem)
	case s.listed && missing != "" && !s.allowUnprotected:
		keys := keySecretOf(s.Settings.Store)
		return exit.Errorf(exit.Stalled, "the backup %s is %s, which EtcdBackupStore %s requires. If the keys were rotated or created again, "+
			"add your saved copy with `kubectl quorate backup-keys %s --merge %s.yaml`. Otherwise it is older than the keys, or someone else has "+
			"put it there. Nothing was done. If you know that it is yours, add --allow-unprotected", s.ShortName(), missing, s.Settings.Store.Name, keys, keys)
	}
	return nil
}

// keySecretOf returns the Secret with the keys that a store trusts.
func keySecretOf(store *v1alpha1.EtcdBackupStore) string {
	signing, encryption := ptr.Deref(store.Spec.Signing, v1alpha1.BackupSigning{}), ptr.Deref(store.Spec.Encryption, v1alpha1.BackupEncryption{})
	return cmp.Or(signing.SecretName, encryption.SecretName, "SECRET")
}

// DescribeMissingProtection returns the protection that the store requires and the backup lacks, as in "not encrypted", or "".
func DescribeMissingProtection(store *v1alpha1.EtcdBackupStore, e backupformat.CatalogEntry) string {
	var missing []string
	if store.Spec.Encryption != nil && !e.Encrypted {
		missing = append(missing, "not encrypted")
	}
	if store.Spec.RequiresSignature() && !e.Signed && !e.SignatureUnchecked {
		missing = append(missing, "not signed with a trusted key")
	}
	return strings.Join(missing, " and ")
}
