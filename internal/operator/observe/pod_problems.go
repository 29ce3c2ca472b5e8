package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// diagnosisDelay is how old a pod or PVC must be before its Events are read, so that a healthy bootstrap causes no
// extra requests.
const diagnosisDelay = 3 * time.Second

// observePodProblems sets the Problem of each unreachable member in res, if Kubernetes reports a cause.
func (o *Observer) observePodProblems(ctx context.Context, sts *appsv1.StatefulSet, res *Result) error {
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		if m.Agent != nil {
			continue
		}
		problem, err := o.diagnoseMember(ctx, sts, res, m)
		if err != nil {
			return err
		}
		m.Problem = problem
	}
	return nil
}

func (o *Observer) diagnoseMember(ctx context.Context, sts *appsv1.StatefulSet, res *Result, m *state.Member) (*state.Problem, error) {
	pod, pvc := res.Pods[m.Name], res.PVCs[m.Name]
	switch {
	case pod == nil && !isPodExpected(sts, m):
		return nil, nil
	case pod == nil:
		if o.Now().Sub(sts.CreationTimestamp.Time) < diagnosisDelay {
			return nil, nil
		}
		if problem := o.diagnoseLeftoverPod(res.leftoverPods[string(m.Name)]); problem != nil {
			return problem, nil
		}
		return o.diagnoseMissingPod(ctx, sts, m)
	case pvc != nil && pvc.Status.Phase == corev1.ClaimPending:
		return o.diagnosePendingPVC(ctx, pvc, pod, storageClassAdvice(&res.Observation))
	case pod.DeletionTimestamp != nil && pod.Spec.NodeName != "":
		return o.diagnoseNode(ctx, pod)
	case pod.DeletionTimestamp != nil:
		return nil, nil
	default:
		return o.diagnosePod(ctx, pod)
	}
}

// isPodExpected reports whether the StatefulSet should run a pod for the member.
func isPodExpected(sts *appsv1.StatefulSet, m *state.Member) bool {
	if sts == nil || sts.DeletionTimestamp != nil {
		return false
	}
	n, ok := parseOrdinal(string(m.Name), sts.Name+"-")
	return ok && n < replicasOf(sts)
}

// diagnoseMissingPod returns why the StatefulSet controller could not create the member's pod, or nil.
func (o *Observer) diagnoseMissingPod(ctx context.Context, sts *appsv1.StatefulSet, m *state.Member) (*state.Problem, error) {
	event, err := o.findLastEvent(ctx, sts, "StatefulSet", func(e corev1.Event) bool {
		return (e.Reason == "FailedCreate" || e.Reason == "SuccessfulCreate") && (strings.Contains(e.Message, string(m.Name)) || sts.Status.Replicas == 0)
	})
	if err != nil || event == nil || event.Reason == "SuccessfulCreate" {
		return nil, err // A later success supersedes earlier failures.
	}
	message := bounds.SanitizeText(event.Message)
	if _, cause, found := strings.Cut(message, " failed error: "); found {
		message = cause
	}
	problemReason := reason.PodRejected
	advice := "Fix this cause."
	transient := strings.HasSuffix(message, "is being deleted") && o.Now().Sub(lastEventTime(*event)) < schedulingGracePeriod
	if transient {
		advice = "This ends by itself once the old PVC is gone."
	}
	if classify.APIError(message).Cause == state.CauseQuotaExceeded {
		problemReason, advice = reason.QuotaExceeded, "Raise the namespace's ResourceQuota."
		if strings.Contains(message, "cpu=") || strings.Contains(message, "memory=") {
			advice += " Or ask for less in spec.podTemplate.resources."
		}
	}
	// The StatefulSet controller backs off for up to 1000 seconds. It retries immediately when the StatefulSet
	// changes, but not when a quota changes.
	advice += fmt.Sprintf(" Kubernetes can take 17 minutes to retry. To retry now, run `kubectl -n %s annotate --overwrite statefulset %s retry=$RANDOM`.",
		sts.Namespace, sts.Name)
	return &state.Problem{Reason: problemReason, Transient: transient, Message: fmt.Sprintf(
		"its pod cannot be created: %s. %s", strings.TrimSuffix(message, "."), advice)}, nil
}

