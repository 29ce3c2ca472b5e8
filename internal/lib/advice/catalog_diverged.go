package advice

// Two histories, after a volume was reverted.
var (
	RestoreArchivedHistory = define("RestoreArchivedHistory", "To get the archive's writes back, restore the end of the archive",
		plugin("restore {cluster}"), deletes("the writes that the cluster has accepted since it went back in time"))
	KeepPresentHistory = define("KeepPresentHistory",
		"To keep the present data, stop the clients that write, and restore a new backup, which starts a new timeline",
		plugin("backup {cluster} --name {cluster}-reverted"), plugin("restore {cluster} --backup etcdbackup/{cluster}-reverted"),
		deletes("any write after that backup, and gives up the writes that only the archive has"))
	RestoreOtherHistory = define("RestoreOtherHistory", "To get the history of that backup instead, restore it by its name",
		plugin("restore {cluster} --backup {backup}"), deletes("all writes that the backup lacks"))

	BootstrapArchivedHistory = define("BootstrapArchivedHistory", "To start with the archive's history, set {fields}",
		patchCluster(`spec.bootstrap.restore.at="{time}"`), deletes("the writes since the revert. They stay in the store"))
	BootstrapOtherHistory = define("BootstrapOtherHistory", "To start with the backup's history, set {fields}",
		patchCluster(`spec.bootstrap.restore.storedName="{backup}"`, `spec.bootstrap.ifNoBackup=null`), // StartEmpty excludes storedName.
		deletes("the writes that only the archive has. They stay in the store"))
)
