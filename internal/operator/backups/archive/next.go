package archive

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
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
		d.Status, d.Condition = o.Status, *cmp.Or(o.findPause(), o.findBlocker(), o.protectPredecessor(), &Condition{})
		d.Status.StoreFails = false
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

// findPause returns the condition for a schedule that is not meant to archive now, or nil.
func (o Observation) findPause() *Condition {
	var m message.Message
	why, schedule := reason.ArchivePaused, o.Schedule.Timing.Schedule
	switch c := o.Schedule.Cluster; {
	case o.OlderSchedule != "":
		why = reason.OtherScheduleArchives
		m = message.Newf("Only the oldest schedule with spec.archive archives, which is %q", o.OlderSchedule).
			Advise(advice.RemoveSecondArchive.With("schedule", schedule))
	case o.Schedule.Timing.Suspended:
		m = message.New("spec.suspend is true, so no write is archived", advice.ResumeSchedule.With("schedule", schedule))
	case !c.Found:
		m = message.Newf("There is no EtcdCluster %q in this namespace, so there is nothing to archive", c.Name)
	case c.HasFinding:
		m = message.Newf("EtcdCluster %q may not have its newest data, so its writes could contradict the archive. Archiving continues once that is resolved",
			c.Name).Advise(advice.ShowStatus)
	case c.Fenced && c.Formed:
		m = message.Newf("A move has stopped the writes of EtcdCluster %q. Archiving continues if it accepts writes", c.Name)
	case c.Hibernated:
		m = message.Newf("EtcdCluster %q is hibernated. Archiving continues when it wakes", c.Name)
	case !c.Formed:
		m = message.Newf("EtcdCluster %q is not formed yet. Writes are archived once it is", c.Name)
	default:
		return nil
	}
	return &Condition{metav1.ConditionFalse, why, m}
}

// findBlocker returns the condition for an archiver that must not run, or nil. Its pod would keep a deleted PVC, or an
// identity that it may no longer use.
func (o Observation) findBlocker() *Condition {
	var cause message.Message
	switch problem := cmp.Or(o.Schedule.StoreProblem, o.Schedule.TemplateProblem); {
	case o.Rewound:
		cause = describeDivergence("The cluster went back in time, so its writes would contradict the archive. See its condition Ready first")
	case !o.Schedule.SpecError.IsEmpty():
		cause = o.Schedule.SpecError
	case problem != nil:
		cause = problem.Message
	case o.ExclusivePVC != "":
		cause = message.Newf("PVC %q is ReadWriteOncePod, so the archiver would lock out backups and restores. It needs a store with ReadWriteOnce",
			o.ExclusivePVC).Advise(o.UseOtherStore)
	default:
		return nil
	}
	return &Condition{metav1.ConditionFalse, reason.ArchiveBlocked, cause.Note("No write is archived until that is fixed")}
}

// protectPredecessor returns the condition for a cluster that may have started empty by mistake, or nil. Its segments
// and their base would compete with the backups of its predecessor. spec.immediate asks for such a backup anyway.
func (o Observation) protectPredecessor() *Condition {
	switch s := o.Schedule; {
	case !o.StartedEmpty, o.Status.Scope == o.Scope, s.Timing.Immediate && len(s.StartedSlots) == 0:
	case o.CheckFailed:
		return &Condition{metav1.ConditionFalse, reason.ArchiveBlocked,
			message.New("The store could not be checked, so no write is archived yet. See the condition StoreChecked")}
	case o.CheckPending:
		return &Condition{metav1.ConditionUnknown, reason.ArchiverStarting,
			message.New("The archiver starts once the store is checked for backups of a former cluster")}
	case o.HasPredecessor:
		return &Condition{metav1.ConditionFalse, reason.ArchiveBlocked, message.New("The store has backups of a former cluster with this name, " +
			"so no write is archived before the first backup, or until they are acknowledged. See the condition Healthy")}
	}
	return nil
}

// planJob also replaces a Job between two pods, because Kubernetes waits longer after each eviction, up to ten minutes.
func (o Observation) planJob(now time.Time) Action {
	switch j := o.Job; {
	case !j.Created.IsZero() && (j.Outdated || j.Ended && now.Sub(j.Created) >= minJobLifetime):
		return Stop
	case j.Created.IsZero() && j.CreateError.IsEmpty() && o.HasCertificate && o.HasTimeline:
		return Start
	}
	return None
}

