package observe

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	quantity "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestUnscheduled verifies that a scheduling problem is transient for the first minutes, while a node may still be added.
func TestUnscheduled(t *testing.T) {
	t.Parallel()
	for age, wantTransient := range map[time.Duration]bool{0: true, 4 * time.Minute: true, 6 * time.Minute: false} {
		pod := &corev1.Pod{CreationTimestamp: metav1.NewTime(now.Add(-age))}
		if problem := newTestObserver(nil).diagnoseScheduling(newCluster(), pod); problem != nil {
			t.Errorf("a pod without a PodScheduled condition has %+v", problem)
		}
		pod.Status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "0/3 nodes."},
		}
		if problem := newTestObserver(nil).diagnoseScheduling(newCluster(), pod); problem == nil || problem.Transient != wantTransient {
			t.Errorf("after %v it is %+v", age, problem)
		}
	}
}

// TestSlowProvisioner verifies that the seconds that a cloud needs to provision a volume count as a transient problem.
// Flux and Helm would give up on a Stalled cluster.
func TestSlowProvisioner(t *testing.T) {
	t.Parallel()
	pod := &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "pod has unbound immediate PersistentVolumeClaims.",
	}}}}
	for _, c := range []struct {
		provisioner   string
		age           time.Duration
		wantTransient bool
	}{
		{"disk.example.com", 20 * time.Second, true},
		{"disk.example.com", 2 * time.Minute, false},
		{"kubernetes.io/no-provisioner", 20 * time.Second, false},
	} {
		class := &storagev1.StorageClass{Name: "disks", Provisioner: c.provisioner}
		pvc := &corev1.PersistentVolumeClaim{CreationTimestamp: metav1.NewTime(now.Add(-c.age))}
		pvc.Spec.StorageClassName = &class.Name
		problem, err := newTestObserver(nil, class).diagnosePendingPVC(t.Context(), newCluster(), pvc, pod, &state.Observation{})
		if err != nil || problem == nil || problem.Reason != reason.VolumePending || problem.Transient != c.wantTransient {
			t.Errorf("%s after %v: %+v, %v", c.provisioner, c.age, problem, err)
		}
	}
}

// TestStorageClassAdvice verifies that only a restore in progress needs more than a corrected spec, and that the default class is offered.
func TestStorageClassAdvice(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		obs  state.Observation
		want string
	}{
		"new":                    {state.Observation{}, "set spec.storage.storageClassName to standard."},
		"formed":                 {state.Observation{Record: state.Record{ClusterID: 1}}, "set spec.storage.storageClassName to standard."},
		"being restored":         {state.Observation{Record: state.Record{Restore: &state.RestoreRecord{}}}, "delete EtcdRestore"},
		"an interrupted restore": {state.Observation{OtherEpochPVCs: []state.EpochPVC{{ClusterID: 1}}}, "set spec.storage.storageClassName to standard."},
	} {
		standard := &storagev1.StorageClass{Name: "standard"}
		standard.Annotations = map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}
		o := newTestObserver(nil, standard, &storagev1.StorageClass{Name: "tape"})
		if got := o.adviseOnStorageClass(t.Context(), newPVC("data"), &c.obs).Text; !strings.Contains(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// TestAbsentPod verifies that a FailedCreate Event is reported as a problem until a SuccessfulCreate Event follows.
func TestAbsentPod(t *testing.T) {
	t.Parallel()
	sts := &appsv1.StatefulSet{Namespace: "shop", Name: "demo", UID: "set"}
	newEvent := func(name, reason, message string, ago time.Duration) *corev1.Event {
		return &corev1.Event{
			Namespace: "shop", Name: name,
			InvolvedObject: corev1.ObjectReference{Kind: "StatefulSet", Namespace: "shop", Name: "demo", UID: "set"},
			Reason:         reason, Message: message, LastTimestamp: metav1.NewTime(now.Add(-ago)),
		}
	}
	recentFailure := newEvent("c", "FailedCreate", "create Pod demo-2 in StatefulSet demo failed: pvc data-demo-2 is being deleted", time.Second)
	oldFailure := newEvent("a", "FailedCreate", "create Pod demo-2 in StatefulSet demo failed: pvc data-demo-2 is being deleted", 10*time.Minute)
	success := newEvent("b", "SuccessfulCreate", "create Pod demo-2 in StatefulSet demo successful", 9*time.Minute)
	for name, c := range map[string]struct {
		events        []client.Object
		want          reason.Reason
		wantTransient bool
	}{
		"nothing is known":       {nil, "", false},
		"it fails":               {[]client.Object{oldFailure}, reason.PodRejected, false},
		"its PVC is terminating": {[]client.Object{recentFailure}, reason.PodRejected, true},
		"it has succeeded since": {[]client.Object{oldFailure, success}, "", false},
	} {
		problem, err := newTestObserver(nil, c.events...).diagnoseMissingPod(t.Context(), newCluster(), sts, &state.Member{Name: "demo-0"}, 1)
		if err != nil || (problem == nil) != (c.want == "") || problem != nil && (problem.Reason != c.want || problem.Transient != c.wantTransient) {
			t.Errorf("%s: %+v, %v", name, problem, err)
		}
	}
}

// TestMountFailsAfterANodesRestart verifies that a missing disk is reported for a pod that has run before.
func TestMountFailsAfterANodesRestart(t *testing.T) {
	t.Parallel()
	ago := func(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }
	for name, c := range map[string]struct {
		sandbox                    corev1.ConditionStatus
		restartAge, failureAge     time.Duration
		wantProblem, wantTransient bool
	}{
		"just now":                {corev1.ConditionFalse, time.Minute, time.Second, true, true},
		"for long":                {corev1.ConditionFalse, 5 * time.Minute, time.Second, true, false},
		"only before the restart": {corev1.ConditionFalse, time.Minute, time.Hour, false, false},
		"mounted since":           {corev1.ConditionTrue, time.Minute, time.Second, false, false},
	} {
		pod := &corev1.Pod{Name: "demo-1", CreationTimestamp: ago(time.Hour), Status: corev1.PodStatus{
			Conditions: []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: c.sandbox, LastTransitionTime: ago(c.restartAge)}},
			ContainerStatuses: []corev1.ContainerStatus{{
				Name: resource.ContainerName, LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}},
			}},
		}}
		event := &corev1.Event{
			Name: "event", InvolvedObject: corev1.ObjectReference{Kind: "Pod", Name: pod.Name},
			Reason: "FailedMount", Message: "path does not exist", LastTimestamp: ago(c.failureAge),
		}
		problem, err := newTestObserver(nil, event).diagnosePodSetup(t.Context(), newCluster(), pod)
		if err != nil || (problem != nil) != c.wantProblem || c.wantProblem && (problem.Reason != reason.MountFailed || problem.Transient != c.wantTransient) {
			t.Errorf("%s: %+v, %v", name, problem, err)
		}
	}
}

