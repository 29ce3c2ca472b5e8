//go:build envtest

package controllers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// readMemberProblem settles the cluster, and returns what the operator observes about member n.
func (f *clusterFixture) readMemberProblem(n int) message.Message {
	f.t.Helper()
	c := f.settle(f.t, f.cluster)
	_, observed := f.observeCluster()
	problem := observed.Observation.Members[n].Problem
	if problem == nil {
		f.t.Fatalf("the member has no problem: %+v", c.Status.Conditions)
	}
	return message.New(problem.Message, problem.Advice...).In(advice.Scope{Namespace: c.Namespace, Cluster: c.Name})
}

// readActionFailure performs an action that fails.
func (f *clusterFixture) readActionFailure(a action.Action) message.Message {
	f.t.Helper()
	err := f.runAction(a)
	if err == nil {
		f.t.Fatalf("%#v has succeeded", a)
	}
	failure := classifyActionError(err)
	return message.New(failure.Message, failure.Advice).In(advice.Scope{Namespace: f.cluster.Namespace, Cluster: f.cluster.Name})
}

// runUntilSteady lets validations pass and pods start, and returns the last reason and message of Ready.
func (s *simulator) runUntilSteady() (why, text string) {
	s.t.Helper()
	for i := 0; i < 30 && why != string(reason.Steady); i++ {
		s.advanceClock(time.Second)
		s.settle(s.t, s.cluster)
		for _, pod := range s.listValidatorPods() {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: builders.ContainerName, State: imageWorks}}
			updateStatus(s.t, &pod)
			s.settle(s.t, s.cluster)
		}
		s.step()
		why, text = readCondition(s.settle(s.t, s.cluster).Status.Conditions, v1alpha1.ConditionReady)
	}
	return why, text
}

// newStoppedMember returns a cluster with this spec.podTemplate, whose only member no longer answers.
func newStoppedMember(t *testing.T, podTemplate string) *simulator {
	t.Helper()
	s := newSimulator(newClusterFixture(t, 1, func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.NodeSelector = map[string]string{"pool": c.Namespace}
		if err := yaml.UnmarshalStrict([]byte(podTemplate), &c.Spec.PodTemplate); err != nil {
			t.Fatal(err)
		}
	}))
	pvc := s.getPVC(0)
	pvc.Status.Phase, pvc.Status.Capacity = corev1.ClaimBound, pvc.Spec.Resources.Requests
	updateStatus(t, pvc)
	s.volumes[pvc.UID] = s.agents[0].Stop()
	s.advanceClock(2 * time.Minute)
	return s
}

// setPodStatus gives the only pod this status, in which it is not Ready.
func (s *simulator) setPodStatus(status corev1.PodStatus) {
	pod := s.getPod(0)
	pod.Status = status
	pod.Status.Conditions = append([]corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}, status.Conditions...)
	updateStatus(s.t, pod)
}

func unschedulableStatus(cause string) corev1.PodStatus {
	return corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: cause},
	}}
}

