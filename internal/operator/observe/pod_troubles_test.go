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

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestUnscheduled: a node may be on its way for some minutes.
func TestUnscheduled(t *testing.T) {
	t.Parallel()
	for age, passing := range map[time.Duration]bool{0: true, 4 * time.Minute: true, 6 * time.Minute: false} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(now.Add(-age))}}
		if trouble := observer(nil).unscheduled(pod); trouble != nil {
			t.Errorf("a pod that is not looked at yet has %+v", trouble)
		}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "0/3 nodes."}}
		if trouble := observer(nil).unscheduled(pod); trouble == nil || trouble.Transient != passing {
			t.Errorf("after %v it is %+v", age, trouble)
		}
	}
}

// TestSlowProvisioner: a cloud needs some seconds for a volume. Flux and Helm give up on a cluster that is Stalled meanwhile.
func TestSlowProvisioner(t *testing.T) {
	t.Parallel()
	pod := &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "pod has unbound immediate PersistentVolumeClaims.",
	}}}}
	for _, c := range []struct {
		provisioner string
		age         time.Duration
		passing     bool
	}{
		{"disk.example.com", 20 * time.Second, true},
		{"disk.example.com", 2 * time.Minute, false},
		{"kubernetes.io/no-provisioner", 20 * time.Second, false},
	} {
		class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "disks"}, Provisioner: c.provisioner}
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(now.Add(-c.age))}}
		claim.Spec.StorageClassName = &class.Name
		trouble, err := observer(nil, class).pendingClaim(t.Context(), claim, pod, "")
		if err != nil || trouble == nil || trouble.Reason != reason.VolumePending || trouble.Transient != c.passing {
			t.Errorf("%s after %v: %+v, %v", c.provisioner, c.age, trouble, err)
		}
	}
}

// TestOtherClass: only a cluster that never had data is told to begin anew.
func TestOtherClass(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		seen state.Observation
		want string
	}{
		"new":                    {state.Observation{}, "delete the EtcdCluster and its Pending PVCs"},
		"formed":                 {state.Observation{Record: state.Record{ClusterID: 1}}, "set spec.storage.storageClassName"},
		"being restored":         {state.Observation{Record: state.Record{Restore: &state.RestoreRecord{}}}, "delete the EtcdRestore"},
		"an interrupted restore": {state.Observation{OtherEpochPVCs: []state.Volume{{Formed: 1}}}, "set spec.storage.storageClassName"},
	} {
		if got := otherClass(&c.seen); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// TestAbsentPod: what the StatefulSet controller failed at is a trouble until it has succeeded.
func TestAbsentPod(t *testing.T) {
	t.Parallel()
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "demo", UID: "set"}}
	said := func(name, reason, message string, ago time.Duration) *corev1.Event {
		return &corev1.Event{
			ObjectMeta:     metav1.ObjectMeta{Namespace: "shop", Name: name},
			InvolvedObject: corev1.ObjectReference{Kind: "StatefulSet", Namespace: "shop", Name: "demo", UID: "set"},
			Reason:         reason, Message: message, LastTimestamp: metav1.NewTime(now.Add(-ago)),
		}
	}
	failing := said("c", "FailedCreate", "create Pod demo-2 in StatefulSet demo failed: pvc data-demo-2 is being deleted", time.Second)
	failed := said("a", "FailedCreate", "create Pod demo-2 in StatefulSet demo failed: pvc data-demo-2 is being deleted", 10*time.Minute)
	made := said("b", "SuccessfulCreate", "create Pod demo-2 in StatefulSet demo successful", 9*time.Minute)
	for name, c := range map[string]struct {
		events  []client.Object
		want    reason.Reason
		passing bool
	}{
		"nothing is known":       {nil, "", false},
		"it fails":               {[]client.Object{failed}, reason.PodRejected, false},
		"its claim goes":         {[]client.Object{failing}, reason.PodRejected, true},
		"it has succeeded since": {[]client.Object{failed, made}, "", false},
	} {
		trouble, err := observer(nil, c.events...).absentPod(t.Context(), set, &state.Member{Name: "demo-0"})
		if err != nil || (trouble == nil) != (c.want == "") || trouble != nil && (trouble.Reason != c.want || trouble.Transient != c.passing) {
			t.Errorf("%s: %+v, %v", name, trouble, err)
		}
	}
}

