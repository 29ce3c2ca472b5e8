package sim

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const (
	operatorName   = "quorate-system/quorate"
	defaultVersion = "3.7.3"
	specChanged    = "spec.etcd has changed"
	// gib is the unit of a volume's size.
	gib = 1 << 30
)

// quotaRejections are the API server's errors under Options.APIRejections, by action name.
var quotaRejections = map[string]state.Failure{
	action.Describe(action.ExpandVolumes{}).Name:  classify.APIError("exceeded quota"),
	action.Describe(action.UpdateTemplate{}).Name: classify.APIError("exceeded quota"),
}

// desired returns the spec in the planner's form.
func (s *State) desired() state.Desired {
	return state.Desired{
		Replicas: int(s.spec.replicas), Version: defaultVersion, Paused: s.spec.paused, Hibernated: s.spec.hibernated, FromBackup: s.isBootstrapFromBackup(),
		Defragmentation:        state.Defragmentation{AllowedNow: s.options.Fragmentation, MinFreePercent: 50, MinFreeBytes: 1, MaxPauseSeconds: 30},
		CompareIntervalSeconds: compareIntervalSeconds, Move: s.desiredMove(), HasStore: s.options.Store, MigratedAfter: s.declaredHibernation(),
		MemberToReplace: s.spec.replace.memberID(), StorageClass: storageClasses[s.spec.class], StorageSize: int64(s.spec.size) * gib,
	}
}

// observe returns the operator's observation. If live is false, it reads through the cache, which may be stale.
func (s *State) observe(live bool) state.Observation {
	o := state.Observation{
		ThisOperator:        operatorName,
		Record:              state.Record{Operator: operatorName, ClusterID: clusterID(s.bootstrap.recordedCluster), Epoch: 1, Bootstrap: s.bootstrap.observeGrant()},
		Objects:             []state.Object{{Kind: "StatefulSet", Name: "demo", State: state.ObjectCurrent}},
		StatefulSetReplicas: int(s.sts.replicas),
	}
	o.Record.Timeline = s.timelineOf(s.history.recorded)
	if s.joining.id != 0 {
		i := int(s.joining.ordinal)
		o.Record.JoiningLearner = &state.JoiningLearner{ID: s.joining.memberID(), Name: memberNames[i], VolumeID: volumeIDs[i][s.joining.volume]}
	}
	if s.sts.absent {
		o.StatefulSetReplicas, o.Objects[0].State = state.NoStatefulSet, state.ObjectMissing
	} else if s.sts.size != s.spec.size || s.spec.class != 0 && s.sts.class != s.spec.class {
		o.PVCTemplateDiff = "the claim template differs"
	}
	o.Template.DesiredHash = revisions[s.spec.config]
	if !s.sts.absent && s.sts.config != s.spec.config {
		o.Template.Changes = state.Changes{{Field: specChanged}}
		if s.validatedConfig == s.spec.config+1 {
			o.Template.Validation = state.ValidationPassed // The bad configuration fails only on real members.
		}
	}
	if s.options.APIRejections {
		o.RejectedActions = quotaRejections
	}
	s.observeOverride(&o)
	s.observeCertificates(&o)
	s.observeRecovery(&o)
	o.Etcd = s.observeMemberList(live)
	count := max(int(s.spec.replicas), int(s.sts.replicas), s.replicasToCover((*node).exists))
	o.Members = make([]state.Member, count)
	for i := range o.Members {
		o.Members[i] = s.observeMember(i, s.observedNode(i, live))
	}
	s.observeRestore(&o)
	s.observeStagedBackup(&o)
	s.observeMove(&o)
	s.observeWitnesses(&o)
	return o
}

// exists reports whether the ordinal has a pod, a PVC or a member list entry.
func (n *node) exists() bool { return n.pod != podAbsent || n.pvc != pvcAbsent || n.id != 0 }

// observedNode returns ordinal i as the operator sees it.
func (s *State) observedNode(i int, live bool) *node {
	if !live && int(s.staleCache.ordinal) == i+1 {
		return &s.staleCache.node
	}
	return &s.nodes[i]
}

