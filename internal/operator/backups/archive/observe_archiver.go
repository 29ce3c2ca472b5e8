package archive

import (
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeJob reads the archiver's Job and its pods.
func (p *Part) observeJob(ctx context.Context, o *observe.Observer) error {
	s, out := p.Scope.Schedule, &p.Observation.Job
	out.Name = resource.ArchiverJobName(s.Name)
	if p.Settings == nil { // The other actions of such a schedule need no additional request.
		if found, err := observe.GetIfExists(ctx, o.CacheReader(), "Job", s.Namespace, out.Name, &batchv1.Job{}); !found {
			return err
		}
	}

	job, status, err := o.ObserveJob(ctx, s, out.Name)
	if job == nil {
		if status.PodProblem != "" { // A Job with another owner has the name.
			out.CreateError = message.New("The archiver's Job cannot be created: "+message.Clause(status.PodProblem), status.Advice...)
		}
		return err
	}
	p.job, out.Created, out.Problem, out.Advice = job, job.CreationTimestamp.Time, message.Clause(status.PodProblem), status.Advice
	out.Ended = status.State != state.JobRunning || status.Attempts > 0 && job.Status.Active == 0
	if out.Ended && status.Failure.Reported { // A pod that was deleted is no problem.
		out.Problem = status.Failure.Text
	}

	pods := &corev1.PodList{}
	if err := o.Cached.List(ctx, pods, client.InNamespace(s.Namespace), client.MatchingLabels{batchv1.JobNameLabel: out.Name}); err != nil {
		return fmt.Errorf("list the pods of Job %q: %w", out.Name, err)
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		isOverdue := pod.DeletionTimestamp != nil && o.Now().After(pod.DeletionTimestamp.Time) // Its node may be dead.
		if !metav1.IsControlledBy(pod, job) && !observe.IsPodFinished(pod) && !isOverdue {
			out.FormerPod = max(out.FormerPod, pod.Name)
		}
	}
	return nil
}

// observeArchiver builds the desired Job. If that exists, it asks the agents what the archiver has told them.
func (p *Part) observeArchiver(ctx context.Context, o *observe.Observer, in resource.JobInputs) error {
	s, c, obs := p.Scope.Schedule, p.Scope.Cluster, &p.Observation
	secret, err := o.GetOwnedSecret(ctx, c, pki.OperatorTLS)
	if secret == nil {
		return err
	}
	obs.HasCertificate = len(secret.Data[pki.KeyArchiveCert]) > 0

	// A CA rotation waits only for the members' kubelets to update their files. A new pod has the current ones.
	secretsVersion := resource.Scope(p.Scope.Inputs, secret.Data["control-ca.crt"])
	p.desiredJob = resource.ArchiverJob(s, c, secretsVersion, in)
	id := resource.ArchiverID(p.desiredJob)
	// An archiver without a fault is not replaced merely for an image that may not exist.
	if p.job != nil && resource.ArchiverID(p.job) != id && obs.Condition.Status != metav1.ConditionFalse && !hasBackupImageWorked(o, p.Scope) {
		in.BackupImage = resource.ArchiverImage(p.job)
		id = resource.ArchiverID(resource.ArchiverJob(s, c, secretsVersion, in))
	}
	if obs.Job.Outdated = p.job != nil && resource.ArchiverID(p.job) != id; p.job == nil || obs.Job.Outdated {
		return nil
	}

	reports, err := scope.AskAgents(ctx, o, c, secret.Data)
	obs.AgentsAnswer, obs.Report = len(reports) > 0, findLatestArchiverReport(reports, id, o.Now())
	if r := obs.Report; r != nil && r.Failure != "" {
		r.Advice = o.AdviseOnFailure(ctx, p.desiredJob, &backupformat.Result{Reason: r.Failure}) // The cached Job lacks its volumes.
	}
	return err
}

// hasBackupImageWorked reports whether this operator process has made a backup for the schedule.
func hasBackupImageWorked(o *observe.Observer, sc *scope.Scope) bool {
	for _, b := range sc.Backups {
		if b.Status.Verified != "" && b.Status.StartTime != nil && b.Status.StartTime.After(o.StartTime) {
			return true
		}
	}
	return false
}

// findLatestArchiverReport returns the most recent status of the archiver with this ID, or nil.
func findLatestArchiverReport(reports []*memberapi.Report, id string, now time.Time) *Report {
	const maxAge = 365 * 24 * time.Hour // A larger value could overflow.
	var latest *memberapi.ArchiveStatus
	for _, r := range reports {
		if a := r.Archive; a != nil && a.Archiver == id && a.AgeMillis >= 0 && (latest == nil || a.AgeMillis < latest.AgeMillis) {
			latest = a
		}
	}
	if latest == nil {
		return nil
	}
	report := &Report{
		Received:      now.Add(-time.Duration(min(latest.AgeMillis, maxAge.Milliseconds())) * time.Millisecond),
		CompleteAfter: latest.CompleteAfter, FoundGap: latest.GapUnixMilli > 0, LacksBase: latest.LacksBase, Failure: backupformat.Reason(latest.Reason),
	}
	if latest.OtherTimeline != 0 {
		report.OtherTimeline = latest.OtherTimeline.String()
	}
	if latest.UnixMilli > 0 {
		report.StoredUntil = time.UnixMilli(latest.UnixMilli)
	}
	if report.Failure != "" && !report.Failure.IsKnown() {
		report.Failure = backupformat.Unknown
	}
	return report
}