// TestPodAdviceCures runs the first command for a pod that does not run. The operator must replace the pod by one without the fault.
func TestPodAdviceCures(t *testing.T) {
	if testing.Short() {
		t.Skip("each case forms a cluster")
	}
	t.Parallel()
	containerStatus := func(phase corev1.PodPhase, s corev1.ContainerState) corev1.PodStatus {
		return corev1.PodStatus{Phase: phase, ContainerStatuses: []corev1.ContainerStatus{{Name: builders.ContainerName, State: s}}}
	}
	killed := containerStatus(corev1.PodRunning, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "OOMKilled", ExitCode: 137}})
	hasResources := func(want string) func(corev1.PodSpec) bool {
		return func(p corev1.PodSpec) bool {
			r := p.Containers[0].Resources
			return fmt.Sprint(r.Requests.Cpu(), r.Requests.Memory(), r.Limits.Memory()) == want
		}
	}
	const foreignSpread = "topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, " +
		"labelSelector: {matchLabels: {app: other}}}]"
	sharesNodes := func(p corev1.PodSpec) bool {
		spread := p.TopologySpreadConstraints
		return len(spread) == 1 && spread[0].WhenUnsatisfiable == corev1.ScheduleAnyway && spread[0].LabelSelector.MatchLabels[v1alpha1.LabelCluster] == "demo"
	}
	for _, tc := range []struct {
		cure        *cure.Cure
		podTemplate string
		status      corev1.PodStatus
		isFixed     func(corev1.PodSpec) bool
	}{
		{cure.Follow(t, advice.RaiseMemberMemory), "", killed, hasResources("100m 512Mi 0")},
		{cure.Follow(t, advice.RaiseMemberMemory), "resources: {requests: {memory: 1Gi}, limits: {memory: 1Gi}}", killed, hasResources("0 1Gi 2Gi")},
		{
			cure.Follow(t, advice.LowerMemberRequests), "resources: {requests: {cpu: 64, memory: 1Gi}}", unschedulableStatus("3 Insufficient cpu."),
			hasResources("100m 1Gi 0"),
		},
		{
			cure.Follow(t, advice.RemovePodSetting), "", unschedulableStatus("1 node(s) had untolerated taint(s), 3 didn't match Pod's node affinity/selector."),
			func(p corev1.PodSpec) bool { return p.NodeSelector == nil },
		},
		{
			cure.Follow(t, advice.TolerateTaint), "", unschedulableStatus("3 node(s) had untolerated taint(s)."),
			func(p corev1.PodSpec) bool { return p.Tolerations[0].Key == "dedicated" },
		},
		{cure.Follow(t, advice.ShareNodes), "", unschedulableStatus("2 node(s) didn't match pod topology spread constraints."), sharesNodes},
		{cure.Follow(t, advice.SelectMembers), foreignSpread, unschedulableStatus("2 node(s) didn't match pod topology spread constraints."), sharesNodes},
		{
			cure.Follow(t, advice.SetImagePullSecret), "", containerStatus(corev1.PodPending, imageMissing),
			func(p corev1.PodSpec) bool {
				return len(p.ImagePullSecrets) == 1 && p.ImagePullSecrets[0].Name == "registry"
			},
		},
	} {
		s := newStoppedMember(t, tc.podTemplate)
		s.setPodStatus(tc.status)
		m := s.readMemberProblem(0)
		m.Advice = m.Advice[:1]
		runCommand(t, tc.cure.Reached(m).Command("TAINT", "dedicated", "PULL_SECRET", "registry"))
		tc.cure.Cured(s.runUntilSteady())
		if pod := s.getPod(0); !tc.isFixed(pod.Spec) {
			t.Errorf("%s\nleads to the pod %+v", m, pod.Spec)
		}
	}
}

// TestNodeAdviceCures verifies that the commands name the node and the taint that keep a pod from being scheduled.
func TestNodeAdviceCures(t *testing.T) {
	if testing.Short() {
		t.Skip("each case forms a cluster")
	}
	t.Parallel()
	for _, tc := range []struct {
		cure  *cure.Cure
		spec  corev1.NodeSpec
		cause string
	}{
		{cure.Follow(t, advice.UncordonNode), corev1.NodeSpec{Unschedulable: true}, "1 node(s) were unschedulable."},
		{cure.Follow(t, advice.RemoveNodeTaint), corev1.NodeSpec{Taints: []corev1.Taint{{Key: "example.com/repair", Effect: "NoSchedule"}}}, "untolerated taint"},
	} {
		s := newStoppedMember(t, "")
		node := &corev1.Node{Name: s.cluster.Namespace, Labels: s.cluster.Spec.PodTemplate.NodeSelector, Spec: tc.spec}
		create(t, node)
		s.setPodStatus(unschedulableStatus(tc.cause))
		runCommand(t, tc.cure.Reached(s.readMemberProblem(0)).Command())
		if node = getAs[corev1.Node](t, client.ObjectKeyFromObject(node)); !node.Spec.Unschedulable && builders.IsNodeEligible(s.cluster, node) {
			remove(t, s.getPod(0)) // The simulator starts only new pods.
		}
		tc.cure.Cured(s.runUntilSteady())
	}
}