// TestFormerPodKeepsTheName verifies that an old pod that is stuck terminating is reported after the EtcdCluster was
// recreated.
func TestFormerPodKeepsTheName(t *testing.T) {
	t.Parallel()
	for overdue, wantProblem := range map[time.Duration]bool{time.Second: false, 2 * time.Minute: true} {
		old := &corev1.Pod{Name: "demo-0", DeletionTimestamp: new(metav1.NewTime(now.Add(-overdue)))}
		res := &Result{statefulSet: newStatefulSet(1), leftoverPods: map[string]*corev1.Pod{old.Name: old}}
		problem, err := newTestObserver(nil).diagnoseMember(t.Context(), newCluster(), res, &state.Member{Name: "demo-0"})
		if err != nil || (problem != nil) != wantProblem || wantProblem && problem.Transient {
			t.Errorf("%v after it should have ended: %+v, %v", overdue, problem, err)
		}
	}
}

func withPodTemplate(t *testing.T, podTemplate string) *v1alpha1.EtcdCluster {
	c := newCluster()
	must(t, yaml.UnmarshalStrict([]byte(podTemplate), &c.Spec.PodTemplate))
	return c
}

// TestSchedulingAdvice verifies the first advice for each cause, with a node "a" of four CPUs and a tainted control plane.
func TestSchedulingAdvice(t *testing.T) {
	t.Parallel()
	const taint, cordon, selector = "1 node(s) had untolerated taint(s), ", "1 node(s) were unschedulable, ", "didn't match Pod's node affinity/selector"
	const spread = "didn't match pod topology spread constraints"
	cordoned, tainted := corev1.NodeSpec{Unschedulable: true}, corev1.NodeSpec{Taints: []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}}
	for _, tc := range []struct {
		cause, podTemplate string
		node               corev1.NodeSpec
		want               string
	}{
		{taint + "Insufficient memory", "", corev1.NodeSpec{}, "add a node"},
		{taint + "Insufficient memory", "resources: {limits: {memory: 1Ti, cpu: 2}}", corev1.NodeSpec{}, `{"requests":{"memory":"256Mi"}}`},
		{cordon + "Insufficient cpu", "resources: {requests: {cpu: 64}}", cordoned, `{"requests":{"cpu":"100m"}}`},
		{cordon + selector, "nodeSelector: {pool: typo}", cordoned, `"nodeSelector":null`},
		{selector, "affinity: {nodeAffinity: {}}", corev1.NodeSpec{}, `"affinity":null`},
		{"didn't match pod anti-affinity rules", "affinity: {podAntiAffinity: {}}", corev1.NodeSpec{}, `"affinity":null`},
		{taint + spread, "", corev1.NodeSpec{}, "ScheduleAnyway"},
		{spread, "topologySpreadConstraints: [{whenUnsatisfiable: DoNotSchedule}]", corev1.NodeSpec{}, `"topologySpreadConstraints":null`},
		{cordon + spread, "", cordoned, "kubectl uncordon a`"},
		{taint + spread, "", tainted, `"key":"gpu"`},
		{taint + spread, "tolerations: [{key: other}]", tainted, "kubectl taint node a gpu-"},
	} {
		c, pod := withPodTemplate(t, tc.podTemplate), &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: tc.cause},
		}}}
		node, controlPlane := &corev1.Node{Name: "a", Spec: tc.node}, &corev1.Node{Spec: tainted}
		node.Status.Allocatable = corev1.ResourceList{"cpu": quantity.MustParse("4")}
		controlPlane.Name, controlPlane.Labels = "0", map[string]string{"node-role.kubernetes.io/control-plane": ""}
		problem := findSchedulingProblem(c, pod)
		newTestObserver(nil, controlPlane, node).adviseOnNodes(t.Context(), c, problem, nil)
		if !strings.Contains(problem.Advice[0].String(), tc.want) {
			t.Errorf("%s with %q: got %v, want first %s", tc.cause, tc.podTemplate, problem.Advice, tc.want)
		}
	}
}

