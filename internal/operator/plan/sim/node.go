package sim

// node is one ordinal: its pod, its process, its claim, its volume, and the
// entry of the member list with its peer URL.
type node struct {
	pod     podState
	podUID  uint8
	clients clients
	// nodeGone: the Kubernetes node of the pod was deleted.
	nodeGone bool
	// down: the container has crashed and comes back by itself.
	down bool
	// config is the revision of the spec that the pod was made from.
	config uint8
	// found is how many starts, at most two, have found the data corrupt. written: the
	// process of a pod that was deleted by force still writes, and misleads the next start.
	found   uint8
	written bool
	// whole is one more than how far the database goes of a member whose log is corrupt; zero:
	// nothing of it can be read.
	whole logState
	// noted: its claim says that nobody else has what is on it.
	noted bool
	// reaches is whom the pod's node reaches.
	reaches reach
	// halted: the operator has stopped etcd. survived: it became the cluster. named: a person says
	// that it is lost.
	halted, survived, named bool
	// joined: the process has found its cluster.
	joined bool
	// hidden: the operator does not reach it, while its peers do.
	hidden bool
	// blocked: the agent answers and etcd does not run, for a reason that a story tells.
	blocked bool

	claim    claimState
	claimUID uint8
	mark     uint8 // the member that the claim is annotated with
	marked   uint8 // and its cluster
	class    uint8
	size     uint8
	growing  bool
	// stranded: the volume was on a node that is gone.
	stranded bool
	// saved is the mark of this claim in the API server's backup; zero: it is not in there.
	saved uint8

	volume        uint8
	data          contents
	authorized    uint8 // the member that the volume was authorized as
	token         uint8 // and its cluster, by the token of its bootstrap
	founder       bool  // under that token, and not as a learner
	told          bool  // that its cluster is formed
	alone         bool  // and that is a cluster of one
	foreign       owner // whose it is, if another pod's
	markedForeign bool  // that was noted on the claim as its member was removed
	removed       bool  // the cluster has told it so
	log           logState
	// unapplied: its database came from the leader, and etcd says that it has applied
	// it with the next entry.
	unapplied bool
	// bloated: half of the database is free. copying: it is being defragmented.
	bloated, copying bool
	// odd: its keys are wrong, and etcd does not know. hashes are the comparisons that it remembers.
	odd    bool
	hashes [comparisons]hash
	// disk is the stage of the Secret that the node has brought, loaded that which
	// etcd has read as it started.
	disk, loaded uint8

	id           uint8 // the entry of the member list; zero: none
	learner      bool
	started      bool
	bootstrapped bool // some volume was ever authorized as this ID
}

type podState uint8

const (
	absent podState = iota
	pending
	running
	terminating
)

type claimState uint8

const (
	noClaim claimState = iota
	bound
	deleting
)

type contents uint8

const (
	empty     contents = iota
	unstarted          // etcd was killed before it held a vote
	data
	corrupt  // etcd does not start on it
	diverged // etcd runs, and its peers see other data: a CORRUPT alarm
)

type owner uint8

const (
	own owner = iota
	ofPeer
	ofOtherCluster
)

type clients uint8

const (
	served clients = iota
	leaving
	connected // none comes, those that are there stay
	gone
)

// logState is how much of what was acknowledged a member's log holds.
type logState uint8

const (
	far     logState = iota // less than etcd promotes
	behind                  // an acknowledged write is missing
	current                 // all
)

// voter reports whether the member list counts an ordinal towards quorum.
func (n *node) voter() bool { return n.id != 0 && !n.learner }

// holds reports whether the volume holds the data of some member.
func (n *node) holds() bool { return n.data == data || n.data == diverged }

// alive reports whether an agent runs in the pod.
func (n *node) alive() bool {
	return n.pod == running && !n.down && !n.nodeGone && n.reaches == everybody
}

// says reports whether the operator hears the agent.
func (n *node) says() bool { return n.alive() && !n.hidden }

// refuses reports whether the agent in the pod does not start etcd on what it finds,
// or with what it is told.
func (n *node) refuses() bool {
	return n.alive() && (n.blocked || n.found > 0 || n.foreign != own || n.config == badConfig && n.holds())
}

// start is a process that looks at its volume.
func (n *node) start() {
	if n.data == corrupt || n.written {
		n.found = min(n.found+1, 2)
	} else {
		n.found = 0
	}
	n.written = false
}

// up reports whether the listed member runs and is connected to its peers.
func (n *node) up() bool {
	return n.alive() && n.id != 0 && n.holds() && n.authorized == n.id && !n.removed && !n.refuses() && !n.halted
}

// able reports whether the listed member can ever run again on what there is.
func (n *node) able() bool {
	there := n.claim == bound && !n.stranded || n.pod == running && !n.nodeGone
	return there && n.id != 0 && n.data == data && n.authorized == n.id && !n.removed
}
