//go:build envtest

package controllers

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

const clusterID etcd.ClusterID = 0xc1

// formed is a cluster that lives: its objects are real, its agents answer as
// such, and its etcd is a fake.
type formed struct {
	t *testing.T
	*operator
	c      *v1alpha1.EtcdCluster
	etcd   *fake.Cluster
	agents []*agent
}

// newFormed makes a cluster of that many voters, of which the first leads, and
// lets an operator settle on it.
func newFormed(t *testing.T, replicas int, change func(*v1alpha1.EtcdCluster)) *formed {
	t.Helper()
	c := newCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Replicas = int32(replicas)
		if change != nil {
			change(c)
		}
	})
	f := &formed{t: t, operator: newOperator("system/a"), c: c}
	f.Observer.Etcd = f.pool()
	f.settle(t, c)
	var members etcd.Members
	for n := range replicas {
		members = append(members, etcd.Member{
			ID: etcd.MemberID(0xa0 + n), Name: f.name(n), PeerURLs: []string{f.peerURL(n)}, ClientURLs: []string{"https://" + string(f.name(n))},
		})
	}
	f.etcd = fake.New(clusterID, members...)
	for n, m := range members {
		f.addClaim(n, map[string]string{v1alpha1.AnnotationFormed: clusterID.String(), v1alpha1.AnnotationMember: m.ID.String()})
		f.addPod(n, running(f.name(n), m.ID))
	}
	f.c = f.settle(t, c)
	if !meta.IsStatusConditionTrue(f.c.Status.Conditions, v1alpha1.ConditionReady) {
		t.Fatalf("the cluster is not Ready: %+v", f.c.Status)
	}
	return f
}

// memberPod is the pod of an ordinal as the StatefulSet controller makes it.
func memberPod(t *testing.T, c *v1alpha1.EtcdCluster, n int) *corev1.Pod {
	t.Helper()
	set := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(c))
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: c.Namespace, Name: string(builders.PodName(c.Name, n)), Labels: set.Spec.Template.Labels, Annotations: set.Spec.Template.Annotations,
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))},
		},
		Spec: set.Spec.Template.Spec,
	}
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: builders.ClaimTemplate(1), VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
	return pod
}

// pool reaches the fake, once there is one.
func (f *formed) pool() *etcdclient.Pool {
	return etcdclient.PoolOf(func(string, etcdclient.Target) (etcdclient.Changer, error) { return f.etcd, nil })
}

// another is another process of the same operator.
func (f *formed) another() *operator {
	o := newOperator("system/a")
	o.Observer.Etcd = f.pool()
	return o
}

func (f *formed) name(n int) etcd.MemberName { return etcd.MemberName(builders.PodName("demo", n)) }

func (f *formed) peerURL(n int) string { return builders.PeerURL(f.c, builders.PodName("demo", n)) }

// running is the report of a member that serves.
func running(name etcd.MemberName, id etcd.MemberID) memberapi.Report {
	return memberapi.Report{
		Member: name, State: memberapi.StateRunning, Binary: "3.7.3",
		Volume: memberapi.Volume{ID: "volume-of-" + id.String(), Contents: memberapi.ContentsData, Authorization: &memberapi.Authorization{ClusterID: clusterID, MemberID: id, Formed: true}},
		Etcd:   &memberapi.Etcd{ClusterID: clusterID, MemberID: id, Leader: 0xa0, Term: 2, Index: 10, AppliedIndex: 10, Revision: 5, Version: "3.7.0", Ready: true},
	}
}

// waiting is the report of an empty volume.
func waiting(name etcd.MemberName, volume string) memberapi.Report {
	return memberapi.Report{Member: name, State: memberapi.StateWaiting, Binary: "3.7.3", Volume: memberapi.Volume{ID: volume, Contents: memberapi.ContentsEmpty}}
}

// addPod makes the pod of an ordinal as the StatefulSet controller does, and
// its agent.
func (f *formed) addPod(n int, report memberapi.Report) *corev1.Pod {
	f.t.Helper()
	pod := memberPod(f.t, f.c, n)
	pod.Spec.NodeName = fmt.Sprintf("node-%s-%d", f.c.Namespace, n)
	create(f.t, pod)
	a := newAgent(f.t, f.c.Namespace, report)
	f.agents = append(f.agents, a)
	pod.Status = corev1.PodStatus{
		Phase: corev1.PodRunning, PodIP: a.address, PodIPs: []corev1.PodIP{{IP: a.address}},
		Conditions:        []corev1.PodCondition{{Type: corev1.PodReady, Status: condition(report.State == memberapi.StateRunning)}},
		ContainerStatuses: []corev1.ContainerStatus{{Name: builders.ContainerName, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}},
	}
	updateStatus(f.t, pod)
	return pod
}

