package sim

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// indexes are how far a member's log goes, next to the leader's 5000.
var indexes = [...]uint64{far: 10, behind: 4999, current: 5000}

var contentNames = [...]memberapi.Contents{empty: memberapi.ContentsEmpty, unstarted: memberapi.ContentsNotBootstrapped, data: memberapi.ContentsData}

// authorization is what a volume remembers of whose it is.
func (w *World) authorization(i int, n *node) *memberapi.Authorization {
	if n.authorized == 0 {
		return nil
	}
	a := &memberapi.Authorization{ClusterID: clusterID(n.token), MemberID: memberID(i, n.authorized), Formed: n.told, Members: several}
	if n.founder {
		a.Token, a.Members = tokens[n.token], make([]memberapi.Peer, w.spec.replicas)
	}
	if n.alone {
		a.Members = several[:1]
	}
	if n.foreign == ofOtherCluster {
		a.ClusterID = otherCluster
	}
	return a
}

func (w *World) report(i int, n *node) *memberapi.Report {
	r := &memberapi.Report{Member: names[i], Binary: usualRelease, State: memberapi.StateRunning}
	r.Volume = memberapi.Volume{ID: volumeIDs[i][n.volume], Contents: memberapi.ContentsData}
	r.Volume.Authorization = w.authorization(i, n)
	switch {
	case n.foreign != own:
		r.State, r.Reason, r.Message = memberapi.StateRefused, memberapi.ReasonCopiedVolume, "this volume is a copy of that of another pod"
	case n.removed:
		r.State, r.Message = memberapi.StateRemoved, "the cluster removed this member"
	case n.data <= unstarted:
		r.State, r.Volume.Contents = memberapi.StateWaiting, contentNames[n.data]
		r.Volume.Starts = 2 // it is no disk that was mounted late
	case n.found > 0:
		r.State, r.Reason, r.Message = memberapi.StateRefused, memberapi.ReasonSuspectedDataLoss, "the write-ahead log cannot be read"
		r.Database = &memberapi.DatabasePosition{}
		if n.whole > 0 {
			*r.Database = memberapi.DatabasePosition{Term: 2, Index: indexes[n.whole-1], Revision: 7}
		}
		if n.found == 2 {
			r.Reason, r.Confirmed = memberapi.ReasonCorruptWAL, true
		}
	case n.refuses():
		r.State, r.Reason, r.Message = memberapi.StateRefused, memberapi.ReasonBadConfig, "etcd refuses its configuration"
	case !n.joined:
		r.State, r.Etcd = memberapi.StateStarting, w.status(i, n)
	default:
		r.Etcd = w.status(i, n)
	}
	if r.Etcd != nil && w.leader == nobody && n.token == w.bootstrap.list {
		for k := range w.nodes {
			if id := w.nodes[k].id; id != 0 {
				r.Listed = append(r.Listed, etcd.Member{ID: memberID(k, id), PeerURLs: peerURLs[k], IsLearner: w.nodes[k].learner})
			}
		}
	}
	w.outcome(n, r)
	return r
}

// lie names another member corrupt, as no alarm does. What a member says of itself costs only
// its own place, and delays what its own cluster needs.
func (w *World) lie(i int, r *memberapi.Report) {
	if int(w.liar) != i+1 || r.Etcd == nil {
		return
	}
	r.Etcd.Corrupt = nil
	for k := range w.nodes {
		if id := w.nodes[k].id; id != 0 && k != i {
			r.Etcd.Corrupt = []etcd.MemberID{memberID(k, id)}
		}
	}
}

// several are the peers of a bootstrap or a join: it only matters that they are more
// than one.
var several = []memberapi.Peer{{Name: "demo-0"}, {Name: "demo-1"}}

// status is what an embedded server says of itself.
func (w *World) status(i int, n *node) *memberapi.Etcd {
	e := &memberapi.Etcd{
		ClusterID: clusterID(n.token), MemberID: memberID(i, n.authorized), Term: 2,
		Index: indexes[n.log], AppliedIndex: indexes[n.log], Voters: w.size(),
	}
	if n.unapplied {
		e.AppliedIndex = indexes[far]
	}
	if n.id != n.authorized {
		e.Voters++
		return e // a former member that has not heard of its end
	}
	e.IsLearner = n.learner
	w.reportHashes(n, e)
	e.DBSize, e.DBSizeInUse, e.Defragmenting = 100, 100, n.copying
	if n.bloated {
		e.DBSizeInUse = 50
	}
	if w.alarm.id != 0 {
		e.Corrupt = []etcd.MemberID{w.alarm.memberID()}
	}
	leader := w.leader
	if int(w.frozen.ordinal) == i+1 && n == &w.frozen.node && w.frozen.leader {
		leader = int8(i)
	}
	if leader != nobody {
		e.Leader = memberID(int(leader), w.nodes[leader].id)
		e.Ready = !n.learner && w.alarm.id == 0 && n.told
	}
	return e
}
