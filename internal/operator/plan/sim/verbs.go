package sim

// verb is the line of a step in a story. %d stands for its ordinal or number, %s for the operator's order.
type verb string

// What comes by itself.
const (
	catchesUp        verb = "the operator's cache catches up"
	comesBack        verb = "demo-%d comes back"
	isReached        verb = "demo-%d is reached again"
	getsPod          verb = "the pod of demo-%d is created"
	starts           verb = "the pod of demo-%d starts"
	isStopped        verb = "the pod of demo-%d is surplus"
	podGoes          verb = "the pod of demo-%d is gone"
	claimGoes        verb = "the claim of demo-%d is gone"
	clientsGo        verb = "no client is sent to demo-%d any more"
	grows            verb = "the volume of demo-%d has grown"
	learnsRemoval    verb = "demo-%d learns that it was removed"
	publishes        verb = "demo-%d publishes itself"
	replicates       verb = "demo-%d catches up"
	isElected        verb = "demo-%d is elected"
	isCopied         verb = "demo-%d is defragmented"
	getsCertificates verb = "its node brings demo-%d the Secret"
	forms            verb = "the members of grant %d find each other"
	isHonest         verb = "demo-%d says again what is so"
	isDeclared       verb = "demo-%d is declared lost, as the condition says"
	isGivenBack      verb = "the claim of demo-%d is deleted, as the condition says"
	dayPasses        verb = "a day passes"
)

// What may happen, and need not.
const (
	podIsCollected verb = "the orphaned pod of demo-%d is collected"
	writes         verb = "a write is acknowledged by %s only"
	arrives        verb = "the late message arrives: %s"
)

// Faults.
const (
	crashes               verb = "demo-%d crashes"
	podDeleted            verb = "somebody deletes the pod of demo-%d"
	podForced             verb = "somebody deletes the pod of demo-%d by force, and its process still writes"
	nodeDeleted           verb = "the node of demo-%d is deleted"
	nodeReplaced          verb = "the node of demo-%d is deleted, and its volume is not of that node"
	volumeEmptied         verb = "demo-%d loses its data"
	volumeCorrupted       verb = "the log of demo-%d is corrupt"
	volumeOfPeer          verb = "the claim of demo-%d gets the volume of another pod"
	volumeOfOthers        verb = "the claim of demo-%d gets a volume of another cluster"
	dataDiverges          verb = "a CORRUPT alarm names demo-%d"
	saysWrong             verb = "demo-%d names a healthy member corrupt"
	unreached             verb = "the operator does not reach demo-%d any more"
	claimDeleted          verb = "somebody deletes the claim of demo-%d"
	claimsDeleted         verb = "somebody deletes all claims"
	byteFlips             verb = "a byte flips in a value of demo-%d"
	setDeleted            verb = "somebody deletes the StatefulSet"
	setScaled             verb = "somebody scales the StatefulSet to 1"
	unmarked              verb = "somebody takes the annotations off all claims but the first"
	rewound               verb = "the API server is restored from its backup"
	freezes               verb = "the operator goes on seeing demo-%d as it is now"
	fails                 verb = "the operator fails before %s"
	dies                  verb = "the operator dies after a part of %s"
	hangs                 verb = "the operator dies with a message on its way: %s"
	isCutShort            verb = "demo-%d crashes while it joins"
	isCutShortAtBootstrap verb = "demo-%d crashes before it holds a vote"
	losesAll              verb = "demo-%d loses its claim and its volume"
	losesLog              verb = "the log of demo-%d is corrupt, and its database is whole"
	wasAway               verb = "demo-%d was away while the others acknowledged a write"
	reapplied             verb = "the EtcdCluster is deleted without its pods, and applied again"
	reachesOne            verb = "the operator dies having reached demo-%d only: %s"
	missesOne             verb = "the operator dies having reached all but demo-%d: %s"
	goesApart             verb = "demo-%d reaches only others that are apart"
	goesOff               verb = "the node of demo-%d is off"
	writesAlone           verb = "demo-%d alone writes another entry down"
	named                 verb = "spec.lostMembers names demo-%d"
	withdrawn             verb = "the EtcdRestore is deleted"
	asks                  verb = "an EtcdRestore from a backup is applied"
	appliedAgain          verb = "the EtcdCluster is deleted, and applied again"
	stripped              verb = "the EtcdCluster is deleted, all PVCs lose their annotations, and it is applied again"
	timePasses            verb = "the time of the volumes that are kept is over"
)

// What a user does to the spec.
const (
	scales        verb = "spec.replicas = %d"
	hibernates    verb = "spec.hibernated = true"
	wakes         verb = "spec.hibernated = false"
	pauses        verb = "spec.paused = true"
	resumes       verb = "spec.paused = false"
	changesClass  verb = "spec.storage.storageClassName = class %d"
	growsSpec     verb = "spec.storage.size = %d"
	changesConfig verb = "spec.etcd is revision %d"
	replaces      verb = "a person declares demo-%d lost"
	bloats        verb = "half of the database of demo-%d becomes free"
	rotates       verb = "the authorities are to be replaced"
)

// What the operator does.
const (
	decides verb = "the operator looks"
	acts    verb = "the operator acts"
)
