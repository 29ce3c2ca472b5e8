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

// job reads one Job of an object, and what its pods tell. A Job of that name that is
// not the object's own counts as running: nothing is started beside it.
func (o *Observer) job(ctx context.Context, b client.Object, name string) (*batchv1.Job, backupplan.Job, error) {
	job := &batchv1.Job{}
	if found, err := read(ctx, o.Cached, "Job", b.GetNamespace(), name, job); !found {
		return nil, backupplan.Job{}, err
	}
	if !metav1.IsControlledBy(job, b) {
		return nil, backupplan.Job{State: backupplan.JobRunning, Trouble: fmt.Sprintf("a Job %q exists that Quorate has not created; delete it if nobody needs it", name)}, nil
	}
	out := backupplan.Job{Name: name, State: backupplan.JobRunning, Ending: job.DeletionTimestamp != nil, Attempts: int(job.Status.Failed)}
	for _, c := range job.Status.Conditions {
		if c.Status != corev1.ConditionTrue {
			continue
		}
		switch c.Type {
		case batchv1.JobComplete:
			out.State = backupplan.JobSucceeded
		case batchv1.JobFailed:
			out.State, out.Cause = backupplan.JobFailed, c.Reason
		}
	}
	if err := o.jobPods(ctx, job, &out); err != nil {
		return nil, backupplan.Job{}, err
	}
	if out.Result != nil {
		out.Result.Message = resource.WithStoreURL(job, out.Result.Message)
	}
	return job, out, nil
}

// jobPods adds what a Job's pods tell. One that has ended well counts before the Job
// says so, which takes it a second, unless another is still there to change something.
func (o *Observer) jobPods(ctx context.Context, job *batchv1.Job, out *backupplan.Job) error {
	pods := &corev1.PodList{}
	if err := o.Cached.List(ctx, pods, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.JobNameLabel: job.Name}); err != nil {
		return fmt.Errorf("list the pods of Job %q: %w", job.Name, err)
	}
	slices.SortFunc(pods.Items, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	var well *corev1.Pod
	busy, own, over := false, 0, pastDeadline(job, o.Now())
	for i := range pods.Items {
		pod := &pods.Items[i]
		if !metav1.IsControlledBy(pod, job) {
			continue // of an earlier Job of this name
		}
		own++
		if r := result(pod); r != nil && (out.Result == nil || !wasStopped(pod, r, over)) {
			out.Result = r
		}
		switch phase := pod.Status.Phase; {
		case succeeded(pod):
			well = pod
		case phase == corev1.PodRunning || phase == corev1.PodPending: // one that saves in an init container is Pending meanwhile
			if pod.DeletionTimestamp != nil && over {
				continue // its node does not answer, and its process has ended itself
			}
			busy = true
			var err error
			if out.Trouble, err = o.jobTrouble(ctx, pod); err != nil {
				return err
			}
		}
	}
	if well != nil {
		out.Result = result(well)
	}
	return o.conclude(ctx, job, out, pastPods{own, well != nil, busy, over})
}

// succeeded reports whether all containers of a pod have ended well. Its phase says so a second later.
func succeeded(pod *corev1.Pod) bool {
	all := pod.Status.ContainerStatuses
	return pod.Status.Phase == corev1.PodSucceeded || len(all) > 0 && !slices.ContainsFunc(all, func(c corev1.ContainerStatus) bool {
		return c.State.Terminated == nil || c.State.Terminated.ExitCode != 0
	})
}

// wasStopped reports whether a pod failed only because its Job's time was over: an earlier one knows the cause.
func wasStopped(pod *corev1.Pod, r *backupformat.Result, over bool) bool {
	return r.Reason == backupformat.Interrupted && (over || pod.DeletionTimestamp != nil)
}

// pastPods is what there is of a Job's pods.
type pastPods struct {
	own              int
	well, busy, over bool
}

