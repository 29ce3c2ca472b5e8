package observe

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// origin finds the backup that a cluster begins with, and how far it has come to the
// members. A cluster that was formed has begun.
func (o *Observer) origin(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	if !resource.Restores(c) || c.Status.ClusterID != "" {
		return nil
	}
	if r := s.Observation.Record.Restore; r != nil && !r.Completed {
		if s.Observation.RestoreRequest != nil {
			s.Observation.BackupSource = &s.Observation.RestoreRequest.BackupSource
		}
		return nil
	}
	src, from, err := o.originOf(ctx, c, asked{c, c, *c.Spec.Bootstrap.Restore, "spec.bootstrap.restore", "The cluster begins", "Delete the EtcdCluster and apply it"})
	s.Observation.BackupSource, s.From = src, from
	return err
}

// asked is a wish to restore a backup: whose, and how it is spoken of.
type asked struct {
	cluster *v1alpha1.EtcdCluster
	by      client.Object
	source  v1alpha1.RestoreSource
	field   string
	begins  string
	fix     string
}

// begun reports whether it is the restore in place for which the cluster is stopped.
func (a asked) begun() bool {
	r := a.cluster.Status.Restore
	return r != nil && r.CompletedAt == nil && r.UID == string(a.by.GetUID())
}

// beganWithOther reports whether the restore has verified another backup than this one of the same name.
func (a asked) beganWithOther(b *v1alpha1.EtcdBackup) bool {
	verified := a.cluster.Status.Restore.Backup
	return verified != "" && verified != resource.BackupName(b)
}

// originOf finds a backup, and how far it has come to the members.
func (o *Observer) originOf(ctx context.Context, c *v1alpha1.EtcdCluster, a asked) (*state.BackupSource, *resource.RestoreFrom, error) {
	src := &state.BackupSource{Unchecked: resource.OriginUnchecked(&a.source)}
	from, err := o.from(ctx, a, src)
	if err != nil {
		return nil, nil, err
	}
	if from != nil {
		missing, err := o.needs(ctx, c.Namespace, from.Store, from.Job, ageKeys(from.Encryption, "identities"))
		if err != nil {
			return nil, nil, err
		}
		if missing != "" {
			src.Missing = &state.Problem{Reason: reason.SecretInvalid, Message: missing + ". The backup is restored once that is fixed."}
		}
		src.Location = where(*from)
	}
	src.Job = resource.SendJobName(a.by)
	_, job, err := o.job(ctx, a.by, src.Job)
	if err != nil {
		return nil, nil, err
	}
	src.State, src.PodProblem = sending[job.State], job.Trouble
	plain, manifest, failure := readThrough(job)
	src.Failure, src.SHA256 = failure, plain.SHA256
	if manifest != nil {
		src.Version, src.Revision = versionAndRevision(from, manifest)
	}
	return src, from, nil
}

// versionAndRevision are those of a backup that was read. Its EtcdBackup is believed before its
// manifest, which whoever can write to the store may have changed.
func versionAndRevision(from *resource.RestoreFrom, m *backupformat.Manifest) (string, int64) {
	if from != nil && from.Version != "" && from.SHA256 == m.Plain.SHA256 {
		return from.Version, from.Revision
	}
	return m.EtcdVersion, m.Revision
}

// readThrough is what a Job has told that has read a backup: the plain snapshot, its
// manifest where it has one, or why it failed.
func readThrough(job backupplan.Job) (plain backupformat.Content, manifest *backupformat.Manifest, failure string) {
	if job.State == backupplan.JobFailed {
		failure = "its Job failed without a message; see the logs of its pods"
	}
	switch r := job.Result; {
	case r == nil:
	case r.Message != "":
		failure = r.Message
	case r.Plain != nil && job.State == backupplan.JobSucceeded:
		return *r.Plain, r.Manifest, failure
	}
	return plain, nil, failure
}

var sending = map[backupplan.JobState]state.JobState{
	backupplan.JobRunning: state.JobRunning, backupplan.JobSucceeded: state.JobSucceeded, backupplan.JobFailed: state.JobFailed,
}

// from resolves where a backup is; nil where it names what is not there.
func (o *Observer) from(ctx context.Context, a asked, src *state.BackupSource) (*resource.RestoreFrom, error) {
	if a.source.Store != nil {
		if _, err := time.Parse(time.RFC3339, a.source.At); a.source.At != "" && err != nil {
			src.Missing = &state.Problem{Reason: reason.BackupMissing, Message: fmt.Sprintf("%s.at is %s, which is no valid date. %s again with a valid one.", a.field, a.source.At, a.fix)}
			return nil, nil
		}
		from := resource.RestoreFromStore(a.cluster, a.source)
		return &from, nil
	}
	b := &v1alpha1.EtcdBackup{}
	found, err := read(ctx, o.Cached, v1alpha1.KindEtcdBackup, a.cluster.Namespace, a.source.BackupName, b)
	complete := meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionComplete)
	switch {
	case err != nil:
		return nil, err
	case a.begun() && (!complete || a.beganWithOther(b)): // it was complete when the restore began
		src.Missing = &state.Problem{Reason: reason.BackupMissing, Message: fmt.Sprintf("EtcdBackup %q was deleted after the restore had begun, so the restore cannot continue. "+
			"A new EtcdBackup of that name does not help: only the backup that was verified is restored. Roll back first. "+
			"If the backup is still in its store, then apply a new EtcdRestore with spec.backup.store and spec.backup.at (docs/restore.md).", a.source.BackupName)}
		return nil, nil
	case !found:
		src.Missing = &state.Problem{Reason: reason.BackupMissing, Message: fmt.Sprintf("There is no EtcdBackup %q in this namespace (%s.backupName). %s when that EtcdBackup exists. %s again if you need to correct the name.", a.source.BackupName, a.field, a.begins, a.fix)}
		return nil, nil
	case b.DeletionTimestamp != nil, b.Annotations[v1alpha1.AnnotationDeleteData] == backupplan.Asked && !deletionWaits(b):
		src.Missing = &state.Problem{Reason: reason.BackupMissing, Message: fmt.Sprintf("EtcdBackup %q is being deleted. %s again with another one.", b.Name, a.fix)}
	case !complete:
		src.Missing = &state.Problem{
			Reason: reason.BackupMissing, Transient: !meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionFailed),
			Message: fmt.Sprintf("EtcdBackup %q is not complete. %s once it is. A failed backup cannot be restored.", b.Name, a.begins),
		}
	}
	from := resource.RestoreFromBackup(b, a.source)
	return &from, nil
}

// where is the backup for people.
func where(from resource.RestoreFrom) string {
	url := strings.TrimSuffix(from.Store.URL, "/")
	switch {
	case from.Name != "":
		return url + "/" + from.Name
	case from.File != "":
		return url + "/" + from.File
	}
	text := fmt.Sprintf("of %s/%s in %s that is the newest", from.Namespace, from.Cluster, url)
	if from.At != "" {
		text += " until " + from.At
	}
	if from.PublicKey == "" {
		text += " (whoever can write there may have made it: no publicKey was given)"
	}
	return text
}
