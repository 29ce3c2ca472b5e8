package reason

// Reasons of the condition Ready of an EtcdBackupStore.
const (
	// Writable: a Job has listed the store, written an object and read it back.
	Writable Reason = "Writable"
	// Readable: a Job has listed the store, which is read-only.
	Readable Reason = "Readable"
	// Checking: a Job checks the store. Backups and restores do not wait for it.
	Checking Reason = "Checking"
	// NotUsed: the store is not checked, because the Job needs the identity and placement of a user, and there is none.
	// Such a store has the condition StoreChecked instead of Ready, so that no tool waits for it.
	// Next: Name the store in an EtcdCluster, a schedule or a backup.
	NotUsed Reason = "NotUsed"
	// CheckFailed: the Job that checks the store was refused, did not run, or left no result.
	// Next: Fix the cause that the message names. The store is checked again within ten minutes.
	CheckFailed Reason = "CheckFailed"
)

// Reasons of the objects that use an EtcdBackupStore.
const (
	// StoreNotFound: (on a user of a store) no EtcdBackupStore is named, it does not exist, or it no longer has the URL of the backup.
	// Next: Create the EtcdBackupStore that the message names, or correct storeName.
	//
	// For an EtcdBackupSchedule: no EtcdBackupStore is named, or it does not exist. No backup is created or deleted.
	// Next: Create the EtcdBackupStore, or correct storeName.
	StoreNotFound Reason = "StoreNotFound"
	// StoreReadOnly: (on a user of a store) the store is read-only, or has the original of a cluster that is a copy.
	// Next: Name another EtcdBackupStore.
	//
	// For an EtcdBackupSchedule: the EtcdBackupStore does not allow this cluster to write. No backup is created or deleted.
	// Next: Name another EtcdBackupStore.
	StoreReadOnly Reason = "StoreReadOnly"
)
