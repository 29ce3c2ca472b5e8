package backups

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/archiveplan"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeArchiverJob reads the archiver's Job and its pods into res.
func (o Observer) observeArchiverJob(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, of *ScheduleResult, res *ArchiveResult) error {
	out := &res.Observation.Job
	out.Name = resource.ArchiverJobName(s.Name)
	if of.Archive == nil { // The other actions of such a schedule need no additional request.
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
	res.Job, out.Created, out.Problem, out.Advice = job, job.CreationTimestamp.Time, message.Clause(status.PodProblem), status.Advice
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
func (o Observer) observeArchiver(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, of *ScheduleResult, in resource.JobInputs, res *ArchiveResult) error {
	obs, c := &res.Observation, of.Cluster
	secret, err := o.GetOwnedSecret(ctx, c, pki.OperatorTLS)
	if secret == nil {
		return err
	}
	obs.HasCertificate = len(secret.Data[pki.KeyArchiveCert]) > 0
	// A CA rotation waits only for the members' kubelets to update their files. A new pod has the current ones.
	secretsVersion := resource.Scope(of.BackupInputs, secret.Data["control-ca.crt"])
	res.DesiredJob = resource.ArchiverJob(s, c, secretsVersion, in)
	id := resource.ArchiverID(res.DesiredJob)
	// An archiver without a fault is not replaced merely for an image that may not exist.
	if res.Job != nil && resource.ArchiverID(res.Job) != id && obs.Condition.Status != metav1.ConditionFalse && !o.hasBackupImageWorked(of) {
		in.BackupImage = resource.ArchiverImage(res.Job)
		id = resource.ArchiverID(resource.ArchiverJob(s, c, secretsVersion, in))
	}
	if obs.Job.Outdated = res.Job != nil && resource.ArchiverID(res.Job) != id; res.Job == nil || obs.Job.Outdated {
		return nil
	}
	reports, err := o.askAgents(ctx, c, secret.Data)
	obs.AgentsAnswer, obs.Report = len(reports) > 0, findLatestArchiverReport(reports, id, o.Now())
	return err
}

// hasBackupImageWorked reports whether this operator process has made a backup for the schedule.
func (o Observer) hasBackupImageWorked(of *ScheduleResult) bool {
	for _, b := range of.Backups {
		if b.Status.Verified != "" && b.Status.StartTime != nil && b.Status.StartTime.After(o.StartTime) {
			return true
		}
	}
	return false
}

// askAgents returns the reports of the agents that answer. It keeps no connection, because the cluster may be idle.
func (o Observer) askAgents(ctx context.Context, c *v1alpha1.EtcdCluster, secret pki.Content) ([]*memberapi.Report, error) {
	config, err := pki.ControlTLS(secret)
	if err != nil {
		return nil, nil // The EtcdCluster reports that.
	}
	reports := make([]*memberapi.Report, c.Spec.Replicas)
	var wg sync.WaitGroup
	defer wg.Wait()
	for ordinal := range reports {
		pod := &corev1.Pod{}
		if _, err := observe.GetIfExists(ctx, o.CacheReader(), "Pod", c.Namespace, string(names.Pod(c.Name, ordinal)), pod); err != nil {
			return nil, err
		}
		if pod.Status.PodIP == "" || observe.IsPodFinished(pod) || !resource.HasLabels(pod, resource.Selector(c.Name)) {
			continue
		}
		wg.Go(func() {
			if report, err := observe.AgentOf(c, pod, secret, config).ReportOnce(ctx, 2*bounds.AgentReadTimeout); err == nil { // That includes a handshake.
				reports[ordinal] = report
			}
		})
	}
	wg.Wait()
	return slices.DeleteFunc(reports, func(r *memberapi.Report) bool { return r == nil }), nil
}

// findLatestArchiverReport returns the most recent status of the archiver with this ID, or nil.
func findLatestArchiverReport(reports []*memberapi.Report, id string, now time.Time) *archiveplan.Report {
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
	report := &archiveplan.Report{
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
