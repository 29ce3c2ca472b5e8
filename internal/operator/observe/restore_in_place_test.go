package observe

import (
	"cmp"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestBackupAfterSurvivor verifies that the planner sees a restore from a backup that follows a restore from a
// survivor. Users are advised to create one when a recovery cannot complete.
func TestBackupAfterSurvivor(t *testing.T) {
	newRestore := func(name string, age time.Duration, spec v1alpha1.EtcdRestoreSpec) *v1alpha1.EtcdRestore {
		spec.ClusterName, spec.ReplacesClusterID = "demo", cmp.Or(spec.ReplacesClusterID, "abc")
		return &v1alpha1.EtcdRestore{
			Namespace: "prod", Name: name, UID: types.UID(name), CreationTimestamp: metav1.NewTime(now.Add(-age)),
			Spec: spec,
		}
	}
	inProgress := &v1alpha1.RestoreRecord{UID: "survivor"}
	for _, c := range []struct {
		name                   string
		record                 *v1alpha1.RestoreRecord
		age                    time.Duration // The age of the EtcdRestore from a backup.
		dryRun                 bool
		timeline               string
		want, wantSupersededBy string
	}{
		{name: "the recovery is in progress", record: inProgress, want: "survivor", wantSupersededBy: "backup"},
		{name: "the recovery is canceled, or never began", want: "backup"},
		{name: "a dry run replaces nothing", record: inProgress, dryRun: true, want: "survivor"},
		{name: "an older one replaces nothing", record: inProgress, age: 2 * time.Hour, want: "survivor"},
		{name: "one of another timeline replaces nothing", record: inProgress, timeline: "def", want: "survivor"},
	} {
		o := newTestObserver(nil,
			newRestore("survivor", time.Hour, v1alpha1.EtcdRestoreSpec{Source: v1alpha1.RestoreSourceSurvivor}),
			newRestore("backup", c.age, v1alpha1.EtcdRestoreSpec{Source: v1alpha1.RestoreSourceBackup, DryRun: c.dryRun, ReplacesClusterID: c.timeline}))
		res := &Result{Observation: state.Observation{Record: state.Record{ClusterID: 0xabc}}}
		must(t, o.observeRestores(t.Context(), newCluster(setFormed, func(e *v1alpha1.EtcdCluster) { e.Status.Record.Restore = c.record }), res))
		if got := res.Observation.RestoreRequest; got == nil || got.Name != c.want || got.SupersededBy != c.wantSupersededBy {
			t.Errorf("%s: the request is %+v, want %q, superseded by %q", c.name, got, c.want, c.wantSupersededBy)
		}
	}
}

// TestUnlabelledEpochs verifies that the observer searches for unlabelled PVCs whenever pods may soon start on a later
// epoch.
func TestUnlabelledEpochs(t *testing.T) {
	verified := &state.RestoreRequest{UID: "back", Verification: state.Verification{State: state.JobSucceeded}}
	for name, c := range map[string]struct {
		formed                     bool
		hasStatefulSet, staleEpoch bool
		request                    *state.RestoreRequest
		record                     *state.RestoreRecord
		want                       int
	}{
		"before the first pod":            {want: 1},
		"while it forms":                  {hasStatefulSet: true},
		"with an orphan of another epoch": {hasStatefulSet: true, staleEpoch: true, want: 1},
		"a cluster that runs":             {formed: true},
		"while a backup is verified":      {formed: true, request: &state.RestoreRequest{UID: "back"}},
		"before a restore begins":         {formed: true, request: verified, want: 1},
		"while members stop for it":       {formed: true, request: verified, record: &state.RestoreRecord{UID: "back", Epoch: 2}, want: 1},
		"once it has formed on new ones":  {formed: true, request: verified, record: &state.RestoreRecord{UID: "back", Epoch: 1}},
		"after an earlier restore's end":  {formed: true, request: verified, record: &state.RestoreRecord{UID: "earlier", Epoch: 1}, want: 1},
	} {
		o := newTestObserver(nil, &corev1.PersistentVolumeClaim{Namespace: "prod", Name: "data-2-demo-0"})
		res, etcdCluster := &Result{}, newCluster()
		if c.formed {
			setFormed(etcdCluster)
		}
		if res.Observation.StatefulSetEpochDiffers = c.staleEpoch; c.hasStatefulSet {
			res.statefulSet = newStatefulSet(3)
		}
		res.Observation.RestoreRequest, res.Observation.Record.Restore = c.request, c.record
		must(t, o.observeUnlabelledEpochs(t.Context(), etcdCluster, res))
		if got := res.Observation.UnlabeledPVCs.PVCs; len(got) != c.want {
			t.Errorf("%s: found %v, want %d", name, got, c.want)
		}
	}
}

// TestMislabelledEpochs verifies that a PVC of a later epoch is found if any one of its labels is wrong.
func TestMislabelledEpochs(t *testing.T) {
	for label := range resource.CacheLabels("demo") {
		pvc := &corev1.PersistentVolumeClaim{Namespace: "prod", Name: "data-2-demo-0", Labels: resource.CacheLabels("demo")}
		pvc.Labels[label] = "other"
		res := &Result{}
		must(t, newTestObserver(nil, pvc).observeUnlabelledEpochs(t.Context(), newCluster(), res))
		if got := res.Observation.UnlabeledPVCs.PVCs; len(got) != 1 {
			t.Errorf("with a wrong label %s: found %v", label, got)
		}
	}
}
