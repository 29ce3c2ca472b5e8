//go:build envtest

package controllers

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
)

const clusterID etcd.ClusterID = 0xc1

// clusterFixture is a running cluster with real Kubernetes objects, fake agents and a fake etcd.
type clusterFixture struct {
	t *testing.T
	*testOperator
	cluster *v1alpha1.EtcdCluster
	etcd    *fake.Cluster
	agents  []*simcluster.Member
}

// newClusterFixture creates a Ready cluster with the given number of voters. The first voter is the leader.
func newClusterFixture(t *testing.T, replicas int, change func(*v1alpha1.EtcdCluster)) *clusterFixture {
	t.Helper()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Replicas = int32(replicas)
		if change != nil {
			change(c)
		}
	})
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: c}
	f.Observer.Etcd = f.newEtcdPool()
	f.settle(t, c)
	f.addRunningMembers(replicas)
	f.cluster = f.settle(t, c)
	if !meta.IsStatusConditionTrue(f.cluster.Status.Conditions, v1alpha1.ConditionReady) {
		t.Fatalf("the cluster is not Ready: %+v", f.cluster.Status)
	}
	return f
}

// addRunningMembers creates the PVCs, the pods and the etcd of a cluster that has formed.
func (f *clusterFixture) addRunningMembers(replicas int) {
	f.t.Helper()
	var members etcd.Members
	for n := range replicas {
		members = append(members, etcd.Member{
			ID: etcd.MemberID(0xa0 + n), Name: f.memberName(n), PeerURLs: []string{f.peerURL(n)}, ClientURLs: []string{"https://" + string(f.memberName(n))},
		})
	}
	f.etcd = fake.New(clusterID, members...)
	for n, m := range members {
		f.addPVC(n, map[string]string{
			v1alpha1.AnnotationFormed: clusterID.String(), v1alpha1.AnnotationMember: m.ID.String(), v1alpha1.AnnotationBootstrapState: "{}",
		})
		f.addPod(n, runningReport(f.memberName(n), m.ID))
	}
}

// newMemberPod builds the pod of ordinal n as the StatefulSet controller would.
func newMemberPod(t *testing.T, c *v1alpha1.EtcdCluster, n int) *corev1.Pod {
	t.Helper()
	return simcluster.NewPod(getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(c)), n)
}

// workload returns the simulation of Kubernetes for the cluster's objects.
func (f *clusterFixture) workload() simcluster.Workload {
	return simcluster.Workload{Key: client.ObjectKeyFromObject(f.cluster), Client: apiServer, Cache: apiServer}
}

// syncOwners orphans the pods of a deleted StatefulSet, or lets its successor adopt them. It reports whether there is a StatefulSet.
func (f *clusterFixture) syncOwners() bool {
	f.t.Helper()
	exists, err := f.workload().SyncOwners(f.t.Context())
	if err != nil {
		f.t.Fatal(err)
	}
	return exists
}

// finishStatefulSetRecreation lets the operator create the successor of the StatefulSet that it has deleted.
func (f *clusterFixture) finishStatefulSetRecreation() {
	f.t.Helper()
	if f.getStatefulSet().DeletionTimestamp == nil {
		f.t.Fatalf("the StatefulSet was not deleted: %+v", getCluster(f.t, f.cluster).Status.Conditions)
	}

	f.syncOwners()
	f.settle(f.t, f.cluster)
	if !f.syncOwners() {
		f.t.Fatalf("the StatefulSet has no successor: %+v", getCluster(f.t, f.cluster).Status.Conditions)
	}
}

// newEtcdPool returns a pool that connects to f.etcd, which may be set later.
func (f *clusterFixture) newEtcdPool() *etcdclient.Pool {
	return etcdclient.NewFakePool(func(string, etcdclient.Target) (etcdclient.Changer, error) { return f.etcd, nil })
}

// newOperatorReplica returns a second process of the same operator, without in-memory state.
func (f *clusterFixture) newOperatorReplica() *testOperator {
	o := newTestOperator("system/a")
	o.Observer.Etcd = f.newEtcdPool()
	return o
}

func (f *clusterFixture) memberName(n int) etcd.MemberName {
	return etcd.MemberName(names.Pod("demo", n))
}

