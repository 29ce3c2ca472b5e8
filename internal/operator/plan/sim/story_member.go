package sim

import (
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// memberOverlay holds the details of an ordinal that a story sets and the model does not represent. podKeywords and
// volumeKeywords document the fields.
type memberOverlay struct {
	pod               podOverlay
	volume            volumeOverlay
	nodeName, version string
	cordoned          bool
	versionStep       *memberapi.UpgradePreparation
	// pvcCreated is the PVC's creation time, in seconds after the creation of all pods.
	pvcCreated int64
	// idCount and volumeCount count the member IDs and volumes that the ordinal has had.
	idCount, volumeCount uint8
}

// podOverlay is reset when the pod is deleted.
type podOverlay struct {
	// These fields block transitions: see Story.isBlocked.
	holdPhase, holdTermination, holdClients, holdReplication, holdDefrag bool

	agentError, restartChanges, inPlaceChanges, pendingChanges string
	renewalDrainID                                             string
	isNew, outdated, diskStalled, foundEmpty, justStarted      bool
	leaderless, isolated                                       bool
	trust                                                      state.TrustState
	withheld                                                   memberapi.Withheld
	difference                                                 string
	noProgress                                                 memberapi.NoProgress
	syncLatency                                                *memberapi.SyncLatency
	problem, nextPodProblem, recentCrash                       *state.Problem
	// status is the agent's explanation of why etcd does not run.
	status agentStatus
	// lateMount is the state that the next pod finds on a volume that this pod found empty.
	lateMount *node
}

// volumeOverlay is reset when the PVC is deleted.
type volumeOverlay struct {
	// unneededRestores is Provenance.UnneededRestores.
	unneededRestores                                                  []string
	localNode                                                         string
	holdDeletion, userCreated, inherited, cannotGrow, snapshotStaged  bool
	neverBound                                                        bool
	lossEvidence, expansionStatus, versionBlocker, snapshotForVersion string
	size                                                              int64
	extraEntries, databaseIndex                                       uint64
	wrongHashes, missingHashes                                        []string
	duplicateHashes, joining, hashing, nearlyFull                     bool
	db                                                                database
	// eviction applies while the Node of the volume is cordoned.
	eviction evictionOverlay
	// gated is true while a survivor has a user gate. After a bootstrap, node.confirmed stands for the gate too.
	gated bool
	// corruption is the reason and message to report when the model's data is corrupt.
	corruption agentStatus
	// foreignID is the member ID that foreignNumber stands for.
	foreignID etcd.MemberID
	// position and revertedTo are explained in volumeKeywords.
	position   *memberapi.Position
	revertedTo etcd.ClusterID
}

type agentStatus struct {
	state   memberapi.State
	reason  memberapi.Reason
	message string
}

// foreignNumber is a placeholder for a member ID that does not belong to the ordinal. The model cannot represent such
// an ID.
const foreignNumber = freshID - 1

// assignNumbers gives a new member or volume a number that the ordinal has never used, so that a reader can
// distinguish it from earlier ones.
func (m *memberOverlay) assignNumbers(n *node) {
	for _, id := range []*uint8{&n.id, &n.authorizedID} {
		if *id == freshID {
			m.idCount++
			*id = m.idCount
		}
	}
	if n.isSurvivor {
		m.idCount = max(m.idCount, n.id)
	}
	if n.volume == freshID {
		m.volumeCount++
		n.volume = m.volumeCount
	}
}

// applyTo reapplies the story's settings to the model. They may have been set before the pod ran.
func (m *memberOverlay) applyTo(n *node) {
	n.unreachable, n.etcdBlocked = m.pod.agentError != "", m.pod.status.state != ""
	n.joined = false // A member without a leader reports that it is starting. normalize sets joined again if there is a leader.
	if m.pod.holdReplication {
		n.log = logFarBehind
	}
}

func (m *memberOverlay) resetPod(n *node) {
	if original := m.pod.lateMount; original != nil {
		*n = *original
		n.pod = podAbsent
	}
	m.pod = podOverlay{problem: m.pod.nextPodProblem, holdPhase: m.pod.nextPodProblem != nil}
}

func (s *Story) applyMemberLine(name etcd.MemberName, args []string) error {
	i := int(ordinalOf(name))
	if i < 0 {
		return fmt.Errorf("want one of %q", memberNames)
	}
	for _, arg := range args {
		table := s.podKeywords(i)
		if key, _, _ := strings.Cut(arg, "="); table[key] == nil {
			table = s.volumeKeywords(i)
			s.model.ensurePVC(&s.model.nodes[i]) // A volume keyword implies that the PVC exists.
		}
		if err := table.applyArgs([]string{arg}); err != nil {
			return err
		}
	}
	return nil
}

func (s *Story) podKeywords(i int) keywords {
	n, m := &s.model.nodes[i], &s.members[i]
	p := &m.pod
	return keywords{
		"silent":    &p.agentError,      // why the operator cannot reach the agent
		"withheld":  &p.withheld,        // why the agent serves no client
		"differs":   &p.difference,      // what differs from the majority besides keys
		"hangs":     &p.diskStalled,     // the disk does not respond
		"stuck":     &p.noProgress,      // why the member applies nothing
		"sync":      p.parseSyncLatency, // the WAL sync time in milliseconds: low/high
		"alone":     &p.leaderless,      // the member has no leader
		"isolated":  &p.isolated,        // the member has had no leader for a long time
		"behind":    &p.holdReplication, // the member lags behind the leader until "caughtup"
		"stays":     &p.holdTermination, // a deleted pod keeps terminating until "stopped"
		"newpod":    &p.isNew,           // the pod was created a moment ago
		"outdated":  &p.outdated,        // the pod was created from an older template
		"adjust":    &p.inPlaceChanges,  // changes that can be applied to the running pod
		"adjusting": &p.pendingChanges,  // in-place changes that the kubelet has not applied yet
		"renewed":   &p.renewalDrainID,  // clients connected before the renewal of this name
		"trust":     &p.trust,           // the progress of a change of the trust bundle
		"binary":    &m.version,         // the etcd version that the pod runs
		"on":        &m.nodeName,        // the name of the pod's Node
		"cordoned":  &m.cordoned,        // the Node accepts no new pods until "uncordoned"
		"nodegone":  &n.nodeDeleted,     // the Node no longer exists
		"removed":   &n.removed,         // the agent reports that its member was removed

		"caughtup":   func() { p.holdReplication = false },
		"stopped":    func() { p.holdTermination = false },
		"uncordoned": func() { m.cordoned = false },
		// "pod" holds the pod in a state. The next three set the problem that Kubernetes reports: a permanent one, a
		// transient one, or one of the next pod.
		"pod":     oneOf(podStates[:], func(state uint8) { s.holdPod(i, podState(state)) }),
		"trouble": func(value string) { p.problem = parseProblem(value) },
		"passing": func(value string) { p.problem = parseProblem(value); p.problem.Transient = true },
		"next":    func(value string) { p.nextPodProblem = parseProblem(value) },
		// The kubelet has restarted the container for this problem.
		"restarted": func(value string) { p.recentCrash = parseProblem(value) },
		// The spec changes that require a restart. An empty value means that the pod matches the spec.
		"stale": func(changes string) { p.restartChanges, n.config = changes, s.model.spec.config },
		// Neither the operator nor the peers can reach the member.
		"cut": func(message string) { p.agentError, n.crashed = message, true },
		// The next three take Reason:"message". With "refuses" every start finds the problem, and with "misreads" only
		// this one. With "incomplete" the agent reports it without confirming it by a second start.
		"refuses":    func(value string) { m.setRefusal(n, parseRefusal(value)) },
		"misreads":   func(value string) { m.volume.corruption, n.staleWriter = parseRefusal(value), true; n.startAgent() },
		"incomplete": func(value string) { p.status = parseRefusal(value) },
		"starting":   func(message string) { p.status = agentStatus{state: memberapi.StateStarting, message: message} },
		// The member received a snapshot from the leader, and there has been no write since.
		"idle": func() { s.model.options.Idle, n.snapshotUnapplied = true, true },
		// The database is being defragmented.
		"copies": withParsed(func(active bool) { p.holdDefrag, n.defragmenting = active, active }),
		// The member is leaving the client Service, or its clients have disconnected.
		"leaving": func() { p.holdClients, n.clients = true, clientsLeaving },
		"gone":    func() { n.clients = clientsGone },
		// All faults and holds of the pod end.
		"free": func() { m.clearFaults(n) },
		// A user deletes the pod.
		"deleted": func() { n.pod, p.holdPhase = podTerminating, false },
		// The pod, the PVC and the volume are deleted.
		"lost": func() {
			n.pod, n.pvc, p.holdPhase, m.volume = podAbsent, pvcAbsent, false, volumeOverlay{}
			n.clearObsoleteFields()
		},
	}
}

func (p *podOverlay) parseSyncLatency(value string) error {
	var low, high time.Duration
	_, err := fmt.Sscanf(value, "%d/%d", &low, &high)
	p.syncLatency = &memberapi.SyncLatency{Low: low * time.Millisecond, High: high * time.Millisecond}
	return err
}

func (s *Story) holdPod(i int, state podState) {
	n := &s.model.nodes[i]
	if n.pod == podAbsent {
		n.podUID, n.config = freshID, s.model.spec.config
	}
	if state == podRunning {
		s.model.ensurePVC(n)
	}
	n.pod, s.members[i].pod.holdPhase = state, true
}

func parseRefusal(value string) agentStatus {
	reason, message, _ := strings.Cut(value, ":")
	return agentStatus{memberapi.StateRefused, memberapi.Reason(reason), message}
}

func (m *memberOverlay) setRefusal(n *node, status agentStatus) {
	switch status.reason {
	case memberapi.ReasonCorruptWAL, memberapi.ReasonCorruptDatabase, memberapi.ReasonDataLost:
		m.volume.corruption, n.contents = status, dataCorrupt
		n.startAgent()
	case memberapi.ReasonCopiedVolume:
		m.pod.status, n.owner = status, max(n.owner, ownerPeer)
	default:
		m.pod.status = status
	}
}

func (m *memberOverlay) clearFaults(n *node) {
	m.pod = podOverlay{}
	n.crashed, n.removed, n.corruptStarts = false, false, 0
	if n.contents == dataCorrupt {
		n.contents = dataIntact
	}
}

func (s *Story) volumeKeywords(i int) keywords {
	n, m := &s.model.nodes[i], &s.members[i]
	v := &m.volume
	replaceVolume := func() { n.wipeVolume(); n.volume = freshID }
	return keywords{
		"at":       v.parsePosition, // how far the member has applied the log
		"reverted": &v.revertedTo,   // the volume is a copy from this former timeline

		"byhand":     &v.userCreated,                                                          // a user created the PVC
		"unbound":    func() { s.model.ensurePVC(n); v.neverBound = true },                    // the PVC never had a volume
		"inherited":  &v.inherited,                                                            // the PVC is older than the EtcdCluster and has no annotations
		"made":       &m.pvcCreated,                                                           // seconds between the creation of the pods and of the PVC
		"joining":    &v.joining,                                                              // the PVC is annotated as belonging to a learner
		"hashing":    &v.hashing,                                                              // the member is still hashing its keys for a comparison
		"nearlyfull": &v.nearlyFull,                                                           // the volume has no room for large writes
		"cannotgrow": &v.cannotGrow,                                                           // the StorageClass does not allow expansion
		"local":      &v.localNode,                                                            // the node on whose disk the volume is
		"size":       &v.size,                                                                 // the PVC's storage request, in bytes
		"growing":    &v.expansionStatus,                                                      // the status of an unfinished expansion
		"blocks":     func(message string) { v.versionBlocker, m.versionStep = message, nil }, // why a change of the etcd minor version is blocked
		"ahead":      &v.extraEntries,                                                         // the number of entries by which the log is ahead of the peers' logs
		"whole":      &v.databaseIndex,                                                        // the database's last readable index, even if etcd cannot start
		"odd":        &v.wrongHashes,                                                          // the compactions (100) and comparisons (r1) at which the keys differ
		"untold":     &v.missingHashes,                                                        // the compactions and comparisons for which the member has no hash
		"twice":      &v.duplicateHashes,                                                      // the member reports each hash twice
		"db":         v.db.parse,                                                              // in MiB: size/in use/quota[/live keys]
		"measuring":  &v.db.measuring,                                                         // the agent has not measured the live keys yet
		// The duration of the last defragmentation in seconds, or its error.
		"copied": withParsed(func(seconds float64) {
			v.db.lastDefrag = &memberapi.Defragmentation{Number: v.db.defragCount, Seconds: seconds}
		}),
		"failed": func(message string) {
			v.db.lastDefrag = &memberapi.Defragmentation{Number: v.db.defragCount, Error: message}
		},
		// Kubernetes reports that the volume is permanently lost.
		"evidence": func(message string) { v.lossEvidence, n.volumeLost = message, true },
		// "newvolume" replaces the volume with an empty one. With "emptied", only one start has found it empty so far.
		// With "late", the next start finds the data again. With "early", the first start was only a moment ago.
		"newvolume": replaceVolume,
		"emptied":   func() { m.pod.foundEmpty = true; replaceVolume() },
		"late":      func() { original := *n; m.pod.foundEmpty, m.pod.lateMount = true, &original; replaceVolume() },
		"early":     &m.pod.justStarted,
		// See evictionKeywords. "noroom" explains why no other Node can take the member.
		"node":   func(value string) error { return s.evictionKeywords(i).applyArgs([]string{value}) },
		"noroom": &v.eviction.placementObstacle,
		// The volume ID cannot be read.
		"unidentified": func() { n.volume = 0 },
		// "contents" sets the volume's contents, "authorized" and "formed" its bootstrap token, and "holds" its
		// member: a101, or d01/d0101 for a member of another cluster.
		"contents":   oneOf(contentNames[:], func(c uint8) { n.contents = volumeContents(c) }),
		"authorized": oneOf(tokens[:], func(token uint8) { s.setInitialMember(i, token, false) }),
		"formed":     oneOf(tokens[:], func(token uint8) { s.setInitialMember(i, token, true) }),
		"holds": func(id string) error {
			n.contents, n.authorizedID, n.token, n.initialMember, n.confirmed = dataIntact, foreignNumber, s.model.bootstrap.recordedCluster, false, true
			id, isForeign := strings.CutPrefix(id, foreignClusterID.String()+"/")
			if isForeign {
				n.owner = ownerOtherCluster
			}
			return assignValue(&v.foreignID, id)
		},
		// The PVC is being deleted ("leaving"), or its deletion will not complete ("stuck").
		"claim": func(value string) error {
			return keywords{"leaving": func() { n.pvc = pvcDeleting }, "stuck": &v.holdDeletion}.applyArgs([]string{value})
		},
		// The PVC is annotated with the given cluster, has no annotations, or has the annotations of the given
		// member's PVC.
		"marked":   withParsed(func(id etcd.ClusterID) { n.markedCluster, n.markedMember = tokenOf(id), n.authorizedID }),
		"unmarked": func() { n.markedCluster, n.markedMember = 0, 0 },
		"copied-marks": withParsed(func(id etcd.MemberID) {
			n.markedCluster, n.markedMember, v.foreignID = s.model.bootstrap.recordedCluster, foreignNumber, id
		}),
	}
}

// setInitialMember makes a volume part of the bootstrap with the given token. The member's number equals the token, as
// it does for the members of t1.
func (s *Story) setInitialMember(i int, token uint8, formed bool) {
	n := &s.model.nodes[i]
	n.contents, n.log, n.authorizedID, n.token, n.initialMember, n.confirmed = dataIntact, logCurrent, token, token, true, formed
	s.members[i].idCount, s.model.bootstrap.grantCount = max(s.members[i].idCount, token), max(s.model.bootstrap.grantCount, token)
}
