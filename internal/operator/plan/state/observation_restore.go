package state

import (
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// RestoreRequest is an EtcdRestore that is pending or in progress.
type RestoreRequest struct {
	Name, UID string
	// ReplacesClusterID is spec.replacesClusterID, or zero.
	ReplacesClusterID etcd.ClusterID
	// HasBegun is true if the EtcdRestore's own status has a start time.
	HasBegun bool
	// Expired is true if the EtcdRestore's status.expiryTime has passed before it began.
	Expired bool
	// FromSurvivor is true if the data comes from a surviving member, and false if it comes from BackupSource.
	FromSurvivor bool
	// FromPlugin is true if `kubectl quorate restore` created the EtcdRestore. That command deletes it, and with it its
	// Job, if it cannot begin.
	FromPlugin bool
	// DiscardsOldVolumes is true if spec.keepOldFor is zero.
	DiscardsOldVolumes bool
	// LostMembers is spec.lostMembers: the members that the user declares lost for a recovery from a survivor.
	LostMembers []etcd.MemberID
	// SupersededBy names a later EtcdRestore from a backup, or is empty. That restore replaces a recovery for which no
	// member can be the survivor.
	SupersededBy string
	// BackupSource is the backup, and the state of the Job that copies it to the members.
	BackupSource BackupSource
	// BackupTimeline and BackupRevision come from the EtcdBackup or from Verification. They are zero without either, and unless this is a dry run.
	BackupTimeline etcd.ClusterID
	BackupRevision int64
	// SelectedByJob is true if the source names no backup, so that only a Job can tell which state it stands for.
	SelectedByJob bool
	// Reached is that state, or nil until it is verified.
	Reached *RestorePoint
	// Verification is the state of the Job that verifies the backup first.
	Verification Verification
	// QuotaShortage is a message clause that names the ResourceQuota that has no room for the new volumes in addition
	// to the old ones, or for the Job. It is empty if all quotas suffice.
	QuotaShortage string
	// PVCRejection names the LimitRange that rejects the old or the new PVCs, or is empty.
	PVCRejection string
	// StatefulSetRejection explains why the API server would reject the recreated StatefulSet, or is empty.
	StatefulSetRejection string
	// RunningBackup names an EtcdBackup of the cluster that was applied before the EtcdRestore and is still running,
	// or is empty.
	RunningBackup string
}

// RestorePoint mirrors v1alpha1.RestorePoint.
type RestorePoint struct {
	UnixMilli    int64
	Revision     int64
	FromArchive  bool
	LastSegment  string
	OtherHistory string
}

// Verification is the state of the Job that reads a whole backup before the cluster is stopped to restore it.
type Verification struct {
	State JobState
	// Expired is true if the verification must be repeated: it is so old that the backup may have been deleted since,
	// or its result is lost.
	Expired bool
	// Job is the name of the Job. PodProblem explains why its pod does not start, and Failure why it failed.
	Job, PodProblem, Failure string
	// Advice is how to end the cause of PodProblem or Failure.
	Advice []advice.Advice
	// FileKept is true while the Job's pod runs to send the result of its merge, so that no send Job is needed.
	FileKept bool
	// Timeline and Revision are those of the verified data, or zero if they are unknown.
	Timeline etcd.ClusterID
	Revision int64
	// Version is the etcd version that created the backup.
	Version string
	// SizeBytes is the size of the database, or zero if it is unknown.
	SizeBytes int64
}

// EpochPVC is a PVC of an epoch other than the cluster's current one.
type EpochPVC struct {
	Name  string
	Epoch int
	// ClusterID is the cluster that was formed on the volume, or zero.
	ClusterID etcd.ClusterID
	// SupersededByEpoch is the epoch whose PVCs replaced this one, or zero.
	SupersededByEpoch int
	// HasExpiry is true if an annotation sets the end of the PVC's retention. Expired is true once that time has passed.
	HasExpiry, Expired bool
	Deleting           bool
	// Bound is true if the PVC has a volume, and therefore may have data.
	Bound bool
}

// UnlabeledPVCs lists PVCs that have the cluster's PVC names but lack its labels. It is empty unless one of them
// belongs to a later epoch.
type UnlabeledPVCs struct {
	PVCs []EpochPVC
	// MissingLabels have the form key=value.
	MissingLabels []string
}

// BackupSource is the backup from which a cluster is bootstrapped, and the state of the Job that copies it to the members.
type BackupSource struct {
	// Location identifies the backup in messages. It is empty while it is unknown.
	Location string
	// OriginUnchecked is true if anyone with write access to the store could have created the backup.
	OriginUnchecked bool
	// MissingInput is set if the backup or a required Secret is not available.
	MissingInput *Problem
	// JobOutdated is true if the Job was created for an earlier spec, or with a missing image of an earlier operator. Its result does not count.
	JobOutdated bool
	// Retryable is true if the Job's failure is an outage of the store.
	Retryable bool
	// MayFindNoBackup is true if the Job searches the store, which may answer that it has no backup of the cluster.
	MayFindNoBackup bool
	// EmptyStore is nil unless the store has given that answer.
	EmptyStore *EmptyStore
	// State is the state of the Job.
	State JobState
	// Job is the name of the Job. PodProblem explains why its pod does not start, and Failure why it failed.
	Job, PodProblem, Failure string
	// Advice is how to end the cause of PodProblem or Failure.
	Advice []advice.Advice
	// SHA256, Version and Revision describe the snapshot once the Job has copied it to every volume. Version is the
	// etcd version that created it, and Revision is its last revision. Both are unset if they are unknown.
	SHA256, Version string
	Revision        int64
	// Timeline is the record in the manifest of that snapshot, or nil if it has none.
	Timeline *timeline.Record
}

// EmptyStore is a store without a backup of the cluster. It may have look-alikes: backups under the cluster's name in other namespaces.
type EmptyStore struct {
	// StoreName names the EtcdBackupStore, and Directory is the URL under which the backups would be.
	StoreName, Directory string
	// Orphans lists, for a message, the look-alikes that the store's keys accept and whose cluster is known not to exist. It is empty if there are none.
	Orphans string
	// FormerSiblings are the clusters with another name that have backups in the same namespace, and do not exist. They are looked up only without orphans.
	FormerSiblings []string
	// RecoverAdvice selects the newest of the orphans, or else the first of FormerSiblings. It is zero if there is neither.
	RecoverAdvice advice.Advice
	// HasOthers is true if there are look-alikes that are no orphans. They may belong to other tenants, and have no names here.
	HasOthers bool
	// Incomplete is true if the store has refused the search.
	Incomplete bool
}

// JobState is the phase of a Job.
type JobState string

// Values of JobState.
const (
	JobAbsent    JobState = ""
	JobRunning   JobState = "Running"
	JobSucceeded JobState = "Succeeded"
	JobFailed    JobState = "Failed"
)
