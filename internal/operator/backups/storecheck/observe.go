package storecheck

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Part checks the store of one schedule.
type Part struct {
	Scope       *scope.Scope
	Observation Observation
	Decision    Decision
	// Inputs is a hash of everything whose change starts a check. Only a change of scope.ResultInputs also drops the last result.
	Inputs string
	// Findings is nil unless a Job has finished whose result is not in the status yet.
	Findings *Findings
	// WasRecorded is true if this reconcile writes the Findings to the status.
	WasRecorded bool

	// job is nil if no Job exists.
	job *batchv1.Job
	// expireArchive lets a new Job delete the segments that are older than keepArchiveFor.
	expireArchive  bool
	keepArchiveFor time.Duration
}

// Findings is the result of a Job, in the types of the status.
type Findings struct {
	Job
	StoredClusters []v1alpha1.StoredCluster
	Recovery       *v1alpha1.RecoveryCheck
}

// Observe returns the part for a schedule. keepArchiveFor is the age up to which segments are needed, or zero without an archive.
func Observe(ctx context.Context, o *observe.Observer, sc *scope.Scope, keepArchiveFor time.Duration) (*Part, error) {
	s, p := sc.Schedule, &Part{Scope: sc, keepArchiveFor: keepArchiveFor}
	p.hashInputs()

	job, jobStatus, err := o.ObserveJob(ctx, s, resource.StoreCheckJobName(s.Name))
	if err != nil {
		return nil, err
	}
	isNameTaken := jobStatus.State != "" && job == nil
	p.job, p.Observation = job, Observation{
		Schedule: sc.Summary, HasArchive: keepArchiveFor > 0, IsBusy: isNameTaken || len(sc.BusyBackups) > 0,
		ChecksRecovery: sc.CanBackUp() && sc.ResultInputs.Recovery != "", StoreChanged: scope.HasStoreChanged(s),
		LastRecordedStart: ptr.Deref(s.Status.LastStoreCheckTime, metav1.Time{}).Time,
		LastFailed:        s.Status.Record.LastStoreCheckFailed, ScopeChanged: s.Status.Record.LastStoreCheckScope != p.Inputs,
	}
	if job != nil && string(job.UID) != s.Status.Record.LastStoreCheckJobUID {
		p.observeJob(jobStatus)
	}

	p.expireArchive, err = mayExpireArchive(ctx, o, sc)
	return p, err
}

func (p *Part) hashInputs() {
	sc, newest, recovery := p.Scope, "", ""
	if !sc.CanBackUp() {
		return
	}
	// The hash is stored. If its form changes, an upgrade of the operator starts a Job for every schedule at once.
	if c := sc.Cluster; resource.ChecksRecovery(sc.Schedule, c) {
		newest = scope.FindNewestInStore(sc.SourceBackups, c, sc.Store)
		recovery = resource.Scope(backuppod.SelectForBootstrap(c), sc.Store.Spec, c.Status.ClusterID, scope.CurrentTimeline(c) != nil, newest != "")
	}
	pod := backuppod.Settings{Defaults: sc.JobDefaults, Job: sc.Schedule.Spec.Template.Job}.Pod(sc.Store.Spec)
	p.Inputs = resource.Scope(sc.Store.Spec, sc.Inputs.Secrets, sc.ClusterID(), pod, recovery, newest,
		sc.Schedule.Status.Record.Retention.LateReprieves,              // Such a backup may be gone.
		sc.Schedule.Annotations[v1alpha1.AnnotationDeleteExpiredUntil], // The order covers segments too.
	)
}

// observeJob describes a Job whose result is not in the status yet.
func (p *Part) observeJob(observed backupplan.Job) {
	found := &Findings{StoredClusters: p.Scope.Schedule.Status.StoredClusters}
	found.StartedAt, found.Finished = p.job.CreationTimestamp.Time, observed.State != state.JobRunning
	p.Observation.Job = &found.Job

	present := p.Scope.ResultInputs
	hasOtherRecovery := present.Recovery != "" && present.Recovery != p.job.Annotations[resource.AnnotationRecoveryScope]

	switch {
	case hasOtherRecovery, present.Contradicts(resource.InputsOf(p.job)): // It must not mark a backup as missing or present either.
		found.Outdated = true
		return
	case !found.Finished:
		inputsChanged := observed.LacksFormerImage || p.Inputs != p.job.Annotations[resource.AnnotationStoreCheckScope]
		found.Outdated = observed.PodProblem != "" && p.Inputs != "" && inputsChanged
		return
	case observed.Result != nil:
		found.CleanupRefusal = observed.Result.Warning
		p.readResult(found, observed.Result.Check)
	default:
		found.Failure = message.Newf("The store could not be checked (%s): %s", cmp.Or(observed.Failure.Reason, reason.Failed),
			message.Clause(observed.Failure.Text)).Advise(observed.Advice...)
	}
	p.Findings = found
}

