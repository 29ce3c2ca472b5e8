package advice

const thatRestore = "etcdrestore." + group + " {restore}"

// Restores.
var (
	RestoreBackup = define("RestoreBackup", "If the cluster has a backup, restore it. In git, add an EtcdRestore with spec.source: Backup",
		plugin("restore {cluster}"), deletes("the writes that the backup and the archive lack"), see("docs/restore.md#in-place-restore"))
	StartFromBackup = define("StartFromBackup",
		"To create a cluster from a backup, use spec.bootstrap.restore on new volumes. To replace data, use an EtcdRestore",
		see("docs/restore.md"))
	NameClusterID = define("NameClusterID", "To replace the data that the cluster has now, set {fields}",
		patch(thatRestore, `spec.replacesClusterID="{id}"`), deletes("the writes that the restored data lacks"))
	RetryRestoreJob = define("RetryRestoreJob", "When the cause is fixed, delete Job {job} to try again", kubectl("delete job.batch {job}"))
	RepeatRestore   = define("RepeatRestore", "When the cause is fixed, repeat the restore command. Its flags --backup and --at select other data")
	RollBackRestore = define("RollBackRestore", "To return to the data that the cluster had, delete EtcdRestore {restore}", kubectl("delete "+thatRestore),
		givesUp)
	DeleteRestore = define("DeleteRestore", "To do without EtcdRestore {restore}, or to make way for another one, delete it, also from git",
		kubectl("delete "+thatRestore), givesUp)
	RenameRestore = define("RenameRestore", "Only if you want this restore now, apply it under another name than {restore}",
		see("docs/restore.md#an-etcdrestore-runs-only-once"), deletes("the writes that the restored data lacks"))
	CorrectRestore = define("CorrectRestore", "If the name is misspelled, set {fields} in a new EtcdRestore that replaces {restore}",
		replace(thatRestore, `spec.clusterName="{rightCluster}"`, `spec.backup.backupName="{backup}"`, `spec.backup.storeName="{store}"`),
		deletes("the writes that the restored data lacks"))
	RestoreEarlierBackup = define("RestoreEarlierBackup", "To restore the backup before it, set {fields} in a new EtcdRestore that replaces {restore}",
		replace(thatRestore, `spec.backup.backupName="{backup}"`), deletes("the writes since that earlier backup"))
	ShowRestore         = define("ShowRestore", "The status of EtcdRestore {restore} says why, and what to do", kubectl("describe "+thatRestore))
	BackUpWithoutQuorum = define("BackUpWithoutQuorum", "To save that data first, back up a member without a quorum", plugin("backup {cluster} --without-quorum"))
	SkipRunningBackup   = define("SkipRunningBackup", "If you do not need EtcdBackup {backup}, delete it", kubectl("delete etcdbackup."+group+" {backup}"),
		deletes("that backup"))

	SaveLostWrites = define("SaveLostWrites", "First save the database of {pods...}, from its client URL",
		plugin("etcdctl {cluster} -- snapshot save lost-writes.db --endpoints={clientURL}"))
	StartNewTimeline = define("StartNewTimeline", "So that clients notice, start a new timeline. Make a backup, and restore it or an earlier one in place",
		plugin("restore {cluster} --backup {backup}"), deletes("the writes that this backup lacks"), see("docs/cold-start.md#if-older-data-was-served"))

	StartUnreadMember = define("StartUnreadMember", "To let a pod read that PVC, set {fields}", patchCluster(`spec.replicas={replicas}`))
	LabelPVCs         = define("LabelPVCs", "Delete those whose data is not needed. To start on the latest of the others, label them",
		kubectl("label --overwrite pvc {pvcs...} {labels...}"))
	CorrectPVCAnnotation = define("CorrectPVCAnnotation", "If only the annotation etcd.quorate.dev/formed of a PVC is wrong, set it to the ID of its cluster",
		kubectl("annotate --overwrite pvc {pvc} "+group+"/formed={clusterID}"))
	RebuildStatus = define("RebuildStatus", "Do not delete these volumes. If their annotations etcd.quorate.dev/formed are right, have the status rebuilt "+
		"from them, which changes no data. For that, set {fields}", patch(thisCluster+" --subresource=status", `status.clusterID=null`))

	ApplyRestoreAgain = define("ApplyRestoreAgain", "To restore a backup, apply an EtcdRestore with spec.replacesClusterID: \"{id}\"",
		see("docs/restore.md#in-place-restore"), givesUp)
	ReapplyCluster     = define("ReapplyCluster", "To use the later volumes, "+retainVolumes+"Then "+reapplyCluster, givesUp)
	ReturnToOldVolumes = define("ReturnToOldVolumes", "To continue with the older data in PVC {pvcs...}, recover from it. "+
		"In git, add an EtcdRestore with spec.source: Survivor and spec.replacesClusterID: \"{id}\"", plugin("restore {cluster} --survivor"),
		deletes("the old volumes except the one with the most complete log"))
	UseOlderPVCs = define("UseOlderPVCs", "To continue with the data in the older PVCs, recover from it", plugin("restore {cluster} --survivor"),
		deletes("the old volumes except the one with the most complete log"))
)

// These steps have no command, because deleting the EtcdCluster before Quorate has released its PVCs would delete them.
const (
	retainVolumes  = "set spec.storage.whenDeleted to Retain, and check that the PVCs have no owner. "
	reapplyCluster = "delete this EtcdCluster, and apply its manifest again"
)

// Moves.
var (
	ContinueMove = define("ContinueMove", "If the import no longer runs, continue the move", plugin("import {flags...}"))
	UndoMove     = define("UndoMove", "To return to the old etcd, undo the move", plugin("import {flags...} --undo"), givesUp)
	MoveBack     = define("MoveBack", "To move back under this name, write the manifest to cluster.yaml, and import the new cluster. "+
		"If that is in another Kubernetes, add its context and --endpoints. The command first shows how to free the name",
		plugin("import --from {target} -f cluster.yaml"), see("docs/move-namespace.md#move-back"))

	ConfirmSourceStopped = define("ConfirmSourceStopped", "Only if the old etcd will never run again, set the annotation etcd.quorate.dev/source-stopped",
		annotateCluster("source-stopped={value}"), givesUp)
	ConfirmTargetStopped = define("ConfirmTargetStopped", "The new cluster may have the newest data. Only to give that up, delete its EtcdCluster, and wait "+
		"until its pods are gone. Then set the annotation etcd.quorate.dev/target-stopped on this one", annotateCluster("target-stopped={value}"),
		deletes("the writes that only the new cluster has"))
	RemoveSourceStopped = define("RemoveSourceStopped", "Remove the annotation etcd.quorate.dev/source-stopped", annotateCluster("source-stopped-"))
	UseNewCluster       = define("UseNewCluster", "Use the new cluster. Remove this one when you no longer need its data", see("docs/move.md#after-the-move"))
)
