package fleet

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/stores"
)

// SeedBackups gives the cluster a daily schedule with count complete backups. The next one is due in about 12 hours.
// No operator may run meanwhile.
func (c *Cluster) SeedBackups(ctx context.Context, count int) error {
	api, lastSlot := c.fleet.Client, time.Now().UTC().Add(-12*time.Hour).Truncate(time.Hour)
	secret := &corev1.Secret{
		Namespace: c.Key.Namespace, Name: c.Key.Name + "-store",
		StringData: map[string]string{"access-key-id": "fleet", "secret-access-key": "fleet"},
	}
	if err := api.Create(ctx, secret); err != nil {
		return err
	}
	store := &v1alpha1.EtcdBackupStore{Namespace: c.Key.Namespace, Name: secret.Name}
	store.Spec.URL, store.Spec.SecretName, store.Spec.Unencrypted = "s3://backups/etcd", secret.Name, true
	if err := api.Create(ctx, store); err != nil {
		return err
	}
	s := &v1alpha1.EtcdBackupSchedule{Namespace: c.Key.Namespace, Name: c.Key.Name + "-daily"}
	s.Spec.ClusterName, s.Spec.Schedule = c.Key.Name, fmt.Sprintf("0 %d * * *", lastSlot.Hour())
	s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: int32(count)}
	s.Spec.StoreName = store.Name
	if err := api.Create(ctx, s); err != nil {
		return err
	}
	for day := range count {
		if err := c.seedBackup(ctx, s, store, lastSlot.AddDate(0, 0, -day)); err != nil {
			return err
		}
	}
	return c.seedChecks(ctx, s, store)
}

// seedChecks records successful checks of the schedule and its store, because the fleet runs no Jobs.
func (c *Cluster) seedChecks(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, store *v1alpha1.EtcdBackupStore) error {
	api, now := c.fleet.Client, metav1.Now()
	objects := fake.NewClientBuilder().WithScheme(api.Scheme()).WithObjects(c.Object().DeepCopy(), s.DeepCopy())
	for _, index := range objectcache.Indexes {
		objects.WithIndex(index.Kind, index.Name, index.Extract)
	}
	observer := &observe.Observer{Cached: objects.WithObjects(store.DeepCopy()).Build(), Live: api, Secrets: observe.NewSecretCache(api, time.Hour), Now: time.Now}
	ofSchedule, scheduleErr := backups.ObserveSchedule(ctx, observer, s, resource.JobInputs{})
	ofStore, storeErr := stores.Observe(ctx, observer, store)
	if err := errors.Join(scheduleErr, storeErr); err != nil {
		return err
	}
	s.Status.Record.LastStoreCheckScope, s.Status.LastStoreCheckTime, s.Status.Record.LastBackupInputs = ofSchedule.Check.Inputs, &now, ofSchedule.Scope.Inputs
	store.Status.Record.LastCheckInputs, store.Status.LastCheckTime = ofStore.Inputs, &now
	store.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: string(reason.Writable), LastTransitionTime: now},
	}
	return errors.Join(api.Status().Update(ctx, s), api.Status().Update(ctx, store))
}

func (c *Cluster) seedBackup(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, store *v1alpha1.EtcdBackupStore, slot time.Time) error {
	api, cluster, at := c.fleet.Client, c.Object(), metav1.NewTime(slot)
	b := resource.ScheduledBackup(s, store, timetable.Name(s.Name, slot))
	if err := api.Create(ctx, b); err != nil {
		return err
	}
	b.Status = v1alpha1.EtcdBackupStatus{
		ObservedGeneration: b.Generation, StartTime: &at, CompletionTime: &at,
		Duration: &metav1.Duration{Duration: 2 * time.Second}, SaveDuration: &metav1.Duration{Duration: time.Second},
		ReadBackDuration: &metav1.Duration{Duration: time.Second}, SizeBytes: 24 << 20, StoredSizeBytes: 6 << 20, DisplaySize: "24.0MiB",
		Location: resource.BackupLocation(b, store, nil), SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(b.UID))),
		Revision: 1, HashKV: &v1alpha1.BackupHashKV{Revision: 1, Hash: 1}, ConfirmedBy: cluster.Status.Leader, Verified: b.Spec.Verification,
		ClusterID: cluster.Status.ClusterID, Timeline: cluster.Status.Timeline, EtcdVersion: Version, Operator: cluster.Status.Operator,
		ScheduleName: s.Name, StoreName: store.Name, StoreURL: store.Spec.URL,
		Record: v1alpha1.BackupRecord{JobUID: uuid.New().String(), JobDefaults: resource.JobDefaultsToRecord(cluster)},
	}
	complete := metav1.Condition{
		Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue, Reason: string(reason.Complete), ObservedGeneration: b.Generation,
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
