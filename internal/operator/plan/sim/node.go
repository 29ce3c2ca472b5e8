package sim

// node is the state of one StatefulSet ordinal: its pod, process, PVC and volume, and the member list entry with its
// peer URL. It is not a Kubernetes Node.
type node struct {
	pod     podState
	podUID  uint8
	clients clientState
	// nodeDeleted is true if the pod's Kubernetes Node was deleted.
	nodeDeleted bool
	// crashed is true from a container crash until the automatic restart.
	crashed bool
	// config is the configuration revision that the pod was created with.
	config uint8
	// corruptStarts counts the consecutive starts that found the data corrupt, up to two.
	corruptStarts uint8
	// staleWriter is true if the process of a force-deleted pod still writes, so that the data appears corrupt to the
	// next start.
	staleWriter bool
	// dbProgress is the logState of the database plus one, for a member whose log is corrupt. Zero means that the
	// database is unreadable.
	dbProgress logState
	// markedUnique is true if the PVC is annotated as having writes that no other member has.
	markedUnique bool
	// network is the connectivity of the pod's Kubernetes Node.
	network networkState
	// halted is true if the operator has stopped etcd, isSurvivor if the member was forced to form a new cluster, and
	// declaredLost if spec.lostMembers names it.
	halted, isSurvivor, declaredLost bool
	// marks are the in-place restores that have marked the volume. superseded is true if the agent found one at its start.
	marks      restoreSet
	superseded bool
	// gate keeps clients out after a cold start.
	gate gate
	// joined is true once the process has connected to its cluster.
	joined bool
	// unreachable is true if the operator cannot reach the member although its peers can.
	unreachable bool
	// etcdBlocked is true if the agent responds but does not run etcd, for a reason that a story sets.
	etcdBlocked bool

	pvc           pvcState
	pvcUID        uint8
	markedMember  uint8 // the member in the PVC's annotations
	markedCluster uint8 // the cluster in the PVC's annotations, as a bootstrap token
	class         uint8
	size          uint8
	expanding     bool
	// pv distinguishes the PersistentVolume from the one that it is a copy of. data is zero unless cold starts are modeled.
	pv   uint8
	data volumeData
	// migrated is what the status has accepted. writesAtStop is data.writes plus one when etcd last did not run, or zero.
	migrated     migratedVolume
	writesAtStop uint8
	// volumeLost is true if the volume was local to a deleted Node.
	volumeLost bool
	// cordon is the state of the Node to which the volume is local.
	cordon cordonState
	// backedUpMember is markedMember in the API server's backup. Zero means that the backup does not contain this PVC.
	backedUpMember uint8

	volume        uint8
	contents      volumeContents
	authorizedID  uint8       // the member that the volume was authorized as
	token         uint8       // the bootstrap token of that member's cluster
	initialMember bool        // the volume was authorized by the bootstrap, not as a learner
	confirmed     bool        // the agent has received ConfirmFormed, or joined a formed cluster
	singleMember  bool        // the volume was authorized for a cluster of one member
	owner         volumeOwner // whether the volume belongs to this pod, a peer or another cluster
	markedForeign bool        // the PVC was annotated as foreign when its member was removed
	removed       bool        // the member has learned of its removal
	log           logState
	// snapshotUnapplied is true if the member received a snapshot from the leader. etcd reports it as applied only
	// after the next entry.
	snapshotUnapplied bool
	// fragmented is true if half of the database is free space. defragmenting is true while that space is reclaimed.
	fragmented, defragmenting bool
	// hasWrongKeys is true if the keys are corrupt and etcd has not noticed. hashes are the stored comparison results.
	hasWrongKeys bool
	hashes       [comparisonSlots]hashResult
	// mountedStage is the CA rotation stage of the mounted Secret. loadedStage is the stage that etcd read when it started.
	mountedStage, loadedStage uint8

	id      uint8 // the member in the member list, or zero
	learner bool
	started bool
	idUsed  bool // a volume has been authorized with this ID at some time
}

type podState uint8

const (
	podAbsent podState = iota
	podPending
	podRunning
	podTerminating
)

type pvcState uint8

const (
	pvcAbsent pvcState = iota
	pvcBound
	pvcDeleting
)

type volumeContents uint8

const (
	dataNone      volumeContents = iota
	dataUnstarted                // etcd was killed before it stored a vote
	dataIntact
	dataCorrupt  // etcd does not start on this data
	dataDiverged // etcd runs, but its data differs from its peers', which raises a CORRUPT alarm
)

type volumeOwner uint8

const (
	ownerSelf volumeOwner = iota
	ownerPeer
	ownerOtherCluster
)

type clientState uint8

const (
	clientsServed clientState = iota
	clientsLeaving
	clientsConnected // no new clients arrive, but existing connections stay open
	clientsGone
)

// logState describes how many of the acknowledged writes a member's log contains.
type logState uint8

const (
	logFarBehind logState = iota // too few for etcd to promote a learner
	logBehind                    // an acknowledged write is missing
	logCurrent                   // all acknowledged writes
)

// isVoter reports whether the member list has a voter at this ordinal.
func (n *node) isVoter() bool { return n.id != 0 && !n.learner }

// hasData reports whether the volume has member data on which etcd can start.
func (n *node) hasData() bool { return n.contents == dataIntact || n.contents == dataDiverged }

// isAgentUp reports whether the agent runs on a connected Node.
func (n *node) isAgentUp() bool {
	return n.pod == podRunning && !n.crashed && !n.nodeDeleted && n.network == nodeConnected
}

// isAgentReachable reports whether the operator receives the agent's reports.
func (n *node) isAgentReachable() bool { return n.isAgentUp() && !n.unreachable }

// isStartRefused reports whether the agent refuses to start etcd because of its volume or its configuration.
func (n *node) isStartRefused() bool {
	return n.isAgentUp() && (n.etcdBlocked || n.corruptStarts > 0 || n.owner != ownerSelf || n.config == badConfig && n.hasData())
}

// startAgent models the volume check that the agent runs when it starts.
func (n *node) startAgent() {
	if n.contents == dataCorrupt || n.staleWriter {
		n.corruptStarts = min(n.corruptStarts+1, 2)
	} else {
		n.corruptStarts = 0
	}
	n.staleWriter, n.superseded = false, n.marks != 0
}

// isUp reports whether the listed member runs and is connected to its peers.
func (n *node) isUp() bool {
	isListed := n.id != 0 && n.authorizedID == n.id && !n.removed
	isKeptFromStarting := n.isStartRefused() || n.halted || n.isHeld() || n.gate.isStartPending
	return n.isAgentUp() && n.hasData() && isListed && !isKeptFromStarting
}

// isHeld reports whether the volume's provenance keeps etcd from running.
func (n *node) isHeld() bool { return n.superseded || n.data.provenance.holds }

// canRun reports whether the listed member still has the data that it needs to run.
func (n *node) canRun() bool {
	hasVolume := n.pvc == pvcBound && !n.volumeLost || n.pod == podRunning && !n.nodeDeleted
	return hasVolume && n.id != 0 && n.contents == dataIntact && n.authorizedID == n.id && !n.removed
}
