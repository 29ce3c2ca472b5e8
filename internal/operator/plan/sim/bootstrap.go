package sim

import (
	"cmp"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// bootstrap is the recorded and the true state of the cluster's bootstrap. A grant is one bootstrap attempt: a token
// and the volumes that may use it. Grants are numbered in order of creation. The number is the token, and also
// identifies the cluster that forms under it.
type bootstrap struct {
	grantCount uint8
	// activeToken is the grant whose members have formed a quorum. The member list belongs to that cluster.
	activeToken uint8
	// hasWrites is true once the cluster has acknowledged a write.
	hasWrites bool
	// recordedCluster is the token of the cluster in the record. everRecorded is a bit mask of all tokens that were
	// ever recorded.
	recordedCluster, everRecorded uint8
	// token and volumes are the grant in the record. failed is true if that grant has failed.
	token   uint8
	volumes [maxPods]uint8
	failed  bool
}

// completedBootstrap is the state of a bootstrap for which no volume is waiting any more.
var completedBootstrap = bootstrap{grantCount: 1, activeToken: 1, hasWrites: true, recordedCluster: 1, everRecorded: 1 << 1}

// resetToUnformed turns the state into a newly created cluster whose pods run on empty volumes.
func (s *State) resetToUnformed() {
	s.bootstrap, s.history = bootstrap{}, history{hours: 1} // An earlier cluster has served, and is lost.
	if s.options.Move {
		s.move.step = moveApplied
	}
	for i := range s.nodes {
		if n := &s.nodes[i]; n.pod == podRunning {
			*n = node{pod: podRunning, podUID: 1, pvc: pvcBound, pvcUID: 1, class: 1, size: 1, volume: 1}
		}
	}
}

// isRunningIn reports whether etcd runs as a member of the cluster with the given token.
func (n *node) isRunningIn(token uint8) bool {
	return n.token == token && n.isAgentUp() && n.contents == dataIntact && !n.isStartRefused() && !n.halted
}

// formCluster lets the members of a grant form their first quorum, and reports whether they can. From then on the
// member list belongs to their cluster.
func (s *State) formCluster(token uint8) bool {
	count := s.countNodes(func(n *node) bool { return n.isRunningIn(token) })
	if token == s.bootstrap.activeToken || !etcd.HasQuorum(count, int(s.spec.replicas)) {
		return false
	}
	s.recordViolationIf(s.hasEvidenceOfOtherCluster(token), "a second cluster has a quorum beside one that was recorded, or served")
	s.bootstrap.activeToken, s.bootstrap.hasWrites, s.leader = token, false, noOrdinal
	for i := range s.nodes {
		n := &s.nodes[i]
		n.id, n.learner, n.started, n.idUsed = 0, false, false, false
		switch {
		case i >= int(s.spec.replicas):
		case n.token == token:
			n.id, n.started, n.idUsed = n.authorizedID, n.isRunningIn(token), true
		default:
			n.id = freshID
		}
		if n.started && s.leader == noOrdinal {
			s.leader = int8(i)
		}
	}
	return true
}

// hasEvidenceOfOtherCluster reports whether the record, a PVC or a volume shows that a cluster with another token was
// recorded or has served clients.
func (s *State) hasEvidenceOfOtherCluster(token uint8) bool {
	if s.bootstrap.recordedCluster != 0 && s.bootstrap.recordedCluster != token {
		return true
	}
	return s.anyNode(func(n *node) bool {
		return n.markedCluster != 0 && n.markedCluster != token || n.confirmed && n.token != token
	})
}

// recordBootstrap writes a bootstrap operation to the record atomically. Like package act, it checks the PVCs first.
// The agents' state may have changed since the operator queried them.
func (s *State) recordBootstrap(o operation) {
	b := &s.bootstrap
	hasMarkedPVC := s.anyNode(func(n *node) bool { return n.markedCluster != 0 })
	if (o.kind == opBeginBootstrap || o.kind == opFailBootstrap) && (b.recordedCluster != 0 || hasMarkedPVC) {
		return
	}
	switch o.kind {
	case opBeginBootstrap:
		b.grantCount++
		if s.history.forks[b.grantCount] = o.fork; o.fork.hasFence {
			s.move.fenced |= 1 << b.grantCount
		}
		b.token, b.volumes, b.failed = b.grantCount, o.volumes, false
	case opResumeBootstrap, opFailBootstrap:
		b.token, b.volumes, b.failed = o.token, o.volumes, o.kind == opFailBootstrap
	case opForgetBootstrap:
		b.clearGrant()
	case opRecordFormed:
		b.recordedCluster, s.history.recorded = o.token, cmp.Or(o.config, s.history.recorded)
		b.everRecorded |= 1 << o.token
	}
}

// callAgent delivers one request to the agent of ordinal i.
func (s *State) callAgent(o operation, i int) {
	switch n := &s.nodes[i]; o.kind {
	case opAuthorizeVolumes:
		s.authorizeVolume(o, i)
	case opConfirmFormed:
		s.confirmFormed(o, n)
	case opHaltEtcd:
		s.haltEtcd(o, n)
	case opRecordSupersession, opLiftSupersession:
		n.writeMarks(o.marks[i])
	default:
		s.discardBootstrap(o, n)
	}
}

// authorizeVolume models the agent, which accepts a grant for its volume unless the volume already belongs to another
// cluster.
func (s *State) authorizeVolume(o operation, i int) {
	n := &s.nodes[i]
	if n.volume != o.volumes[i] || n.hasData() || n.confirmed || n.token != 0 && n.token != o.token {
		return
	}
	if n.token == 0 {
		n.authorizedID, n.log = freshID, logCurrent
		if s.bootstrap.activeToken == o.token && n.id != 0 && !n.learner { // The cluster has formed without this member.
			n.authorizedID, n.idUsed = n.id, true
			if s.bootstrap.hasWrites {
				n.log = logFarBehind
			}
		}
	}
	n.token, n.initialMember, n.contents = o.token, true, dataIntact
	n.singleMember = s.scope == scopeStory && o.volumes[1] == 0 // Explorations get a single-member cluster from New(1) instead.
}

// confirmFormed notifies an agent that its cluster is formed. From then on the member serves clients.
func (s *State) confirmFormed(o operation, n *node) {
	if n.token == o.token && n.contents != dataNone && n.contents != dataUnstarted {
		n.confirmed = true
		s.recordViolationIf(s.bootstrap.everRecorded&(1<<n.token) == 0, "clients are served by a cluster that was not recorded")
	}
}

// discardBootstrap wipes the data of a failed bootstrap from a volume. The agent rejects the request if the volume has
// served clients, but sending such a request is already a violation.
func (s *State) discardBootstrap(o operation, n *node) {
	if n.token != o.token {
		return
	}
	hasClientWrite := s.bootstrap.hasWrites && n.token == s.bootstrap.activeToken && n.log != logFarBehind
	s.recordViolationIf(n.confirmed, "a volume of a formed cluster is told to wipe itself")
	s.recordViolationIf(hasClientWrite, "a volume with a client's write is told to wipe itself")
	if !n.confirmed && !hasClientWrite {
		n.wipeVolume()
	}
}

func (n *node) wipeVolume() {
	n.data, n.writesAtStop = volumeData{}, 0
	n.contents, n.authorizedID, n.token, n.initialMember, n.confirmed = dataNone, 0, 0, false, false
	n.marks, n.superseded = 0, false
	n.halted, n.isSurvivor, n.hasWrongKeys, n.hashes = false, false, false, [comparisonSlots]hashResult{}
	n.singleMember, n.removed, n.log, n.snapshotUnapplied, n.owner, n.dbProgress = false, false, logFarBehind, false, ownerSelf, 0
}

// clearRecord models the loss of the record.
func (b *bootstrap) clearRecord() {
	b.recordedCluster = 0
	b.clearGrant()
}

func (b *bootstrap) clearGrant() { b.token, b.volumes, b.failed = 0, [maxPods]uint8{}, false }

// observeGrant returns the recorded grant in the planner's form, or nil if there is none.
func (b *bootstrap) observeGrant() *state.Bootstrap {
	if b.token == 0 {
		return nil
	}
	bootstrap := &state.Bootstrap{Token: tokens[b.token], Discarding: b.failed}
	for i, v := range b.volumes {
		if v != 0 {
			bootstrap.Members = append(bootstrap.Members, state.BootstrapMember{Name: memberNames[i], VolumeID: volumeIDs[i][v]})
		}
	}
	return bootstrap
}

// abstractLeadership merges states that differ only in the current and earlier leaders, which do not matter in a
// coarse scope. The leader is kept while a PVC is being deleted, because the member on that PVC must transfer leadership.
func (s *State) abstractLeadership() {
	hasLeader := s.hasLeader()
	if !s.anyNode(func(n *node) bool { return n.pvc == pvcDeleting }) {
		s.leader = noOrdinal
	}
	for i := range s.nodes {
		n := &s.nodes[i]
		n.joined = hasLeader && n.isUp() && n.started
		if n.joined && s.leader == noOrdinal {
			s.leader = int8(i)
		}
		if n.log == logFarBehind && n.hasData() {
			n.log = logBehind
		}
	}
}

// normalizeBootstrap clears a grant for which no volume is waiting, because no rule reads it any more.
func (s *State) normalizeBootstrap() {
	b := &s.bootstrap
	if s.scope == scopeStory || b.recordedCluster == 0 || b.recordedCluster != b.activeToken ||
		s.anyNode(func(n *node) bool { return n.id != 0 && !n.started || n.token != 0 && !n.confirmed }) {
		return
	}
	b.clearGrant()
	for i := range s.nodes {
		s.nodes[i].initialMember = false
	}
}

// withBootstrapArgs returns o with the arguments of a bootstrap action. Requests to agents use the current record,
// because package act checks the record's resourceVersion.
func (s *State) withBootstrapArgs(o operation, a action.Action) operation {
	setGrant := func(token string, members []state.BootstrapMember) {
		o.token = tokenNumber(token)
		for _, m := range members {
			o.volumes[ordinalOf(m.Name)] = volumeNumber(m.VolumeID)
		}
	}
	switch a := a.(type) {
	case action.BeginBootstrap:
		setGrant("", a.Members)
		if s.move.step != 0 {
			o.fork = fork{moved: true, hasFence: a.Restore != nil && a.Restore.SHA256 == snapshotSHA256}
		} else if a.Restore != nil {
			o.fork = s.newFork(a.Timeline)
		}
	case action.ResumeBootstrap:
		setGrant(a.Token, a.Members)
	case action.FailBootstrap:
		setGrant(a.Token, a.Members)
	case action.RecordFormed:
		o.token, o.config = tokenOf(a.ClusterID), tokenOf(a.Timeline.ID)
	case action.AuthorizeVolumes:
		o.members, o.token, o.volumes = maskOf(a.Members), s.bootstrap.token, s.bootstrap.volumes
	case action.ConfirmFormed:
		o.members, o.token = maskOf(a.Members), s.bootstrap.recordedCluster
	case action.DiscardBootstrap:
		o.members, o.token = maskOf(a.Members), s.bootstrap.token
	}
	return o
}
