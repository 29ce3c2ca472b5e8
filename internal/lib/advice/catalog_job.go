package advice

// patchSecretFile sets a key of {secret} to the content of a file, whose lines and quotes would not fit into a placeholder.
func patchSecretFile(key, file string) func(*entry) {
	return kubectl(`patch secret {secret} --type merge -p "{\"data\":{\"` + key + `\":\"$(base64 < ` + file + ` | tr -d '\n')\"}}"`)
}

// A Job cannot use its store.
var (
	SetS3Credentials = define("SetS3Credentials", "If the credentials are wrong or have expired, set {fields} in Secret {secret}",
		patch("secret {secret}", `stringData.{idKey}="{newKeyId}"`, `stringData.{secretKey}="{newSecretKey}"`, `stringData.{tokenKey}="{newToken}"`))
	SetAzureCredentials = define("SetAzureCredentials", "If the credentials are wrong or have expired, set {fields} in Secret {secret}",
		patch("secret {secret}", `stringData.{azureKey}="{newValue}"`))
	SetGCSCredentials = define("SetGCSCredentials", "If the credentials are wrong or were revoked, put a valid key under service-account.json in Secret {secret}",
		patchSecretFile("service-account.json", "{keyFile}"))
	SetStoreEndpoint = define("SetStoreEndpoint", "If the endpoint is wrong or missing, set {fields} in Secret {secret}. "+
		"With TLS, its host must be a name in the store's certificate", patch("secret {secret}", `stringData.{endpointKey}="{newUrl}"`))
	TrustStoreCA = define("TrustStoreCA", "If you trust the CA that has signed the store's certificate, put its certificate under ca.crt in Secret {secret}",
		patchSecretFile("ca.crt", "{caFile}"))
	SetStoreEncryption = define("SetStoreEncryption", "If the bucket requires encryption, set {fields} in Secret {secret}: "+
		"AES256, or aws:kms together with kms-key-id", patch("secret {secret}", `stringData.server-side-encryption="{algorithm}"`))
	SetStoreRegion = define("SetStoreRegion", "To use the bucket's region, set {fields} in EtcdBackupStore {store}",
		patch("etcdbackupstore."+group+" {store}", `spec.region="{region}"`))
	ExpandStoreVolume = define("ExpandStoreVolume", "If its StorageClass allows expansion, set {fields} in PVC {pvc}",
		patch("pvc {pvc}", `spec.resources.requests.storage="{size}"`))
	AddStoreSecret = define("AddStoreSecret", "If the store needs credentials, an endpoint, a CA or encryption settings, put them into a Secret, "+
		"and name that in spec.secretName of EtcdBackupStore {store}", see("docs/backup-stores.md#location-and-credentials"))
	CorrectStoreSetting = define("CorrectStoreSetting", "Correct that setting", see("docs/backup-stores.md#location-and-credentials"))
	GrantCloudIdentity  = define("GrantCloudIdentity", "To use a cloud identity, bind one that the store accepts to the Job's ServiceAccount")
	GrantStoreAccess    = define("GrantStoreAccess", "Check the permissions and the bucket's policy", see("docs/backup-stores.md#permissions"))
	AllowStoreDeletion  = define("AllowStoreDeletion", "If the object is locked, keep backups for longer than the lock lasts. Otherwise allow deletions")
	GrantVolumeAccess   = define("GrantVolumeAccess", "Let the Job's user, by default 65532, read and write the store's directory on PVC {pvc}")
	CreateBucket        = define("CreateBucket", "If the bucket's name is right, create the bucket, or check that the endpoint is the server that has it")
	FreeStoreSpace      = define("FreeStoreSpace", "Free space in the store or raise its quota, and keep fewer backups")
	CheckStoreServer    = define("CheckStoreServer", "Check the state, the settings and the log of the store's server or volume")
	CheckStoreNetwork   = define("CheckStoreNetwork", "Check that the store runs, and that DNS, NetworkPolicies and any proxy let pods reach it")
	AllowStoreInProxy   = define("AllowStoreInProxy", "Allow the store's host in the proxy. Or, in the store's Secret, "+
		"set https-proxy or http-proxy with user and password, or list the host under no-proxy")
	RehydrateObject = define("RehydrateObject", "Restore or rehydrate the object in the store, and limit the lifecycle rule to backups that no recovery needs")
)

