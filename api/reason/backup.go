package reason

// Reasons of an EtcdBackup that clients act on. An EtcdBackup also uses SecretInvalid. docs/conditions.md lists all its reasons.
const (
	// NameReused: the backup is stored and verified, and is new. The store also has a backup from another EtcdBackup of this name.
	// Next: None. To use the other backup, find it with kubectl quorate backups.
	NameReused Reason = "NameReused"
	// MembersVolume: the backup would be written to a volume of the cluster itself.
	// Next: Use an EtcdBackupStore with another PVC.
	MembersVolume Reason = "MembersVolume"
	// StoreVolumeMissing: the PVC in the store's URL does not exist, or is being deleted.
	// Next: Create the PVC, or name another one.
	StoreVolumeMissing Reason = "StoreVolumeMissing"
)
