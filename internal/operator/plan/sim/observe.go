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
	self         = "quorate-system/quorate"
	usualRelease = "3.7.3"
	specChanged  = "spec.etcd has changed"
	// gib is the unit of a volume's size.
	gib = 1 << 30
)

// refused is what the API server says where it refuses larger volumes and another template.
var refused = map[string]state.Failure{
	action.Describe(action.ExpandVolumes{}).Name:  classify.APIError("exceeded quota"),
	action.Describe(action.UpdateTemplate{}).Name: classify.APIError("exceeded quota"),
}

// desired is what the spec asks for.
func (w *World) desired() state.Desired {
	return state.Desired{
		Replicas: int(w.spec.replicas), Version: usualRelease, Paused: w.spec.paused, Hibernated: w.spec.hibernated, Restores: w.beginsWithBackup(),
		Defragmentation: state.Defragmentation{Now: w.options.Bloats, FreePercent: 50, MinFree: 1, MaxPause: 30},
		CompareEvery:    day,
		Replace:         w.spec.replace.memberID(), StorageClass: classes[w.spec.class], StorageSize: int64(w.spec.size) * gib,
	}
}

// observe is what an operator sees: through its cache, or live.
func (w *World) observe(live bool) state.Observation {
	o := state.Observation{
		Self: self, Record: state.Record{Operator: self, ClusterID: clusterID(w.bootstrap.formed), Epoch: 1, Bootstrap: w.bootstrap.view()},
		Objects: []state.Object{{Kind: "StatefulSet", Name: "demo", State: state.ObjectCurrent}},
		Pods:    int(w.set.replicas),
	}
	if w.joining.id != 0 {
		i := int(w.joining.ordinal)
		o.Record.Joining = &state.Joining{ID: w.joining.memberID(), Name: names[i], VolumeID: volumeIDs[i][w.joining.volume]}
	}
	if w.set.absent {
		o.Pods, o.Objects[0].State = state.NoStatefulSet, state.ObjectMissing
	} else if w.set.size != w.spec.size || w.spec.class != 0 && w.set.class != w.spec.class {
		o.ClaimTemplateDiff = "the claim template differs"
	}
	o.Template.Wanted = revisions[w.spec.config]
	if !w.set.absent && w.set.config != w.spec.config {
		o.Template.Changes = state.Changes{{Field: specChanged}}
		if w.validated == w.spec.config+1 {
			o.Template.Validation = state.ValidationPassed // what is bad shows on members only
		}
	}
	if w.options.Refuses {
		o.Refused = refused
	}
	w.certificates(&o)
	w.request(&o)
	o.Etcd = w.list(live)
	count := max(int(w.spec.replicas), int(w.set.replicas), w.highest((*node).exists))
	o.Members = make([]state.Member, count)
	for i := range o.Members {
		o.Members[i] = w.member(i, w.seen(i, live))
	}
	w.restores(&o)
	return o
}

// exists reports whether anything bears this ordinal.
func (n *node) exists() bool { return n.pod != absent || n.claim != noClaim || n.id != 0 }

// seen is the ordinal as the operator sees it.
func (w *World) seen(i int, live bool) *node {
	if !live && int(w.frozen.ordinal) == i+1 {
		return &w.frozen.node
	}
	return &w.nodes[i]
}

// list is the linearizable member list.
func (w *World) list(live bool) state.EtcdView {
	if !w.reached() {
		return state.EtcdView{Error: "no endpoint answers"}
	}
	view := state.EtcdView{QuorumReadOK: true, ClusterID: clusterID(w.bootstrap.list), Members: make(etcd.Members, 0, ordinals)}
	for i := range w.nodes {
		n := w.seen(i, live)
		if n.id == 0 {
			continue
		}
		m := etcd.Member{ID: memberID(i, n.id), PeerURLs: peerURLs[i], IsLearner: n.learner}
		if n.started {
			m.Name, m.ClientURLs = names[i], clientURLs[i]
		}
		view.Members = append(view.Members, m)
	}
	return view
}

var (
	podStates    = [...]state.PodState{state.PodAbsent, state.PodPending, state.PodRunning, state.PodTerminating}
	clientStates = [...]state.Clients{state.ClientsServed, state.ClientsLeaving, state.ClientsConnected, state.ClientsGone}
)

func (w *World) member(i int, n *node) state.Member {
	m := state.Member{
		Name: names[i], PeerURL: peerURLs[i][0], Pod: podStates[n.pod], Clients: clientStates[n.clients],
		NodeGone: n.nodeGone, AgentFailure: state.Failure{Message: "its pod has no address"},
	}
	if n.pod == absent {
		m.Clients = state.ClientsGone
	}
	m.Claim = w.claimView(i, n)
	if m.Claim != nil && n.stranded && !w.hibernates() {
		m.VolumeLossEvidence = "its volume is on a node that does not exist any more"
	}
	if n.pod == pending && n.stranded {
		m.Problem = &state.Problem{Reason: reason.Unschedulable, Message: "no node has its volume"}
	}
	switch {
	case n.pod != running:
	case !n.alive():
		m.AgentFailure = state.Failure{Cause: state.CauseConnectionRefused, Message: "connection refused"}
	case n.hidden:
		m.AgentFailure.Message = "timed out"
	default:
		m.Agent, m.AgentFailure.Message = w.report(i, n), ""
		w.lie(i, m.Agent)
		m.Ready = m.Agent.Etcd != nil && m.Agent.Etcd.Ready
	}
	w.compare(&m, n)
	w.trust(&m, n)
	m.Clients = told(m)
	if m.Claim != nil {
		m.Claim.Marked = n.marked != 0 && (m.Agent == nil || n.markedRight())
	}
	return m
}

// compare notes how a pod differs from the template, and from the spec.
func (w *World) compare(m *state.Member, n *node) {
	if n.pod == absent {
		return
	}
	m.Outdated = !w.set.absent && n.config != w.set.config
	if n.config != w.spec.config {
		m.RestartChanges = specChanged
	}
}

// markedRight reports whether a claim's mark names the member that lives on its volume, if any does.
func (n *node) markedRight() bool {
	return n.authorized == 0 || n.authorized == n.mark && n.token == n.marked
}

func (w *World) claimView(i int, n *node) *state.Claim {
	if n.claim == noClaim {
		return nil
	}
	c := &state.Claim{
		Name: claimNames[1][i], Deleting: n.claim == deleting, Class: classes[n.class], Size: int64(n.size) * gib,
		Growable: true, Member: memberID(i, n.mark), Formed: clusterID(n.marked), Unused: w.recovery.begun && n.marked == 0,
	}
	c.Foreign, c.UniqueWrites = n.markedForeign, n.noted
	if n.growing {
		c.Growing = "its provisioner is at work"
	}
	return c
}

// told is what is known of a member's clients: where none runs there is nobody
// to tell them anything.
func told(m state.Member) state.Clients {
	if m.Clients == state.ClientsConnected && (m.Agent == nil || m.Agent.State != memberapi.StateRunning) {
		return state.ClientsGone
	}
	return m.Clients
}
