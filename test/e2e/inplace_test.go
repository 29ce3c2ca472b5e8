//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestResizeInPlace: resources and labels change on the pods as they run. What
// no node can give restarts nobody, and the spec's way back is the way on.
func TestResizeInPlace(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 3)
	before := c.identities()
	c.change(requests("150m", "192Mi"), podLabel("team", "storage"))
	c.waitReady()
	for name, p := range c.pods() {
		given := p.Status.ContainerStatuses[0].Resources
		if given == nil || given.Requests.Cpu().String() != "150m" || given.Requests.Memory().String() != "192Mi" {
			t.Errorf("%s has %+v", name, given)
		}
		if p.Labels["team"] != "storage" || p.Status.ContainerStatuses[0].RestartCount != 0 {
			t.Errorf("%s has the labels %v, and was started %d times more", name, p.Labels, p.Status.ContainerStatuses[0].RestartCount)
		}
	}
	c.same(before)

	c.change(requests("5000", "192Mi"), podLabel("team", ""))
	c.waitCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "Unschedulable", "than any node has")
	c.same(before)
	c.remove(c.pod("demo-2")) // as for an autoscaler
	c.waitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "Unschedulable", "correct or revert it")
	if n := c.restarted(before); n != 1 {
		t.Errorf("%d members have restarted for what no node can give", n)
	}
	c.write("meanwhile", 10).verify()
	c.change(requests("100m", "256Mi"))
	c.waitReady()
	if n := c.restarted(before); n != 1 {
		t.Errorf("%d members have restarted in the end", n)
	}
	for name, p := range c.pods() {
		if team, there := p.Labels["team"]; there {
			t.Errorf("%s still has the label team=%s", name, team)
		}
	}
	c.sameEverywhere()
}

// TestResizeBeyondQuota: a new pod would be refused too, so the member keeps the one that it has.
func TestResizeBeyondQuota(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.limitMembers(1)
	c := s.readyEtcd("demo", 1, modest)
	before := c.identities()
	c.change(requests("50m", "1Gi"))
	c.waitCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuotaExceeded", "revert the spec")
	c.change(func(o *v1alpha1.EtcdCluster) { delete(o.Spec.PodTemplate.Resources.Requests, corev1.ResourceCPU) }) // only a new pod can drop a request
	c.waitCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuotaExceeded", "The rollout is on hold")
	c.write("meanwhile", 10).verify()
	c.change(modest)
	c.waitReady()
	c.same(before)
}

// TestQuotaAfterThePod: a quota that came later than the member's pod would refuse the next one, though that does not grow.
func TestQuotaAfterThePod(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	c := s.readyEtcd("demo", 1, modest)
	before := c.identities()
	s.limit("small", corev1.ResourceList{corev1.ResourceRequestsMemory: kresource.MustParse("100Mi")})
	c.change(func(o *v1alpha1.EtcdCluster) { delete(o.Spec.PodTemplate.Resources.Requests, corev1.ResourceCPU) }) // only a new pod can drop a request
	c.waitCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuotaExceeded", "allows requests.memory=100Mi")
	s.limit("limits", corev1.ResourceList{corev1.ResourceLimitsCPU: kresource.MustParse("20")})
	c.waitCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuotaExceeded", "requires each pod to set limits.cpu")
	c.change(modest)
	c.waitReady()
	c.same(before)
}

// TestResizeBeyondLimitRange: the maximum of a LimitRange is also its default limit. The member keeps its pod
// when its request is above that, and when its own limit is.
func TestResizeBeyondLimitRange(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(&corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Name: "small"}, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{
		{Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: kresource.MustParse("512Mi")}},
	}}})
	c := s.readyEtcd("demo", 1, modest)
	before := c.identities()
	c.change(requests("50m", "1Gi"))
	c.waitCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "PodRejected", "memory limit of 512Mi")
	c.change(func(o *v1alpha1.EtcdCluster) {
		o.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: kresource.MustParse("1Gi")}
	})
	c.waitCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "PodRejected", "keep their resources, because a LimitRange")
	c.change(func(o *v1alpha1.EtcdCluster) { delete(o.Spec.PodTemplate.Resources.Requests, corev1.ResourceCPU) }) // only a new pod can drop a request
	c.waitCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "PodRejected", "The rollout is on hold")
	c.write("meanwhile", 10).verify()
	c.change(func(o *v1alpha1.EtcdCluster) {
		modest(o)
		o.Spec.PodTemplate.Resources.Limits = nil
	})
	c.waitReady()
	c.same(before)
}

func requests(cpu, memory string) edit {
	return func(o *v1alpha1.EtcdCluster) {
		o.Spec.PodTemplate.Resources.Requests = corev1.ResourceList{
			corev1.ResourceCPU: kresource.MustParse(cpu), corev1.ResourceMemory: kresource.MustParse(memory),
		}
	}
}

func podLabel(key, value string) edit {
	return func(o *v1alpha1.EtcdCluster) {
		o.Spec.PodTemplate.Metadata.Labels = map[string]string{key: value}
		if value == "" {
			o.Spec.PodTemplate.Metadata.Labels = nil
		}
	}
}