func (f *clusterFixture) peerURL(n int) string {
	return names.PeerURL(f.cluster, names.Pod("demo", n))
}

// runningReport returns the agent report of a healthy member whose leader is the first member.
func runningReport(name etcd.MemberName, id etcd.MemberID) memberapi.Report {
	report := simcluster.WaitingReport(name, "volume-of-"+id.String())
	simcluster.RunEtcd(&report, memberapi.Authorization{ClusterID: clusterID, MemberID: id, Formed: true, Timeline: timeline.Origin{}.Begin(clusterID, 0)}, 0xa0)
	return report
}

// ensureNode returns the name of the Node for the pods of ordinal n. The Node exists until the test ends, because the
// operator deletes a silent pod whose Node is missing.
func (f *clusterFixture) ensureNode(n int) string {
	f.t.Helper()
	node := &corev1.Node{Name: fmt.Sprintf("node-%s-%d", f.cluster.Namespace, n)}
	if err := apiServer.Create(f.t.Context(), node); client.IgnoreAlreadyExists(err) != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = apiServer.Delete(context.Background(), node) }) // All tests share the list of Nodes.
	return node.Name
}

// addPod creates the pod of ordinal n on its Node, as the StatefulSet controller would, and starts its agent.
func (f *clusterFixture) addPod(n int, report memberapi.Report) *corev1.Pod {
	f.t.Helper()
	pod := newMemberPod(f.t, f.cluster, n)
	pod.Spec.NodeName = f.ensureNode(n)
	create(f.t, pod)
	f.startAgent(pod, report)
	return pod
}

// startAgent starts the agent of a new pod, and reports the pod as running. The agent reads the member Secret for each connection.
func (f *clusterFixture) startAgent(pod *corev1.Pod, report memberapi.Report) *simcluster.Member {
	f.t.Helper()
	secretKey := keyIn(f.cluster, pki.MemberTLS.SecretName("demo"))
	config := &tls.Config{GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		secret := &corev1.Secret{}
		if err := apiServer.Get(hello.Context(), secretKey, secret); err != nil {
			return nil, err
		}
		return simcluster.AgentPort.TLSConfig(secret.Data)
	}}

	agent := simcluster.NewMember(report)
	if err := agent.Listen(simcluster.AgentPort, config, agent); err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { agent.Stop() })
	f.agents = append(f.agents, agent)

	pod.Status = simcluster.RunningPodStatus(agent.Address, report.State == memberapi.StateRunning)
	updateStatus(f.t, pod)
	return agent
}

func toConditionStatus(isTrue bool) corev1.ConditionStatus {
	if isTrue {
		return corev1.ConditionTrue
	}
	return corev1.ConditionFalse
}

// addPVC creates the PVC of ordinal n as the StatefulSet controller would. It is not bound.
func (f *clusterFixture) addPVC(n int, annotations map[string]string) *corev1.PersistentVolumeClaim {
	f.t.Helper()
	pvc := simcluster.NewPVC(f.getStatefulSet(), n)
	pvc.Annotations = labels.Merge(pvc.Annotations, annotations)
	create(f.t, pvc)
	return pvc
}

func (f *clusterFixture) getPVC(n int) *corev1.PersistentVolumeClaim {
	f.t.Helper()
	return getAs[corev1.PersistentVolumeClaim](f.t, keyIn(f.cluster, builders.PVCName(1, names.Pod("demo", n))))
}

func (f *clusterFixture) getPod(n int) *corev1.Pod {
	f.t.Helper()
	return getAs[corev1.Pod](f.t, keyIn(f.cluster, string(f.memberName(n))))
}

// getNode returns the Node of the pod of ordinal n.
func (f *clusterFixture) getNode(n int) *corev1.Node {
	f.t.Helper()
	return getAs[corev1.Node](f.t, client.ObjectKey{Name: f.getPod(n).Spec.NodeName})
}

// observeCluster reads and observes the cluster as a reconcile does.
func (f *clusterFixture) observeCluster() (*v1alpha1.EtcdCluster, *observe.Result) {
	f.t.Helper()
	c := getCluster(f.t, f.cluster)
	observed, err := f.Observer.Observe(f.t.Context(), c)
	if err != nil {
		f.t.Fatal(err)
	}
	return c, observed
}

