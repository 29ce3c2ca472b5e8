package fleet

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/google/uuid"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/resource"
)

// SeedBackups gives the cluster a daily schedule with count complete backups. The next one is due in about 12 hours.
// No operator may run meanwhile.
func (c *Cluster) SeedBackups(ctx context.Context, count int) error {
	api, lastSlot := c.fleet.Client, time.Now().UTC().Add(-12*time.Hour).Truncate(time.Hour)
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.Key.Namespace, Name: c.Key.Name + "-store"},
		StringData: map[string]string{"access-key-id": "fleet", "secret-access-key": "fleet"},
	}
	if err := api.Create(ctx, secret); err != nil {
		return err
	}
	s := &v1alpha1.EtcdBackupSchedule{ObjectMeta: metav1.ObjectMeta{Namespace: c.Key.Namespace, Name: c.Key.Name + "-daily"}}
	s.Spec.ClusterName, s.Spec.Schedule = c.Key.Name, fmt.Sprintf("0 %d * * *", lastSlot.Hour())
	s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: int32(count)}
	s.Spec.Template.Store = v1alpha1.BackupStore{URL: "s3://backups/etcd", SecretName: secret.Name}
	if err := api.Create(ctx, s); err != nil {
		return err
	}
	for day := range count {
		if err := c.seedBackup(ctx, s, lastSlot.AddDate(0, 0, -day)); err != nil {
			return err
		}
	}
	s.Status.LastStoreCheckScope, s.Status.LastStoreCheckTime = resource.StoreCheckScope(s, c.Object()), new(metav1.Now())
	return api.Status().Update(ctx, s)
}

func (c *Cluster) seedBackup(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, slot time.Time) error {
	api, cluster, at := c.fleet.Client, c.Object(), metav1.NewTime(slot)
	b := resource.ScheduledBackup(s, schedule.Name(s.Name, slot))
	if err := api.Create(ctx, b); err != nil {
		return err
	}
	b.Status = v1alpha1.EtcdBackupStatus{
		ObservedGeneration: b.Generation, StartedAt: &at, CompletedAt: &at, JobUID: uuid.NewString(), Duration: "2.5s", SavedIn: "1.5s", ReadBackIn: "1s",
		Location: resource.BackupLocation(b, nil), Size: "24.0MiB", StoredSize: "6.0MiB", SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(b.UID))),
		Revision: 1, HashKV: &v1alpha1.BackupHashKV{Revision: 1, Hash: 1}, ConfirmedBy: cluster.Status.Leader, Verified: b.Spec.Verification,
		ClusterID: cluster.Status.ClusterID, Timeline: cluster.Status.Timeline, EtcdVersion: Version, Operator: cluster.Status.Operator,
		JobDefaults: resource.JobDefaultsToRecord(cluster),
	}
	complete := metav1.Condition{
		Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue, Reason: string(backupplan.ReasonComplete), ObservedGeneration: b.Generation,
		LastTransitionTime: at, Message: "The backup is stored and verified: " + b.Status.Location,
	}
	failed := complete
	failed.Type, failed.Status = v1alpha1.ConditionFailed, metav1.ConditionFalse
	b.Status.Conditions = []metav1.Condition{complete, failed}
	if err := api.Status().Update(ctx, b); err != nil {
		return err
	}
	b.Annotations[v1alpha1.AnnotationStoredAs] = resource.StoredAs(b)
	return api.Update(ctx, b)
}
