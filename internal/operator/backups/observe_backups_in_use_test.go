package backups

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/prune"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// TestRetentionKeepsWhatIsRestoredFromAStore verifies that a restore that names only a store protects its backup from
// retention and from the delete-data annotation.
func TestRetentionKeepsWhatIsRestoredFromAStore(t *testing.T) {
	store := newStore("volume://backups/etcd", "")
	s := &v1alpha1.EtcdBackupSchedule{
		Namespace: "prod", Name: "hourly", CreationTimestamp: metav1.NewTime(now.Add(-24 * time.Hour)),
	}
	s.Spec.ClusterName, s.Spec.Schedule = "demo", "0 * * * *"
	s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1}
	newBackup := func(startedAt time.Time) client.Object {
		b := &v1alpha1.EtcdBackup{
			Namespace: "prod", UID: "u1", Name: timetable.Name(s.Name, startedAt), Labels: map[string]string{v1alpha1.LabelSchedule: s.Name},
		}
		b.Spec.ClusterName, b.Status.StoreURL, b.Status.ScheduleName = "demo", store.Spec.URL, s.Name
		b.Status.StartTime, b.Status.CompletionTime = new(metav1.NewTime(startedAt)), new(metav1.NewTime(startedAt.Add(time.Minute)))
		b.Status.DeletionTime = new(metav1.NewTime(now))
		if startedAt.Equal(now) {
			b.Status.DeletionTime = nil
		}
		b.Status.Verified, b.Status.Revision = v1alpha1.VerificationHash, startedAt.Unix()
		b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue}}
		return b
	}
	restoreMeta := metav1.ObjectMeta{Namespace: "prod", Name: "back", CreationTimestamp: metav1.NewTime(now.Add(-time.Minute))}
	newRestore := func(from v1alpha1.BackupSelector) client.Object {
		return &v1alpha1.EtcdRestore{ObjectMeta: restoreMeta, Spec: v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Backup: &from}}
	}
	newClone := func(from v1alpha1.BackupSelector) client.Object {
		return &v1alpha1.EtcdCluster{ObjectMeta: restoreMeta, Spec: v1alpha1.EtcdClusterSpec{Bootstrap: &v1alpha1.Bootstrap{Restore: &from}}}
	}
	newFormedClone := func(ready metav1.ConditionStatus, reason string, bootstrap *v1alpha1.BootstrapRecord) client.Object {
		c := newClone(v1alpha1.BackupSelector{BackupName: newBackup(now.Add(-time.Hour)).GetName()}).(*v1alpha1.EtcdCluster)
		c.Status.ClusterID, c.Status.Record.Bootstrap = "c01", bootstrap
		c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: ready, Reason: reason}}
		return c
	}
	// A restore in another namespace must not block retention, or another tenant could fill this store.
	inOtherNamespace := func(o client.Object) client.Object { o.SetNamespace("hostile"); return o }
	createdLater := func(o client.Object) client.Object {
		o.SetCreationTimestamp(metav1.NewTime(now.Add(time.Hour)))
		return o
	}
	prodSource := v1alpha1.BackupSelector{StoreName: store.Name, ClusterNamespace: "prod", ClusterName: "demo", At: "2026-01-01T11:30:00Z"}
	for name, c := range map[string]struct {
		restore  client.Object
		wantKept bool
	}{
		"until a time":                 {newRestore(v1alpha1.BackupSelector{StoreName: store.Name, At: "2026-01-01T11:30:00Z"}), true},
		"until just after a Job began": {newRestore(v1alpha1.BackupSelector{StoreName: store.Name, At: "2026-01-01T12:00:01Z"}), true},
		"the newest, as it was":        {newRestore(v1alpha1.BackupSelector{StoreName: store.Name}), true},
		"until a revision":             {createdLater(newRestore(v1alpha1.BackupSelector{Revision: now.Unix() - 1})), true},
		"into a new cluster":           {newClone(v1alpha1.BackupSelector{StoreName: store.Name, ClusterName: "demo"}), true},
		"onto old volumes, restarting": {newFormedClone("False", "QuorumLost", nil), false},
		"applied again":                {newFormedClone("True", "Steady", nil), false},
		"restored already":             {newFormedClone("False", "QuorumLost", &v1alpha1.BootstrapRecord{}), false},
		"until a later time":           {newRestore(v1alpha1.BackupSelector{StoreName: store.Name, At: "2026-01-01T12:01:00Z"}), false},
		"of another cluster":           {newClone(v1alpha1.BackupSelector{StoreName: store.Name}), false},
		"of another namespace":         {newRestore(v1alpha1.BackupSelector{StoreName: store.Name, ClusterNamespace: "test"}), false},
		"in place, by another tenant":  {inOtherNamespace(newRestore(prodSource)), false},
		"a clone, by another tenant":   {inOtherNamespace(newClone(prodSource)), false},
		"by name, by another tenant":   {inOtherNamespace(newRestore(v1alpha1.BackupSelector{BackupName: newBackup(now.Add(-time.Hour)).GetName()})), false},
		"from another store":           {newRestore(v1alpha1.BackupSelector{StoreName: "other"}), false},
		"from the cluster's store":     {newRestore(v1alpha1.BackupSelector{}), true},
		"by its stored name":           {newRestore(v1alpha1.BackupSelector{StoredName: "hourly-202601011100.u1"}), true},
		"from a file":                  {newRestore(v1alpha1.BackupSelector{StoreName: store.Name, File: "snapshot.db"}), false},
	} {
		p := observeSchedule(t, s, store, newCluster(setFormed), newBackup(now.Add(-time.Hour)), newBackup(now), c.restore)
		if d := prune.Next(p.Prune.Observation, now.Add(2*time.Minute)); (d.Action != prune.DeleteObjects) != c.wantKept {
			t.Errorf("%s: got decision %q %s; want the backup of 11:00 kept: %v", name, d.Action, d.Backups, c.wantKept)
		}
		toDelete := newBackup(now.Add(-time.Hour)).(*v1alpha1.EtcdBackup)
		toDelete.Annotations = map[string]string{v1alpha1.AnnotationDeleteData: "true"}
		backupResult, err := newTestObserver(store, newCluster(setFormed), toDelete, newBackup(now), c.restore).ObserveBackup(t.Context(), toDelete)
		must(t, err)
		wantWait := c.wantKept || name == "until a later time" // The restore reads this backup if the later one is excluded or gone.
		if neededBy := backupResult.Observation.NeededBy; (neededBy != "") != wantWait {
			t.Errorf("%s: delete-data waits for %q; want a wait: %v", name, neededBy, wantWait)
		}
	}
}
