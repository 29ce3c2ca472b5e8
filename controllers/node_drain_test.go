//go:build envtest

package controllers

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/promise"
)

const onCordonedNode = "VolumeOnCordonedNode"

// drainFixture is a cluster of three whose member demo-2 was just evicted from oldNode. newNode is free.
type drainFixture struct {
	*clusterFixture
	oldNode, newNode *corev1.Node
	clock            time.Time
}

// newDrainFixture restricts the volume of demo-2 by one label of oldNode.
func newDrainFixture(t *testing.T, topologyKey string) *drainFixture {
	t.Helper()
	if testing.Short() {
		t.Skip("each case forms a cluster")
	}
	f := &drainFixture{clusterFixture: newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Storage.StorageClassName, c.Spec.PodTemplate.NodeSelector = &c.Namespace, map[string]string{"pool": c.Namespace}
	})}
	name := metav1.ObjectMeta{Name: f.cluster.Namespace}
	f.oldNode, f.newNode = f.addNode("old"), f.addNode("new")
	f.setCordoned(f.oldNode, true)
	create(t, &storagev1.StorageClass{ObjectMeta: name, Provisioner: "local", VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer)})
	f.annotatePVC(2, "volume.kubernetes.io/selected-node", f.oldNode.Name)
	pvc := f.getPVC(2)
	create(t, &corev1.PersistentVolume{ObjectMeta: name, Spec: corev1.PersistentVolumeSpec{
		Capacity: pvc.Spec.Resources.Requests, AccessModes: pvc.Spec.AccessModes,
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: "disk", VolumeHandle: "1"}},
		NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchExpressions: []corev1.NodeSelectorRequirement{{Key: topologyKey, Operator: "In", Values: []string{f.oldNode.Labels[topologyKey]}}},
		}}}},
	}})
	pvc.Spec.VolumeName = name.Name
	update(t, pvc)
	pvc.Status.Phase, pvc.Status.Capacity = corev1.ClaimBound, pvc.Spec.Resources.Requests
	updateStatus(t, pvc)

	f.agents[2].Stop()
	f.etcd.SetDown(0xa2, true)
	if err := apiServer.Delete(t.Context(), f.getPod(2), client.GracePeriodSeconds(0)); err != nil {
		t.Fatal(err)
	}
	pod := newMemberPod(t, f.cluster, 2)
	create(t, pod)
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: "False", Reason: "Unschedulable", Message: "No node fits."}}
	updateStatus(t, pod)
	for _, agent := range f.agents[:2] {
		agent.UpdateReport(func(r *memberapi.Report) { r.Etcd.Comparing = &memberapi.ComparisonStatus{Seconds: 3600} })
	}
	f.clock = time.Now()
	f.restartOperator()
	return f
}

func (f *drainFixture) addNode(suffix string) *corev1.Node {
	name := f.cluster.Namespace + "-" + suffix
	node := &corev1.Node{Name: name, Labels: map[string]string{
		"pool": f.cluster.Namespace, corev1.LabelHostname: "host-" + name, "topolvm.io/node": name, corev1.LabelTopologyZone: suffix,
	}}
	plenty := resource.MustParse("100G")
	node.Status.Allocatable = corev1.ResourceList{"cpu": plenty, "memory": plenty, "pods": plenty, "ephemeral-storage": plenty}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	create(f.t, node)
	f.setCordoned(node, false) // Admission has tainted it as not ready.
	return node
}

func (f *drainFixture) setCordoned(node *corev1.Node, cordoned bool, taints ...corev1.Taint) {
	node.Spec.Unschedulable, node.Spec.Taints = cordoned, taints
	update(f.t, node)
}

func (f *drainFixture) restartOperator() {
	f.testOperator = f.newOperatorReplica()
	f.Observer.Now = func() time.Time { return f.clock }
}

// advance moves the clock, and reconciles. Some actions write nothing to Kubernetes, so it settles twice.
func (f *drainFixture) advance(d time.Duration) []metav1.Condition {
	f.t.Helper()
	f.clock = f.clock.Add(d)
	f.settle(f.t, f.cluster)
	return f.settle(f.t, f.cluster).Status.Conditions
}