// A drained member whose volume cannot move waits for its own node: no other helps.
func TestUnschedulableOnCordonedNode(t *testing.T) {
	for scheduler, uncordon := range map[string]bool{
		"1 node(s) were unschedulable, 2 node(s) didn't match PersistentVolume's node affinity.": true,
		"1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict.":             true,
		"1 Insufficient cpu, 2 node(s) didn't match PersistentVolume's node affinity.":           false,
		"1 node(s) were unschedulable, 2 node(s) didn't match pod topology spread constraints.":  false,
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: scheduler},
		}}}
		if got := unscheduled(pod).Message; strings.Contains(got, "kubectl uncordon") != uncordon {
			t.Errorf("want advice to uncordon: %t, got: %s", uncordon, got)
		}
	}
}

// TestMountFailsAfterANodesRestart: the pod has run, and its disk is not there any more.
func TestMountFailsAfterANodesRestart(t *testing.T) {
	t.Parallel()
	ago := func(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }
	for name, c := range map[string]struct {
		sandbox         corev1.ConditionStatus
		restart, failed time.Duration
		told, passing   bool
	}{
		"just now":                {corev1.ConditionFalse, time.Minute, time.Second, true, true},
		"for long":                {corev1.ConditionFalse, 5 * time.Minute, time.Second, true, false},
		"only before the restart": {corev1.ConditionFalse, time.Minute, time.Hour, false, false},
		"mounted since":           {corev1.ConditionTrue, time.Minute, time.Second, false, false},
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "demo-1", CreationTimestamp: ago(time.Hour)}, Status: corev1.PodStatus{
			Conditions: []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: c.sandbox, LastTransitionTime: ago(c.restart)}},
			ContainerStatuses: []corev1.ContainerStatus{{
				Name: resource.ContainerName, LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}},
			}},
		}}
		event := &corev1.Event{
			ObjectMeta: metav1.ObjectMeta{Name: "event"}, InvolvedObject: corev1.ObjectReference{Kind: "Pod", Name: pod.Name},
			Reason: "FailedMount", Message: "path does not exist", LastTimestamp: ago(c.failed),
		}
		trouble, err := observer(nil, event).failedSetUp(t.Context(), pod)
		if err != nil || (trouble != nil) != c.told || c.told && (trouble.Reason != reason.MountFailed || trouble.Transient != c.passing) {
			t.Errorf("%s: %+v, %v", name, trouble, err)
		}
	}
}

// The EtcdCluster was deleted and applied again, and one of its old pods does not end.
func TestFormerPodKeepsTheName(t *testing.T) {
	t.Parallel()
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "demo"}, Spec: appsv1.StatefulSetSpec{Replicas: new(int32(1))}}
	for overdue, told := range map[time.Duration]bool{time.Second: false, 2 * time.Minute: true} {
		old := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "demo-0", DeletionTimestamp: new(metav1.NewTime(now.Add(-overdue)))}}
		s := &Result{formerPods: map[string]*corev1.Pod{old.Name: old}}
		trouble, err := observer(nil).trouble(t.Context(), set, s, &state.Member{Name: "demo-0"})
		if err != nil || (trouble != nil) != told || told && trouble.Transient {
			t.Errorf("%v after it should have ended: %+v, %v", overdue, trouble, err)
		}
	}
}

func TestSchedulingAdvice(t *testing.T) {
	t.Parallel()
	fields := map[string]string{
		"3 Insufficient memory":                                  "podTemplate.resources",
		"3 node(s) didn't match Pod's node affinity/selector":    "podTemplate.nodeSelector",
		"3 node(s) had untolerated taint(s)":                     "podTemplate.tolerations",
		"3 node(s) didn't match pod topology spread constraints": "podTemplate.topologySpreadConstraints",
	}
	for scheduler, want := range fields {
		for _, field := range fields {
			if advice := schedulingAdvice(&state.Problem{Causes: classify.Scheduling(scheduler)}); strings.Contains(advice, field) != (field == want) {
				t.Errorf("after %q the advice is %q, want only %s", scheduler, advice, want)
			}
		}
	}
}