// TestLostNodeAdviceCures verifies that the member of a node that is out of service is replaced.
func TestLostNodeAdviceCures(t *testing.T) {
	t.Parallel()
	f := newDrainFixture(t, corev1.LabelHostname)
	f.setCordoned(f.oldNode, false, corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule})
	f.oldNode.Status.Conditions[0].Status = corev1.ConditionUnknown
	updateStatus(t, f.oldNode)
	pod := f.getPod(2)
	pod.Status = unschedulableStatus("1 node(s) had untolerated taint(s), 2 node(s) didn't match PersistentVolume's node affinity.")
	updateStatus(t, pod)
	s := newSimulator(f.clusterFixture)
	giveUp := cure.Follow(t, advice.MarkNodeOutOfService).Reached(f.readMemberProblem(2))
	f.wantKeptAfter(time.Hour, "Unschedulable")
	runCommand(t, giveUp.Command())
	f.wantRemovedAfter(0)
	giveUp.Cured(s.runUntilSteady())
}

// TestRejectedPodAdviceCures follows the advice for the real errors of a ResourceQuota. The test stands in for the StatefulSet
// controller, which tries again only if the StatefulSet changes.
func TestRejectedPodAdviceCures(t *testing.T) {
	if testing.Short() {
		t.Skip("each case forms a cluster")
	}
	t.Parallel()
	zero := resource.MustParse("0")
	for _, tc := range []struct {
		cure    *cure.Cure
		hard    corev1.ResourceList
		isFreed bool
	}{
		{cure.Follow(t, advice.ExtendResourceQuota), corev1.ResourceList{"pods": zero, "requests.cpu": zero, "requests.memory": zero}, false},
		{cure.Follow(t, advice.RetryPodCreation), corev1.ResourceList{"pods": zero}, true},
		{cure.Follow(t, advice.SetMemberResources), corev1.ResourceList{"limits.memory": resource.MustParse("1Ti")}, false},
	} {
		s := newStoppedMember(t, "")
		remove(t, s.getPod(0), client.GracePeriodSeconds(0))
		quota := &corev1.ResourceQuota{Namespace: s.cluster.Namespace, Name: "team", Spec: corev1.ResourceQuotaSpec{Hard: tc.hard}}
		create(t, quota)
		tryPod := func() error {
			get(t, client.ObjectKeyFromObject(quota), quota)
			quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: corev1.ResourceList{}}
			for name := range quota.Spec.Hard {
				quota.Status.Used[name] = zero
			}
			updateStatus(t, quota)
			return apiServer.Create(t.Context(), newMemberPod(t, s.cluster, 0), client.DryRunAll)
		}
		sts := s.getStatefulSet()
		eventually(t, time.Minute, func() error {
			err := tryPod()
			if !apierrors.IsForbidden(err) || strings.Contains(err.Error(), "status unknown") {
				return fmt.Errorf("the quota is not in effect: %w", err)
			}
			return apiServer.Create(t.Context(), &corev1.Event{
				Namespace: sts.Namespace, Name: "failed", Reason: "FailedCreate",
				InvolvedObject: corev1.ObjectReference{Kind: "StatefulSet", Namespace: sts.Namespace, Name: sts.Name, UID: sts.UID},
				Message:        "create Pod demo-0 in StatefulSet demo failed error: " + err.Error(),
			})
		})
		command := tc.cure.Reached(s.readMemberProblem(0)).Command()
		if tc.isFreed {
			quota.Spec.Hard = nil
			update(t, quota)
		}
		runCommand(t, command)
		eventually(t, 10*time.Second, func() error { s.settle(t, s.cluster); return tryPod() })
		if s.getStatefulSet().ResourceVersion == sts.ResourceVersion {
			t.Errorf("Kubernetes does not try again after: %s", command)
		}
		tc.cure.Cured(s.runUntilSteady())
	}
}