func (f *drainFixture) wantKeptAfter(d time.Duration, reason string, phrases ...string) (stalled bool) {
	f.t.Helper()
	conditions := f.advance(d)
	if len(f.etcd.Members()) != 3 || f.getPVC(2).DeletionTimestamp != nil {
		promise.Broken(f.t, "demo-2 was replaced: %v", f.etcd.Calls())
	}
	wantCondition(f.t, conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, reason, phrases...)
	return meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled)
}

func (f *drainFixture) wantRemovedAfter(d time.Duration) {
	f.t.Helper()
	if conditions := f.advance(d); len(f.etcd.Members()) != 2 || f.getPVC(2).DeletionTimestamp == nil {
		f.t.Errorf("demo-2 or its PVC still exists: %+v", conditions)
	}
}

// TestDrainGracePeriod verifies that the grace period starts again after an uncordon, and survives a restart.
func TestDrainGracePeriod(t *testing.T) {
	t.Parallel()
	f := newDrainFixture(t, corev1.LabelHostname)
	f.wantKeptAfter(0, onCordonedNode, f.clock.Add(5*time.Minute).UTC().Format(time.RFC3339), "kubectl uncordon "+f.oldNode.Name)
	f.wantWrites(t, 0, "the wait", func() { f.wantKeptAfter(4*time.Minute, onCordonedNode) })
	f.setCordoned(f.oldNode, false)
	f.wantKeptAfter(0, "Unschedulable")
	f.setCordoned(f.oldNode, true)
	f.wantKeptAfter(time.Minute, onCordonedNode)

	f.clock = f.clock.Add(time.Hour) // The operator misses the next uncordon.
	f.setCordoned(f.oldNode, true, corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: "NoSchedule", TimeAdded: &metav1.Time{Time: f.clock}})
	f.wantKeptAfter(0, onCordonedNode)
	f.wantKeptAfter(4*time.Minute, onCordonedNode)
	f.restartOperator()
	f.wantRemovedAfter(time.Minute)
}

// TestDrainByAutoscaler also covers a CSI driver's own node label, and both settings.
func TestDrainByAutoscaler(t *testing.T) {
	t.Parallel()
	f := newDrainFixture(t, "topolvm.io/node")
	f.setCordoned(f.oldNode, false, corev1.Taint{Key: "karpenter.sh/disrupted", Effect: "NoSchedule"})
	f.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.Maintenance.NodeDrain.GracePeriod = &metav1.Duration{Duration: time.Hour}
	})
	f.wantKeptAfter(0, onCordonedNode, "kubectl taint node "+f.oldNode.Name+" karpenter.sh/disrupted-")
	if f.wantKeptAfter(59*time.Minute, onCordonedNode) {
		t.Error("the cluster is Stalled within the grace period")
	}
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Maintenance.NodeDrain.Policy = v1alpha1.NodeDrainWait })
	f.wantKeptAfter(time.Minute, onCordonedNode, "policy is Wait")
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Maintenance.NodeDrain.Policy = v1alpha1.NodeDrainReplace })
	f.wantRemovedAfter(0)
}

// TestDrainBudgetOfFive verifies that drains cannot evict a second member while the first awaits its replacement.
func TestDrainBudgetOfFive(t *testing.T) {
	t.Parallel()
	for topologyKey, want := range map[string]int{corev1.LabelHostname: 4, corev1.LabelTopologyZone: 3} {
		f := newDrainFixture(t, topologyKey)
		f.Observer.Volumes = cache.NewExpiring()
		for policy, want := range map[v1alpha1.NodeDrainPolicy]int{v1alpha1.NodeDrainReplace: want, v1alpha1.NodeDrainWait: 3} {
			f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas, c.Spec.Maintenance.NodeDrain.Policy = 5, policy })
			f.advance(0)
			if got := getAs[policyv1.PodDisruptionBudget](t, keyIn(f.cluster, "demo")).Spec.MinAvailable.IntValue(); got != want {
				t.Errorf("%s, %s: minAvailable is %d, want %d", topologyKey, policy, got, want)
			}
		}
	}
}

func TestDrainKeepsZonalVolume(t *testing.T) {
	t.Parallel()
	f := newDrainFixture(t, corev1.LabelTopologyZone)
	f.advance(0)
	f.wantKeptAfter(time.Hour, "Unschedulable")
}

