package archive

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// Observation is the observed state of a schedule's archive.
type Observation struct {
	// Enabled is true if the schedule archives, by its spec or by default. Otherwise only Job is set.
	Enabled  bool
	Schedule summary.Schedule
	// OlderSchedule names the schedule that archives the cluster instead, or is empty.
	OlderSchedule string
	// HasTimeline is true if the status of the cluster has its timeline, and Rewound if it has a rewind.
	HasTimeline, Rewound bool
	// Hibernating is true from the request for a hibernation until the last member has stopped.
	Hibernating bool
	// ExclusivePVC names the PVC of the store if only one pod can mount it.
	ExclusivePVC string
	// UseOtherStore is the advice against ExclusivePVC.
	UseOtherStore  advice.Advice
	HasCertificate bool
	// StartedEmpty is true if the cluster is no fork, and has no backup in this store, not even an unfinished one.
	StartedEmpty bool
	// CheckFailed is true if the last store check has failed, and CheckPending if there is none with the present settings.
	CheckFailed, CheckPending bool
	// HasPredecessor is true if the last store check has found unacknowledged backups of another cluster with this name.
	HasPredecessor bool
	// Scope and EtcdVersion are the current values for Status. EtcdVersion is empty if it is unknown.
	Scope, EtcdVersion string
	Job                Job
	// Report is the most recent status of the desired archiver that any agent has, or nil.
	Report *Report
	// DrillFailedAt is zero unless the last drill could not restore its backup with the archive. Earlier backups are then no bases.
	DrillFailedAt time.Time
	// AgentsAnswer is true if at least one agent could be asked.
	AgentsAnswer bool
	// Status and Condition are from the status of the schedule. Both may be zero.
	Status    v1alpha1.ArchiveStatus
	Condition Condition
}

// Job is the observed state of the archiver's Job.
type Job struct {
	Name string
	// Created is zero if the schedule has no such Job.
	Created time.Time
	// Outdated is true if the Job differs from the desired one. Ended is true if its pod has ended and has no successor.
	Outdated, Ended bool
	// FormerPod names a pod of an earlier Job that may still store a segment, or is empty.
	FormerPod string
	// Problem is a clause that explains why no pod runs, or is empty.
	Problem string
	// Advice is how to end that problem.
	Advice []advice.Advice
	// CreateError explains why the Job cannot be created, or is empty.
	CreateError message.Message
}

// Report is what the archiver has told an agent. See memberapi.ArchiveStatus.
type Report struct {
	// Received is when the agent got the report. StoredUntil is the end of the archiver's last segment, or zero.
	Received, StoredUntil time.Time
	CompleteAfter         int64
	// FoundGap is true if a compaction has ever passed this process.
	FoundGap  bool
	LacksBase bool
	// OtherTimeline is the ID of a timeline that writes under the cluster's name, or empty.
	OtherTimeline string
	Failure       backupformat.Reason
	// Advice is how to end that failure.
	Advice []advice.Advice
}
