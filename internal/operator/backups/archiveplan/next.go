package archiveplan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

const (
	// maxReportAge allows for three lost reports. maxSegmentAge allows for an idle cluster, which gets one segment a minute.
	maxReportAge, maxSegmentAge = 20 * time.Second, 3 * time.Minute
	// gracePeriod is how long an archiver may not work before that is reported. It covers an election, and the start of a pod.
	gracePeriod = time.Minute
	// maxBackupDelay is how long a backup waits for a new archiver. It is below the shortest spec.startingDeadline.
	maxBackupDelay = 45 * time.Second
	// minJobLifetime limits how often a Job that ends at once is recreated.
	minJobLifetime = 30 * time.Second
	// Agents cannot be watched, so they are polled.
	startingPollInterval, faultPollInterval, steadyPollInterval = time.Second, 10 * time.Second, 30 * time.Second
)

// Next returns the next action for the archiver of a schedule, and the state of its archive. It is a pure function.
func Next(o Observation, now time.Time) (d Decision) {
	if o.Enabled {
		d.Status, d.Condition = o.Status, cmp.Or(o.findPause(), o.findBlocker(), o.protectPredecessor())
	}
	if !o.Enabled || d.Condition.Reason != "" {
		if !o.Job.Created.IsZero() && !o.Hibernating { // Members accept writes until they have stopped.
			d.Action = Stop
		}
		d.Status.WaitingSince, d.Backups.KeepBases = nil, o.Rewound
		return d
	}
	if d.Status.Scope != o.Scope {
		d.Status.Scope = ""
	}
	d.Action = o.planJob(now)
	if fault, isCertain := o.diagnose(now); fault.Reason != "" {
		o.awaitArchiver(&d, fault, isCertain, now)
		d.Backups.KeepBases = o.mayHaveDiverged()
	} else {
		d.Status.WaitingSince, d.RequeueAfter = nil, steadyPollInterval
		o.planBase(&d, now)
	}
	if d.Status.Scope != "" {
		d.Backups.Period = d.Status.Period
	}
	if r := o.Report; r != nil && !r.StoredUntil.IsZero() {
		d.StoredUntil = r.StoredUntil
	}
	return d
}

// findPause returns the condition for a schedule that is not meant to archive now, or else zero.
func (o Observation) findPause() metav1.Condition {
	why, message := reason.ArchivePaused, ""
	switch c := o.SchedulePlan.Cluster; {
	case o.OlderSchedule != "":
		why = reason.OtherScheduleArchives
		message = fmt.Sprintf("Only the oldest schedule with spec.archive archives, which is %q. Remove spec.archive from one of them.", o.OlderSchedule)
	case o.SchedulePlan.Schedule.Suspended:
		message = "spec.suspend is true, so no write is archived. Set it to false to continue."
	case !c.Found:
		message = fmt.Sprintf("There is no EtcdCluster %q in this namespace, so there is nothing to archive.", c.Name)
	case c.Fenced && c.Formed:
		message = fmt.Sprintf("A move has stopped the writes of EtcdCluster %q. Archiving continues if it accepts writes.", c.Name)
	case c.Hibernated:
		message = fmt.Sprintf("EtcdCluster %q is hibernated. Archiving continues when it wakes.", c.Name)
	case !c.Formed:
		message = fmt.Sprintf("EtcdCluster %q is not formed yet. Writes are archived once it is.", c.Name)
	default:
		return metav1.Condition{}
	}
	return newCondition(metav1.ConditionFalse, why, message)
}

// findBlocker returns the condition for an archiver that must not run, or else zero. Its pod would keep a deleted PVC, or an
// identity that it may no longer use.
func (o Observation) findBlocker() metav1.Condition {
	var cause string
	switch problem := cmp.Or(o.SchedulePlan.StoreProblem, o.SchedulePlan.TemplateProblem); {
	case o.Rewound:
		return newCondition(metav1.ConditionFalse, reason.ArchiveBlocked,
			o.describeDivergence("The cluster went back in time, so its writes would contradict the archive, and none is archived. See its condition Ready first"))
	case o.SchedulePlan.SpecError != "":
		cause = "spec." + o.SchedulePlan.SpecError
	case problem != nil:
		cause = problem.Message
	case o.ExclusivePVC != "":
		cause = fmt.Sprintf("PVC %q is ReadWriteOncePod, so the archiver would lock out backups and restores: use a store with ReadWriteOnce", o.ExclusivePVC)
	default:
		return metav1.Condition{}
	}
	return newCondition(metav1.ConditionFalse, reason.ArchiveBlocked, cause+". No write is archived until that is fixed.")
}

