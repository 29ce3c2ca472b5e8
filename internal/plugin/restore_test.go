package plugin

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func restoreOf(name, reason string, is metav1.ConditionStatus) *v1alpha1.EtcdRestore {
	r := &v1alpha1.EtcdRestore{Spec: v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Source: v1alpha1.RestoreFromBackup}}
	r.Name, r.UID = name, types.UID("uid-"+name)
	r.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionComplete, is, reason, "A message.")}
	return r
}

var fromFirst = restoreOptions{backup: "first"}

// TestRestoreInTheWay: no EtcdRestore is made while another one is not done: it would wait, and replace newer data later.
func TestRestoreInTheWay(t *testing.T) {
	for name, agreed := range map[string]consent{"yes": {yes: true}, "asked": {}, "dry run": {dryRun: true}} {
		t.Run(name, func(t *testing.T) {
			k := fakeKube(t, nil, restoreOf("bad", "BackupMissing", metav1.ConditionFalse), restoreOf("old", "Complete", metav1.ConditionTrue))
			c := clusterOf("")
			c.Namespace = "prod"
			err := k.restoreInPlace(t.Context(), c, fromFirst, agreed, waiting{wait: true})
			wantError(t, err, exitStalled, "EtcdRestore bad", "BackupMissing", "kubectl delete etcdrestore bad")
			if n := count(t, k, &v1alpha1.EtcdRestoreList{}); n != 2 {
				t.Errorf("there are %d EtcdRestores", n)
			}
		})
	}
}

// TestRestoreWithdrawn: a restore that cannot begin is deleted again; one that has begun stays.
func TestRestoreWithdrawn(t *testing.T) {
	for name, test := range map[string]struct {
		begun bool
		stay  int
		says  string
	}{"not begun": {false, 0, "nothing was changed"}, "begun": {true, 1, "has already started"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := clusterOf("")
			k := fakeKube(t, func(api client.Client, o client.Object) {
				r := o.(*v1alpha1.EtcdRestore)
				r.Status.Conditions = []metav1.Condition{
					condition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "RestoreFailed", "The backup is no good."),
					condition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "RestoreFailed", "The backup is no good."),
				}
				if test.begun {
					now := c.DeepCopy()
					now.Status.Restore = &v1alpha1.RestoreRecord{Name: r.Name, UID: string(r.UID), Source: r.Spec.Source}
					must(t, api.Status().Update(t.Context(), now))
				}
			}, c)
			err := k.restoreInPlace(t.Context(), c, fromFirst, consent{yes: true}, waiting{wait: true})
			wantError(t, err, exitStalled, "The backup is no good", test.says)
			if n := count(t, k, &v1alpha1.EtcdRestoreList{}); n != test.stay {
				t.Errorf("%d EtcdRestores stay", n)
			}
		})
	}
}

// TestPreviewIsGone: while a person reads what a restore would do, there is no EtcdRestore that they could leave behind. What a
// command has left that was killed before, is deleted; what others have made themselves, is not.
func TestPreviewIsGone(t *testing.T) {
	old := func(name string, labels map[string]string, age time.Duration) *v1alpha1.EtcdRestore {
		r := restoreOf(name, reasonDryRun, metav1.ConditionFalse)
		r.Spec.DryRun, r.Labels, r.CreationTimestamp = true, labels, metav1.NewTime(time.Now().Add(-age))
		return r
	}
	c := clusterOf("")
	k := fakeKube(t, func(_ client.Client, o client.Object) {
		r := o.(*v1alpha1.EtcdRestore)
		r.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionComplete, metav1.ConditionFalse, reasonDryRun, "All is replaced.")}
	}, c, old("killed", ownLabels, time.Hour), old("theirs", nil, time.Hour), old("asking", ownLabels, time.Minute))
	k.In = readerFunc(func([]byte) (int, error) {
		list := &v1alpha1.EtcdRestoreList{}
		if err := k.List(t.Context(), list); err != nil || len(list.Items) != 2 || list.Items[0].Name != "asking" || list.Items[1].Name != "theirs" {
			t.Errorf("while a person is asked, there are %v, %v", list.Items, err)
		}
		return 0, io.EOF
	})
	wantError(t, k.restoreInPlace(t.Context(), c, fromFirst, consent{}, waiting{wait: true}), exitNotAgreed, "not confirmed")
	if said := k.Out.(*bytes.Buffer).String(); !strings.Contains(said, "All is replaced.") {
		t.Errorf("it says %q", said)
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(into []byte) (int, error) { return f(into) }

// TestGoesFirst: of two that were made at once, one gives way, and not both.
func TestGoesFirst(t *testing.T) {
	a, b := restoreOf("a", "VerifyingBackup", metav1.ConditionFalse), restoreOf("b", "VerifyingBackup", metav1.ConditionFalse)
	a.UID, b.UID = "1", "2"
	if !goesFirst(a, b) || goesFirst(b, a) || goesFirst(a, a) {
		t.Error("the order is not that of the operator")
	}
	a.Spec.Source = v1alpha1.RestoreFromSurvivor
	if goesFirst(a, b) {
		t.Error("a survivor is in the way of a backup, which takes its place")
	}
}

// TestRestoreInto: nothing is made where the backup is missing, or the name is taken.
func TestRestoreInto(t *testing.T) {
	partial := &v1alpha1.EtcdBackup{}
	partial.Name = "partial"
	c := clusterOf("")
	left := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data-2-deleted-0", Labels: memberLabels("deleted")}}
	k := fakeKube(t, nil, c, partial, left)
	wantError(t, k.restorable(t.Context(), "nope"), exitUsage, "no EtcdBackup nope")
	wantError(t, k.restorable(t.Context(), "partial"), exitUsage, "not complete")
	for _, agreed := range []consent{{dryRun: true}, {yes: true}} {
		err := k.restoreInto(t.Context(), c, restoreOptions{backup: "first", into: "demo"}, agreed, waiting{})
		wantError(t, err, exitUsage, "EtcdCluster demo already exists")
		err = k.restoreInto(t.Context(), c, restoreOptions{backup: "first", into: "deleted"}, agreed, waiting{})
		wantError(t, err, exitUsage, "PVCs of an earlier EtcdCluster deleted")
	}
}

// TestPreviewed: the operator's advice for those who write an EtcdRestore is left out, and what cannot begin is no success.
func TestPreviewed(t *testing.T) {
	formed := state.Record{ClusterID: 1}
	for name, test := range map[string]struct {
		desired  state.Desired
		seen     state.Observation
		possible bool
	}{
		"it could begin": {state.Desired{Replicas: 3, Version: "3.7.3"}, state.Observation{Record: formed, RestoreRequest: &state.RestoreRequest{}}, true},
		"it could not":   {state.Desired{Ephemeral: true}, state.Observation{Record: formed, RestoreRequest: &state.RestoreRequest{}}, false},
		"no survivor":    {state.Desired{}, state.Observation{RestoreRequest: &state.RestoreRequest{Survivor: true}}, false},
	} {
		said := plan.DryRun(test.desired, test.seen).Message
		if text, possible := previewed(said); possible != test.possible || strings.Contains(text, "dryRun") {
			t.Errorf("%s: %v, %s", name, possible, text)
		}
	}
}
