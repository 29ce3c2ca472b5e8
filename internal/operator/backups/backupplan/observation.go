package backupplan

import (
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Observation is the observed state of an EtcdBackup, its Jobs and its cluster.
type Observation struct {
	// Name is the name of the EtcdBackup.
	Name string
	// Deleting is true if the EtcdBackup is being deleted. Its data is kept, because the deletion may be a side effect
	// of deleting the CRD or the namespace.
	Deleting bool
	// DeleteData is the value of the annotation etcd.quorate.dev/delete-data, with which a user or retention requests
	// the deletion of the data and then of the object.
	DeleteData string
	// MaybePartlyDeleted is true if a deletion Job was started and may have deleted part of the data.
	MaybePartlyDeleted bool
	// NeededBy is the kind and name of the object that is restoring this backup, or empty.
	NeededBy string
	// WithoutQuorum is true if the user accepts the data of a single member when there is no quorum.
	WithoutQuorum bool
	// Started is true if a save Job was ever started, so that the store may contain data.
	Started bool
	// Outcome is the final result recorded in the status. It is empty until the backup finishes.
	Outcome Outcome
	// Location is the URL at which the data is or will be stored.
	Location string
	Cluster  Cluster
	// ReplacedByRestore names the EtcdRestore that replaced the cluster's data after a user created this backup, or is
	// empty.
	ReplacedByRestore string
	// StoreName names the EtcdBackupStore. It is empty if there is none.
	StoreName string
	// LongerTimeout is the value of spec.timeout to advise if a Job has run out of time. It is empty at the field's limit.
	LongerTimeout string
	// StoreProblem is why the next Job cannot use that store, VolumeProblem why it cannot use the store's PVC, and SecretProblem
	// why it cannot use a Secret or its ServiceAccount. Each may be nil.
	StoreProblem, VolumeProblem, SecretProblem *state.Problem
	// SaveJob writes the backup to the store. EraseJob deletes it from the store.
	SaveJob, EraseJob Job
	// LateFindJob looks for the backup in the store. It is nil unless the deadline of SaveJob passed unobserved.
	LateFindJob *Job
	// Schedule is empty unless the name states the time of a run of that schedule. TooLate is true if that time is long past.
	Schedule string
	TooLate  bool
	// Inherited is nil unless the EtcdBackup stands for a backup that another object has made.
	Inherited *Inherited
}

// Inherited is the observed state of an EtcdBackup that was restored or copied.
type Inherited struct {
	backupformat.Reference
	// Adopted is true if a user has allowed the deletion of the data.
	Adopted bool
	// AwaitsCluster is true for a short time if the EtcdCluster, whose settings the Job needs, is not restored yet.
	AwaitsCluster bool
	FindJob       Job
	// Batch is nil if the backup needs a Job of its own, because it has no usable claim about its manifest.
	Batch *Batch
}

// Batch is the state of the Job that confirms an inherited backup together with the others of its store.
type Batch struct {
	// Claimed is the manifest by the EtcdBackup's own account.
	Claimed *backupformat.Manifest
	Job     Job
	// Answer is what a successful Job says about this backup.
	Answer Answer
	// AwaitsOthers is true while more EtcdBackups are being created, or others have not used the answers of the Job yet.
	AwaitsOthers bool
	// IsNew is true for a short time after the creation of the EtcdBackup, unless it has a status.
	IsNew bool
	// GatherFor is how much longer this EtcdBackup waits for a later one.
	GatherFor time.Duration
}

// Answer is the result of a claim about a manifest.
type Answer string

// Values of Answer.
const (
	// NotAsked means that no successful Job has checked the claim.
	NotAsked  Answer = ""
	Confirmed Answer = "Confirmed"
	Missing   Answer = "Missing"
	// Differs means that the backup is not as claimed, or cannot be read.
	Differs Answer = "Differs"
)

// UsesOthersJob reports whether the backup waits for a shared Job, or has its answer, and so creates none now.
func (in *Inherited) UsesOthersJob() bool {
	b := in.Batch
	return b != nil && b.Answer != Differs && (b.Job.State != state.JobAbsent || b.AwaitsOthers)
}

// Outcome is the final result of a backup.
type Outcome string

// Values of Outcome.
const (
	OutcomeComplete Outcome = "Complete"
	OutcomeFailed   Outcome = "Failed"
)

// Cluster is the observed state of the cluster to back up.
type Cluster struct {
	Name string
	// IntendedName is empty unless the EtcdCluster does not exist, and another has a similar name.
	IntendedName string
	// External is true for an etcd that Quorate does not run.
	External bool
	// Found is true if the EtcdCluster exists and is not being deleted.
	Found bool
	// Formed is true if the cluster has been bootstrapped.
	Formed bool
	// HasQuorum is true if a quorum of voters responds. Otherwise QuorumMessage gives the cause.
	HasQuorum     bool
	QuorumMessage string
	// QuorumUnknown is true if the operator cannot reach the members.
	QuorumUnknown bool
	Hibernated    bool
	// MovedAway is true if the cluster is the source of a move that has stopped it. Waking it would not end that.
	MovedAway bool
	// Fenced is true while a move has stopped the writes. A backup would compete with those of the other side.
	Fenced bool
	// AwaitsCheck is true while a cold start keeps all clients out.
	AwaitsCheck bool
	// HasFinding is true if a cold start has found that the data may not be the newest. The cluster may still serve.
	HasFinding bool
}