// TestOutOfMemory verifies that the patch follows the limit of the pod, which need not be in the spec.
func TestOutOfMemory(t *testing.T) {
	t.Parallel()
	killed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "OOMKilled", ExitCode: 137}}
	looping := corev1.ContainerStatus{State: waitingContainer("", "CrashLoopBackOff").State, LastTerminationState: killed}
	for _, tc := range []struct {
		podTemplate, podLimit string
		status                corev1.ContainerStatus
		want                  string
	}{
		{"", "300Mi", looping, `{"limits":{"memory":"600Mi"},"requests":{"memory":"256Mi","cpu":"100m"}}`},
		{"", "0", corev1.ContainerStatus{State: killed}, `{"requests":{"memory":"512Mi","cpu":"100m"}}`},
		{"resources: {limits: {memory: 6Mi}}", "6Mi", exitedContainer("", 128, "init was OOM-killed (memory limit too low?)"), `{"limits":{"memory":"256Mi"}}}`},
		{"resources: {limits: {memory: 8Gi}}", "1Gi", looping, `{"limits":{"memory":"8Gi"}}}`},
		{"", "1Gi", corev1.ContainerStatus{State: runningContainer("").State, LastTerminationState: killed}, ""}, // A voter may run in it.
	} {
		tc.status.Name = resource.ContainerName
		limits := corev1.ResourceRequirements{Limits: corev1.ResourceList{"memory": quantity.MustParse(tc.podLimit)}}
		pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: resource.ContainerName, Resources: limits}}}}
		pod.Status.ContainerStatuses = containerStatuses{tc.status}
		got := diagnoseMemberContainer(withPodTemplate(t, tc.podTemplate), pod)
		if (got == nil) != (tc.want == "") || got != nil && !strings.Contains(got.Advice[0].Command, tc.want) {
			t.Errorf("%q with a limit of %s: got %+v, want %s", tc.podTemplate, tc.podLimit, got, tc.want)
		}
	}
}

func TestResizeAdvice(t *testing.T) {
	t.Parallel()
	c := withPodTemplate(t, "resources: {requests: {cpu: 2}, limits: {memory: 16Mi}}")
	for want, condition := range map[string]corev1.PodCondition{
		advice.LowerMemberRequests.Name: {Type: corev1.PodResizePending, Message: "Node didn't have enough resource: cpu"},
		advice.RaiseMemberMemory.Name: {
			Type: corev1.PodResizeInProgress, Reason: corev1.PodReasonError, Message: "attempting to set container memory limit (16777216) below current usage",
		},
	} {
		if got := adviseOnResize(c, &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{condition}}}); len(got) == 0 || got[0].Name != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}

// TestCompletedResourcesFitAQuota verifies that three small members and a validation pod fit into limits of 4 CPUs and 4Gi.
func TestCompletedResourcesFitAQuota(t *testing.T) {
	for size, want := range map[string]string{"1Gi": `"limits":{"cpu":"1","memory":"1Gi"}`, "3Gi": `"limits":{"cpu":"1","memory":"2Gi"}`} {
		c := newCluster()
		c.Spec.Storage.Size = quantity.MustParse(size)
		if got := completeResources(c).Command; !strings.Contains(got, want) {
			t.Errorf("volumes of %s: got %s, want %s", size, got, want)
		}
	}
}