// storageClassAdvice returns instructions for switching to another StorageClass.
func storageClassAdvice(obs *state.Observation) string {
	const setClassAdvice = "set spec.storage.storageClassName to an existing StorageClass"
	if restore := obs.Record.Restore; restore != nil && !restore.Completed && !obs.WasFormed() {
		return "delete the EtcdRestore, " + setClassAdvice + ", and restore again"
	}
	return setClassAdvice
}

// diagnosePendingPVC returns why a PVC does not bind, or nil. Waiting for the first consumer is normal until the pod
// is scheduled.
func (o *Observer) diagnosePendingPVC(ctx context.Context, pvc *corev1.PersistentVolumeClaim, pod *corev1.Pod, classAdvice string) (*state.Problem, error) {
	if o.Now().Sub(pvc.CreationTimestamp.Time) < diagnosisDelay {
		return nil, nil
	}
	class := pvc.Spec.StorageClassName
	if ptr.Equal(class, new("")) {
		return &state.Problem{Reason: reason.VolumePending, Message: fmt.Sprintf(
			"its PVC %q asks for a PersistentVolume without a StorageClass, and none is available. Create one with ReadWriteOnce and at least %s. Or %s",
			pvc.Name, pvc.Spec.Resources.Requests.Storage(), classAdvice)}, nil
	}
	if class == nil {
		return &state.Problem{Reason: reason.NoStorageClass, Message: fmt.Sprintf(
			"its PVC %q names no StorageClass, and there is no default one. Mark a StorageClass as default. Or %s", pvc.Name, classAdvice)}, nil
	}
	storageClass := &storagev1.StorageClass{}
	found, err := o.getLive(ctx, *class, storageClass)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	if err == nil && !found {
		return &state.Problem{Reason: reason.NoStorageClass, Message: fmt.Sprintf(
			"its PVC %q needs the StorageClass %q, which does not exist. Create that StorageClass. Or %s", pvc.Name, *class, classAdvice)}, nil
	}
	message, err := o.findLastEventMessage(ctx, pvc, "PersistentVolumeClaim", func(e corev1.Event) bool { return e.Type == corev1.EventTypeWarning })
	if err != nil {
		return nil, err
	}
	transient := o.mayBeProvisioning(pvc, storageClass)
	if message != "" {
		return &state.Problem{Reason: reason.VolumePending, Transient: transient, Message: fmt.Sprintf(
			"its PVC %q does not bind: %s. Check the provisioner of StorageClass %q", pvc.Name, strings.TrimSuffix(message, "."), *class)}, nil
	}
	schedulerMessage := unschedulableMessage(pod)
	switch {
	case schedulerMessage == "" && pod.Spec.NodeName == "":
		return nil, nil
	case schedulerMessage != "" && !isWaitingForVolume(schedulerMessage):
		return o.diagnoseScheduling(pod), nil
	case schedulerMessage == "":
		schedulerMessage = "nothing says why"
	}
	return &state.Problem{Reason: reason.VolumePending, Transient: transient, Message: fmt.Sprintf(
		"its PVC %q does not bind: %s. Check that the provisioner of StorageClass %q runs, or create a PersistentVolume that fits",
		pvc.Name, strings.TrimSuffix(schedulerMessage, "."), *class)}, nil
}

// provisioningGracePeriod is how long a provisioner may take to create a volume, including failed attempts.
const provisioningGracePeriod = time.Minute

// mayBeProvisioning reports whether a provisioner may still be creating the PVC's volume.
func (o *Observer) mayBeProvisioning(pvc *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) bool {
	return class.Provisioner != "kubernetes.io/no-provisioner" && o.Now().Sub(pvc.CreationTimestamp.Time) < provisioningGracePeriod
}

// isWaitingForVolume reports whether the scheduler's message is about an unbound volume. Adding a node would not help then.
func isWaitingForVolume(message string) bool {
	return slices.Contains(classify.Scheduling(message), state.CauseVolumeUnbound)
}