// A Job cannot use a backup.
var (
	CorrectStoreKeys = define("CorrectStoreKeys", "Apply the latest saved copy of the store's keys, or correct that key",
		see("docs/backup-stores.md#encryption-and-signing"))
	AddAgeIdentity = define("AddAgeIdentity", "Add the private key of a recipient to the key identities, in the Secret that spec.encryption.secretName "+
		"of EtcdBackupStore {store} names")
	TrustRotatedKey = define("TrustRotatedKey",
		"If the keys were rotated or created again, apply your saved copy of their Secret, or update spec.trustedPublicKeys of the store")
	AllowUnprotected = define("AllowUnprotected", "If you know that the backup is yours, restore it by name, with allowUnprotected: true")
	UseKeylessStore  = define("UseKeylessStore", "For a moment from before the keys, use a second, read-only EtcdBackupStore with the same URL and without keys")
	AuditStore       = define("AuditStore", "Find out who or what changes the store's objects. If it keeps versions or copies, bring the originals back")
	ListBackups      = define("ListBackups", "Check storeName, clusterNamespace and clusterName against the backups that the store has",
		plugin("backups -A --store {store}"))
	ChooseArchivedMoment = define("ChooseArchivedMoment", "Select a time or a revision that can be restored")
	BackUpTimeline       = define("BackUpTimeline", "If the cluster of that timeline still runs, back it up")
	UsePlainSnapshot     = define("UsePlainSnapshot", "Store the output of etcdctl snapshot save as it is, and restore that file. "+
		"The database of a stopped member needs a name that ends with member/snap/db")
	CorrectExclude      = define("CorrectExclude", "Remove the newest backup, or its timeline, from spec.bootstrap.restore.exclude")
	RestoreByStoredName = define("RestoreByStoredName", "If the backup is still in its store, roll back, and then apply a new EtcdRestore with "+
		"spec.backup.storedName", see("docs/restore.md#from-a-store"))
	ListEtcdBackups = define("ListEtcdBackups", "See which EtcdBackups are complete", kubectl("get etcdbackups"))
	RepairNewVolume = define("RepairNewVolume", "Repair the volume of that member")
)

// A Job cannot read etcd.
var (
	SaveOneMember   = define("SaveOneMember", "To save the data of one member, which may lack acknowledged writes, set spec.withoutQuorum in a new EtcdBackup")
	CheckSourceEtcd = define("CheckSourceEtcd", "Check that the members are healthy, that pods can reach the endpoints, "+
		"that etcd's certificate has these addresses, and that the certificates in Secret {source} are valid")
	CorrectSourceSecret = define("CorrectSourceSecret", "Correct that key of Secret {source}, or the spec that it must allow")
	SetSourceUser       = define("SetSourceUser", "To log in as a user with the role root, set {fields} in Secret {source}",
		patch("secret {source}", `stringData.username="{user}"`, `stringData.password="{password}"`))
	ListVotersOfSource = define("ListVotersOfSource", "List only the voters of one etcd cluster as endpoints, in Secret {source} and in any spec.external")
	UpgradeSourceEtcd  = define("UpgradeSourceEtcd", "Upgrade that etcd, or save it with etcdctl snapshot save")
	SetVerifyWith      = define("SetVerifyWith", "In the schedule or a new EtcdBackup, set spec.external.verifyWith to a release line that reads the data, "+
		"or verification to Hash")
	DisarmSourceAlarm = define("DisarmSourceAlarm", "Remove the cause of the alarm, and disarm it with etcdctl")
	EndOtherMove      = define("EndOtherMove", "Finish or undo the other move")
)

// The pod of a Job does not run, or does not finish.
var (
	RaiseJobMemory  = define("RaiseJobMemory", "Raise the memory in {field}.resources of the {kind}")
	RaiseJobStorage = define("RaiseJobStorage", "Request more ephemeral-storage in {field}.resources of the {kind}. "+
		"The Job needs twice the size of the database, and room for the writes since its backup")
	FreeJobDisk      = define("FreeJobDisk", "Free disk space on the node, or choose another node in {field}.nodeSelector of the {kind}")
	CheckBackupImage = define("CheckBackupImage", "Check that the nodes can pull the operator's --backup-image, "+
		"and that it is of the same release as the operator and the plugin")
	InspectJob = define("InspectJob", "The Events of Job {job} and the logs of its pods may say more",
		kubectl("describe job {job}"), kubectl("logs --all-containers job/{job}"))
	DeleteForeignJob = define("DeleteForeignJob", "If nothing needs Job {job}, delete it", kubectl("delete job.batch {job}"))
	DeleteJobPod     = define("DeleteJobPod", "To start the next attempt, delete pod {pod}", kubectl("delete pod {pod}"))
)
