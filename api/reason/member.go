package reason

// Reasons why a member does not start. They appear in the messages of an EtcdCluster's conditions.
const (
	// ForeignData: the volume has the data of another cluster or member.
	ForeignData Reason = "ForeignData"
	// CopiedVolume: the volume is a copy of one that belongs to another pod.
	CopiedVolume Reason = "CopiedVolume"
	// NotAuthorized: the volume has data that Quorate does not know.
	NotAuthorized Reason = "NotAuthorized"
	// NewerData: a newer release of etcd has written the data.
	NewerData Reason = "NewerData"
	// UnknownVolumeFormat: another version of Quorate wrote the volume, in a format that this version does not
	// know. The volume is left unchanged.
	UnknownVolumeFormat Reason = "UnknownVolumeFormat"
	// CorruptWAL: the write-ahead log is corrupt, as confirmed by two starts of the pod. The database may be intact.
	// The member is replaced if the other members have a quorum.
	CorruptWAL Reason = "CorruptWAL"
	// CorruptDatabase: the database is corrupt, as confirmed by two starts of the pod.
	// The member is replaced if the other members have a quorum.
	CorruptDatabase Reason = "CorruptDatabase"
	// DataLost: the data of the member is missing, as confirmed by two starts of the pod.
	// The member is replaced if the other members have a quorum.
	DataLost Reason = "DataLost"
	// SuspectedDataLoss: one start of the pod found the data missing or corrupt. The loss is not confirmed until another
	// start finds the same. The pod restarts to check again.
	SuspectedDataLoss Reason = "SuspectedDataLoss"
	// VolumeUnusable: the volume cannot be read, written or locked.
	VolumeUnusable Reason = "VolumeUnusable"
	// Crashed: etcd crashed several times in a row, and a check of the whole database found no damage.
	Crashed Reason = "Crashed"
	// ApplyCrashed: etcd panicked several times while it applied its log. The database ends before that entry.
	ApplyCrashed Reason = "ApplyCrashed"
	// OlderData: an older release of etcd has written the data, and this one cannot read it.
	OlderData Reason = "OlderData"
)
