package series

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/operator/backupplan/retention"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
)

// Observation is what is known of a schedule at one moment.
type Observation struct {
	// Deleting: a person has deleted it.
	Deleting bool
	// Schedule is what is asked for. It has no Slots where Malformed says why the
	// spec cannot be used, beginning with the field below spec.
	Schedule  schedule.Spec
	Malformed string
	Policy    retention.Policy
	Cluster   Cluster
	// Created is when the schedule was, Since when its terms began to hold.
	Created, Since time.Time
	// Made has the slots that a backup was begun for.
	Made []time.Time
	// Last is the backup that the status names as the newest.
	Last string
	// Backups are those of the schedule.
	Backups []Backup
	Look    Look
	// Wanted names those that are about to be restored, also by a drill; they stay as long.
	Wanted []string
	// Refused is why Kubernetes has just refused the EtcdBackup that is due; empty where it has not.
	Refused string
}

// Cluster is what is known of the cluster to back up.
type Cluster struct {
	Name string
	// Found: there is such an EtcdCluster, and it is not being deleted.
	Found bool
	// Formed: it was bootstrapped.
	Formed     bool
	Hibernated bool
	// Restored: its data was replaced, or is being replaced, and no backup from before is of it.
	Restored bool
}

// rests says whether its data does not change.
func (c Cluster) rests() bool { return !c.Formed || c.Hibernated }

// Backup is one EtcdBackup. Created is when its data was read, or the object was
// created where nothing was read yet.
type Backup struct {
	retention.Backup
	// Leaving is since when the data or the object is being deleted; zero when neither is.
	Leaving time.Time
	// Retained: retention deletes the object alone, and the data stays in the store.
	Retained bool
	// Outdated: it cannot begin as it is, and the schedule's template has changed since.
	Outdated bool
	// Waiting is the reason why it cannot begin; empty where it runs or has ended.
	Waiting string
	// Failure is why it failed, as sentences.
	Failure string
}

// staying are the backups that nobody has deleted.
func staying(backups []Backup) []Backup {
	return slices.DeleteFunc(slices.Clone(backups), func(b Backup) bool { return !b.Leaving.IsZero() })
}

// With is the observation after a backup was made by a decision.
func (o Observation) With(d Decision, now time.Time) Observation {
	if d.Action == Record {
		o.Look.Recorded = o.Look.Began
	}
	if d.Action != Make {
		return o
	}
	o.Made = append(slices.Clone(o.Made), d.Slot)
	o.Backups = append(slices.Clone(o.Backups), Backup{Backup: retention.Backup{Name: d.Backup, Created: now, State: retention.Running}})
	return o
}

// Outdated reports whether the backup of that name is.
func (o Observation) Outdated(name string) bool {
	return slices.ContainsFunc(o.Backups, func(b Backup) bool { return b.Name == name && b.Outdated })
}

// Running names the backups that have begun and not ended.
func (o Observation) Running() []string {
	var names []string
	for _, b := range staying(o.Backups) {
		if b.State != retention.Complete && b.State != retention.Failed && b.State != retention.Missing {
			names = append(names, b.Name)
		}
	}
	return names
}
