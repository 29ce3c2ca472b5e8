package observe

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// BackupSight is what was seen of a backup.
type BackupSight struct {
	Observation backupplan.Observation
	// Cluster is the one to back up; nil when there is none.
	Cluster *v1alpha1.EtcdCluster
	// Saving is the Job that makes the backup; nil when there is none.
	Saving *batchv1.Job
}

// Backup observes one EtcdBackup.
func (o *Observer) Backup(ctx context.Context, b *v1alpha1.EtcdBackup) (*BackupSight, error) {
	s := &BackupSight{}
	cluster, err := o.backedUp(ctx, b.Namespace, b.Spec.ClusterName)
	if err != nil {
		return nil, err
	}
	s.Cluster = cluster
	saving, writing, err := o.job(ctx, b, resource.SaveJobName(b.Name))
	if err != nil {
		return nil, err
	}
	own, erasing, err := o.job(ctx, b, resource.EraseJobName(b.Name))
	if err != nil {
		return nil, err
	}
	asked, keys := b.Annotations[v1alpha1.AnnotationDeleteData], []wantedKeys{signingKeys(b.Spec.Signing), ageKeys(b.Spec.Encryption, "recipients", "identities")}
	switch {
	case asked == backupplan.Asked:
		keys = nil // who deletes needs none
	case own == nil:
		erasing = backupplan.Job{} // one of a former EtcdBackup of this name deletes nothing of this one
	}
	missing, err := o.needs(ctx, b.Namespace, b.Spec.Store, b.Spec.Job, keys...)
	if err != nil {
		return nil, err
	}
	within, err := o.membersVolume(ctx, b)
	if err != nil {
		return nil, err
	}
	s.Saving = saving
	var made *backupformat.Manifest
	if writing.Result != nil {
		made = writing.Result.Manifest
	}
	s.Observation = backupplan.Observation{
		Name: b.Name, WithoutQuorum: b.Spec.WithoutQuorum, Deleting: b.DeletionTimestamp != nil, DeleteData: asked,
		Begun: b.Status.StartedAt != nil || saving != nil, Touched: touched(b),
		Outcome: recordedOutcome(b), Location: resource.BackupLocation(b, made), Cluster: backupCluster(b.Spec.ClusterName, s.Cluster),
		Replaced: replacedSince(b, cluster), Missing: missing, Within: within, Writing: writing, Erasing: erasing,
	}
	if asked == backupplan.Asked && erasing.State == backupplan.JobAbsent {
		s.Observation.NeededBy, err = o.neededBy(ctx, b)
	}
	return s, err
}

// replacedSince names the restore that began after a backup was applied, once the cluster has formed on other data.
// Times have whole seconds, so the same second counts too. A schedule's backup is for whatever data the cluster has.
func replacedSince(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) string {
	if c == nil || c.Status.Restore == nil || b.Labels[v1alpha1.LabelSchedule] != "" {
		return ""
	}
	r, id := c.Status.Restore, c.Status.ClusterID
	if r.Source != v1alpha1.RestoreFromBackup || id == "" || id == r.FormerClusterID || r.StartedAt == nil || r.StartedAt.Before(&b.CreationTimestamp) {
		return ""
	}
	return r.Name
}

// touched reports whether a Job was started that deletes the data.
func touched(b *v1alpha1.EtcdBackup) bool {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionDataDeleted)
	return c != nil && c.Reason == string(backupplan.ReasonErasing)
}

// recordedOutcome reads what the status says for good.
func recordedOutcome(b *v1alpha1.EtcdBackup) backupplan.Outcome {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	switch {
	case c == nil:
		return ""
	case c.Status == metav1.ConditionTrue:
		return backupplan.OutcomeComplete
	case meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionFailed):
		return backupplan.OutcomeFailed
	}
	return ""
}

// backupCluster reads a cluster's own conditions: who watches it keeps them true.
func backupCluster(name string, c *v1alpha1.EtcdCluster) backupplan.Cluster {
	out := backupplan.Cluster{Name: name}
	if c == nil || c.DeletionTimestamp != nil {
		return out
	}
	out.Found, out.Formed, out.Hibernated = true, c.Status.ClusterID != "", c.Spec.Hibernated
	if quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable); quorum != nil {
		out.HasQuorum, out.QuorumMessage = quorum.Status == metav1.ConditionTrue, quorum.Message
		out.QuorumUnknown = quorum.Status == metav1.ConditionUnknown
	}
	return out
}

// runningBackup names a backup that a restore would interrupt; empty for none. Later backups do not count:
// those of a busy schedule would hold the restore up for ever.
func (o *Observer) runningBackup(ctx context.Context, r *v1alpha1.EtcdRestore) (name string, _ error) {
	backups := &v1alpha1.EtcdBackupList{}
	if err := o.Cached.List(ctx, backups, client.InNamespace(r.Namespace)); err != nil {
		return "", fmt.Errorf("list EtcdBackups: %w", err)
	}
	for _, b := range backups.Items {
		c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
		runs := c != nil && (c.Reason == string(backupplan.ReasonStarting) || c.Reason == string(backupplan.ReasonRunning))
		if runs && b.Spec.ClusterName == r.Spec.ClusterName && !r.CreationTimestamp.Before(&b.CreationTimestamp) {
			name = max(name, b.Name) // the same answer each time: it goes into a status
		}
	}
	return name, nil
}