// diagnose returns the condition for an archiver that does not work, or else zero. isCertain is true if waiting will not help.
func (o Observation) diagnose(now time.Time) (_ Condition, isCertain bool) {
	var m message.Message
	switch r := o.Report; {
	case r == nil || now.Sub(r.Received) > maxReportAge || o.Job.Ended:
		return Condition{metav1.ConditionFalse, reason.ArchiverDown, o.explainSilence()}, !o.Job.CreateError.IsEmpty()
	case r.Failure == backupformat.ArchiveDiverged:
		return Condition{metav1.ConditionFalse, reason.ArchiverFailing,
			describeDivergence("The archive has writes that the cluster lacks (ArchiveDiverged), as after a volume was reverted. No new write is archived")}, false
	case r.Failure != "":
		m = message.Newf("The archiver cannot store new writes (%s)", r.Failure).Join(failureMessages[r.Failure]).Advise(r.Advice...)
		isCertain = r.Failure.IsPermanent()
	case r.OtherTimeline != "":
		return Condition{metav1.ConditionFalse, reason.OtherTimelineWrites, message.Newf("Timeline %s writes to the store under this cluster's name, "+
			"so a recovery would not know which one to restore", r.OtherTimeline).Advise(advice.SeparateStores)}, true
	case r.StoredUntil.IsZero():
		m = message.New("The archiver has stored nothing yet")
	case now.Sub(r.StoredUntil).Abs() > maxSegmentAge:
		m = message.New("The archiver is more than three minutes behind, or the clock of a node is wrong")
	case o.Job.FormerPod != "" && o.Status.Scope != o.Scope:
		return Condition{metav1.ConditionFalse, reason.ArchiverFailing,
			message.Newf("Pod %q still archives with the former settings", o.Job.FormerPod).Advise(advice.DeleteFormerArchiver.With("pod", o.Job.FormerPod))}, false
	default:
		return Condition{}, false
	}
	return Condition{metav1.ConditionFalse, reason.ArchiverFailing, m.Advise(advice.ReadArchiverLog.With("job", o.Job.Name))}, isCertain
}

func (o Observation) explainSilence() message.Message {
	switch j := o.Job; {
	case !j.CreateError.IsEmpty():
		return j.CreateError.Note("Quorate tries again")
	case !o.HasCertificate || !o.HasTimeline:
		return message.New("The archiver lacks its certificate or the cluster's timeline", advice.ShowStatus)
	case j.Problem != "":
		return message.Newf("The pod of Job %q does not run: %s", j.Name, j.Problem).Advise(j.Advice...)
	case j.Outdated || j.Created.IsZero():
		return message.New("The archiver is being restarted")
	case !o.AgentsAnswer:
		return message.New("No member answers, so the state of the archiver is unknown", advice.ShowStatus)
	}
	return message.New("The archiver does not report to any member. If the agents are outdated, the members refuse it",
		advice.ReadArchiverLog.With("job", o.Job.Name), advice.ShowStatus)
}

// awaitArchiver reports a fault once it has lasted. Until then, the condition stays as it is, unless it is true and the archiver is new.
func (o Observation) awaitArchiver(d *Decision, fault Condition, isCertain bool, now time.Time) {
	isNew := d.Status.Scope == ""
	d.Status.WaitingSince = o.findStartOfWait(now)
	d.StoredUntil, d.RequeueAfter = d.Status.WaitingSince.Time, faultPollInterval
	waited := now.Sub(d.StoredUntil)
	if !isCertain && waited < gracePeriod {
		d.RequeueAfter, d.Backups.Delay = startingPollInterval, isNew && waited < maxBackupDelay
	}
	if fault.Reason == reason.OtherTimelineWrites {
		d.Backups.CheckAfter = d.Status.WaitingSince.Time
	}
	switch previous := o.Condition.Reason; {
	case previous == reason.ArchiverDown && o.Report == nil && o.isRetrying(now): // The message keeps the cause from the previous Job.
		d.Condition = o.Condition
	case isCertain || waited >= gracePeriod:
		d.Condition = fault
		d.Status.StoreFails = fault.Reason == reason.ArchiverFailing && o.Report.Failure.IsStoreFailure()
	case !isNew && previous == reason.Archiving && !o.isArchiverNew(),
		!isNew && slices.Contains([]reason.Reason{reason.ArchiveGap, reason.NoBase, reason.ArchiverFailing}, previous):
		d.Condition = o.Condition
	default:
		d.Condition = Condition{metav1.ConditionUnknown, reason.ArchiverStarting, message.New("The archiver is starting")}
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

// failureMessages has the next step for the failures for which the archiver's log has none.
var failureMessages = map[backupformat.Reason]message.Message{
	backupformat.ClockSkew:     message.New("", advice.SynchronizeClocks),
	backupformat.UnknownFormat: message.New("The archive ends with a segment of a newer format, and was left unchanged", advice.UpgradeForNewerFormat),
}