// observeMemberList returns the result of a linearizable MemberList request.
func (s *State) observeMemberList(live bool) state.EtcdView {
	if !s.canReachQuorum() {
		return state.EtcdView{Error: "no endpoint answers"}
	}
	view := state.EtcdView{QuorumReadOK: true, ClusterID: clusterID(s.bootstrap.activeToken), Members: make(etcd.Members, 0, maxPods)}
	for i := range s.nodes {
		n := s.observedNode(i, live)
		if n.id == 0 {
			continue
		}
		m := etcd.Member{ID: memberID(i, n.id), PeerURLs: peerURLs[i], IsLearner: n.learner}
		if n.started {
			m.Name, m.ClientURLs = memberNames[i], clientURLs[i]
		}
		view.Members = append(view.Members, m)
	}
	return view
}

var (
	podStates    = [...]state.PodState{state.PodAbsent, state.PodPending, state.PodRunning, state.PodTerminating}
	clientStates = [...]state.ClientState{state.ClientsServed, state.ClientsLeaving, state.ClientsConnected, state.ClientsDrained}
)

func (s *State) observeMember(i int, n *node) state.Member {
	m := state.Member{
		Name: memberNames[i], PeerURL: peerURLs[i][0], Pod: podStates[n.pod], ClientState: clientStates[n.clients],
		NodeDeleted: n.nodeDeleted, AgentFailure: state.Failure{Message: "its pod has no address"},
	}
	if n.pod == podAbsent {
		m.ClientState = state.ClientsDrained
	}
	m.PVC = s.observePVC(i, n)
	if m.PVC != nil && n.volumeLost && !s.canHibernate() {
		m.VolumeLossEvidence = "its volume is on a node that does not exist any more"
	}
	if n.pod == podPending && n.volumeLost {
		m.Problem = &state.Problem{Reason: reason.Unschedulable, Message: "no node has its volume"}
	}
	switch {
	case n.pod != podRunning:
	case !n.isAgentUp():
		m.AgentFailure = state.Failure{Cause: state.CauseConnectionRefused, Message: "connection refused"}
	case n.unreachable:
		m.AgentFailure.Message = "timed out"
	default:
		m.Agent, m.AgentFailure.Message = s.agentReport(i, n), ""
		s.falsifyReport(i, m.Agent)
		m.Ready = m.Agent.Etcd != nil && m.Agent.Etcd.Ready
	}
	observeEviction(&m, i, n)
	s.observePodChanges(&m, n)
	s.observeTrust(&m, n)
	m.ClientState = observeClients(m)
	if m.PVC != nil {
		m.PVC.Marked = n.markedCluster != 0 && (m.Agent == nil || n.isMarkedCorrectly())
		m.PVC.BootstrapState = "{}"
	}
	return m
}

// observePodChanges records in m how the pod differs from the template and from the spec.
func (s *State) observePodChanges(m *state.Member, n *node) {
	if n.pod == podAbsent {
		return
	}
	m.PodOutdated = !s.sts.absent && n.config != s.sts.config
	if n.config != s.spec.config {
		m.RestartChanges = specChanged
	}
}

// isMarkedCorrectly reports whether the PVC's annotations match the volume's authorization, if it has one.
func (n *node) isMarkedCorrectly() bool {
	return n.authorizedID == 0 || n.authorizedID == n.markedMember && n.token == n.markedCluster
}

func (s *State) observePVC(i int, n *node) *state.PVC {
	if n.pvc == pvcAbsent {
		return nil
	}
	c := &state.PVC{
		Name: pvcNames[1][i], Deleting: n.pvc == pvcDeleting, StorageClass: storageClasses[n.class], SizeBytes: int64(n.size) * gib,
		Expandable: true, MemberID: memberID(i, n.markedMember), ClusterID: clusterID(n.markedCluster), Unused: s.recovery.started && n.markedCluster == 0,
	}
	c.ForeignVolume, c.UniqueWrites = n.markedForeign, n.markedUnique
	if s.cold.isModeled {
		c.Volume.Name, c.Migrated.Name = pvNames[i][n.pv+1], pvNames[i][n.migratedPV()]
	}
	if n.expanding {
		c.PendingExpansion = "its provisioner is at work"
	}
	return c
}

// observeClients returns the state of a member's clients. They count as gone if no running agent can disconnect them.
func observeClients(m state.Member) state.ClientState {
	if m.ClientState == state.ClientsConnected && (m.Agent == nil || m.Agent.State != memberapi.StateRunning) {
		return state.ClientsDrained
	}
	return m.ClientState
}