// runAction observes the cluster and performs an action, bypassing the planner.
func (f *clusterFixture) runAction(action action.Action) error {
	f.t.Helper()
	c, observed := f.observeCluster()
	return f.runActionOn(c, observed, action)
}

// runActionOn performs an action with an earlier observation.
func (f *clusterFixture) runActionOn(c *v1alpha1.EtcdCluster, observed *observe.Result, action action.Action) error {
	f.t.Helper()
	return f.performAction(f.t.Context(), c, observed, *decision.Act(action, "Test", "A test."))
}

// wantRejected checks that the action fails with an error that contains wantErr, and does not change etcd.
func (f *clusterFixture) wantRejected(action action.Action, wantErr string) {
	f.t.Helper()
	c, observed := f.observeCluster()
	f.wantRejectedOn(c, observed, action, wantErr)
}

// wantRejectedOn is like wantRejected, but uses an earlier observation.
func (f *clusterFixture) wantRejectedOn(c *v1alpha1.EtcdCluster, observed *observe.Result, action action.Action, wantErr string) {
	f.t.Helper()
	before := len(f.etcd.Calls())
	err := f.runActionOn(c, observed, action)
	if errors.Is(err, act.ErrNotYet) {
		err = fmt.Errorf("not yet: %w", err) // lets callers ask for this kind of error
	}
	if err == nil || !strings.Contains(err.Error(), wantErr) {
		f.t.Errorf("%#v gave %v, want %q", action, err, wantErr)
	}
	if calls := f.etcd.Calls(); len(calls) != before {
		f.t.Errorf("%#v was rejected only after the etcd calls %v", action, calls[before:])
	}
}

// mustRunAction performs the action and fails the test on an error.
func (f *clusterFixture) mustRunAction(action action.Action) {
	f.t.Helper()
	if err := f.runAction(action); err != nil {
		f.t.Fatal(err)
	}
}

// wantStalled settles the cluster and checks the reason and the message of its Stalled condition.
func (f *clusterFixture) wantStalled(reason string, substrings ...string) {
	f.t.Helper()
	wantCondition(f.t, f.settle(f.t, f.cluster).Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, reason, substrings...)
}

// readMessage settles the cluster, and returns the message of one of its conditions in parts.
func (f *clusterFixture) readMessage(conditionType string) message.Message {
	f.t.Helper()
	status := f.settle(f.t, f.cluster).Status
	return diagnosis.Read(status.Conditions, status.Diagnoses, conditionType)
}

// wantAdvice settles the cluster, and checks that a condition offers the advice.
func (f *clusterFixture) wantAdvice(conditionType string, want advice.Advice) {
	f.t.Helper()
	if m := f.readMessage(conditionType); !slices.ContainsFunc(m.Advice, func(a advice.Advice) bool { return a.Name == want.Name }) {
		f.t.Fatalf("%s lacks the advice %s: %s", conditionType, want.Name, m)
	}
}

// updateCluster applies change to the latest version of the EtcdCluster.
func (f *clusterFixture) updateCluster(change func(*v1alpha1.EtcdCluster)) {
	f.t.Helper()
	c := getCluster(f.t, f.cluster)
	change(c)
	update(f.t, c)
}

// scale sets spec.replicas.
func (f *clusterFixture) scale(replicas int32) {
	f.t.Helper()
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = replicas })
}

// annotatePVC sets an annotation on the PVC of ordinal n.
func (f *clusterFixture) annotatePVC(n int, key, value string) {
	f.t.Helper()
	pvc := f.getPVC(n)
	metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, key, value)
	update(f.t, pvc)
}

// addLearner adds a learner to etcd, bypassing the operator.
func (f *clusterFixture) addLearner(n int) etcd.MemberID {
	f.t.Helper()
	id, err := f.etcd.AddLearner(f.t.Context(), f.peerURL(n))
	if err != nil {
		f.t.Fatal(err)
	}
	return id
}

// removeMember removes a member from etcd, bypassing the operator.
func (f *clusterFixture) removeMember(id etcd.MemberID) {
	f.t.Helper()
	if err := f.etcd.Remove(f.t.Context(), id); err != nil {
		f.t.Fatal(err)
	}
}
