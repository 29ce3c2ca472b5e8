package summary

import (
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// Schedule is the observed state of an EtcdBackupSchedule, its cluster and its backups.
type Schedule struct {
	// Deleting is true if the schedule is being deleted.
	Deleting bool
	// Timing says when backups are due. If the spec is invalid, it has no Slots, and SpecError describes the error.
	Timing    timetable.Spec
	SpecError message.Message
	// Created is the creation time of the schedule.
	Created time.Time
	Cluster Cluster
	// Backups lists the backups that belong to the schedule.
	Backups []Backup
	// StartedSlots lists the slots for which a backup was started.
	StartedSlots []time.Time
	// TemplateProblem is why no backup from spec.template could start now, or nil.
	TemplateProblem *Problem
	// StoreProblem is why there is no EtcdBackupStore to write to, or nil.
	StoreProblem *Problem
}

// Pause is why a schedule neither makes nor deletes backups. Without a running cluster, they may be the only copy of its data.
type Pause string

// The values of Pause, in the order of their precedence.
const (
	NotPaused       Pause = ""
	ScheduleDeleted Pause = "ScheduleDeleted"
	InvalidSpec     Pause = "InvalidSpec"
	Suspended       Pause = "Suspended"
	NoCluster       Pause = "NoCluster"
	ClusterUnformed Pause = "ClusterUnformed"
	DataInDoubt     Pause = "DataInDoubt"
	ClusterFenced   Pause = "ClusterFenced"
	Hibernated      Pause = "Hibernated"
	NoStore         Pause = "NoStore"
)

// Pause returns the first cause that pauses the schedule, or NotPaused.
func (s Schedule) Pause() Pause {
	switch {
	case s.Deleting:
		return ScheduleDeleted
	case !s.SpecError.IsEmpty():
		return InvalidSpec
	case s.Timing.Suspended:
		return Suspended
	case !s.Cluster.Found:
		return NoCluster
	case !s.Cluster.Formed:
		return ClusterUnformed
	case s.Cluster.HasFinding:
		return DataInDoubt
	case s.Cluster.Fenced:
		return ClusterFenced
	case s.Cluster.Hibernated:
		return Hibernated
	case s.StoreProblem != nil:
		return NoStore
	}
	return NotPaused
}

// RunningBackups returns the names of the backups that are in progress.
func (s Schedule) RunningBackups() []string {
	var names []string
	for _, b := range ExcludeDeleting(s.Backups) {
		if b.IsSaving() {
			names = append(names, b.Name)
		}
	}
	return names
}

// Problem is a reason with its message.
type Problem struct {
	Reason  reason.Reason
	Message message.Message
}

// Cluster is the observed state of the cluster to back up.
type Cluster struct {
	Name string
	// IntendedName is empty unless the EtcdCluster does not exist, and another has a similar name.
	IntendedName string
	// Found is true if the EtcdCluster exists and is not being deleted.
	Found bool
	// Formed is true if the cluster has been bootstrapped.
	Formed     bool
	Hibernated bool
	// MovedAway is true if the cluster is the source of a move that has stopped it. Waking it would not end that.
	MovedAway bool
	// Fenced is true while a move to or from the cluster has stopped its writes.
	Fenced bool
	// HasFinding is true if a cold start has found that the data may not be the newest. IsUnchecked is true until that is known.
	HasFinding, IsUnchecked bool
	// Restored is true if a restore has replaced or is replacing the data, so that earlier backups do not cover it.
	Restored bool
}

// IsInactive reports whether the cluster is in a state in which its data cannot change.
func (c Cluster) IsInactive() bool { return !c.Formed || c.Hibernated || c.Fenced }

// ArchiveNeeds is what the archive needs of the schedule's backups. Package archive decides it.
type ArchiveNeeds struct {
	// Period is the period of the archive to which a new backup belongs, or empty.
	Period string
	// Delay is true for a short time while a new archiver starts, because an earlier backup could not be its base.
	Delay bool
	// BaseDue is true if a backup should be made at once.
	BaseDue bool
	// KeepBases is true if new backups may have another history than the archive. They must not let its bases expire then.
	KeepBases bool
	// CheckAfter asks for a store check that starts after this time, because another timeline may have blocked a recovery.
	CheckAfter time.Time
}
