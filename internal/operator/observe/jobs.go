package observe

import (
	"cmp"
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

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ObserveJob returns the owner's Job, or nil, and the state derived from the Job and its pods. A Job with this name
// and a different owner is reported as running, so that no second Job is started.
func (o *Observer) ObserveJob(ctx context.Context, owner client.Object, name string) (*batchv1.Job, backupplan.Job, error) {
	job := &batchv1.Job{}
	if found, err := GetIfExists(ctx, o.Cached, "Job", owner.GetNamespace(), name, job); !found {
		return nil, backupplan.Job{}, err
	}
	if !metav1.IsControlledBy(job, owner) {
		return nil, backupplan.Job{
			State: state.JobRunning, PodProblem: fmt.Sprintf("a Job %q exists that Quorate has not created for this object", name),
			Advice: []advice.Advice{advice.DeleteForeignJob.With("job", name)},
		}, nil
	}
	out := backupplan.Job{Name: name, State: state.JobRunning, Terminating: job.DeletionTimestamp != nil, Attempts: int(job.Status.Failed)}
	for _, c := range job.Status.Conditions {
		if c.Status != corev1.ConditionTrue {
			continue
		}
		switch c.Type {
		case batchv1.JobComplete:
			out.State = state.JobSucceeded
		case batchv1.JobFailed:
			out.State, out.TimedOut = state.JobFailed, c.Reason == batchv1.JobReasonDeadlineExceeded
		}
	}
	if err := o.observeJobPods(ctx, job, &out); err != nil {
		return nil, backupplan.Job{}, err
	}
	return job, out, nil
}

// ListJobPods returns the pods of a Job, the oldest first.
func (o *Observer) ListJobPods(ctx context.Context, job *batchv1.Job) ([]JobPod, error) {
	list := &corev1.PodList{}
	if err := o.Cached.List(ctx, list, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.JobNameLabel: job.Name}); err != nil {
		return nil, fmt.Errorf("list the pods of Job %q: %w", job.Name, err)
	}
	slices.SortFunc(list.Items, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	var pods []JobPod
	for i := range list.Items {
		if pod := &list.Items[i]; metav1.IsControlledBy(pod, job) { // Other pods belong to an earlier Job with this name.
			pods = append(pods, newJobPod(job, pod))
		}
	}
	return pods, nil
}

// observeJobPods stores the results and problems of a Job's pods in out. A successful pod completes the Job unless
// another pod is still active, whatever the Job's status says: that follows a second later, and depends on sidecars.
func (o *Observer) observeJobPods(ctx context.Context, job *batchv1.Job, out *backupplan.Job) error {
	pods, err := o.ListJobPods(ctx, job)
	if err != nil {
		return err
	}
	success, hasSucceeded := resource.RecordedResult(job)
	hasActive, deadlineExceeded := false, IsPastDeadline(job, o.Now())
	for _, pod := range pods {
		switch {
		case pod.OwnPhase == corev1.PodSucceeded:
			success, hasSucceeded = cmp.Or(pod.Result, success), true
		case pod.HidesFailure():
			out.PodProblem, out.Advice = pod.diagnoseUnstopped(o.Now())
		case pod.OwnPhase == corev1.PodRunning || pod.OwnPhase == corev1.PodPending:
			if pod.DeletionTimestamp != nil && deadlineExceeded {
				continue // The node is unresponsive, and the process has exited at its own deadline.
			}
			hasActive, out.LacksFormerImage = true, o.lacksFormerImage(job, pod)
			if out.PodProblem, out.Advice, err = o.diagnoseJobPod(ctx, job, pod); err != nil {
				return err
			}
		}
	}
	if success != nil {
		success.Warning = backuppod.WithStoreURL(job, success.Warning)
	}
	err = o.inferJobState(ctx, job, out, jobPodSummary{len(pods), hasSucceeded, hasActive, deadlineExceeded})
	failure := findLastFailure(job, pods, deadlineExceeded)
	out.Conclude(success, failure, o.AdviseOnFailure(ctx, job, failure)...)
	return err
}

// AdviseOnFailure returns the advice for the report of a pod, which may be nil. If the store or its Secret cannot be read, the advice has
// a placeholder or the usual keys.
func (o *Observer) AdviseOnFailure(ctx context.Context, job *batchv1.Job, failure *backupformat.Result) []advice.Advice {
	if failure == nil {
		return nil
	}
	advisor := backuppod.Advisor{Job: job, Histories: failure.Histories, Choice: failure.Choice}
	access, stores := backuppod.RequestOf(job).Store, &v1alpha1.EtcdBackupStoreList{}
	_ = o.Cached.List(ctx, stores, client.InNamespace(job.Namespace), client.UnsafeDisableDeepCopy)
	for _, s := range stores.Items { // A Job has the settings of its store, but not the name.
		isSame := strings.TrimSuffix(s.Spec.URL, "/") == backuppod.StoreURLOf(job) &&
			s.Spec.SecretName == backuppod.SecretName(job) && s.Spec.Region == access.Region
		if metav1.IsControlledBy(job, &s) {
			advisor.StoreName = s.Name
			break
		} else if isSame {
			advisor.StoreName = max(advisor.StoreName, s.Name) // The order of a list varies.
		}
	}
	advisor.ReadSecret = func(name string) *corev1.Secret {
		secret, _ := o.Secrets.Get(ctx, client.ObjectKey{Namespace: job.Namespace, Name: name})
		return secret
	}
	return advisor.Advise(failure.Reason, failure.Advice)
}

// lacksFormerImage compares times and not image names, because an admission policy may rewrite those.
func (o *Observer) lacksFormerImage(job *batchv1.Job, pod JobPod) bool {
	return job.DeletionTimestamp == nil && o.StartTime.After(job.CreationTimestamp.Time) &&
		slices.ContainsFunc(pod.own, func(name string) bool { return cannotPullImage(podstatus.Container(pod.Pod, name)) })
}

// findLastFailure returns the report of the last pod that failed, or nil. If a pod was only interrupted by the Job's deadline or
// its own deletion, an earlier pod has the real cause.
func findLastFailure(job *batchv1.Job, pods []JobPod, deadlineExceeded bool) (last *backupformat.Result) {
	for _, pod := range pods {
		if pod.OwnPhase != corev1.PodFailed || pod.Result == nil {
			continue
		}
		if wasStopped := deadlineExceeded || pod.DeletionTimestamp != nil; last == nil || pod.Result.Reason != backupformat.Interrupted || !wasStopped {
			last = &backupformat.Result{Reason: pod.Result.Reason, Message: backuppod.WithStoreURL(job, pod.Result.Message), Advice: pod.Result.Advice}
			last.Histories, last.Choice, last.Fetch.LookAlikes = pod.Result.Histories, pod.Result.Choice, pod.Result.Fetch.LookAlikes
			last.LostBackup, last.Witness.IsDenied = pod.Result.LostBackup, pod.Result.Witness.IsDenied
		}
	}
	return last
}

// jobPodSummary summarizes the pods that a Job owns.
type jobPodSummary struct {
	count                                     int
	hasSucceeded, hasActive, deadlineExceeded bool
}

// inferJobState sets out.State if the pods show the outcome before the Job status does. If the Job has no pods, it
// stores the cause in out.
func (o *Observer) inferJobState(ctx context.Context, job *batchv1.Job, out *backupplan.Job, pods jobPodSummary) error {
	switch running := out.State == state.JobRunning; {
	case pods.hasSucceeded && !pods.hasActive:
		out.State, out.TimedOut = state.JobSucceeded, false
	case pods.count > 0 && !pods.hasActive && running && pods.deadlineExceeded: // Kubernetes reports this only after all pods are gone.
		out.State, out.TimedOut = state.JobFailed, true
	case pods.count == 0 && out.State != state.JobSucceeded && o.Now().Sub(job.CreationTimestamp.Time) >= diagnosisDelay:
		refusal, err := o.findLastEventMessage(ctx, job, "Job", func(e corev1.Event) bool { return e.Reason == "FailedCreate" })
		if out.PodProblem = message.Clause(refusal); refusal != "" {
			first := cmp.Or(advice.RaiseResourceQuota.If(classify.APIError(refusal).Cause == state.CauseQuotaExceeded), advice.AllowRequest)
			out.Advice = []advice.Advice{first, backuppod.Advisor{Job: job}.Fill(advice.CorrectJobTemplate)}
		}
		return err
	}
	return nil
}

// IsPastDeadline reports whether a Job's active deadline passed more than a minute ago. The processes in its pods
// enforce the deadline too.
func IsPastDeadline(job *batchv1.Job, now time.Time) bool {
	limit := job.Spec.ActiveDeadlineSeconds
	return limit != nil && job.Status.StartTime != nil && now.After(job.Status.StartTime.Add(time.Duration(*limit)*time.Second+time.Minute))
}

// missingPVCPattern matches the scheduler's message for a PVC that does not exist.
var missingPVCPattern = regexp.MustCompile(`persistentvolumeclaim ("[^"]+") not found`)

// diagnoseJobPod returns why a Job's pod does not start or does not terminate, or "" if no cause is known, and the advice.
func (o *Observer) diagnoseJobPod(ctx context.Context, job *batchv1.Job, pod JobPod) (string, []advice.Advice, error) {
	inspect := []advice.Advice{advice.InspectPod.With("pod", pod.Name)}
	for _, name := range pod.own {
		status := podstatus.Container(pod.Pod, name)
		if cause := podstatus.WaitingCause(status); cause != "" {
			cause = fmt.Sprintf("container %s does not start (%s)", name, message.Clause(cause))
			return cause, []advice.Advice{cmp.Or(advice.CheckBackupImage.If(cannotPullImage(status)), inspect[0])}, nil
		}
	}
	if cause := unschedulableMessage(pod.Pod); cause != "" {
		if match := missingPVCPattern.FindStringSubmatch(cause); match != nil {
			return fmt.Sprintf("it needs the PVC %s, which does not exist", match[1]),
				[]advice.Advice{advice.CreateStorePVC.With("pvc", backuppod.MountedPVCName(job))}, nil
		}
		if pvcCause, err := o.diagnoseJobPVC(ctx, job, pod.Pod); pvcCause != "" || err != nil {
			return pvcCause, []advice.Advice{advice.InspectStorePVC.With("pvc", backuppod.MountedPVCName(job))}, err
		}
		return "it cannot be scheduled: " + message.Clause(cause), []advice.Advice{backuppod.Advisor{Job: job}.Fill(advice.CorrectJobTemplate)}, nil
	}
	if pod.Spec.NodeName == "" || resource.IsPodAvailable(pod.Pod) || o.Now().Sub(pod.CreationTimestamp.Time) < diagnosisDelay {
		return "", nil, nil
	}
	switch nodeProblem, err := o.diagnoseNode(ctx, pod.Pod); {
	case err != nil:
		return "", nil, err
	case nodeProblem != nil:
		return nodeProblem.Message, nodeProblem.Advice, nil
	case pod.DeletionTimestamp != nil && o.Now().Sub(pod.DeletionTimestamp.Time) >= podTerminationTimeout:
		return fmt.Sprintf("pod %q is being deleted, and its node %q does not confirm that it has stopped", pod.Name, pod.Spec.NodeName), inspect, nil
	case pod.OwnPhase == corev1.PodRunning || pod.DeletionTimestamp != nil:
		return "", nil, nil
	}
	return o.diagnoseJobSetup(ctx, pod)
}

// diagnoseJobPVC returns why the PVC of a Job's store does not bind, or "" if the pod does not wait for it.
func (o *Observer) diagnoseJobPVC(ctx context.Context, job *batchv1.Job, pod *corev1.Pod) (string, error) {
	name, pvc := backuppod.MountedPVCName(job), &corev1.PersistentVolumeClaim{}
	if name == "" || !isWaitingForVolume(unschedulableMessage(pod)) {
		return "", nil
	}
	if _, err := GetIfExists(ctx, o.Live, "PVC", job.Namespace, name, pvc); err != nil || pvc.Status.Phase != corev1.ClaimPending {
		return "", err
	}
	problem, err := o.diagnosePendingPVC(ctx, &v1alpha1.EtcdCluster{}, pvc, pod, &state.Observation{}) // Its advice fits only a member.
	return cmp.Or(problem, &state.Problem{}).Message, err
}

// diagnoseJobSetup is diagnoseJobPod for a pod on a healthy node whose containers have not started.
func (o *Observer) diagnoseJobSetup(ctx context.Context, pod JobPod) (string, []advice.Advice, error) {
	blocker, failed := podstatus.Blocker(pod.Pod, pod.own[0])
	isBlocked := blocker != "" && (failed || o.Now().Sub(pod.CreationTimestamp.Time) >= sidecarGracePeriod)
	if !isBlocked || !hasSandbox(pod.Pod) {
		if setupFailure, err := o.findLastEventMessage(ctx, pod.Pod, "Pod", isSetupFailure); setupFailure != "" {
			return message.Clause(setupFailure), []advice.Advice{advice.InspectPod.With("pod", pod.Name)}, nil
		} else if err != nil || !isBlocked {
			return "", nil, err
		}
	}
	return blocker, []advice.Advice{advice.FixInjectedContainer}, nil
}
