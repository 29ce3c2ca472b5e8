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
	NotUsed Reason = "NotUsed"
	// CheckFailed: the Job that checks the store was refused, did not run, or left no result.
	// The store is checked again within ten minutes.
	CheckFailed Reason = "CheckFailed"
	// ArchiveWriteFailed: the store refuses the archiver of a schedule, or the archiver cannot reach it. No check has failed.
	ArchiveWriteFailed Reason = "ArchiveWriteFailed"
)

// Reasons of the objects that use an EtcdBackupStore.
const (
	// StoreNotFound: (on a user of a store) no EtcdBackupStore is named, it does not exist, or it no longer has the URL of the backup.
	//
	// For an EtcdBackupSchedule: no EtcdBackupStore is named, or it does not exist. No backup is created or deleted.
	StoreNotFound Reason = "StoreNotFound"
	// StoreReadOnly: (on a user of a store) the store is read-only, or has the original of a cluster that is a copy.
	//
	// For an EtcdBackupSchedule: the EtcdBackupStore does not allow this cluster to write. No backup is created or deleted.
	StoreReadOnly Reason = "StoreReadOnly"
)
