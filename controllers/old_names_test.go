//go:build envtest

package controllers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestOldNamesAreWatched verifies that an idle cluster reports a revived source in time, once, and without changing it.
func TestOldNamesAreWatched(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.IdlePollingAbove = new(0)
	old := &appsv1.StatefulSet{
		Namespace: f.cluster.Namespace, Name: "old",
		Spec: getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(f.cluster)).Spec,
	}
	old.Spec.Replicas = new(int32(0))
	create(t, old)
	f.updateCluster(func(c *v1alpha1.EtcdCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationMovedFrom, fmt.Sprintf(`{"statefulSet":"old","uid":%q}`, old.UID))
	})
	f.collectEvents()
	f.wantNextReconcile(time.Second, 30*time.Second)

	scaleOld := func(replicas int32) []metav1.Condition {
		old.Spec.Replicas = &replicas
		update(t, old) // This conflicts if the operator has written to it.
		now := f.Observer.Now
		f.Observer.Now = func() time.Time { return now().Add(30 * time.Second) }
		conditions := f.settle(t, f.cluster).Status.Conditions
		want := gaugeValue{metricOldNamesBroken, oneIf(replicas > 0), []string{"old"}}
		if !slices.ContainsFunc(f.clusters.of(f.cluster).metrics.gauges, func(g gaugeValue) bool {
			return g.desc == want.desc && g.value == want.value && slices.Equal(g.extraLabels, want.extraLabels)
		}) {
			t.Errorf("there is no gauge %v", want)
		}
		return conditions
	}
	conditions := scaleOld(3)
	wantCondition(t, conditions, v1alpha1.ConditionOldNamesBroken, metav1.ConditionTrue, "OldNamesBroken",
		"`kubectl quorate -n "+f.cluster.Namespace+" import old --into demo`")
	if got := f.collectEvents(); !slices.Equal(got, []string{"Warning OldNamesBroken"}) {
		t.Errorf("the Events are %v", got)
	}

	conditions = scaleOld(0) // The command does this.
	if c := meta.FindStatusCondition(conditions, v1alpha1.ConditionOldNamesBroken); c != nil {
		t.Error(c.Message)
	}
}
