package drill

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// Observation is the observed state of a schedule's drills.
type Observation struct {
	// Enabled is true if spec.drill is set.
	Enabled bool
	// SpecError describes why spec.drill is invalid. If it is set, Drill may have no Slots.
	SpecError message.Message
	Drill     timetable.Spec
	// Timeout is how long a drill may take.
	Timeout time.Duration
	// Created is the creation time of the schedule. EffectiveSince is when the current drill schedule took effect.
	// StartedSlots lists the slots for which a drill was started.
	Created, EffectiveSince time.Time
	StartedSlots            []time.Time
	// Backups lists the backups that a drill may restore.
	Backups []timetable.Backup
	// StoreName names their EtcdBackupStore.
	StoreName string
	Cluster   Cluster
	// TempCluster is the existing temporary cluster, or nil.
	TempCluster *TempCluster
	// ActiveRun is the drill that the status records as started but not finished, or nil.
	ActiveRun *Run
	// LastFinished is the name of the drill that the status last recorded as finished.
	LastFinished string
	// LastOutdated is true if the inputs have changed since that drill began.
	LastOutdated bool
	// Inputs are those of a drill that would begin now.
	Inputs Inputs
	// AwaitsStore is true while a backup is due or runs, or the store has not passed its check.
	AwaitsStore bool
	// Request is the value of the annotation for requests, unless the status has its result.
	Request string
	// OtherClusters names the EtcdClusters that may have the name of a drill, but do not belong to this schedule.
	OtherClusters []string
	// CreateError is empty unless the API server just rejected the temporary cluster.
	CreateError message.Message
}

// Cluster is the observed state of the cluster that is backed up.
type Cluster struct {
	Name string
	// Found is true if the EtcdCluster exists and is not being deleted.
	Found bool
	// NotReady is true if some members do not serve. They may need the resources that a drill would use.
	NotReady bool
}

// Inputs identifies what a drill tests.
type Inputs struct {
	v1alpha1.InputHashes
	// Bootstrap is a hash of the settings that it takes from the cluster's spec.bootstrap. It is empty if there are none.
	Bootstrap string
}

// Run identifies a drill that has started.
type Run struct {
	// Name is the temporary cluster, and Backup is the EtcdBackup that it restores.
	Name, Backup string
	Started      time.Time
	// Inputs is Observation.Inputs when the drill started.
	Inputs Inputs
	// Request is the request that was pending when the drill started, or empty. A drill that ran before proves no repair.
	Request string
}

// TempCluster is the observed state of a drill's temporary cluster.
type TempCluster struct {
	Run
	// Deleting is true if the cluster is being deleted.
	Deleting bool
	// FailureMessage explains why the restore cannot succeed. It is empty while success is possible.
	FailureMessage message.Message
	// NeedsNewBackup is true if that is because the backup or its archive is damaged or incomplete.
	NeedsNewBackup bool
	// IsStalled is true if the cluster cannot go on without the user. WaitMessage has the cause.
	IsStalled bool
	// ServingSince is when the cluster started serving, or zero if it does not serve.
	ServingSince time.Time
	// WaitMessage explains in full sentences why the restore or the comparison has not finished.
	WaitMessage string
	// Comparison is nil until the members have been queried for their hashes.
	Comparison *Comparison
}

// AfterAction returns the observation as it will be after the decision's action has been performed.
func (o Observation) AfterAction(d Decision, now time.Time) Observation {
	switch d.Action {
	case Begin:
		run := Run{Name: d.Name, Backup: d.Backup, Started: now.Truncate(time.Second), Inputs: o.Inputs, Request: d.Request}
		o.TempCluster, o.ActiveRun = &TempCluster{Run: run}, &run
		o.StartedSlots = append(slices.Clone(o.StartedSlots), d.Slot)
	case Record:
		o.ActiveRun, o.LastFinished, o.LastOutdated = nil, d.Name, false // The next reconcile compares the inputs.
		if o.Request == d.Outcome.Request {
			o.Request = ""
		}
	case Remove:
		cluster := *o.TempCluster
		cluster.Deleting = true
		o.TempCluster = &cluster
	case None:
	}
	return o
}
