//go:build envtest

package controllers

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// listValidatorPods returns the pods that validate a spec change.
func (f *clusterFixture) listValidatorPods() []corev1.Pod {
	f.t.Helper()
	pods := &corev1.PodList{}
	listInto(f.t, pods, client.InNamespace(f.cluster.Namespace), client.MatchingLabels(builders.ValidatorSelector(f.cluster.Name)))
	return pods.Items
}

// TestValidatorOfALostNode verifies that Kubernetes can evict a validator pod from a lost node at once, and that the
// operator creates a new one.
func TestValidatorOfALostNode(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Etcd.SnapshotCount = new(int64(5000)) })
	f.settle(t, f.cluster)
	pods := f.listValidatorPods()
	if len(pods) != 1 {
		t.Fatalf("got %d validator pods, want one", len(pods))
	}
	first := pods[0]
	for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
		if !slices.ContainsFunc(first.Spec.Tolerations, func(t corev1.Toleration) bool { return t.Key == taint && ptr.Deref(t.TolerationSeconds, -1) == 0 }) {
			t.Errorf("the pod stays on a node with the taint %s: %v", taint, first.Spec.Tolerations)
		}
	}
	binding := &corev1.Binding{
		Namespace: first.Namespace, Name: first.Name,
		Target: corev1.ObjectReference{Kind: "Node", Name: "lost"},
	}
	if err := apiServer.SubResource("binding").Create(t.Context(), &first, binding); err != nil {
		t.Fatal(err)
	}
	// Delete the pod as the taint eviction controller does. With a grace period of 0 s, the deletion does not wait for
	// the kubelet.
	remove(t, &first)
	f.settle(t, f.cluster)
	pods = f.listValidatorPods()
	if len(pods) != 1 || pods[0].UID == first.UID || pods[0].DeletionTimestamp != nil {
		t.Fatalf("validating pods after the first was lost: %v, want one other", pods)
	}
}

// TestValidatorWithinLimits verifies that the validator pod is admitted in any namespace that admits the members. Here
// a LimitRange requires an ephemeral storage limit, and the ResourceQuota is too small for another member.
func TestValidatorWithinLimits(t *testing.T) {
	t.Parallel()
	const storage, limits = corev1.ResourceEphemeralStorage, corev1.ResourceLimitsEphemeralStorage
	f := newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{storage: resource.MustParse("1Gi")}
	})
	objectMeta := metav1.ObjectMeta{Namespace: f.cluster.Namespace, Name: "limits"}
	create(t, &corev1.LimitRange{ObjectMeta: objectMeta, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{
		{Type: corev1.LimitTypePod, Max: corev1.ResourceList{storage: resource.MustParse("1Gi")}},
	}}})
	quota := &corev1.ResourceQuota{ObjectMeta: objectMeta, Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{limits: resource.MustParse("3500Mi")}}}
	create(t, quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: corev1.ResourceList{limits: resource.MustParse("3Gi")}}
	updateStatus(t, quota)
	podWithoutLimits := &corev1.Pod{ObjectMeta: objectMeta, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "bare", Image: "bare"}}}}
	for apiServer.Create(t.Context(), podWithoutLimits.DeepCopy(), client.DryRunAll) == nil {
		time.Sleep(10 * time.Millisecond) // The API server does not enforce the LimitRange yet.
	}
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Etcd.SnapshotCount = new(int64(5000)) })
	f.settle(t, f.cluster)
	if pods := f.listValidatorPods(); len(pods) != 1 {
		t.Errorf("got %d validator pods, want one", len(pods))
	}
}
