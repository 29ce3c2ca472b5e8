package sim

// label is the text of a transition in a trace. %d stands for an ordinal or a number, and %s for an operation or a
// list of members.
type label string

// Progress of the environment, which a fair run eventually makes.
const (
	cacheSynced         label = "the operator's cache catches up"
	containerRestarted  label = "demo-%d comes back"
	connectionRestored  label = "demo-%d is reached again"
	podCreated          label = "the pod of demo-%d is created"
	podStarted          label = "the pod of demo-%d starts"
	podScaledDown       label = "the pod of demo-%d is surplus"
	podRemoved          label = "the pod of demo-%d is gone"
	pvcRemoved          label = "the claim of demo-%d is gone"
	endpointRemoved     label = "no client is sent to demo-%d any more"
	volumeExpanded      label = "the volume of demo-%d has grown"
	removalNoticed      label = "demo-%d learns that it was removed"
	memberPublished     label = "demo-%d publishes itself"
	logReplicated       label = "demo-%d catches up"
	leaderElected       label = "demo-%d is elected"
	defragFinished      label = "demo-%d is defragmented"
	secretPropagated    label = "its node brings demo-%d the Secret"
	clusterFormed       label = "the members of grant %d find each other"
	falseReportsEnded   label = "demo-%d says again what is so"
	replacedAsAdvised   label = "demo-%d is declared lost, as the condition says"
	pvcDeletedAsAdvised label = "the claim of demo-%d is deleted, as the condition says"
	gracePeriodEnded    label = "the grace period of demo-%d ends"
	nodeUncordoned      label = "the node of demo-%d is uncordoned"
	dayPassed           label = "a day passes"
	startedBesideQuorum label = "demo-%d finds that a quorum of its peers has all writes"
	gateFollowed        label = "demo-%d finds that its peers serve"
	storeAnswered       label = "the store answers"
	migrationDeclared   label = "the migration is declared, as the condition says"
	recoveryRequested   label = "a recovery from a survivor is requested, as the condition says"
)

// Optional events, which use no fault and may never occur.
const (
	podGarbageCollected   label = "the orphaned pod of demo-%d is collected"
	writeAcknowledged     label = "a write is acknowledged by %s only"
	delayedRequestArrived label = "the late message arrives: %s"
	writesArchived        label = "the store gets the writes"
)

// Faults.
const (
	memberCrashed               label = "demo-%d crashes"
	podDeleted                  label = "somebody deletes the pod of demo-%d"
	podForceDeleted             label = "somebody deletes the pod of demo-%d by force, and its process still writes"
	nodeDrained                 label = "the node with the local volume of demo-%d is drained"
	nodeDeleted                 label = "the node of demo-%d is deleted"
	nodeReplaced                label = "the node of demo-%d is deleted, and its volume is not of that node"
	volumeEmptied               label = "demo-%d loses its data"
	volumeCorrupted             label = "the log of demo-%d is corrupt"
	peerVolumeBound             label = "the claim of demo-%d gets the volume of another pod"
	foreignVolumeBound          label = "the claim of demo-%d gets a volume of another cluster"
	corruptAlarmRaised          label = "a CORRUPT alarm names demo-%d"
	falseReportsStarted         label = "demo-%d names a healthy member corrupt"
	connectionLost              label = "the operator does not reach demo-%d any more"
	pvcDeleted                  label = "somebody deletes the claim of demo-%d"
	allPVCsDeleted              label = "somebody deletes all claims"
	byteFlipped                 label = "a byte flips in a value of demo-%d"
	statefulSetDeleted          label = "somebody deletes the StatefulSet"
	statefulSetScaled           label = "somebody scales the StatefulSet to 1"
	annotationsRemoved          label = "somebody takes the annotations off all claims but the first"
	apiServerRestored           label = "the API server is restored from its backup"
	overrideForgotten           label = "the operator forgets that its apply has no effect"
	cacheStalled                label = "the operator goes on seeing demo-%d as it is now"
	crashedBeforeAction         label = "the operator fails before %s"
	crashedDuringAction         label = "the operator dies after a part of %s"
	requestDelayed              label = "the operator dies with a message on its way: %s"
	crashedDuringJoin           label = "demo-%d crashes while it joins"
	crashedDuringBootstrap      label = "demo-%d crashes before it holds a vote"
	pvcAndVolumeLost            label = "demo-%d loses its claim and its volume"
	logCorrupted                label = "the log of demo-%d is corrupt, and its database is whole"
	writeMissed                 label = "demo-%d was away while the others acknowledged a write"
	reappliedKeepingPods        label = "the EtcdCluster is deleted without its pods, and applied again"
	deliveredToOne              label = "the operator dies having reached demo-%d only: %s"
	deliveredToAllButOne        label = "the operator dies having reached all but demo-%d: %s"
	partitionStarted            label = "demo-%d reaches only others that are apart"
	powerLost                   label = "the node of demo-%d is off"
	entryAppendedLocally        label = "demo-%d alone writes another entry down"
	memberDeclaredLost          label = "spec.lostMembers names demo-%d"
	restoreDeleted              label = "the EtcdRestore is deleted"
	restoreRequested            label = "an EtcdRestore from a backup is applied"
	statusLost                  label = "the EtcdCluster loses its status"
	clusterReapplied            label = "the EtcdCluster is deleted, and applied again"
	reappliedWithoutAnnotations label = "the EtcdCluster is deleted, all PVCs lose their annotations, and it is applied again"
	retentionExpired            label = "the time of the volumes that are kept is over"
	membersStopped              label = "the power fails for %s"
	volumesCopied               label = "the snapshot comes back as other volumes for %s"
	volumesReverted             label = "the snapshot comes back in place for %s"
	originalsReturned           label = "the original volumes come back for %s"
	volumesMigrated             label = "the cluster hibernates, and wakes on declared copies for %s"
	migratedUndeclared          label = "the cluster hibernates, and wakes on undeclared copies for %s"
	snapshotDeclared            label = "the cluster hibernates, and wakes on the snapshot, which is declared as migrated, for %s"
	startTimedOut               label = "demo-%d starts etcd without the operator"
	gateTimedOut                label = "demo-%d does not wait for the check any longer"
	operatorRestarted           label = "the operator restarts"
)

// labelsWithMembers have a bit mask of ordinals as their argument.
var labelsWithMembers = []label{
	writeAcknowledged, membersStopped, volumesCopied, volumesReverted, originalsReturned, volumesMigrated, migratedUndeclared, snapshotDeclared,
}

// Changes that a user makes.
const (
	replicasChanged      label = "spec.replicas = %d"
	hibernationRequested label = "spec.hibernated = true"
	wakeUpRequested      label = "spec.hibernated = false"
	pauseRequested       label = "spec.paused = true"
	resumeRequested      label = "spec.paused = false"
	storageClassChanged  label = "spec.storage.storageClassName = class %d"
	storageSizeChanged   label = "spec.storage.size = %d"
	configChanged        label = "spec.etcd is revision %d"
	replacementRequested label = "a person declares demo-%d lost"
	databaseFragmented   label = "half of the database of demo-%d becomes free"
	rotationRequested    label = "the authorities are to be replaced"
	snapshotTaken        label = "a snapshot of all volumes is taken"
)

// Steps of the operator.
const (
	operatorDecided label = "the operator looks"
	operatorActed   label = "the operator acts"
)
