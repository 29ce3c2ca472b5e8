package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// patience is how long a pod or claim may take before its Events are read for
// a cause: a bootstrap in good order costs no request.
const patience = 3 * time.Second

// troubles finds out why members do not come up, as far as Kubernetes says.
func (o *Observer) troubles(ctx context.Context, live *appsv1.StatefulSet, s *Result) error {
	for i := range s.Observation.Members {
		m := &s.Observation.Members[i]
		if m.Agent != nil {
			continue
		}
		trouble, err := o.trouble(ctx, live, s, m)
		if err != nil {
			return err
		}
		m.Problem = trouble
	}
	return nil
}

func (o *Observer) trouble(ctx context.Context, live *appsv1.StatefulSet, s *Result, m *state.Member) (*state.Problem, error) {
	pod, claim := s.Pods[m.Name], s.Claims[m.Name]
	switch {
	case pod == nil && !expected(live, m):
		return nil, nil
	case pod == nil:
		if o.Now().Sub(live.CreationTimestamp.Time) < patience {
			return nil, nil
		}
		if trouble := o.stuckFormerPod(s.formerPods[string(m.Name)]); trouble != nil {
			return trouble, nil
		}
		return o.absentPod(ctx, live, m)
	case claim != nil && claim.Status.Phase == corev1.ClaimPending:
		return o.pendingClaim(ctx, claim, pod, otherClass(&s.Observation))
	case pod.DeletionTimestamp != nil && pod.Spec.NodeName != "":
		return o.lostNode(ctx, pod)
	case pod.DeletionTimestamp != nil:
		return nil, nil
	default:
		return o.pendingPod(ctx, pod)
	}
}

// expected reports whether the StatefulSet is to run a pod for the member.
func expected(live *appsv1.StatefulSet, m *state.Member) bool {
	if live == nil || live.DeletionTimestamp != nil {
		return false
	}
	n, ok := ordinal(string(m.Name), live.Name+"-")
	return ok && n < replicasOf(live)
}

// absentPod says why the StatefulSet controller could not make the pod.
func (o *Observer) absentPod(ctx context.Context, live *appsv1.StatefulSet, m *state.Member) (*state.Problem, error) {
	event, err := o.lastEvent(ctx, live, "StatefulSet", func(e corev1.Event) bool {
		return (e.Reason == "FailedCreate" || e.Reason == "SuccessfulCreate") && (strings.Contains(e.Message, string(m.Name)) || live.Status.Replicas == 0)
	})
	if err != nil || event == nil || event.Reason == "SuccessfulCreate" {
		return nil, err // what failed before has succeeded since
	}
	message := bounds.Text(event.Message)
	if _, cause, found := strings.Cut(message, " failed error: "); found {
		message = cause
	}
	reasonCode := reason.PodRejected
	step := "Fix this cause."
	passing := strings.HasSuffix(message, "is being deleted") && o.Now().Sub(seen(*event)) < nodePatience
	if passing {
		step = "This ends by itself once the old PVC is gone."
	}
	if classify.APIError(message).Cause == state.CauseQuotaExceeded {
		reasonCode, step = reason.QuotaExceeded, "Raise the namespace's ResourceQuota."
		if strings.Contains(message, "cpu=") || strings.Contains(message, "memory=") {
			step += " Or ask for less in spec.podTemplate.resources."
		}
	}
	// The StatefulSet controller backs off for up to 1000 seconds. A changed quota does not wake it, a changed StatefulSet does.
	step += fmt.Sprintf(" Kubernetes can take 17 minutes to retry. To retry now, run `kubectl -n %s annotate --overwrite statefulset %s retry=$RANDOM`.", live.Namespace, live.Name)
	return &state.Problem{Reason: reasonCode, Transient: passing, Message: fmt.Sprintf("its pod cannot be created: %s. %s", strings.TrimSuffix(message, "."), step)}, nil
}

// otherClass says how to get volumes of another StorageClass. It never advises to delete what may hold data.
func otherClass(o *state.Observation) string {
	const name = "set spec.storage.storageClassName to an existing StorageClass"
	switch restore := o.Record.Restore; {
	case restore != nil && !restore.Completed && !o.WasFormed():
		return "delete the EtcdRestore, " + name + ", and restore again"
	case o.WasFormed() || len(o.OtherEpochPVCs) > 0:
		return name
	default:
		return "delete the EtcdCluster and its Pending PVCs, " + name + ", and apply the EtcdCluster again"
	}
}

