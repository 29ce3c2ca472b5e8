package observe

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeJob returns the owner's Job, or nil, and the state derived from the Job and its pods. A Job with this name
// and a different owner is reported as running, so that no second Job is started.
func (o *Observer) observeJob(ctx context.Context, owner client.Object, name string) (*batchv1.Job, backupplan.Job, error) {
	job := &batchv1.Job{}
	if found, err := getIfExists(ctx, o.Cached, "Job", owner.GetNamespace(), name, job); !found {
		return nil, backupplan.Job{}, err
	}
	if !metav1.IsControlledBy(job, owner) {
		return nil, backupplan.Job{State: backupplan.JobRunning, PodProblem: fmt.Sprintf(
			"a Job %q exists that Quorate has not created; delete it if nobody needs it", name)}, nil
	}
	out := backupplan.Job{Name: name, State: backupplan.JobRunning, Terminating: job.DeletionTimestamp != nil, Attempts: int(job.Status.Failed)}
	for _, c := range job.Status.Conditions {
		if c.Status != corev1.ConditionTrue {
			continue
		}
		switch c.Type {
		case batchv1.JobComplete:
			out.State = backupplan.JobSucceeded
		case batchv1.JobFailed:
			out.State, out.FailureReason = backupplan.JobFailed, c.Reason
		}
	}
	if err := o.observeJobPods(ctx, job, &out); err != nil {
		return nil, backupplan.Job{}, err
	}
	if out.Result != nil {
		out.Result.Message = resource.WithStoreURL(job, out.Result.Message)
	}
	return job, out, nil
}

// observeJobPods stores the results and problems of a Job's pods in out. A successful pod completes the Job unless
// another pod is still active. This saves the second that the Job controller takes to update the status.
func (o *Observer) observeJobPods(ctx context.Context, job *batchv1.Job, out *backupplan.Job) error {
	pods := &corev1.PodList{}
	if err := o.Cached.List(ctx, pods, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.JobNameLabel: job.Name}); err != nil {
		return fmt.Errorf("list the pods of Job %q: %w", job.Name, err)
	}
	slices.SortFunc(pods.Items, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	var succeededPod *corev1.Pod
	hasActive, owned, deadlineExceeded := false, 0, isPastDeadline(job, o.Now())
	for i := range pods.Items {
		pod := &pods.Items[i]
		if !metav1.IsControlledBy(pod, job) {
			continue // The pod belongs to an earlier Job with this name.
		}
		owned++
		if r := decodePodResult(pod); r != nil && (out.Result == nil || !wasInterrupted(pod, r, deadlineExceeded)) {
			out.Result = r
		}
		switch phase := pod.Status.Phase; {
		case hasPodSucceeded(pod):
			succeededPod = pod
		case phase == corev1.PodRunning || phase == corev1.PodPending: // A pod is Pending while its init container saves the snapshot.
			if pod.DeletionTimestamp != nil && deadlineExceeded {
				continue // The node is unresponsive, and the process has exited at its own deadline.
			}
			hasActive = true
			var err error
			if out.PodProblem, err = o.diagnoseJobPod(ctx, pod); err != nil {
				return err
			}
		}
	}
	if succeededPod != nil {
		out.Result = decodePodResult(succeededPod)
	}
	return o.inferJobState(ctx, job, out, jobPodSummary{owned, succeededPod != nil, hasActive, deadlineExceeded})
}

// hasPodSucceeded reports whether all containers of a pod exited with code 0. The pod phase shows this about a second
// later.
func hasPodSucceeded(pod *corev1.Pod) bool {
	statuses := pod.Status.ContainerStatuses
	return pod.Status.Phase == corev1.PodSucceeded || len(statuses) > 0 && !slices.ContainsFunc(statuses, func(c corev1.ContainerStatus) bool {
		return c.State.Terminated == nil || c.State.Terminated.ExitCode != 0
	})
}

// wasInterrupted reports whether a pod failed only because of the Job's deadline or its own deletion. An earlier pod
// then has the real cause.
func wasInterrupted(pod *corev1.Pod, r *backupformat.Result, deadlineExceeded bool) bool {
	return r.Reason == backupformat.Interrupted && (deadlineExceeded || pod.DeletionTimestamp != nil)
}

// jobPodSummary summarizes the pods that a Job owns.
type jobPodSummary struct {
	count                                     int
	hasSucceeded, hasActive, deadlineExceeded bool
}

