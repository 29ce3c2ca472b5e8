package sim

import "github.com/quorate/quorate/internal/lib/etcd"

// maxPods is the number of ordinals in the model: five members and one surge member.
const maxPods = 6

// State is one state of the model. It contains all inputs of the planner's decisions and all their effects. Member
// IDs, volumes, PVCs and pods are numbered separately for each ordinal, and a number is in use only while a field
// refers to it. Zero means none.
type State struct {
	coreState
	// restore holds an inPlaceRestore value if backups are restored, and is nil otherwise.
	restore any
	// options are the same in all states of an exploration, so they are not hashed.
	options *Options
}

// coreState is the part of a State that all scopes use. It has no pointer fields, so it can be hashed in place.
type coreState struct {
	faultsLeft  int8 // the remaining budget of faults
	changesLeft int8 // the remaining budget of spec changes
	// validatedConfig is the configuration revision that passed validation, plus one. Zero means none.
	validatedConfig  uint8
	comparisonDue    bool // the last key comparison is a day old
	backedUpReplicas int8 // the replica count in the API server's backup, or zero without a backup
	rotation         caRotation
	nodes            [maxPods]node
	leader           int8 // an ordinal, or noOrdinal
	// alarm is the member that a CORRUPT alarm names.
	alarm memberRef
	// faultyAgent is the ordinal of the agent that sends false reports, plus one. Zero means none.
	faultyAgent int8
	sts         statefulSet
	spec        spec
	bootstrap   bootstrap
	recovery    survivorRecovery
	history     history
	move        move
	cold        coldStart
	scope       scope
	// joining is the record's entry for the last authorized learner.
	joining    joinRecord
	pending    operation // decided by the operator and not yet complete
	delayed    operation // sent by an operator that crashed; it can arrive at any time
	staleCache cachedNode
	// overrideKnown is true while the operator remembers that its apply had no effect.
	overrideKnown bool
	// outagesPersist is true if crashed and unreachable members do not recover.
	outagesPersist bool
	// durabilityWaived is true once faults alone have exceeded the cluster's fault tolerance. From then on, electing a
	// leader that lacks acknowledged writes is not a violation.
	durabilityWaived bool
	violation        Violation
}

// noOrdinal stands for no member, as when there is no leader.
const noOrdinal = -1

type statefulSet struct {
	absent   bool
	replicas int8
	class    uint8
	size     uint8
	config   uint8
}

type spec struct {
	replicas   int8
	hibernated bool
	paused     bool
	class      uint8 // zero accepts any StorageClass
	size       uint8
	config     uint8
	replace    memberRef
}

// The members' configuration has three revisions. Revisions 0 and 1 are valid. etcd does not start with badConfig.
const (
	badConfig   = 2
	configCount = 3
)

// memberRef identifies a member by its ordinal and number.
type memberRef struct {
	ordinal int8
	id      uint8
}

// memberAt returns the member list's entry at ordinal i. Its id is zero if there is none.
func (s *State) memberAt(i int) memberRef { return memberRef{int8(i), s.nodes[i].id} }

type joinRecord struct {
	memberRef
	volume uint8
}

// cachedNode is an earlier state of one ordinal, which the operator sees instead of the current state. The field
// ordinal counts from 1, and zero means that the cache is up to date.
type cachedNode struct {
	ordinal int8
	leader  bool
	node    node
}

// New returns a healthy, quiescent cluster of n members.
func New(n int) State {
	s := State{options: &Options{Members: n}}
	s.bootstrap, s.sts, s.spec = completedBootstrap, statefulSet{replicas: int8(n), class: 1, size: 1}, spec{replicas: int8(n), size: 1}
	s.history = history{hours: 1, latest: 1, recorded: 1}
	for i := range n {
		s.nodes[i] = node{
			pod: podRunning, podUID: 1, pvc: pvcBound, pvcUID: 1, markedMember: 1, markedCluster: 1, class: 1, size: 1,
			volume: 1, contents: dataIntact, authorizedID: 1, token: 1, confirmed: true, log: logCurrent,
			id: 1, started: true, idUsed: true, joined: true, singleMember: n == 1,
		}
	}
	return s
}

// countNodes counts the ordinals that match.
func (s *State) countNodes(match func(*node) bool) (count int) {
	for i := range s.nodes {
		if match(&s.nodes[i]) {
			count++
		}
	}
	return count
}

// anyNode reports whether any ordinal matches.
func (s *State) anyNode(match func(*node) bool) bool { return s.replicasToCover(match) > 0 }

// countVoters counts the voters that match.
func (s *State) countVoters(match func(int, *node) bool) (count int) {
	for i := range s.nodes {
		if n := &s.nodes[i]; n.isVoter() && match(i, n) {
			count++
		}
	}
	return count
}

// clusterSize returns the number of voters.
func (s *State) clusterSize() int { return s.countNodes((*node).isVoter) }

// countUpVoters counts the voters that are running and connected.
func (s *State) countUpVoters() int {
	return s.countVoters(func(_ int, n *node) bool { return n.isUp() })
}

// hasQuorum reports whether the running voters are a quorum.
func (s *State) hasQuorum() bool { return etcd.HasQuorum(s.countUpVoters(), s.clusterSize()) }

// hasLeader reports whether there is a leader with a quorum.
func (s *State) hasLeader() bool { return s.leader != noOrdinal }

// hasLearner reports whether the member list contains a learner.
func (s *State) hasLearner() bool {
	return s.anyNode(func(n *node) bool { return n.id != 0 && n.learner })
}

// canReachQuorum reports whether the operator can read a linearizable member list.
func (s *State) canReachQuorum() bool {
	return s.hasLeader() && s.countVoters(func(_ int, n *node) bool { return n.isUp() && !n.unreachable }) > 0
}

// isDurable reports whether at least one voter has all acknowledged writes, and no voter that lacks one can be elected.
func (s *State) isDurable() bool {
	upToDate := s.countVoters(func(_ int, n *node) bool { return n.canRun() && n.log == logCurrent })
	lagging := s.countVoters(func(_ int, n *node) bool { return n.canRun() && n.log != logCurrent })
	return upToDate > 0 && !etcd.HasQuorum(lagging, s.clusterSize())
}

// isRecoverable reports whether the voters that can still run are a quorum.
func (s *State) isRecoverable() bool {
	return etcd.HasQuorum(s.countVoters(func(_ int, n *node) bool { return n.canRun() }), s.clusterSize())
}

// replicasToCover returns the highest matching ordinal plus one, or zero if none matches.
func (s *State) replicasToCover(match func(*node) bool) int {
	for i := maxPods - 1; i >= 0; i-- {
		if match(&s.nodes[i]) {
			return i + 1
		}
	}
	return 0
}