func TestLeftoverPodAdviceCures(t *testing.T) {
	t.Parallel()
	s := newStoppedMember(t, "")
	pod := s.getPod(0)
	pod.Finalizers, pod.OwnerReferences[0].UID = []string{"example.com/gone"}, "former"
	update(t, pod)
	remove(t, pod, client.GracePeriodSeconds(0))
	release := cure.Follow(t, advice.RemovePodFinalizers).Reached(s.readMemberProblem(0))
	runCommand(t, release.Command())
	if err := apiServer.Get(t.Context(), client.ObjectKeyFromObject(pod), pod); !apierrors.IsNotFound(err) {
		t.Fatalf("the old pod still exists: %v", err)
	}
	release.Cured(s.runUntilSteady())
}

func TestImageValidationIsRepeated(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.upgradeOperator()
	f.runValidator(newImage, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137}})
	f.wantImage(keptImage, "MemberImageUnusable", "without a result")
	c, observed := f.observeCluster()
	m := message.New("", observed.Observation.Image.Advice...).In(advice.Scope{Namespace: c.Namespace})
	retry := cure.Follow(t, advice.RetryImageValidation).Reached(m)
	runCommand(t, retry.Command())
	if failed := f.listValidatorPods(); len(failed) > 0 {
		t.Fatalf("pod %s still exists", failed[0].Name)
	}
	f.restartOnlyMember()
	retry.Cured(f.readMembersUpToDate())
}

// TestActionAdviceCures follows the advice of actions that fail.
func TestActionAdviceCures(t *testing.T) {
	if testing.Short() {
		t.Skip("each case forms a cluster")
	}
	t.Parallel()
	mark := action.MarkVolumes{ClusterID: clusterID, PVCs: []string{"data-demo-2"}}
	for _, tc := range []struct {
		cure   *cure.Cure
		action action.Action
		fault  func(*simulator)
	}{
		{cure.Follow(t, advice.ReissueSecrets), action.IssueCertificates{Secrets: []string{"demo-client-tls"}}, func(s *simulator) {
			secret := getAs[corev1.Secret](t, keyIn(s.cluster, "demo-client-tls"))
			secret.Immutable, secret.Data["tls.crt"] = new(true), []byte("damaged")
			update(t, secret)
			s.Observer.Secrets.Forget(client.ObjectKeyFromObject(secret))
		}},
		{cure.Follow(t, advice.CorrectPVCAnnotation), mark, func(s *simulator) {
			s.agents[2].UpdateReport(func(r *memberapi.Report) { r.Volume.Authorization = nil })
			s.annotatePVC(2, v1alpha1.AnnotationFormed, "deadbeef")
		}},
		{cure.Follow(t, advice.ReplaceExchangedMember), mark, func(s *simulator) {
			s.agents[2].UpdateReport(func(r *memberapi.Report) { *r = runningReport(s.memberName(2), 0xbeef) })
		}},
	} {
		s := newSimulator(newClusterFixture(t, 3, nil))
		tc.fault(s)
		runCommand(t, tc.cure.Reached(s.readActionFailure(tc.action)).Command())
		tc.cure.Cured(s.runUntilSteady())
		s.mustRunAction(tc.action)
	}
}

// TestMissingPodReferenceAdvice verifies the advice for the real errors with which the API server rejects a validation pod.
func TestMissingPodReferenceAdvice(t *testing.T) {
	t.Parallel()
	s := newStoppedMember(t, "")
	for field, misspell := range map[string]func(*corev1.PodSpec){
		"priorityClassName": func(p *corev1.PodSpec) { p.PriorityClassName = "typo" },
		"runtimeClassName":  func(p *corev1.PodSpec) { p.RuntimeClassName = new("typo") },
	} {
		pod := newMemberPod(t, s.cluster, 0)
		misspell(&pod.Spec)
		failure := classifyActionError(apiServer.Create(t.Context(), pod, client.DryRunAll))
		if _, got := decision.ClassifyRejection(failure); got != advice.RemovePodSetting.With("field", field) {
			t.Errorf("%s gets the advice: %s", failure.Message, got)
		}
	}
}