// protectPredecessor returns the condition for a cluster that may have started empty by mistake, or else zero. Its segments
// and their base would compete with the backups of its predecessor. spec.immediate asks for such a backup anyway.
func (o Observation) protectPredecessor() metav1.Condition {
	switch s := o.SchedulePlan; {
	case !o.StartedEmpty, o.Status.Scope == o.Scope, s.Schedule.Immediate && len(s.StartedSlots) == 0:
	case s.StoreCheck.LastFailed:
		return newCondition(metav1.ConditionFalse, reason.ArchiveBlocked,
			"The store could not be checked, so no write is archived yet. See the condition StoreChecked.")
	case s.StoreCheck.ScopeChanged:
		return newCondition(metav1.ConditionUnknown, reason.ArchiverStarting, "The archiver starts once the store is checked for backups of a former cluster.")
	case o.HasPredecessor:
		return newCondition(metav1.ConditionFalse, reason.ArchiveBlocked, "The store has backups of a former cluster with this name, so no write is archived "+
			"before the first backup. If this cluster is meant to start anew, set spec.acknowledgedLineages as the condition Healthy shows.")
	}
	return metav1.Condition{}
}

// planJob also replaces a Job between two pods, because Kubernetes waits longer after each eviction, up to ten minutes.
func (o Observation) planJob(now time.Time) Action {
	switch j := o.Job; {
	case !j.Created.IsZero() && (j.Outdated || j.Ended && now.Sub(j.Created) >= minJobLifetime):
		return Stop
	case j.Created.IsZero() && j.CreateError == "" && o.HasCertificate && o.HasTimeline:
		return Start
	}
	return None
}

// diagnose returns the condition for an archiver that does not work, or else zero. isCertain is true if waiting will not help.
func (o Observation) diagnose(now time.Time) (_ metav1.Condition, isCertain bool) {
	why, message := reason.ArchiverFailing, ""
	switch r := o.Report; {
	case r == nil || now.Sub(r.Received) > maxReportAge || o.Job.Ended:
		return newCondition(metav1.ConditionFalse, reason.ArchiverDown, o.explainSilence()), o.Job.CreateError != ""
	case r.Failure == backupformat.ArchiveDiverged:
		return newCondition(metav1.ConditionFalse, why,
			o.describeDivergence("The archive has writes that the cluster lacks (ArchiveDiverged), as after a volume was reverted. No new write is archived")), false
	case r.Failure != "":
		message, isCertain = fmt.Sprintf("The archiver cannot store new writes (%s).%s", r.Failure, failureAdvice[r.Failure]), r.Failure.IsPermanent()
	case r.OtherTimeline != "":
		return newCondition(metav1.ConditionFalse, reason.OtherTimelineWrites, fmt.Sprintf("Timeline %s writes to the store under this cluster's name, "+
			"so a recovery would not know which one to restore. Suspend the schedules of the other cluster, or give it another store.", r.OtherTimeline)), true
	case r.StoredUntil.IsZero():
		message = "The archiver has stored nothing yet."
	case now.Sub(r.StoredUntil).Abs() > maxSegmentAge:
		message = "The archiver is more than three minutes behind, or the clock of a node is wrong."
	case o.Job.FormerPod != "" && o.Status.Scope != o.Scope:
		return newCondition(metav1.ConditionFalse, why, fmt.Sprintf("Pod %q still archives with the former settings. Delete it.", o.Job.FormerPod)), false
	default:
		return metav1.Condition{}, false
	}
	return newCondition(metav1.ConditionFalse, why, fmt.Sprintf("%s See `kubectl logs job/%s`.", message, o.Job.Name)), isCertain
}

