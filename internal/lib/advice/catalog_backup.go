package advice

const (
	thisBackup   = "etcdbackup." + group + " {backup}"
	thisSchedule = "etcdbackupschedule." + group + " {schedule}"
)

var allowBackups = kubectl("annotate --overwrite serviceaccount {account} " + group + "/backups=true")

// The settings of a backup store.
var (
	CreateStore      = define("CreateStore", "Create EtcdBackupStore {store}", see("docs/backup-stores.md"))
	CorrectStoreName = define("CorrectStoreName", "If the store's name is misspelled, set {fields} in {kind} {name}",
		patch("{kind}."+group+" {name}", `spec.storeName="{store}"`, `spec.bootstrap.restore.storeName="{sourceStore}"`))
	ApplyWithRightName = define("ApplyWithRightName",
		"If the name is misspelled, set {fields} in {kind} {name}. That field is immutable, so the object must be deleted and created again",
		replace("{kind}."+group+" {name}", `spec.clusterName="{rightCluster}"`, `spec.storeName="{store}"`))
	RecreateStore = define("RecreateStore", "Create an EtcdBackupStore with the URL {url}, and with the former credentials and keys. "+
		"An unfinished backup also needs the former name, {store}")
	NameStore = define("NameStore", "Create a suitable EtcdBackupStore, and set {fields} in the EtcdCluster. "+
		"That has no effect on a schedule or a backup with its own spec.storeName", patchCluster(`spec.storeName="{store}"`))
	UseOnlyStore = define("UseOnlyStore", "To use the only suitable store of this namespace, set {fields} in the EtcdCluster. "+
		"That has no effect on a schedule or a backup with its own spec.storeName", patchCluster(`spec.storeName="{store}"`))
	CorrectStoreURL = define("CorrectStoreURL", "If the bucket's name or the prefix is wrong, correct spec.url in your manifest, "+
		"and apply it as a new EtcdBackupStore {store}, because that field is immutable. Deleting the former object deletes no backup",
		kubectl("delete etcdbackupstore."+group+" {store}"), kubectl("apply -f {manifest}"))
	GiveCopyOwnStore = define("GiveCopyOwnStore", "Create another EtcdBackupStore, and set {fields} in the EtcdCluster. "+
		"That has no effect on a schedule or a backup with its own spec.storeName",
		patchCluster(`spec.storeName="{store}"`, `spec.bootstrap.restore.storeName="{original}"`)) // The bootstrap would follow spec.storeName.
	AllowStoreWrites = define("AllowStoreWrites", "If this namespace may write to that store, set {fields}",
		patch("etcdbackupstore."+group+" {store}", `spec.readOnly=false`))
	EncryptStore = define("EncryptStore", "To encrypt the backups, create a Secret with keys unless you have one, and set {fields} in EtcdBackupStore {store}",
		patch("etcdbackupstore."+group+" {store}", `spec.encryption.secretName="{encryptionSecret}"`), see("docs/backup-stores.md#encryption-and-signing"))
	AllowUnencrypted = define("AllowUnencrypted", "If whoever can read the bucket may read every value, set {fields} in EtcdBackupStore {store}",
		patch("etcdbackupstore."+group+" {store}", `spec.unencrypted=true`))
	CreateStorePVC  = define("CreateStorePVC", "Create PVC {pvc}")
	InspectStorePVC = define("InspectStorePVC", "If the StorageClass of PVC {pvc} is wrong, delete the PVC and apply it again with the right one. "+
		"The command shows its class and its Events", kubectl("describe pvc {pvc}"))
	RetainStoreVolume = define("RetainStoreVolume", "To keep the backups, set {fields} in PersistentVolume {volume} now",
		patch("pv {volume}", `spec.persistentVolumeReclaimPolicy="Retain"`))

	CreateStoreSecret = define("CreateStoreSecret", "Create Secret {secret} from a directory that has a file for each key, such as {keys}",
		kubectl("create secret generic {secret} --from-file={directory}"))
	CreateS3Secret = define("CreateS3Secret", "Create Secret {secret} with the credentials of the bucket. For another server than AWS, add the key endpoint",
		kubectl("create secret generic {secret} --from-literal=access-key-id={newKeyId} --from-literal=secret-access-key={newSecretKey}"))
	ApplySavedKeys = define("ApplySavedKeys", "Apply your saved copy of Secret {secret}. New keys cannot decrypt or verify the existing backups",
		kubectl("apply -f {secret}.yaml"))
	CreateBackupKeys  = define("CreateBackupKeys", "Only if no backup in the store needs former keys, create new keys", plugin("backup-keys {secret}"))
	CorrectSecretName = define("CorrectSecretName", "If the Secret's name is misspelled, set {fields} in EtcdBackupStore {store}",
		patch("etcdbackupstore."+group+" {store}",
			`spec.secretName="{secret}"`, `spec.encryption.secretName="{encryptionSecret}"`, `spec.signing.secretName="{signingSecret}"`))
	SetStoreSecretKey = define("SetStoreSecretKey", "Write the right value to a file, and set the key {key} of Secret {secret} from it",
		kubectl(`patch secret {secret} --type merge -p "{\"data\":{\"{key}\":\"$(base64 < {file} | tr -d '\n')\"}}"`))
	RenameStoreSecretKey = define("RenameStoreSecretKey", "If the key {key} is misspelled, rename it",
		kubectl(`patch secret {secret} --type json -p '[{"op":"move","from":"/data/{key}","path":"/data/{newName}"}]'`))
	RemoveStoreSecretKey = define("RemoveStoreSecretKey", "If nothing needs the key {key} of Secret {secret}, remove it",
		kubectl(`patch secret {secret} --type json -p '[{"op":"remove","path":"/data/{key}"}]'`))
	AddFormerIdentities = define("AddFormerIdentities", "If the keys were rotated or created again, add those of your saved copy to Secret {keys}",
		plugin("backup-keys {keys} --merge {keys}.yaml"))
	CorrectExternalSecret = define("CorrectExternalSecret", "If this backup is intended, add what is missing to Secret {secret}. "+
		"Otherwise correct spec.external.endpoints or spec.storeName, in the schedule or a new EtcdBackup")

	AddStoreCredentials = define("AddStoreCredentials", "To use credentials instead, put them into the Secret that spec.secretName of the store names")
	AllowBackupAccount  = define("AllowBackupAccount", "If all backups in this namespace may use the identity of ServiceAccount {account}, "+
		"set its annotation "+group+"/backups to true", allowBackups)
	CreateBackupAccount = define("CreateBackupAccount", "Create ServiceAccount {account}, with the annotation "+group+"/backups set to true",
		kubectl("create serviceaccount {account}"), allowBackups)
)