func condition(is bool) corev1.ConditionStatus {
	if is {
		return corev1.ConditionTrue
	}
	return corev1.ConditionFalse
}

// addClaim makes the claim of an ordinal as the StatefulSet controller does.
func (f *formed) addClaim(n int, annotations map[string]string) *corev1.PersistentVolumeClaim {
	f.t.Helper()
	set := getAs[appsv1.StatefulSet](f.t, client.ObjectKeyFromObject(f.c))
	template := set.Spec.VolumeClaimTemplates[0]
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.c.Namespace, Name: builders.ClaimName(1, builders.PodName("demo", n)), Labels: template.Labels, Annotations: annotations},
		Spec:       template.Spec,
	}
	create(f.t, claim)
	return claim
}

func (f *formed) claim(n int) *corev1.PersistentVolumeClaim {
	f.t.Helper()
	return getAs[corev1.PersistentVolumeClaim](f.t, keyIn(f.c, builders.ClaimName(1, builders.PodName("demo", n))))
}

func (f *formed) pod(n int) *corev1.Pod {
	f.t.Helper()
	return getAs[corev1.Pod](f.t, keyIn(f.c, string(f.name(n))))
}

// look observes through an operator, as a reconcile does.
func (f *formed) look() (*v1alpha1.EtcdCluster, *observe.Result) {
	f.t.Helper()
	c := fresh(f.t, f.c)
	sight, err := f.Observer.Observe(f.t.Context(), c)
	if err != nil {
		f.t.Fatal(err)
	}
	return c, sight
}

// do observes and performs an action that nobody decided.
func (f *formed) do(action action.Action) error {
	f.t.Helper()
	c, sight := f.look()
	return f.doOn(c, sight, action)
}

// doOn performs an action on what was observed earlier.
func (f *formed) doOn(c *v1alpha1.EtcdCluster, sight *observe.Result, action action.Action) error {
	f.t.Helper()
	return f.act(f.t.Context(), c, sight, plan.Decision{Outcome: plan.OutcomeAct, Action: action, Reason: "Test", Message: "A test."})
}

// refuses fails the test unless the action fails, for that reason, without a
// change to etcd.
func (f *formed) refuses(action action.Action, reason string) {
	f.t.Helper()
	c, sight := f.look()
	f.refusesOn(c, sight, action, reason)
}

func (f *formed) refusesOn(c *v1alpha1.EtcdCluster, sight *observe.Result, action action.Action, reason string) {
	f.t.Helper()
	before := len(f.etcd.Calls())
	if err := f.doOn(c, sight, action); err == nil || !strings.Contains(err.Error(), reason) {
		f.t.Errorf("%s gave %v, want %q", action, err, reason)
	}
	if calls := f.etcd.Calls(); len(calls) != before {
		f.t.Errorf("%s was refused after %v", action, calls[before:])
	}
}

// succeeds fails the test unless the action is done.
func (f *formed) succeeds(action action.Action) {
	f.t.Helper()
	if err := f.do(action); err != nil {
		f.t.Fatal(err)
	}
}

// stalls lets the operator settle, and checks why the cluster stands still.
func (f *formed) stalls(reason string, words ...string) {
	f.t.Helper()
	wantCondition(f.t, f.settle(f.t, f.c).Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, reason, words...)
}

// edit changes the EtcdCluster as it is now.
func (f *formed) edit(change func(*v1alpha1.EtcdCluster)) {
	f.t.Helper()
	c := fresh(f.t, f.c)
	change(c)
	update(f.t, c)
}

// scale changes the spec.
func (f *formed) scale(replicas int32) {
	f.t.Helper()
	f.edit(func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = replicas })
}

// annotateClaim sets an annotation of the claim of an ordinal.
func (f *formed) annotateClaim(n int, key, value string) {
	f.t.Helper()
	claim := f.claim(n)
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, key, value)
	update(f.t, claim)
}

// addLearner and removeMember change the member list without the operator.
func (f *formed) addLearner(n int) etcd.MemberID {
	f.t.Helper()
	id, err := f.etcd.AddLearner(f.t.Context(), f.peerURL(n))
	if err != nil {
		f.t.Fatal(err)
	}
	return id
}

func (f *formed) removeMember(id etcd.MemberID) {
	f.t.Helper()
	if err := f.etcd.Remove(f.t.Context(), id); err != nil {
		f.t.Fatal(err)
	}
}