// TestDrainObstacles verifies that nothing is deleted behind an obstacle, and that the advised replacement starts.
func TestDrainObstacles(t *testing.T) {
	t.Parallel()
	for phrase, obstruct := range map[string]func(*drainFixture){
		"no node can take": func(f *drainFixture) { // Only the live check before the removal can notice this cordon.
			f.Observer.Placements = cache.NewExpiring()
			f.wantKeptAfter(0, onCordonedNode, "is replaced on another node")
			f.setCordoned(f.newNode, true)
		},
		"may not list": func(f *drainFixture) {
			f.Observer.Live = interceptor.NewClient(apiServer, interceptor.Funcs{List: listOwnPodsOnly})
		},
		"not evicted": func(f *drainFixture) { // After hibernation, all pods exist before one is Ready.
			for n := range 2 {
				pod := f.getPod(n)
				pod.Status.Conditions[0].LastTransitionTime = metav1.Now()
				updateStatus(f.t, pod)
			}
		},
		"LimitRange": func(f *drainFixture) { create(f.t, newSmallLimitRange(f.cluster.Namespace)) },
	} {
		t.Run(phrase, func(t *testing.T) {
			t.Parallel()
			f := newDrainFixture(t, corev1.LabelHostname)
			obstruct(f)
			f.advance(0)
			f.advance(time.Hour)
			if !f.wantKeptAfter(0, onCordonedNode, phrase) {
				t.Error("the cluster is not Stalled")
			}
			f.updateCluster(func(c *v1alpha1.EtcdCluster) {
				metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationReplace, "a2")
			})
			f.wantRemovedAfter(0)
		})
	}
}

// TestDrainOfJoiningMember verifies that a member that does not vote gives up its PVC only after the grace period, with a
// quorum and with a free node. It needs no evidence of an eviction, and no comparison of the data.
func TestDrainOfJoiningMember(t *testing.T) {
	t.Parallel()
	for step, isLearner := range map[string]bool{"before it is added": false, "as a learner": true} {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			f := newDrainFixture(t, corev1.LabelHostname)
			f.removeMember(0xa2)
			pvc := f.getPVC(2)
			delete(pvc.Annotations, v1alpha1.AnnotationFormed)
			delete(pvc.Annotations, v1alpha1.AnnotationMember)
			update(t, pvc)
			if isLearner {
				f.addLearner(2)
			}
			for n := range 2 { // As after hibernation.
				pod := f.getPod(n)
				pod.Status.Conditions[0].LastTransitionTime = metav1.Now()
				updateStatus(t, pod)
			}
			members := len(f.etcd.Members())
			wantKeptAfter := func(d time.Duration, reason string, phrases ...string) {
				t.Helper()
				conditions := f.advance(d)
				if len(f.etcd.Members()) != members || f.getPVC(2).DeletionTimestamp != nil {
					promise.Broken(t, "demo-2 was replaced: %v", f.etcd.Calls())
				}
				wantCondition(t, conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, reason, phrases...)
			}
			wantKeptAfter(0, onCordonedNode, "is replaced on another node")
			f.setCordoned(f.newNode, true)
			wantKeptAfter(time.Hour, onCordonedNode, "no node can take")
			f.setCordoned(f.newNode, false)

			limits := newSmallLimitRange(f.cluster.Namespace)
			create(t, limits)
			wantKeptAfter(0, onCordonedNode, "LimitRange")
			remove(t, limits)

			f.etcd.SetDown(0xa1, true)
			f.advance(0)
			if len(f.etcd.Members()) != members || f.getPVC(2).DeletionTimestamp != nil {
				promise.Broken(t, "demo-2 was replaced without a quorum: %v", f.etcd.Calls())
			}
			f.etcd.SetDown(0xa1, false)
			f.wantRemovedAfter(0)
		})
	}
}

// newSmallLimitRange returns a LimitRange that rejects the PVC of a member.
func newSmallLimitRange(namespace string) *corev1.LimitRange {
	return &corev1.LimitRange{Namespace: namespace, Name: "small", Spec: corev1.LimitRangeSpec{
		Limits: []corev1.LimitRangeItem{{Type: corev1.LimitTypePersistentVolumeClaim, Max: corev1.ResourceList{"storage": resource.MustParse("1Gi")}}},
	}}
}

// listOwnPodsOnly has the permissions of a namespaced installation.
func listOwnPodsOnly(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
	if _, isPods := list.(*corev1.PodList); isPods && (&client.ListOptions{}).ApplyOptions(options).Namespace == "" {
		return apierrors.NewForbidden(corev1.Resource("pods"), "", nil)
	}
	return c.List(ctx, list, options...)
}