// conclude says what a Job has come to before Kubernetes does, or why it has no pods.
func (o *Observer) conclude(ctx context.Context, job *batchv1.Job, out *backupplan.Job, p pastPods) error {
	switch running := out.State == backupplan.JobRunning; {
	case p.well && !p.busy && running:
		out.State = backupplan.JobSucceeded
	case p.own > 0 && !p.busy && running && p.over: // Kubernetes says so once all pods are gone
		out.State, out.Cause = backupplan.JobFailed, batchv1.JobReasonDeadlineExceeded
	case p.own == 0 && out.State != backupplan.JobSucceeded && o.Now().Sub(job.CreationTimestamp.Time) >= patience:
		var err error
		out.Trouble, err = o.warning(ctx, job, "Job", func(e corev1.Event) bool { return e.Reason == "FailedCreate" })
		if classify.APIError(out.Trouble).Cause == state.CauseQuotaExceeded {
			out.Trouble = strings.TrimSuffix(out.Trouble, ".") + ". Raise the namespace's ResourceQuota"
		}
		return err
	}
	return nil
}

// pastDeadline reports whether a Job's pods have had all their time. Their processes keep to it too.
func pastDeadline(job *batchv1.Job, now time.Time) bool {
	limit := job.Spec.ActiveDeadlineSeconds
	return limit != nil && job.Status.StartTime != nil && now.After(job.Status.StartTime.Add(time.Duration(*limit)*time.Second+time.Minute))
}

// missingClaim matches the scheduler's words for a PVC that does not exist.
var missingClaim = regexp.MustCompile(`persistentvolumeclaim ("[^"]+") not found`)

// jobTrouble says why a pod of a Job does not run, or does not end.
func (o *Observer) jobTrouble(ctx context.Context, pod *corev1.Pod) (string, error) {
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if w := status.State.Waiting; w != nil && w.Reason != "PodInitializing" && w.Reason != "ContainerCreating" {
			return strings.TrimSuffix(fmt.Sprintf("container %s: %s: %s", status.Name, w.Reason, w.Message), ": "), nil
		}
	}
	if message := unschedulable(pod); message != "" {
		if claim := missingClaim.FindStringSubmatch(message); claim != nil {
			return fmt.Sprintf("it needs the PVC %s, which does not exist", claim[1]), nil
		}
		return "it cannot be scheduled: " + message, nil
	}
	if pod.Spec.NodeName == "" || resource.Available(pod) || o.Now().Sub(pod.CreationTimestamp.Time) < patience {
		return "", nil
	}
	switch lost, err := o.lostNode(ctx, pod); {
	case err != nil:
		return "", err
	case lost != nil:
		return lost.Message, nil
	case pod.DeletionTimestamp != nil && !o.Now().Before(pod.DeletionTimestamp.Time):
		return fmt.Sprintf("pod %q is being deleted, and its node %q does not confirm that it has stopped", pod.Name, pod.Spec.NodeName), nil
	case pod.Status.Phase == corev1.PodRunning || pod.DeletionTimestamp != nil:
		return "", nil
	}
	return o.warning(ctx, pod, "Pod", setUpFailed)
}

// lookedThrough is what a Job says that has looked through a store.
const lookedThrough = "list"

// result is what a pod's containers have told: the first that failed, otherwise the
// last.
func result(pod *corev1.Pod) *backupformat.Result {
	var told *backupformat.Result
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		end := status.State.Terminated
		if end == nil {
			continue
		}
		r, err := backupformat.DecodeResult([]byte(end.Message))
		switch {
		case end.ExitCode != 0 && err != nil:
			return &backupformat.Result{Message: fmt.Sprintf("container %s ended with code %d (%s) and left no message; its node may have failed, or it ran out of memory: then raise job.resources", status.Name, end.ExitCode, end.Reason)}
		case end.ExitCode != 0:
			return &r
		case err == nil && (r.Manifest != nil || r.Plain != nil || r.Command == lookedThrough):
			told = &r
		}
	}
	return told
}
