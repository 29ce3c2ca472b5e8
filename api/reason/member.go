package reason

// Reasons why a member does not start. They appear in the messages of an EtcdCluster's conditions.
const (
	// ForeignData: the volume has the data of another cluster or member.
	// Next: Put the right volume back, or declare the member lost.
	ForeignData Reason = "ForeignData"
	// CopiedVolume: the volume is a copy of one that belongs to another pod.
	// Next: Create a new cluster from it: docs/restore.md#from-a-copied-volume.
	CopiedVolume Reason = "CopiedVolume"
	// NotAuthorized: the volume has data that Quorate does not know.
	// Next: Create a new cluster from it under another name: docs/restore.md#from-a-copied-volume.
	// Delete the PVC and the pod only if the data is not needed.
	NotAuthorized Reason = "NotAuthorized"
	// NewerData: a newer release of etcd has written the data.
	// Next: Set spec.version to that release line or a newer one.
	NewerData Reason = "NewerData"
	// UnknownVolumeFormat: another version of Quorate wrote the volume, in a format that this version does not
	// know. The volume is left unchanged.
	// Next: Install the version of Quorate that wrote it, or restore a backup into a new EtcdCluster.
	UnknownVolumeFormat Reason = "UnknownVolumeFormat"
	// CorruptWAL: the write-ahead log is corrupt, as confirmed by two starts of the pod. The database may be intact.
	// Next: None if the other members have a quorum: the member is replaced.
	// Without a quorum: docs/lost-quorum.md#corrupt-log-with-an-intact-database.
	CorruptWAL Reason = "CorruptWAL"
	// CorruptDatabase: the database is corrupt, as confirmed by two starts of the pod.
	// Next: None. The member is replaced if the other members have a quorum.
	CorruptDatabase Reason = "CorruptDatabase"
	// DataLost: the data of the member is missing, as confirmed by two starts of the pod.
	// Next: None. The member is replaced if the other members have a quorum.
	DataLost Reason = "DataLost"
	// SuspectedDataLoss: one start of the pod found the data missing or corrupt. The loss is not confirmed until another
	// start finds the same.
	// Next: None. The pod restarts to check again.
	SuspectedDataLoss Reason = "SuspectedDataLoss"
	// VolumeUnusable: the volume cannot be read, written or locked.
	// Next: Fix the volume. Often it is full, read-only, or owned by another user.
	VolumeUnusable Reason = "VolumeUnusable"
	// Crashed: etcd crashed several times in a row, and a check of the whole database found no damage.
	// Next: Fix the cause in the pod's log. If there is none to fix and the other members have a quorum, run kubectl quorate replace.
	Crashed Reason = "Crashed"
	// ApplyCrashed: etcd panicked several times while it applied its log. The database ends before that entry.
	// Next: If the other members have a quorum, replace the member. Otherwise: docs/lost-quorum.md#a-log-entry-crashes-etcd.
	ApplyCrashed Reason = "ApplyCrashed"
	// OlderData: an older release of etcd has written the data, and this one cannot read it.
	// Next: Set spec.version to the release that the message names.
	OlderData Reason = "OlderData"
)