// diagnosePod returns why a pod does not run, or nil. It checks scheduling, the member container, the node, the
// mounts and injected containers, in that order.
func (o *Observer) diagnosePod(ctx context.Context, pod *corev1.Pod) (*state.Problem, error) {
	if problem := o.diagnoseScheduling(pod); problem != nil {
		return problem, nil
	}
	if problem := diagnoseMemberContainer(pod); problem != nil {
		return problem, nil
	}
	if pod.Spec.NodeName == "" {
		return nil, nil
	}
	if problem, err := o.diagnoseNode(ctx, pod); problem != nil || err != nil {
		return problem, err
	}
	sidecarProblem := diagnoseSidecars(pod, o.Now())
	if sidecarProblem != nil && hasSandbox(pod) {
		return sidecarProblem, nil
	}
	setupProblem, err := o.diagnosePodSetup(ctx, pod)
	return cmp.Or(setupProblem, sidecarProblem), err
}

func cannotPullImage(status corev1.ContainerStatus) bool {
	waiting := status.State.Waiting
	return waiting != nil && slices.Contains([]string{"ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull"}, waiting.Reason)
}

// diagnoseMemberContainer returns a problem if the kubelet cannot pull, create or keep running the member container,
// and nil otherwise.
func diagnoseMemberContainer(pod *corev1.Pod) *state.Problem {
	status := podstatus.Container(pod, resource.ContainerName)
	if cannotPullImage(status) {
		return &state.Problem{Reason: reason.ImagePullFailed, Message: fmt.Sprintf("its image %s cannot be pulled (the Events of the pod say why). "+
			"Check that this image exists for spec.version and that nodes reach the registry (spec.podTemplate.imagePullSecrets), "+
			"or load the image into the nodes", status.Image)}
	}
	if waiting := status.State.Waiting; waiting != nil {
		switch waiting.Reason {
		case "CrashLoopBackOff":
			return &state.Problem{Reason: reason.PodCrashLooping, Message: fmt.Sprintf("its container is crash-looping%s", describeLastExit(status, pod.Name))}
		case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
			return &state.Problem{Reason: reason.PodCrashLooping, Message: "its container cannot be created: " +
				strings.TrimSuffix(waiting.Message, ".") + ". Fix this cause"}
		}
	}
	return nil
}

// describeLastExit returns a message suffix with the container's last exit code and the next step for the user.
func describeLastExit(status corev1.ContainerStatus, podName string) string {
	logsAdvice := fmt.Sprintf(". See why: kubectl logs --previous %s", podName)
	switch last := status.LastTerminationState.Terminated; {
	case last == nil:
		return logsAdvice
	case last.Reason == "OOMKilled":
		return fmt.Sprintf(": exit code %d (out of memory). etcd holds its key index, responses and the raft log of recent writes in memory, "+
			"so large values need more. Raise spec.podTemplate.resources.limits.memory", last.ExitCode)
	default:
		return fmt.Sprintf(": exit code %d%s", last.ExitCode, logsAdvice)
	}
}

// diagnoseNode returns a problem if the pod's node is not ready or was deleted. That alone is not evidence that the
// member's data is lost.
func (o *Observer) diagnoseNode(ctx context.Context, pod *corev1.Pod) (*state.Problem, error) {
	node := &corev1.Node{}
	found, err := o.getLive(ctx, pod.Spec.NodeName, node)
	if apierrors.IsForbidden(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if !found {
		return &state.Problem{Reason: reason.NodeNotReady, Message: fmt.Sprintf("its node %q no longer exists", pod.Spec.NodeName)}, nil
	}
	for _, c := range node.Status.Conditions {
		if c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue {
			if isOutOfService(*node) {
				return &state.Problem{Reason: reason.NodeNotReady, Message: fmt.Sprintf("its node %q is out of service", node.Name)}, nil
			}
			return &state.Problem{Reason: reason.NodeNotReady, Message: fmt.Sprintf("its node %q is not ready. Bring the node back. "+
				"Only if its machine is off, delete the Node or taint it node.kubernetes.io/out-of-service=nodeshutdown:NoExecute", node.Name)}, nil
		}
	}
	return nil, nil
}

// getLive reads a cluster-scoped object from the API server into obj, and reports whether it exists. These reads are
// too rare to justify an informer.
func (o *Observer) getLive(ctx context.Context, name string, obj client.Object) (bool, error) {
	err := o.Live.Get(ctx, client.ObjectKey{Name: name}, obj)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read %T %s: %w", obj, name, err)
	}
	return true, nil
}