// Making and deleting a backup.
var (
	MakeNewBackup       = define("MakeNewBackup", "Make a new backup, after any cause is fixed", plugin("backup {cluster} --store {store}"))
	ListStoredBackups   = define("ListStoredBackups", "List the backups that the store has for a restore", plugin("backups {cluster} --store {store}"))
	SetWithoutQuorum    = define("SetWithoutQuorum", "To save the data of one member now, set {fields}", patch(thisBackup, `spec.withoutQuorum=true`))
	CreateSourceCluster = define("CreateSourceCluster",
		"Create EtcdCluster {cluster}. If no such cluster is needed, delete this object: backups stay in the store")

	CorrectJobTemplate   = define("CorrectJobTemplate", "If the settings of the Job are the cause, correct {field}")
	RepeatBackupJob      = define("RepeatBackupJob", "To try again at once after the cause is fixed, delete Job {job}", kubectl("delete job.batch {job}"))
	RaiseBackupTimeout   = define("RaiseBackupTimeout", "If the backup only needs more time, apply a new EtcdBackup with a longer spec.timeout")
	RaiseScheduleTimeout = define("RaiseScheduleTimeout", "If backups only need more time, set {fields}",
		patch(thisSchedule, `spec.template.timeout="{duration}"`))
	RaiseConcurrentBackups = define("RaiseConcurrentBackups", "To run more backups at once, raise the operator's flag --max-concurrent-backups")

	CopyBackupBack     = define("CopyBackupBack", "If you have a copy of the data, put it back into the store")
	DeleteBackupObject = define("DeleteBackupObject", "To leave the store as it is, delete only EtcdBackup {backup}", kubectl("delete "+thisBackup))
	KeepBackupData     = define("KeepBackupData", "To keep the backup, remove its annotation "+group+"/delete-data",
		kubectl("annotate "+thisBackup+" "+group+"/delete-data-"))
	DeleteBackupData = define("DeleteBackupData", "If the backup is not needed, set its annotation "+group+"/delete-data to true",
		kubectl("annotate --overwrite "+thisBackup+" "+group+"/delete-data=true"), deletes("the data of EtcdBackup {backup} in the store, and then the object"))
	AdoptBackups = define("AdoptBackups", "If the original cluster was in this namespace and is gone, adopt its backups",
		plugin("adopt-backups {cluster}"), deletes("those of them that have expired or are marked for deletion"))
)

