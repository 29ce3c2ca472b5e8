//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestResizeInPlace verifies that resources and labels are changed on running pods. A request that no node can satisfy
// restarts no member, and reverting the spec resolves the problem.
func TestResizeInPlace(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds, tier.Kubelets)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	before := c.identities()
	c.update(withRequests("150m", "192Mi"), withPodLabel("team", "storage"))
	c.waitForReady()
	for name, p := range c.pods() {
		resources := p.Status.ContainerStatuses[0].Resources
		if resources == nil || resources.Requests.Cpu().String() != "150m" || resources.Requests.Memory().String() != "192Mi" {
			t.Errorf("%s has %+v", name, resources)
		}
		if p.Labels["team"] != "storage" || p.Status.ContainerStatuses[0].RestartCount != 0 {
			t.Errorf("%s has the labels %v, and restarted %d times", name, p.Labels, p.Status.ContainerStatuses[0].RestartCount)
		}
	}
	c.assertUnchanged(before)

	c.update(withRequests("5000", "192Mi"), withPodLabel("team", ""))
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "Unschedulable", "than any node has")
	c.assertUnchanged(before)
	c.remove(c.pod("demo-2")) // as a user would to trigger a node autoscaler
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "Unschedulable", "correct or revert it")
	if n := c.countRestarted(before); n != 1 {
		t.Errorf("%d members have restarted for an unschedulable request", n)
	}
	c.writeKeys("meanwhile", 10).verify()
	c.update(withRequests("100m", "256Mi"))
	c.waitForReady()
	if n := c.countRestarted(before); n != 1 {
		t.Errorf("%d members have restarted in the end", n)
	}
	for name, p := range c.pods() {
		if team, ok := p.Labels["team"]; ok {
			t.Errorf("%s still has the label team=%s", name, team)
		}
	}
	c.assertHashesEqual()
}

// TestResizeBeyondQuota verifies that a member keeps its pod when a quota rejects the resize, because it would reject
// a new pod too.
func TestResizeBeyondQuota(t *testing.T) {
	tier.Declare(t, 5*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	ns.createMemberQuota(1)
	c := ns.createReadyCluster("demo", 1, withSmallRequests)
	before := c.identities()
	c.update(withRequests("50m", "1Gi"))
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuotaExceeded", "correct or revert it")
	c.update(func(o *v1alpha1.EtcdCluster) { delete(o.Spec.PodTemplate.Resources.Requests, corev1.ResourceCPU) }) // only a new pod can drop a request
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuotaExceeded", "The rollout is on hold")
	c.writeKeys("meanwhile", 10).verify()
	c.update(withSmallRequests)
	c.waitForReady()
	c.assertUnchanged(before)
}

// TestQuotaAfterThePod verifies that a member keeps its pod when a quota created later would reject the next pod, even
// one that is no larger.
func TestQuotaAfterThePod(t *testing.T) {
	tier.Declare(t, 17*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 1, withSmallRequests)
	before := c.identities()
	ns.createQuota("small", corev1.ResourceList{corev1.ResourceRequestsMemory: kresource.MustParse("100Mi")})
	c.update(func(o *v1alpha1.EtcdCluster) { delete(o.Spec.PodTemplate.Resources.Requests, corev1.ResourceCPU) }) // only a new pod can drop a request
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuotaExceeded", "allows requests.memory=100Mi")
	ns.createQuota("limits", corev1.ResourceList{corev1.ResourceLimitsCPU: kresource.MustParse("20")})
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuotaExceeded", "requires each pod to set limits.cpu")
	c.update(withSmallRequests)
	c.waitForReady()
	c.assertUnchanged(before)
}

// TestResizeBeyondLimitRange verifies that a member keeps its pod when its new request or limit exceeds a LimitRange's
// maximum, which is also the default limit.
func TestResizeBeyondLimitRange(t *testing.T) {
	tier.Declare(t, 5*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(&corev1.LimitRange{Name: "small", Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{
		{Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: kresource.MustParse("512Mi")}},
	}}})
	c := ns.createReadyCluster("demo", 1, withSmallRequests)
	before := c.identities()
	c.update(withRequests("50m", "1Gi"))
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "PodRejected", "memory limit of 512Mi")
	c.update(func(o *v1alpha1.EtcdCluster) {
		o.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: kresource.MustParse("1Gi")}
	})
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "PodRejected", "keep their resources, because a LimitRange")
	c.update(func(o *v1alpha1.EtcdCluster) { delete(o.Spec.PodTemplate.Resources.Requests, corev1.ResourceCPU) }) // only a new pod can drop a request
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "PodRejected", "The rollout is on hold")
	c.writeKeys("meanwhile", 10).verify()
	c.update(func(o *v1alpha1.EtcdCluster) {
		withSmallRequests(o)
		o.Spec.PodTemplate.Resources.Limits = nil
	})
	c.waitForReady()
	c.assertUnchanged(before)
}

func withRequests(cpu, memory string) clusterOption {
	return func(o *v1alpha1.EtcdCluster) {
		o.Spec.PodTemplate.Resources.Requests = corev1.ResourceList{
			corev1.ResourceCPU: kresource.MustParse(cpu), corev1.ResourceMemory: kresource.MustParse(memory),
		}
	}
}

func withPodLabel(key, value string) clusterOption {
	return func(o *v1alpha1.EtcdCluster) {
		o.Spec.PodTemplate.Metadata.Labels = map[string]string{key: value}
		if value == "" {
			o.Spec.PodTemplate.Metadata.Labels = nil
		}
	}
}