// readResult adds the result of a successful Job to found.
func (p *Part) readResult(found *Findings, r backupformat.CheckResult) {
	found.StoredClusters = dropChosenSkips(toStoredClusters(r.Lineages), found.StoredClusters, p.Scope.Cluster)
	if inputs := p.job.Annotations[resource.AnnotationRecoveryScope]; inputs != "" && r.Recovery != nil {
		const maxNameBytes, maxProblemBytes = 512, 2048 // the limits of the schema
		name := r.Recovery.Backup.Base()
		found.Recovery = &v1alpha1.RecoveryCheck{
			Scope: inputs, Backup: bounds.Truncate(name, maxNameBytes), Problem: bounds.Truncate(backuppod.WithStoreURL(p.job, r.Recovery.Problem), maxProblemBytes),
		}
	}

	found.RemovedCount, found.UnreadableCount = r.Cleaned, r.Unreadable
	found.EncryptionSecret = storeref.EncryptionSecret(p.Scope.Store)
	found.UnknownFormatCount = r.UnknownFormat + r.UnknownSegments
	for i, name := range resource.ExpectedBackups(p.job) {
		switch b := p.Scope.Backups[name]; {
		case !slices.Contains(r.Missing, i):
			found.Present = append(found.Present, name)
		case b != nil && b.Annotations[v1alpha1.AnnotationDeleteData] == "" && b.Status.DeletionTime == nil: // A backup may be deleted during the check.
			found.Missing = append(found.Missing, name)
		}
	}
}

// dropChosenSkips removes a skipped parent if the spec asks for older data. It also does so if an earlier check of this timeline
// reported none: that choice, or the backup from which the cluster began, was removed since. c may be nil.
func dropChosenSkips(found, recorded []v1alpha1.StoredCluster, c *v1alpha1.EtcdCluster) []v1alpha1.StoredCluster {
	isSkipped := func(l v1alpha1.StoredCluster) bool { return l.Relation == string(backupformat.Skipped) }
	isOwn := func(l v1alpha1.StoredCluster) bool { return c != nil && l.Timeline == c.Status.ClusterID }
	namesBackup := func(entry string) bool { return strings.Contains(entry, ".") }
	wantsNewest := storeref.OfRecovery(c) != "" && observe.SelectsOwnNewestBackup(c, *c.Spec.Bootstrap.Restore) &&
		!slices.ContainsFunc(c.Spec.Bootstrap.Restore.Exclude, namesBackup)
	if !wantsNewest || slices.ContainsFunc(recorded, isOwn) && !slices.ContainsFunc(recorded, isSkipped) {
		return slices.DeleteFunc(found, isSkipped)
	}
	return found
}

func toStoredClusters(found []backupformat.Lineage) (stored []v1alpha1.StoredCluster) {
	for _, l := range found[:min(len(found), backupformat.MaxLineages)] {
		if year := l.CreatedAt.UTC().Year(); year < 1970 || year > 9999 { // The API server would reject the whole status.
			l.CreatedAt = time.Unix(0, 0)
		}
		stored = append(stored, v1alpha1.StoredCluster{
			ID: l.ID.String(), Timeline: l.Timeline.String(), LastBackupTime: new(metav1.NewTime(l.CreatedAt)), Relation: bounds.Truncate(string(l.Relation), 16),
		})
	}
	return stored
}

// mayExpireArchive reports whether a check that starts now may delete segments. If none archives, each schedule
// cleans up after a former archive.
func mayExpireArchive(ctx context.Context, o *observe.Observer, sc *scope.Scope) (bool, error) {
	s, c := sc.Schedule, sc.Cluster
	if !sc.CanBackUp() || scope.CurrentTimeline(c) == nil || s.Spec.Template.WhenExpired != v1alpha1.ExpiryDelete {
		return false, nil
	}
	isDataInDoubt := c.Status.Record.Rewind != nil || c.Status.Record.DataCheck != ""
	if isDataInDoubt || sc.State.Hibernated || sc.State.Fenced {
		return false, nil
	}

	schedules, err := o.ListSchedulesOf(ctx, client.ObjectKeyFromObject(c))
	if oldest := observe.FindArchivingSchedule(schedules); err != nil || oldest != nil && oldest.Name != s.Name {
		return false, err
	}

	anyBackup := resource.ScheduledBackup(s, sc.Store, "")
	anyBackup.Status.StoreURL = storeref.URL(sc.Store)
	pending, err := scope.ListPendingRestores(ctx, o, s.Namespace)
	mayReadArchive := func(r scope.PendingRestore) bool { return r.IsDrillOf(s) || r.MayRead(anyBackup) }
	return err == nil && !slices.ContainsFunc(pending, mayReadArchive), err
}
