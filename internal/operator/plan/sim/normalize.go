package sim

func (s State) normalized() State {
	s.normalize()
	return s
}

// normalize brings the state into canonical form, so that equivalent states are equal. It clears values that are no
// longer valid and renumbers the IDs. It also checks the invariants that hold in every state.
func (s *State) normalize() {
	if l := s.leader; l != noOrdinal && (!s.nodes[l].isUp() || !s.nodes[l].isVoter() || !s.hasFollowers()) {
		s.leader = noOrdinal
	}
	if s.sts.config == s.spec.config {
		s.validatedConfig = 0 // No rule reads the result any more.
	}
	if l := s.faultyAgent; l != 0 && !s.nodes[l-1].isAgentUp() {
		s.faultyAgent = 0
	}
	for i := range s.nodes {
		n := &s.nodes[i]
		n.clearObsoleteFields()
		n.joined = s.hasJoined(n)
		if s.scope != scopeStory {
			s.renumber(int8(i), n)
		}
	}
	s.recordViolationIf(s.hasSplitBrain(), "a quorum of old members runs, and another one has survived them")
	if s.isCoarse() {
		s.abstractLeadership()
	}
	s.normalizeColdStart()
	s.checkRevisions()
	s.checkMove()
	s.normalizeBootstrap()
	s.normalizeRotation()
	s.checkTrust()
}

// hasJoined reports whether etcd has applied its leader's log since it started.
func (s *State) hasJoined(n *node) bool {
	runsEtcd := n.isAgentUp() && n.hasData() && !n.isStartRefused() && !n.data.provenance.holds && !n.gate.isStartPending
	joinsNow := s.hasLeader() && n.isUp() && n.started && s.hasLeadersLog(n)
	return runsEtcd && (n.joined || joinsNow)
}

// clearObsoleteFields resets the fields of a pod, process, PVC or member that no longer exists.
func (n *node) clearObsoleteFields() {
	if n.pod == podAbsent {
		n.podUID, n.clients, n.nodeDeleted, n.config, n.network = 0, clientsServed, false, 0, nodeConnected
	}
	if n.pod != podRunning || n.nodeDeleted {
		n.crashed, n.unreachable = false, false
	}
	if n.pod != podRunning || n.nodeDeleted || n.crashed || !n.hasData() {
		n.defragmenting = false
	}
	if !n.hasData() || n.id == 0 || n.learner {
		n.fragmented, n.defragmenting = false, false // The member is not listed, or its data came from the leader.
	}
	if n.crashed && n.clients == clientsGone {
		n.clients = clientsConnected // The restarted process has not disconnected any clients.
	}
	if n.pvc == pvcAbsent && n.pod != podRunning {
		n.pvcUID, n.markedMember, n.markedCluster, n.class, n.size, n.expanding, n.volumeLost = 0, 0, 0, 0, 0, false, false
		n.wipeVolume()
		n.uncordon()
		n.volume, n.corruptStarts, n.staleWriter, n.markedForeign, n.markedUnique, n.backedUpMember = 0, 0, false, false, false, 0
	}
	if n.id == 0 {
		n.learner, n.started, n.idUsed = false, false, false
	}
}

func (s *State) renumber(i int8, n *node) {
	cached := &node{}
	if s.staleCache.ordinal == i+1 {
		cached = &s.staleCache.node
	}
	var buffers [4][16]*uint8
	ids := append(buffers[0][:0], &n.id, &n.authorizedID, &n.markedMember, &n.backedUpMember,
		&cached.id, &cached.authorizedID, &cached.markedMember, &cached.backedUpMember)
	volumes := append(buffers[1][:0], &n.volume, &cached.volume, &s.bootstrap.volumes[i], &s.pending.volumes[i], &s.delayed.volumes[i])
	pvcs := append(buffers[2][:0], &n.pvcUID, &cached.pvcUID)
	pods := append(buffers[3][:0], &n.podUID, &cached.podUID)
	for _, o := range [2]*operation{&s.pending, &s.delayed} {
		if o.ordinal == i {
			ids, volumes = append(ids, &o.id), append(volumes, &o.volume)
			pvcs, pods = append(pvcs, &o.pvcUID), append(pods, &o.podUID)
		}
		if o.transferee.ordinal == i {
			ids = append(ids, &o.transferee.id)
		}
	}
	for _, r := range [3]*memberRef{&s.joining.memberRef, &s.spec.replace, &s.alarm} {
		if r.ordinal == i {
			ids = append(ids, &r.id)
		}
	}
	if s.joining.ordinal == i {
		volumes = append(volumes, &s.joining.volume)
	}
	if s.scope == scopeSurvivor || s.scope == scopeColdStart {
		ids = nil // Old members have the number 1, and a survivor has 2.
	}
	for _, refs := range [4][]*uint8{ids, volumes, pvcs, pods} {
		canonicalize(refs)
	}
}

// canonicalize renumbers the referenced non-zero values from 1, in order of first appearance.
func canonicalize(refs []*uint8) {
	var known [16]uint8
	count := uint8(0)
next:
	for _, r := range refs {
		if *r == 0 {
			continue
		}
		for k := range count {
			if known[k] == *r {
				*r = k + 1
				continue next
			}
		}
		known[count] = *r
		count++
		*r = count
	}
}

// freshID is the number of a new member, volume, PVC or pod until it is renumbered. It is always unused, because no
// number in a normalized state exceeds the count of references.
const freshID = 100
