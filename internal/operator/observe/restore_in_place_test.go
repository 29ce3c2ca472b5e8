package observe

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestBackupAfterSurvivor: a recovery that cannot be completed advises an EtcdRestore from a backup. The planner must hear of that one.
func TestBackupAfterSurvivor(t *testing.T) {
	restore := func(name string, age time.Duration, spec v1alpha1.EtcdRestoreSpec) *v1alpha1.EtcdRestore {
		spec.ClusterName = "demo"
		return &v1alpha1.EtcdRestore{
			ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name, UID: types.UID(name), CreationTimestamp: metav1.NewTime(now.Add(-age))},
			Spec:       spec,
		}
	}
	underWay := &v1alpha1.RestoreRecord{UID: "survivor"}
	for _, c := range []struct {
		name          string
		record        *v1alpha1.RestoreRecord
		age           time.Duration // of the EtcdRestore from a backup
		dryRun        bool
		restored      []string
		want, instead string
	}{
		{name: "the recovery is under way", record: underWay, want: "survivor", instead: "backup"},
		{name: "the recovery is canceled, or never began", want: "backup"},
		{name: "a dry run replaces nothing", record: underWay, dryRun: true, want: "survivor"},
		{name: "an older one replaces nothing", record: underWay, age: 2 * time.Hour, want: "survivor"},
		{name: "one whose name was used before replaces nothing", record: underWay, restored: []string{"backup/0a"}, want: "survivor"},
	} {
		o := observer(nil,
			restore("survivor", time.Hour, v1alpha1.EtcdRestoreSpec{Source: v1alpha1.RestoreFromSurvivor}),
			restore("backup", c.age, v1alpha1.EtcdRestoreSpec{Source: v1alpha1.RestoreFromBackup, DryRun: c.dryRun}))
		s := &Result{Restored: c.restored}
		must(t, o.request(t.Context(), cluster(recordFormed, func(e *v1alpha1.EtcdCluster) { e.Status.Restore = c.record }), s))
		if got := s.Observation.RestoreRequest; got == nil || got.Name != c.want || got.SupersededBy != c.instead {
			t.Errorf("%s: the request is %+v, want %q, with %q instead", c.name, got, c.want, c.instead)
		}
	}
}

// TestUnlabelledEpochs: claims without labels are looked for whenever pods may soon start on a later epoch.
func TestUnlabelledEpochs(t *testing.T) {
	verified := &state.RestoreRequest{UID: "back", Verification: state.Verification{State: state.JobSucceeded}}
	for name, c := range map[string]struct {
		formed     bool
		set, stale bool
		asked      *state.RestoreRequest
		record     *state.RestoreRecord
		want       int
	}{
		"before the first pod":            {want: 1},
		"while it forms":                  {set: true},
		"with an orphan of another epoch": {set: true, stale: true, want: 1},
		"a cluster that runs":             {formed: true},
		"while a backup is verified":      {formed: true, asked: &state.RestoreRequest{UID: "back"}},
		"before a restore begins":         {formed: true, asked: verified, want: 1},
		"while members stop for it":       {formed: true, asked: verified, record: &state.RestoreRecord{UID: "back", Epoch: 2}, want: 1},
		"once it has formed on new ones":  {formed: true, asked: verified, record: &state.RestoreRecord{UID: "back", Epoch: 1}},
		"after an earlier restore's end":  {formed: true, asked: verified, record: &state.RestoreRecord{UID: "earlier", Epoch: 1}, want: 1},
	} {
		o := observer(nil, &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "data-2-demo-0"}})
		s, e := &Result{}, cluster()
		if c.formed {
			recordFormed(e)
		}
		if s.Observation.StaleEpoch = c.stale; c.set {
			s.set = statefulSet(3)
		}
		s.Observation.RestoreRequest, s.Observation.Record.Restore = c.asked, c.record
		must(t, o.unlabelledEpochs(t.Context(), e, s))
		if got := s.Observation.Unlabelled.Claims; len(got) != c.want {
			t.Errorf("%s: found %v, want %d", name, got, c.want)
		}
	}
}
