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
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// diagnosisDelay is how old a pod or PVC must be before its Events are read, so that a healthy bootstrap causes no
// extra requests.
const diagnosisDelay = 3 * time.Second

// observePodProblems sets the Problem of each unreachable member in res, if Kubernetes reports a cause. It also reports crashes.
func (o *Observer) observePodProblems(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		if m.PendingResize != "" {
			m.ResizeAdvice = adviseOnResize(c, res.Pods[m.Name])
		}

		if m.Agent == nil {
			problem, err := o.diagnoseMember(ctx, c, res, m)
			if err != nil {
				return err
			}
			m.Problem = problem
		}

		pod := res.Pods[m.Name]
		m.LastCrash = findLastCrash(c, string(m.Name), pod, o.Now())
		if m.LastCrash != nil && pod != nil && m.Problem == nil {
			m.RecentCrash = describeCrash(c, pod, *m.LastCrash)
		}
	}
	return nil
}

func (o *Observer) diagnoseMember(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result, m *state.Member) (*state.Problem, error) {
	sts, pod, pvc := res.ownedStatefulSet(c), res.Pods[m.Name], res.PVCs[m.Name]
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
		return o.diagnoseMissingPod(ctx, c, sts, m, max(1, res.Desired.Replicas-len(res.Pods)))
	case pvc != nil && pvc.Status.Phase == corev1.ClaimPending:
		return o.diagnosePendingPVC(ctx, c, pvc, pod, &res.Observation)
	case pod.DeletionTimestamp != nil && pod.Spec.NodeName != "":
		return o.diagnoseNode(ctx, pod)
	case pod.DeletionTimestamp != nil:
		return nil, nil
	default:
		return o.diagnosePod(ctx, c, pod)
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

// diagnoseMissingPod returns why the StatefulSet controller could not create the member's pod, or nil. missingPods is how
// many pods the cluster lacks.
func (o *Observer) diagnoseMissingPod(
	ctx context.Context, c *v1alpha1.EtcdCluster, sts *appsv1.StatefulSet, m *state.Member, missingPods int,
) (*state.Problem, error) {
	event, err := o.findLastEvent(ctx, sts, "StatefulSet", func(e corev1.Event) bool {
		return (e.Reason == "FailedCreate" || e.Reason == "SuccessfulCreate") && (strings.Contains(e.Message, string(m.Name)) || sts.Status.Replicas == 0)
	})
	if err != nil || event == nil || event.Reason == "SuccessfulCreate" {
		return nil, err // A later success supersedes earlier failures.
	}
	cause := event.Message
	if _, after, found := strings.Cut(cause, " failed error: "); found {
		cause = after
	}
	problem := &state.Problem{Reason: reason.PodRejected, Message: "its pod cannot be created: " + message.Clause(bounds.SanitizeText(cause))}
	switch {
	case strings.HasSuffix(cause, "is being deleted"):
		problem.Message += ". This ends by itself once the old PVC is gone"
		problem.Transient = o.Now().Sub(lastEventTime(*event)) < schedulingGracePeriod
	case classify.APIError(cause).Cause == state.CauseQuotaExceeded:
		extension := admission.AdviseOnQuotaError(cause, missingPods+1) // A validation pod runs beside the members.
		problem.Reason, problem.Advice = reason.QuotaExceeded, adviseOnQuota(c, cause, extension)
	default:
		problem.Advice = adviseOnRejection(c, admission.ClassifyMessage(cause))
	}
	// The StatefulSet controller backs off for up to 1000 seconds. It retries immediately when the StatefulSet
	// changes, but not when a quota changes.
	problem.Advice = append(problem.Advice, advice.RetryPodCreation)
	return problem, nil
}

// adviseOnStorageClass returns how to switch from the StorageClass of a PVC to the default one, or to the only other one.
func (o *Observer) adviseOnStorageClass(ctx context.Context, pvc *corev1.PersistentVolumeClaim, obs *state.Observation) advice.Advice {
	classes, values := &storagev1.StorageClassList{}, []any{}
	_ = o.Live.List(ctx, classes, client.Limit(100)) // Without the list, the user fills in the name.
	others := slices.DeleteFunc(classes.Items, func(class storagev1.StorageClass) bool { return ptr.Equal(&class.Name, pvc.Spec.StorageClassName) })
	for _, class := range others {
		if len(others) == 1 || class.Annotations["storageclass.kubernetes.io/is-default-class"] == "true" {
			values = []any{"storageClass", class.Name}
		}
	}
	if restore := obs.Record.Restore; restore.InProgress() && !obs.WasFormed() {
		return advice.RestoreWithOtherClass.With(append(values, "restore", restore.Name)...)
	}
	return advice.SetStorageClass.With(values...)
}

// diagnosePendingPVC returns why a PVC does not bind, or nil. Waiting for the first consumer is normal until the pod
// is scheduled.
func (o *Observer) diagnosePendingPVC(
	ctx context.Context, c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim, pod *corev1.Pod, obs *state.Observation,
) (*state.Problem, error) {
	if o.Now().Sub(pvc.CreationTimestamp.Time) < diagnosisDelay {
		return nil, nil
	}
	class, provide := pvc.Spec.StorageClassName, advice.ProvideVolume.With("size", pvc.Spec.Resources.Requests.Storage())
	needsOtherClass := func(why reason.Reason, cause string, alternative advice.Advice) (*state.Problem, error) {
		return &state.Problem{
			Reason: why, Message: fmt.Sprintf("its PVC %q %s", pvc.Name, cause), Advice: []advice.Advice{o.adviseOnStorageClass(ctx, pvc, obs), alternative},
		}, nil
	}
	if ptr.Equal(class, new("")) {
		return needsOtherClass(reason.VolumePending, "asks for a PersistentVolume without a StorageClass, and none is available", provide)
	}
	if class == nil {
		return needsOtherClass(reason.NoStorageClass, "names no StorageClass, and there is no default one", advice.CreateStorageClass)
	}
	storageClass := &storagev1.StorageClass{}
	found, err := o.getLive(ctx, *class, storageClass)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	if err == nil && !found {
		return needsOtherClass(reason.NoStorageClass, fmt.Sprintf("needs the StorageClass %q, which does not exist", *class), advice.CreateStorageClass)
	}
	cause, err := o.findLastEventMessage(ctx, pvc, "PersistentVolumeClaim", func(e corev1.Event) bool { return e.Type == corev1.EventTypeWarning })
	if err != nil {
		return nil, err
	}
	switch schedulerMessage := unschedulableMessage(pod); {
	case cause != "":
	case schedulerMessage == "" && pod.Spec.NodeName == "":
		return nil, nil
	case schedulerMessage != "" && !isWaitingForVolume(schedulerMessage):
		return o.diagnoseScheduling(c, pod), nil
	default:
		cause = cmp.Or(schedulerMessage, "no Event says why")
	}
	problem := &state.Problem{
		Reason: reason.VolumePending, Transient: o.mayBeProvisioning(pvc, storageClass), Advice: []advice.Advice{provide},
		Message: fmt.Sprintf("its PVC %q of StorageClass %q does not bind: %s", pvc.Name, *class, message.Clause(cause)),
	}
	if !problem.Transient && !obs.WasFormed() {
		problem.Advice = append(problem.Advice, o.adviseOnStorageClass(ctx, pvc, obs))
	}
	return problem, nil
}

// provisioningGracePeriod is how long a provisioner may take to create a volume, including failed attempts.
const provisioningGracePeriod = time.Minute

// mayBeProvisioning reports whether a provisioner may still be creating the PVC's volume.
func (o *Observer) mayBeProvisioning(pvc *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) bool {
	return class.Provisioner != "kubernetes.io/no-provisioner" && o.Now().Sub(pvc.CreationTimestamp.Time) < provisioningGracePeriod
}

// isWaitingForVolume reports whether the scheduler's message is about an unbound volume. Adding a node would not help then.
func isWaitingForVolume(schedulerMessage string) bool {
	return slices.Contains(classify.Scheduling(schedulerMessage), state.CauseVolumeUnbound)
}

// diagnosePod returns why a pod does not run, or nil. It checks scheduling, the member container, the node, the
// mounts and injected containers, in that order.
func (o *Observer) diagnosePod(ctx context.Context, c *v1alpha1.EtcdCluster, pod *corev1.Pod) (*state.Problem, error) {
	if problem := o.diagnoseScheduling(c, pod); problem != nil {
		return problem, nil
	}
	if problem := diagnoseMemberContainer(c, pod); problem != nil {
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
	setupProblem, err := o.diagnosePodSetup(ctx, c, pod)
	return cmp.Or(setupProblem, sidecarProblem), err
}

func cannotPullImage(status corev1.ContainerStatus) bool {
	waiting := status.State.Waiting
	return waiting != nil && slices.Contains([]string{"ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull"}, waiting.Reason)
}

// diagnoseMemberContainer returns a problem if the kubelet cannot pull, create or keep running the member container,
// and nil otherwise.
func diagnoseMemberContainer(c *v1alpha1.EtcdCluster, pod *corev1.Pod) *state.Problem {
	status, template := podstatus.Container(pod, resource.ContainerName), c.Spec.PodTemplate
	waiting, last := cmp.Or(status.State.Waiting, &corev1.ContainerStateWaiting{}), cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated)
	isCrashLooping := waiting.Reason == "CrashLoopBackOff"
	switch {
	case cannotPullImage(status):
		hasPullPolicy := template.ImagePullPolicy == corev1.PullAlways || template.ImagePullPolicy == corev1.PullNever
		return newProblem(reason.ImagePullFailed, fmt.Sprintf("its image %s cannot be pulled", status.Image),
			removePodSetting("imagePullPolicy").If(hasPullPolicy), advice.SetImagePullSecret, advice.ProvideMemberImage)
	case wasOOMKilled(last) && (isCrashLooping || status.State.Terminated != nil), classify.IsOutOfMemory(waiting.Message):
		problem := describeOutOfMemory(c, pod, reason.PodCrashLooping)
		problem.Transient = status.State.Terminated != nil && status.RestartCount == 0 // The kubelet restarts it at once.
		return problem
	case isCrashLooping && last != nil:
		return newProblem(reason.PodCrashLooping, fmt.Sprintf("its container is crash-looping with exit code %d", last.ExitCode),
			advice.ReadCrashLog.With("pod", pod.Name))
	case isCrashLooping:
		return newProblem(reason.PodCrashLooping, "its container is crash-looping", advice.ReadCrashLog.With("pod", pod.Name))
	case slices.Contains([]string{"CreateContainerConfigError", "CreateContainerError", "RunContainerError"}, waiting.Reason):
		return newProblem(reason.PodCrashLooping, "its container cannot be created: "+message.Clause(bounds.SanitizeText(waiting.Message)),
			removePodSetting("env").If(len(template.Env) > 0 && waiting.Reason == "CreateContainerConfigError"), advice.InspectPod.With("pod", pod.Name))
	}
	return nil
}

// newProblem returns a problem with the advice that is not empty.
func newProblem(why reason.Reason, cause string, all ...advice.Advice) *state.Problem {
	return &state.Problem{Reason: why, Message: cause, Advice: listAdvice(all...)}
}

// listAdvice drops empty and repeated advice.
func listAdvice(all ...advice.Advice) []advice.Advice { return message.New("", all...).Advice }

func removePodSetting(field string) advice.Advice {
	return advice.RemovePodSetting.With("field", field)
}

func adviseOnLostNode(name string) []advice.Advice {
	return []advice.Advice{advice.BringNodeBack.With("node", name), advice.MarkNodeOutOfService.With("node", name)}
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
	switch {
	case !found:
		return newProblem(reason.NodeNotReady, fmt.Sprintf("its node %q no longer exists", pod.Spec.NodeName)), nil
	case !isNodeDown(node):
		return nil, nil
	case isOutOfService(*node):
		return newProblem(reason.NodeNotReady, fmt.Sprintf("its node %q is out of service", node.Name)), nil
	default:
		return newProblem(reason.NodeNotReady, fmt.Sprintf("its node %q is not ready", node.Name), adviseOnLostNode(node.Name)...), nil
	}
}

func isNodeDown(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
	})
}

// getLive reads a cluster-scoped object from the API server into obj, and reports whether it exists. These reads are
// too rare to justify an informer.
func (o *Observer) getLive(ctx context.Context, name string, obj client.Object) (bool, error) {
	err := o.Live.Get(ctx, client.ObjectKey{Name: name}, obj)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read %s %s: %w", resource.KindOf(obj), name, err)
	}
	return true, nil
}
