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

// validators are the pods that validate a change.
func (f *formed) validators() []corev1.Pod {
	f.t.Helper()
	pods := &corev1.PodList{}
	listInto(f.t, pods, client.InNamespace(f.c.Namespace), client.MatchingLabels(builders.ValidatorSelector(f.c.Name)))
	return pods.Items
}

// A validating pod whose node is lost is taken off it by Kubernetes, at once, and
// another one answers.
func TestValidatorOfALostNode(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	f.edit(func(c *v1alpha1.EtcdCluster) { c.Spec.Etcd.SnapshotCount = new(int64(5000)) })
	f.settle(t, f.c)
	pods := f.validators()
	if len(pods) != 1 {
		t.Fatalf("%d pods validate, want one", len(pods))
	}
	first := pods[0]
	for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
		if !slices.ContainsFunc(first.Spec.Tolerations, func(t corev1.Toleration) bool { return t.Key == taint && ptr.Deref(t.TolerationSeconds, -1) == 0 }) {
			t.Errorf("the pod stays on a node with the taint %s: %v", taint, first.Spec.Tolerations)
		}
	}
	bind := &corev1.Binding{ObjectMeta: metav1.ObjectMeta{Namespace: first.Namespace, Name: first.Name}, Target: corev1.ObjectReference{Kind: "Node", Name: "lost"}}
	if err := apiServer.SubResource("binding").Create(t.Context(), &first, bind); err != nil {
		t.Fatal(err)
	}
	// As the taint eviction controller does. With a grace of 0 s nobody waits for
	// the node to confirm it.
	remove(t, &first)
	f.settle(t, f.c)
	pods = f.validators()
	if len(pods) != 1 || pods[0].UID == first.UID || pods[0].DeletionTimestamp != nil {
		t.Fatalf("validating pods after the first was lost: %v, want one other", pods)
	}
}

// Where members may run, the pod that validates a change may, too: a LimitRange asks each pod for a limit of
// ephemeral storage, and a ResourceQuota has none left for another member.
func TestValidatorWithinLimits(t *testing.T) {
	t.Parallel()
	const storage, limits = corev1.ResourceEphemeralStorage, corev1.ResourceLimitsEphemeralStorage
	f := newFormed(t, 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{storage: resource.MustParse("1Gi")}
	})
	in := metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "limits"}
	create(t, &corev1.LimitRange{ObjectMeta: in, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{
		{Type: corev1.LimitTypePod, Max: corev1.ResourceList{storage: resource.MustParse("1Gi")}},
	}}})
	quota := &corev1.ResourceQuota{ObjectMeta: in, Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{limits: resource.MustParse("3500Mi")}}}
	create(t, quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: corev1.ResourceList{limits: resource.MustParse("3Gi")}}
	updateStatus(t, quota)
	bare := &corev1.Pod{ObjectMeta: in, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "bare", Image: "bare"}}}}
	for apiServer.Create(t.Context(), bare.DeepCopy(), client.DryRunAll) == nil {
		time.Sleep(10 * time.Millisecond) // the API server does not know the LimitRange yet
	}
	f.edit(func(c *v1alpha1.EtcdCluster) { c.Spec.Etcd.SnapshotCount = new(int64(5000)) })
	f.settle(t, f.c)
	if pods := f.validators(); len(pods) != 1 {
		t.Errorf("%d pods validate, want one", len(pods))
	}
}
