package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Desired holds the parts of the EtcdCluster's spec and annotations on which decisions depend.
type Desired struct {
	// Replicas is the desired number of voters.
	Replicas int
	// Version is the etcd release that spec.version stands for. It may be invalid; see SupportedVersion.
	Version string
	// FollowsLine is true if spec.version names a line, for which Quorate has chosen Version.
	FollowsLine bool
	// FromBackup is true if the cluster is bootstrapped from a backup.
	FromBackup bool
	// EmptyStart says whether the cluster may start although its store has no backup of it.
	EmptyStart EmptyStart
	// NamedState is the backup or the moment that spec.bootstrap.restore names. It is nil for the newest state, and without that field.
	NamedState *NamedState
	// HasStore is true if the cluster's backups go to a store, from which another cluster may have recovered it.
	HasStore bool
	// StoreDemandsSignature is true if only signed objects of that store count. StoreDir is the cluster's "namespace/name" in it.
	StoreDemandsSignature bool
	StoreDir              string
	// NewHibernationID is the Hibernation.ID of one that begins with this spec.
	NewHibernationID string
	// MigratedAfter is the Hibernation.ID after which the user declares the volumes to be copied, or empty.
	MigratedAfter string
	// AdmittedStart is the ID of a cold start whose wait the user has ended, or empty.
	AdmittedStart string
	// ExcludedTimelines are the timelines in spec.bootstrap.restore.exclude, and in the annotation for a spec without that field.
	ExcludedTimelines []etcd.ClusterID
	// ExcludesByAnnotation is true for such a spec.
	ExcludesByAnnotation bool
	// KeepRevisions is true if the backup is restored with its exact revisions and history, so that a drill can
	// compare them. Clients that watched the original cluster must never be sent to such a cluster.
	KeepRevisions bool
	// Move is zero unless the cluster is the target or the source of a move.
	Move Move
	// OriginUnchecked is true if anyone with write access to the store could have created the backup.
	OriginUnchecked bool
	// Paused is spec.paused.
	Paused bool
	// AssignedOperator is the operator that should manage the cluster, as "namespace/name". If it is empty, the first
	// operator to reconcile the cluster takes it.
	AssignedOperator string
	// OptionalClientCerts is true if spec.tls.clientCertificates is Optional.
	OptionalClientCerts bool
	// Plaintext is spec.tls.plaintext.
	Plaintext memberapi.Plaintext
	// SizeWarning describes the settings that exceed etcd's advice. It has only notes.
	SizeWarning message.Message
	// IneffectiveSelectors is a message about the selectors in spec.podTemplate that should match the members but do not, or empty.
	IneffectiveSelectors message.Message
	// Hibernated is spec.hibernated, which stops all pods and keeps the volumes.
	Hibernated bool
	// Supervised is true if the user must approve each restart of a serving member.
	Supervised bool
	// ApprovedRestart is the value of the annotation etcd.quorate.dev/approve. See decision.Approval.
	ApprovedRestart string
	// Request is the annotation etcd.quorate.dev/request.
	Request Request
	// MemberToReplace is the member that the annotation etcd.quorate.dev/replace declares lost, or zero.
	MemberToReplace etcd.MemberID
	// KeepEvictedMembers is true if spec.maintenance.nodeDrain.policy is Wait.
	KeepEvictedMembers bool
	// InvalidReplaceValue is the value of the annotation etcd.quorate.dev/replace if that is not a member ID.
	InvalidReplaceValue string
	// StorageClass is spec.storage.storageClassName. ClasslessVolumes is true if that is set to the empty string.
	StorageClass     string
	ClasslessVolumes bool
	// StorageSize is spec.storage.size in bytes, or zero if it is not set.
	StorageSize int64
	// NewVolumeQuota is etcd's backend quota in bytes on volumes of StorageSize, or zero if that is not set.
	NewVolumeQuota int64
	// Defragmentation is spec.maintenance.defragmentation, evaluated at the time of the observation.
	Defragmentation Defragmentation
	// CompareIntervalSeconds is the interval between comparisons of the members' key hashes. If it is zero, they are
	// compared only when etcd compacts.
	CompareIntervalSeconds float64
	// AutoRecover is true if spec.quorumLoss.policy is Survivor.
	AutoRecover bool
	// QuotaFollowsVolume is true if etcd's quota is derived from StorageSize.
	QuotaFollowsVolume bool
	// CompactWhenNeeded is false if spec.maintenance.compaction.policy is Never.
	CompactWhenNeeded bool
}

// SupportedVersion parses Version. It returns false if the version is invalid or not supported.
func (d Desired) SupportedVersion() (etcd.Version, bool) {
	v, err := etcd.ParseVersion(d.Version)
	return v, err == nil && v.Supported()
}

// ChosenPatch returns the value that Record.Version should have.
func (d Desired) ChosenPatch() string {
	if d.FollowsLine {
		return d.Version
	}
	return ""
}

// NewerPatch returns the newest published patch of Version's line, or "" if that is not newer than Version.
func (d Desired) NewerPatch() string {
	v, _ := d.SupportedVersion()
	if newest, ok := etcd.DefaultRelease(v.Line()); ok && newest.Compare(v) > 0 {
		return newest.String()
	}
	return ""
}

// EmptyStart is what allows a new cluster to start without a backup.
type EmptyStart struct {
	// UID is that of the EtcdCluster, which a consent must name.
	UID string
	// IsAllowedBySpec is true if spec.bootstrap.ifNoBackup allows it.
	IsAllowedBySpec bool
	// HasConsent is true if the annotation etcd.quorate.dev/start-empty names UID, and HasForeignConsent if it has another value.
	HasConsent, HasForeignConsent bool
}

// Defragmentation is the policy for routine defragmentation.
type Defragmentation struct {
	// AllowedNow is false with the policy WhenFull, or if the current time is outside the schedule.
	AllowedNow bool
	// ScheduleError explains why the schedule or its time zone is invalid, or is empty. It starts with the name of the field.
	ScheduleError string
	// MinFreePercent and MinFreeBytes are thresholds for the free space in a database. Both must be reached.
	MinFreePercent, MinFreeBytes int64
	// MaxPauseSeconds is the longest acceptable duration of one member's defragmentation.
	MaxPauseSeconds float64
	// ExtraPauseSecondsPerGiB extends MaxPauseSeconds for a large database. It is zero if the spec sets maxPause.
	ExtraPauseSecondsPerGiB float64
}

// LargestMaxPauseSeconds is the API's limit of maxPause.
const LargestMaxPauseSeconds = 30 * 60

// AllowedPauseSeconds returns how long a defragmentation may take that leaves a database of the given size.
func (d Defragmentation) AllowedPauseSeconds(databaseBytes int64) float64 {
	return min(d.MaxPauseSeconds+d.ExtraPauseSecondsPerGiB*float64(max(0, databaseBytes))/(1<<30), LargestMaxPauseSeconds)
}

// AcceptsStorageClass reports whether a PVC of this class matches the spec. Any class does if the spec sets none.
func (d Desired) AcceptsStorageClass(class string) bool {
	return class == d.StorageClass || d.StorageClass == "" && !d.ClasslessVolumes
}
