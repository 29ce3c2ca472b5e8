package advice

// The store of a new cluster has no backup of it. Orphans are backups with its name, in a namespace that has no such cluster.
var (
	RecoverOrphans = define("RecoverOrphans", "To continue with the data of {orphan}, set {fields}",
		patchCluster(`spec.bootstrap.restore.clusterNamespace="{orphanNamespace}"`, `spec.bootstrap.restore.clusterName="{orphanName}"`))
	StartEmpty = define("StartEmpty", "If this is a new cluster that never had data, start it empty. That holds only for this object, "+
		"so your manifest needs no change", annotateCluster("start-empty={uid}"))
)

// A new EtcdCluster has found data on retained volumes, and spec.bootstrap.restore names another state.
var (
	KeepRetainedVolumes = define("KeepRetainedVolumes", keepRetainedVolumes+"remove the backup or the moment from spec.bootstrap.restore, in git too",
		patchCluster("spec.bootstrap.restore.at=null", "spec.bootstrap.restore.revision=null", "spec.bootstrap.restore.storedName=null",
			"spec.bootstrap.restore.backupName=null", "spec.bootstrap.restore.claimName=null", "spec.bootstrap.restore.file=null",
			"spec.bootstrap.restore.allowUnprotected=null"))
	RemoveBootstrap = define("RemoveBootstrap", keepRetainedVolumes+"remove spec.bootstrap, in git too", patchCluster("spec.bootstrap=null"))

	RestoreNamedState = define("RestoreNamedState", "To get the state that spec.bootstrap.restore names, restore it in place",
		plugin("restore {cluster} {flags...}"), deletes("the writes that this state lacks, once the old PVCs expire"),
		see("docs/disaster-recovery.md#over-retained-pvcs"))
)

const keepRetainedVolumes = "To continue with the data on the PVCs, "