// Backup schedules and drills.
var (
	ApplyBackupSchedule = define("ApplyBackupSchedule", "To make backups regularly, apply an EtcdBackupSchedule", see("docs/backup.md#schedules"))
	ResumeSchedule      = define("ResumeSchedule", "To resume EtcdBackupSchedule {schedule}, set {fields}", patch(thisSchedule, `spec.suspend=false`))
	CorrectSchedule     = define("CorrectSchedule", "Set {fields} in EtcdBackupSchedule {schedule}. "+
		`For example, the schedule "30 2 * * *" means 02:30 each day, and Europe/Berlin is a time zone`,
		patch(thisSchedule, `spec.schedule="{cron}"`, `spec.timeZone="{zone}"`, `spec.drill.schedule="{drillCron}"`))
	UpgradeForNewerFormat = define("UpgradeForNewerFormat", "Upgrade Quorate to the release that wrote that format, or a later one")

	RestoreRetention = define("RestoreRetention", "To keep everything, take the change of EtcdBackupSchedule {schedule} back before then",
		kubectl("edit "+thisSchedule))
	CorrectKeepWithin = define("CorrectKeepWithin", "Set {fields} in EtcdBackupSchedule {schedule}. For example, six months are 180d",
		patch(thisSchedule, `spec.retention.keepWithin="{duration}"`))
	DeleteExpiredNow = define("DeleteExpiredNow", "If the store is full, and no restore elsewhere reads from it, delete them at once",
		kubectl("annotate --overwrite "+thisSchedule+" "+group+"/delete-expired-until={time}"), deletes("the expired backups and segments"))

	RaiseDrillTimeout = define("RaiseDrillTimeout", "If the drill only needs more time, set {fields}", patch(thisSchedule, `spec.drill.timeout="{duration}"`))
	RequestDrill      = define("RequestDrill", "After the cause is fixed, prove that with a new drill", plugin("drill {cluster} --schedule {schedule}"))
	AddDrill          = define("AddDrill", "To run a drill now and every week, add spec.drill", patch(thisSchedule, `spec.drill.interval="168h"`))
	RemoveDrill       = define("RemoveDrill", "To do without drills, remove spec.drill", patch(thisSchedule, `spec.drill=null`))
	AuditStoreWriters = define("AuditStoreWriters", "Do not rely on that backup, and find out whether another program has written to the store")
)

// The archive of writes.
var (
	ReadArchiverLog      = define("ReadArchiverLog", "The archiver's log may say more", kubectl("logs job/{job}"))
	DeleteFormerArchiver = define("DeleteFormerArchiver", "Delete pod {pod}", kubectl("delete pod {pod}"))
	RemoveSecondArchive  = define("RemoveSecondArchive", "Remove spec.archive from EtcdBackupSchedule {schedule}", patch(thisSchedule, `spec.archive=null`))
	SynchronizeClocks    = define("SynchronizeClocks", "Synchronize the clocks of the nodes")
	KeepMoreHistory      = define("KeepMoreHistory", "If this repeats, let clients and spec.etcd.autoCompaction keep more history")
)

// Preparing for a disaster recovery.
var (
	RecoverFromScheduledStore = define("RecoverFromScheduledStore", "To recover from the store that the schedule writes to, set {fields} in the EtcdCluster",
		patchCluster(`spec.storeName="{store}"`, `spec.bootstrap.restore.storeName=null`))
	RecoverNewestBackup = define("RecoverNewestBackup", "To recover the cluster's own newest backup, set spec.storeName to {store} in the EtcdCluster, "+
		"and remove the fields of spec.bootstrap.restore that select a backup",
		kubectl("patch "+thisCluster+` --type merge -p '{"spec":{"storeName":"{store}","bootstrap":{"restore":{"storeName":null,"backupName":null,`+
			`"storedName":null,"claimName":null,"file":null,"at":null,"revision":null,"clusterName":null,"clusterNamespace":null,"allowUnprotected":null}}}}'`))
	DeclareCopy = define("DeclareCopy", "If this cluster is meant to be a copy, set {fields}", patchCluster(`spec.bootstrap.copy=true`))

	SeparateStores = define("SeparateStores", "If the other cluster is a copy, give it its own store, or suspend its schedules. "+
		"If it has replaced this cluster, stop this one")
	ExcludeDescendant = define("ExcludeDescendant", "Once a copy no longer writes to this store, set {fields}",
		patchCluster(`spec.bootstrap.restore.exclude=[{ids...}]`))
	AcknowledgeFormerBackups = define("AcknowledgeFormerBackups", "If this cluster does not need that data, set {fields} in EtcdBackupSchedule {schedule}",
		patch(thisSchedule, `spec.acknowledgedClusterIDs=[{ids...}]`))
)
