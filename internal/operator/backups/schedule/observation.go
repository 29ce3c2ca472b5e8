package schedule

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// Observation is what decides about the next backup of a schedule.
type Observation struct {
	summary.Schedule
	// EffectiveSince is when the current timing took effect.
	EffectiveSince time.Time
	// TakenSlots lists the slots whose names belong to EtcdBackups that the schedule has not made.
	TakenSlots []time.Time
	// LastBackup is the backup that the status names as the newest.
	LastBackup string

	// Inputs are those of a backup that would start now, and zero while none can. LastInputs are those of the last one, or zero.
	Inputs, LastInputs v1alpha1.InputHashes
	// IsFork is true if the cluster's timeline began with the data of another.
	IsFork bool
	// ClusterBackups are the backups of the present cluster, including verified manual ones in the schedule's store.
	ClusterBackups []summary.Backup

	Archive summary.ArchiveNeeds
	// CreateError is empty unless the API server just rejected the due EtcdBackup.
	CreateError message.Message
}

// isUncovered reports whether the last backup was made for another timeline, another store or other keys, or has failed with other Secrets.
// A cluster that has started empty is no fork. Its backup would compete with those of its predecessor, so that is not hurried.
func (o Observation) isUncovered() bool {
	switch now, last := o.Inputs, o.LastInputs; {
	case now.Store == "":
		return false
	case last.Store == "": // A schedule that is applied after a disaster has no record of the former timeline.
		return o.IsFork && len(o.ClusterBackups) == 0
	default:
		hasForked := o.IsFork && last.Timeline != now.Timeline
		mayBeCured := last != now && summary.HasLastFailed(o.ClusterBackups)
		return last.Store != now.Store || hasForked || mayBeCured
	}
}

// AfterAction returns the observation as it will be after Make. Other actions leave it unchanged.
func (o Observation) AfterAction(d Decision, now time.Time) Observation {
	if d.Action != Make {
		return o
	}

	started := summary.Backup{Backup: retention.Backup{Name: d.Backup, Created: now, State: retention.Running}}
	o.StartedSlots, o.LastInputs = append(slices.Clip(o.StartedSlots), d.Slot), o.Inputs
	o.Backups, o.ClusterBackups = append(slices.Clip(o.Backups), started), append(slices.Clip(o.ClusterBackups), started)
	return o
}

// IsOutdated reports whether the named backup is outdated.
func (o Observation) IsOutdated(name string) bool {
	return slices.ContainsFunc(o.Backups, func(b summary.Backup) bool { return b.Name == name && b.Outdated })
}