// pendingClaim says why a claim does not bind. While its pod is not scheduled
// a claim that waits for its first consumer is in good order.
func (o *Observer) pendingClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim, pod *corev1.Pod, otherClass string) (*state.Problem, error) {
	if o.Now().Sub(claim.CreationTimestamp.Time) < patience {
		return nil, nil
	}
	class := claim.Spec.StorageClassName
	if class == nil || *class == "" {
		return &state.Problem{Reason: reason.NoStorageClass, Message: fmt.Sprintf("its PVC %q names no StorageClass, and there is no default one. Mark a StorageClass as default. Or %s", claim.Name, otherClass)}, nil
	}
	live := &storagev1.StorageClass{}
	found, err := o.getLive(ctx, *class, live)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	if err == nil && !found {
		return &state.Problem{Reason: reason.NoStorageClass, Message: fmt.Sprintf("its PVC %q needs the StorageClass %q, which does not exist. Create that StorageClass. Or %s", claim.Name, *class, otherClass)}, nil
	}
	message, err := o.warning(ctx, claim, "PersistentVolumeClaim", func(e corev1.Event) bool { return e.Type == corev1.EventTypeWarning })
	if err != nil {
		return nil, err
	}
	passing := o.provisioning(claim, live)
	if message != "" {
		return &state.Problem{Reason: reason.VolumePending, Transient: passing, Message: fmt.Sprintf("its PVC %q does not bind: %s. Check the provisioner of StorageClass %q", claim.Name, strings.TrimSuffix(message, "."), *class)}, nil
	}
	scheduler := unschedulable(pod)
	switch {
	case scheduler == "" && pod.Spec.NodeName == "":
		return nil, nil
	case scheduler != "" && !aboutVolumes(scheduler):
		return o.unscheduled(pod), nil
	case scheduler == "":
		scheduler = "nothing says why"
	}
	return &state.Problem{Reason: reason.VolumePending, Transient: passing, Message: fmt.Sprintf("its PVC %q does not bind: %s. Check that the provisioner of StorageClass %q runs, or create a PersistentVolume that fits", claim.Name, strings.TrimSuffix(scheduler, "."), *class)}, nil
}

// provisionPatience is how long a provisioner may take for a volume, failed attempts included.
const provisionPatience = time.Minute

// provisioning reports whether a claim's volume may be on its way.
func (o *Observer) provisioning(claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) bool {
	return class.Provisioner != "kubernetes.io/no-provisioner" && o.Now().Sub(claim.CreationTimestamp.Time) < provisionPatience
}

// aboutVolumes reports whether the scheduler waits for a volume: no further
// node would help.
func aboutVolumes(message string) bool {
	return slices.Contains(classify.Scheduling(message), state.CauseVolumeUnbound)
}

// pendingPod says why a pod does not run: no node, no image, no mount, or a
// container that is crash-looping.
func (o *Observer) pendingPod(ctx context.Context, pod *corev1.Pod) (*state.Problem, error) {
	if trouble := o.unscheduled(pod); trouble != nil {
		return trouble, nil
	}
	if trouble := stuckContainer(pod); trouble != nil {
		return trouble, nil
	}
	if pod.Spec.NodeName == "" {
		return nil, nil
	}
	if trouble, err := o.lostNode(ctx, pod); trouble != nil || err != nil {
		return trouble, err
	}
	return o.failedSetUp(ctx, pod)
}

// stuckContainer reads the kubelet's word on the member container.
func stuckContainer(pod *corev1.Pod) *state.Problem {
	for _, status := range pod.Status.ContainerStatuses {
		waiting := status.State.Waiting
		if waiting == nil {
			continue
		}
		switch waiting.Reason {
		case "ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull":
			return &state.Problem{Reason: reason.ImagePullFailed, Message: fmt.Sprintf("its image %s cannot be pulled (the Events of the pod say why). Check that this image exists for spec.version and that nodes reach the registry (spec.podTemplate.imagePullSecrets), or load the image into the nodes", status.Image)}
		case "CrashLoopBackOff":
			return &state.Problem{Reason: reason.PodCrashLooping, Message: fmt.Sprintf("its container is crash-looping%s", exit(status, pod.Name))}
		case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
			return &state.Problem{Reason: reason.PodCrashLooping, Message: "its container cannot be created: " + strings.TrimSuffix(waiting.Message, ".") + ". Fix this cause"}
		}
	}
	return nil
}

// exit says how a container ended last, and where its cause is.
func exit(status corev1.ContainerStatus, pod string) string {
	logs := fmt.Sprintf(". See why: kubectl logs --previous %s", pod)
	switch last := status.LastTerminationState.Terminated; {
	case last == nil:
		return logs
	case last.Reason == "OOMKilled":
		return fmt.Sprintf(": exit code %d (out of memory). Raise spec.podTemplate.resources.limits.memory", last.ExitCode)
	default:
		return fmt.Sprintf(": exit code %d%s", last.ExitCode, logs)
	}
}

// lostNode says that the pod's node is not ready, or gone. That alone proves
// nothing about the member's data.
func (o *Observer) lostNode(ctx context.Context, pod *corev1.Pod) (*state.Problem, error) {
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
			return &state.Problem{Reason: reason.NodeNotReady, Message: fmt.Sprintf("its node %q is not ready. Bring the node back. If it will never come back, delete the Node, or taint it node.kubernetes.io/out-of-service", node.Name)}, nil
		}
	}
	return nil, nil
}

// getLive reads a cluster-scoped object from the API server: no informer is
// started for what is rarely asked.
func (o *Observer) getLive(ctx context.Context, name string, into client.Object) (bool, error) {
	err := o.Live.Get(ctx, client.ObjectKey{Name: name}, into)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read %T %s: %w", into, name, err)
	}
	return true, nil
}