// inferJobState sets out.State if the pods show the outcome before the Job status does. If the Job has no pods, it
// stores the cause in out.
func (o *Observer) inferJobState(ctx context.Context, job *batchv1.Job, out *backupplan.Job, pods jobPodSummary) error {
	switch running := out.State == backupplan.JobRunning; {
	case pods.hasSucceeded && !pods.hasActive && running:
		out.State = backupplan.JobSucceeded
	case pods.count > 0 && !pods.hasActive && running && pods.deadlineExceeded: // Kubernetes reports this only after all pods are gone.
		out.State, out.FailureReason = backupplan.JobFailed, batchv1.JobReasonDeadlineExceeded
	case pods.count == 0 && out.State != backupplan.JobSucceeded && o.Now().Sub(job.CreationTimestamp.Time) >= diagnosisDelay:
		var err error
		out.PodProblem, err = o.findLastEventMessage(ctx, job, "Job", func(e corev1.Event) bool { return e.Reason == "FailedCreate" })
		if classify.APIError(out.PodProblem).Cause == state.CauseQuotaExceeded {
			out.PodProblem = strings.TrimSuffix(out.PodProblem, ".") + ". Raise the namespace's ResourceQuota"
		}
		return err
	}
	return nil
}

// isPastDeadline reports whether a Job's active deadline passed more than a minute ago. The processes in its pods
// enforce the deadline too.
func isPastDeadline(job *batchv1.Job, now time.Time) bool {
	limit := job.Spec.ActiveDeadlineSeconds
	return limit != nil && job.Status.StartTime != nil && now.After(job.Status.StartTime.Add(time.Duration(*limit)*time.Second+time.Minute))
}

// missingPVCPattern matches the scheduler's message for a PVC that does not exist.
var missingPVCPattern = regexp.MustCompile(`persistentvolumeclaim ("[^"]+") not found`)

// diagnoseJobPod returns why a Job's pod does not start or does not terminate, or "" if no cause is known.
func (o *Observer) diagnoseJobPod(ctx context.Context, pod *corev1.Pod) (string, error) {
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if w := status.State.Waiting; w != nil && w.Reason != "PodInitializing" && w.Reason != "ContainerCreating" {
			return strings.TrimSuffix(fmt.Sprintf("container %s: %s: %s", status.Name, w.Reason, w.Message), ": "), nil
		}
	}
	if message := unschedulableMessage(pod); message != "" {
		if match := missingPVCPattern.FindStringSubmatch(message); match != nil {
			return fmt.Sprintf("it needs the PVC %s, which does not exist", match[1]), nil
		}
		return "it cannot be scheduled: " + message, nil
	}
	if pod.Spec.NodeName == "" || resource.IsPodAvailable(pod) || o.Now().Sub(pod.CreationTimestamp.Time) < diagnosisDelay {
		return "", nil
	}
	switch nodeProblem, err := o.diagnoseNode(ctx, pod); {
	case err != nil:
		return "", err
	case nodeProblem != nil:
		return nodeProblem.Message, nil
	case pod.DeletionTimestamp != nil && !o.Now().Before(pod.DeletionTimestamp.Time):
		return fmt.Sprintf("pod %q is being deleted, and its node %q does not confirm that it has stopped", pod.Name, pod.Spec.NodeName), nil
	case pod.Status.Phase == corev1.PodRunning || pod.DeletionTimestamp != nil:
		return "", nil
	}
	return o.findLastEventMessage(ctx, pod, "Pod", isSetupFailure)
}

// storeCheckCommand is the command name in the result of a store check Job.
const storeCheckCommand = "list"

// decodePodResult decodes the termination messages of a pod. It returns the result of the first failed container, or
// else the last result, or nil.
func decodePodResult(pod *corev1.Pod) *backupformat.Result {
	var last *backupformat.Result
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		terminated := status.State.Terminated
		if terminated == nil {
			continue
		}
		r, err := backupformat.DecodeResult([]byte(terminated.Message))
		switch {
		case terminated.ExitCode != 0 && err != nil:
			return &backupformat.Result{Message: fmt.Sprintf("container %s ended with code %d (%s) and left no message; "+
				"its node may have failed, or it ran out of memory: then raise job.resources", status.Name, terminated.ExitCode, terminated.Reason)}
		case terminated.ExitCode != 0:
			return &r
		case err == nil && (r.Manifest != nil || r.Plain != nil || r.Command == storeCheckCommand):
			last = &r
		}
	}
	return last
}
