package backupplan

import "github.com/quorate/quorate/internal/backup/backupformat"

// Observation is what is known of a backup at one moment.
type Observation struct {
	// Name is the EtcdBackup's.
	Name string
	// Deleting: the object goes. Nobody can tell whether a person has deleted it, or
	// whoever has deleted its kind or its namespace: so its data stays.
	Deleting bool
	// DeleteData is the annotation by which a person or retention has the data deleted,
	// and then the object.
	DeleteData string
	// Touched: a Job was started that deletes the data, and may have deleted a part.
	Touched bool
	// NeededBy is the kind and name of what is restoring this backup; empty for nothing.
	NeededBy string
	// WithoutQuorum: a person takes what a member has where there is no quorum.
	WithoutQuorum bool
	// Begun: a Job was started at some time, so that there may be data.
	Begun bool
	// Outcome is what was recorded for good; empty while there is none.
	Outcome Outcome
	// Location is where the data is, or would be.
	Location string
	Cluster  Cluster
	// Replaced names the EtcdRestore that has replaced the data that a person made this backup for; empty for none.
	Replaced string
	// Missing says what a Job would need and is not there, such as a key of a
	// Secret; empty where nothing is missing.
	Missing string
	// Within is the cluster on whose own volume the backup would lie; empty for none.
	Within string
	// Writing is the Job that makes the backup, Erasing the one that deletes its
	// data.
	Writing, Erasing Job
}

// Outcome is how a backup has ended.
type Outcome string

// The outcomes.
const (
	OutcomeComplete Outcome = "Complete"
	OutcomeFailed   Outcome = "Failed"
)

// Cluster is what is known of the cluster to back up.
type Cluster struct {
	Name string
	// Found: there is such an EtcdCluster, and it is not being deleted.
	Found bool
	// Formed: it was bootstrapped.
	Formed bool
	// HasQuorum: a quorum of its voters answers. If not, QuorumMessage says why.
	HasQuorum     bool
	QuorumMessage string
	// QuorumUnknown: the operator cannot ask the members.
	QuorumUnknown bool
	Hibernated    bool
}

// JobState is how far a Job is.
type JobState string

// The states.
const (
	JobAbsent    JobState = ""
	JobRunning   JobState = "Running"
	JobSucceeded JobState = "Succeeded"
	JobFailed    JobState = "Failed"
)

// Job is one Job and what its pods tell.
type Job struct {
	Name  string
	State JobState
	// Ending: it is being deleted, with its pods.
	Ending bool
	// Cause is why the Job failed, by Kubernetes' word, such as DeadlineExceeded.
	Cause string
	// Trouble is why its pod does not run; empty when nothing hinders it.
	Trouble string
	// Attempts are the pods that have failed.
	Attempts int
	// Result is what the last pod to end has told; nil when it told nothing.
	Result *backupformat.Result
}
