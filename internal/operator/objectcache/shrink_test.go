package objectcache

import (
	"reflect"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	corev1 "k8s.io/api/core/v1"
	podresources "k8s.io/component-helpers/resource"
	"sigs.k8s.io/randfill"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestShrinkKeepsQuotaInputs verifies, for random pods, that usage and scopes of a quota do not change.
func TestShrinkKeepsQuotaInputs(t *testing.T) {
	inputsOf := func(p *corev1.Pod) []any {
		o := podresources.PodResourcesOptions{UseStatusResources: true}
		return []any{podresources.PodRequests(p, o), podresources.PodLimits(p, o), p.Spec.Affinity, p.Spec.PriorityClassName, p.Spec.ActiveDeadlineSeconds}
	}
	for seed := range int64(20) {
		pod := &corev1.Pod{}
		randfill.NewWithSeed(seed).NilChance(0).NumElements(1, 2).Fill(pod)
		shrunk := pod.DeepCopy()
		if _, err := Shrink(shrunk); err != nil || !reflect.DeepEqual(inputsOf(pod), inputsOf(shrunk)) {
			t.Fatalf("seed %d: got %v, want %v: %v", seed, inputsOf(shrunk), inputsOf(pod), err)
		}
		if len(shrunk.Spec.Volumes)+len(shrunk.Spec.Containers[0].Env)+len(shrunk.ManagedFields) > 0 {
			t.Fatalf("seed %d: the pod was not shrunk", seed)
		}
	}
}

// TestShrinkKeepsVolumesOfMove verifies that the operator can notice a replaced volume while the Job of a move waits.
func TestShrinkKeepsVolumesOfMove(t *testing.T) {
	c := &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Bootstrap: &v1alpha1.Bootstrap{From: &v1alpha1.BootstrapSource{}}}}
	job := resource.MoveJob(c, map[etcd.MemberName]string{"demo-0": "volume"}, resource.JobInputs{})
	if _, err := Shrink(job); err != nil || backuppod.RequestOf(job).Send == nil {
		t.Errorf("the Job has lost its request: %v", err)
	}
}

// TestCompactKeepsValues verifies that compact changes no field of a random object.
func TestCompactKeepsValues(t *testing.T) {
	for seed := range int64(20) {
		c := &v1alpha1.EtcdCluster{}
		randfill.NewWithSeed(seed).NumElements(0, 2).Fill(c)
		want := c.DeepCopy()
		if compact(reflect.ValueOf(c)); !reflect.DeepEqual(c, want) {
			t.Fatalf("seed %d: got %+v, want %+v", seed, c, want)
		}
	}
}

// TestCompactSharesStrings verifies that objects share a string, even with a garbage collection between them.
func TestCompactSharesStrings(t *testing.T) {
	first := &corev1.Container{Args: append(make([]string, 0, 8), strings.Repeat("x", 40))}
	second := &corev1.PodSpec{NodeSelector: map[string]string{"key": strings.Repeat("x", 40)}}
	compact(reflect.ValueOf(first))
	runtime.GC()
	compact(reflect.ValueOf(second))
	if unsafe.StringData(first.Args[0]) != unsafe.StringData(second.NodeSelector["key"]) || cap(first.Args) != 1 {
		t.Errorf("the string is not shared, or the capacity %d is not 1", cap(first.Args))
	}
}
