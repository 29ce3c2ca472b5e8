package advice

// The store of a new cluster has orphans: backups with its name, in a namespace that has no such cluster.
var (
	RecoverOrphans = define("RecoverOrphans", "To continue with the data of {orphan}, set {fields}",
		patchCluster(`spec.bootstrap.restore.clusterNamespace="{orphanNamespace}"`, `spec.bootstrap.restore.clusterName="{orphanName}"`))
	StartEmptyBesideOrphans = define("StartEmptyBesideOrphans", "If this is another cluster that shall start empty, set {fields}. The backups stay in the store",
		patchCluster(`spec.bootstrap.ifNoBackup="StartEmptyWithoutAsking"`), givesUp)
)