func (o Observation) explainSilence() string {
	switch j := o.Job; {
	case j.CreateError != "":
		return fmt.Sprintf("The archiver's Job cannot be created: %s. Fix that; Quorate tries again.", j.CreateError)
	case !o.HasCertificate || !o.HasTimeline:
		return fmt.Sprintf("The archiver lacks its certificate or the cluster's timeline. See the conditions of EtcdCluster %q.", o.SchedulePlan.Cluster.Name)
	case j.Problem != "":
		return fmt.Sprintf("The pod of Job %q does not run: %s.", j.Name, j.Problem)
	case j.Outdated || j.Created.IsZero():
		return "The archiver is being restarted."
	case !o.AgentsAnswer:
		return fmt.Sprintf("No member answers, so the state of the archiver is unknown. See the conditions of EtcdCluster %q.", o.SchedulePlan.Cluster.Name)
	}
	return fmt.Sprintf("The archiver does not report to any member. See `kubectl logs job/%s`. "+
		"If the members refuse it, their agent is too old: run `kubectl quorate restart %s`.", o.Job.Name, o.SchedulePlan.Cluster.Name)
}

// awaitArchiver reports a fault once it has lasted. Until then, the condition stays as it is, unless it is true and the archiver is new.
func (o Observation) awaitArchiver(d *Decision, fault metav1.Condition, isCertain bool, now time.Time) {
	isNew := d.Status.Scope == ""
	d.Status.WaitingSince = o.findStartOfWait(now)
	d.StoredUntil, d.RequeueAfter = d.Status.WaitingSince.Time, faultPollInterval
	waited := now.Sub(d.StoredUntil)
	if !isCertain && waited < gracePeriod {
		d.RequeueAfter, d.Backups.Delay = startingPollInterval, isNew && waited < maxBackupDelay
	}
	if fault.Reason == string(reason.OtherTimelineWrites) {
		d.Backups.CheckAfter = d.Status.WaitingSince.Time
	}
	switch previous := reason.Reason(o.Condition.Reason); {
	case previous == reason.ArchiverDown && o.Report == nil && o.isRetrying(now): // The message keeps the cause from the previous Job.
		d.Condition = o.Condition
	case isCertain || waited >= gracePeriod:
		d.Condition = fault
	case !isNew && previous == reason.Archiving && !o.isArchiverNew(),
		!isNew && slices.Contains([]reason.Reason{reason.ArchiveGap, reason.NoBase, reason.ArchiverFailing}, previous):
		d.Condition = o.Condition
	default:
		d.Condition = newCondition(metav1.ConditionUnknown, reason.ArchiverStarting, "The archiver is starting.")
	}
}

// isArchiverNew reports whether the archiver that has stored the last segment is being replaced, or has been.
func (o Observation) isArchiverNew() bool {
	return o.Job.Created.IsZero() || o.Job.Outdated || o.Job.Ended || o.Report != nil && o.Report.StoredUntil.IsZero()
}

// findStartOfWait returns since when the archiver is not known to work.
func (o Observation) findStartOfWait(now time.Time) *metav1.Time {
	switch recorded := o.Status.WaitingSince; {
	case recorded != nil && !recorded.After(now):
		return recorded
	case o.Report != nil && o.Condition.Status == metav1.ConditionTrue && o.Report.Received.After(o.Job.Created):
		return statusTime(o.Report.Received)
	}
	return statusTime(now)
}

// isRetrying reports whether the Job is so new that nothing is known about it.
func (o Observation) isRetrying(now time.Time) bool {
	return o.Job.Problem == "" && (o.planJob(now) == Start || now.Sub(o.Job.Created) < minJobLifetime)
}

// failureAdvice has the next step for the failures for which the archiver's log has none.
var failureAdvice = map[backupformat.Reason]string{
	backupformat.ClockSkew: " Synchronize the clocks of the nodes.",
	backupformat.UnknownFormat: " The archive ends with a segment of a newer format, and was left unchanged. " +
		"Upgrade Quorate to the release that wrote it, or a later one.",
}
