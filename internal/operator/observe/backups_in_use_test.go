package observe

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
)

// A restore that names a store and no EtcdBackup keeps retention, and a person's delete-data, from the backup that it reads.
func TestRetentionKeepsWhatIsRestoredFromAStore(t *testing.T) {
	store := v1alpha1.BackupStore{URL: "volume://backups/etcd"}
	s := &v1alpha1.EtcdBackupSchedule{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "hourly", CreationTimestamp: metav1.NewTime(now.Add(-24 * time.Hour))}}
	s.Spec.ClusterName, s.Spec.Schedule, s.Spec.Template.Store = "demo", "0 * * * *", store
	s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1}
	made := func(at time.Time) client.Object {
		b := &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: schedule.Name(s.Name, at), Labels: map[string]string{v1alpha1.LabelSchedule: s.Name}}}
		b.Spec.ClusterName, b.Spec.Store = "demo", store
		b.Status.StartedAt, b.Status.CompletedAt, b.Status.Verified = new(metav1.NewTime(at)), new(metav1.NewTime(at.Add(time.Minute))), v1alpha1.VerificationHash
		b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue}}
		return b
	}
	applied := metav1.ObjectMeta{Namespace: "prod", Name: "back", CreationTimestamp: metav1.NewTime(now.Add(-time.Minute))}
	inPlace := func(from v1alpha1.RestoreSource) client.Object {
		return &v1alpha1.EtcdRestore{ObjectMeta: applied, Spec: v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Backup: &from}}
	}
	clone := func(from v1alpha1.RestoreSource) client.Object {
		return &v1alpha1.EtcdCluster{ObjectMeta: applied, Spec: v1alpha1.EtcdClusterSpec{Bootstrap: &v1alpha1.Bootstrap{Restore: &from}}}
	}
	formed := func(ready metav1.ConditionStatus, reason string, own *v1alpha1.BootstrapRecord) client.Object {
		c := clone(v1alpha1.RestoreSource{BackupName: made(now.Add(-time.Hour)).GetName()}).(*v1alpha1.EtcdCluster)
		c.Status.ClusterID, c.Status.Bootstrap = "c01", own
		c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: ready, Reason: reason}}
		return c
	}
	// Whoever can apply a restore elsewhere must not be able to fill this tenant's store.
	elsewhere := func(o client.Object) client.Object { o.SetNamespace("hostile"); return o }
	theirs := v1alpha1.RestoreSource{Store: &store, ClusterNamespace: "prod", ClusterName: "demo", At: "2026-01-01T11:30:00Z"}
	for name, c := range map[string]struct {
		restore client.Object
		kept    bool
	}{
		"until a time":                 {inPlace(v1alpha1.RestoreSource{Store: &store, At: "2026-01-01T11:30:00Z"}), true},
		"until just after a Job began": {inPlace(v1alpha1.RestoreSource{Store: &store, At: "2026-01-01T12:00:01Z"}), true},
		"the newest, as it was":        {inPlace(v1alpha1.RestoreSource{Store: &store}), true},
		"into a new cluster":           {clone(v1alpha1.RestoreSource{Store: &store, ClusterName: "demo"}), true},
		"onto old volumes":             {formed("False", "RestoreSkipped", nil), true},
		"onto old volumes, restarting": {formed("False", "QuorumLost", nil), true},
		"applied again":                {formed("True", "Steady", nil), false},
		"restored already":             {formed("False", "QuorumLost", &v1alpha1.BootstrapRecord{}), false},
		"until a later time":           {inPlace(v1alpha1.RestoreSource{Store: &store, At: "2026-01-01T12:01:00Z"}), false},
		"of another cluster":           {clone(v1alpha1.RestoreSource{Store: &store}), false},
		"of another namespace":         {inPlace(v1alpha1.RestoreSource{Store: &store, ClusterNamespace: "test"}), false},
		"in place, by another tenant":  {elsewhere(inPlace(theirs)), false},
		"a clone, by another tenant":   {elsewhere(clone(theirs)), false},
		"by name, by another tenant":   {elsewhere(inPlace(v1alpha1.RestoreSource{BackupName: made(now.Add(-time.Hour)).GetName()})), false},
		"from another store":           {inPlace(v1alpha1.RestoreSource{Store: &v1alpha1.BackupStore{URL: "volume://other"}}), false},
		"from a file":                  {inPlace(v1alpha1.RestoreSource{Store: &store, File: "snapshot.db"}), false},
	} {
		sight, err := observer(nil, cluster(recordFormed), made(now.Add(-time.Hour)), made(now), c.restore).Schedule(t.Context(), s)
		must(t, err)
		if d := series.Next(sight.Observation, now.Add(2*time.Minute)); (d.Action != series.Delete) != c.kept {
			t.Errorf("%s: it decides %q %s; the backup of 11:00 is to be kept: %v", name, d.Action, d.Backup, c.kept)
		}
		asked := made(now.Add(-time.Hour)).(*v1alpha1.EtcdBackup)
		asked.Annotations = map[string]string{v1alpha1.AnnotationDeleteData: "true"}
		seen, err := observer(nil, cluster(recordFormed), asked, made(now), c.restore).Backup(t.Context(), asked)
		must(t, err)
		waits := c.kept || name == "until a later time" // with a clusterUID, or if the later one is gone, it reads this one
		if by := seen.Observation.NeededBy; (by != "") != waits {
			t.Errorf("%s: delete-data waits for %q; it is to wait: %v", name, by, waits)
		}
	}
}
