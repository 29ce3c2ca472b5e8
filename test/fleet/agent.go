package fleet

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// serveAgent applies a request of the agent's protocol, and responds with the report.
func (m *member) serveAgent(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	m.cluster.mu.Lock()
	if r.URL.Path != memberapi.PathReport {
		err = m.applyCommand(r.URL.Path, body)
		m.cluster.propagateChange()
	}
	response, _ := json.Marshal(m.buildReport())
	m.cluster.mu.Unlock()
	if err != nil {
		w.WriteHeader(http.StatusConflict)
		response, _ = json.Marshal(memberapi.Refusal{Message: err.Error()})
	}
	_, _ = w.Write(response)
}

func (m *member) applyCommand(path string, body []byte) error {
	switch path {
	case memberapi.PathAuthorize:
		return decodeAndCall(body, m.authorize)
	case memberapi.PathFormed:
		return decodeAndCall(body, m.confirmFormed)
	case memberapi.PathJoin:
		return decodeAndCall(body, m.join)
	case memberapi.PathCompare:
		return decodeAndCall(body, m.compare)
	case memberapi.PathDrain:
		return decodeAndCall(body, func(r memberapi.DrainRequest) error { m.drainID = r.DrainID; return nil })
	case memberapi.PathLeave:
		return nil // A simulated member stops as soon as it is removed.
	}
	return fmt.Errorf("%s is not simulated", path)
}

func decodeAndCall[T any](body []byte, apply func(T) error) error {
	var request T
	if err := json.Unmarshal(body, &request); err != nil {
		return err
	}
	return apply(request)
}

func (m *member) authorize(r memberapi.AuthorizeRequest) error {
	c := m.cluster
	if c.raft == nil {
		c.raft = newRaft(r.Members)
	}
	entry, _ := c.raft.Members().ByPeerURL(names.PeerURL(c.newObject(), etcd.PodName(m.name)))
	return m.startEtcd(r.VolumeID, memberapi.Authorization{
		Token: r.Token, ClusterID: c.raft.id, MemberID: entry.ID, Members: r.Members, Timeline: r.Origin.Begin(c.raft.id, 0),
	})
}

func (m *member) join(r memberapi.JoinRequest) error {
	return m.startEtcd(r.VolumeID, memberapi.Authorization{ClusterID: r.ClusterID, MemberID: r.MemberID, Members: r.Members, Timeline: r.Timeline, Formed: true})
}

func (m *member) startEtcd(volumeID string, a memberapi.Authorization) error {
	switch earlier := m.volume.Authorization; {
	case volumeID != m.volume.ID:
		return errors.New("the request is for another volume")
	case earlier == nil:
		m.volume.Contents, m.volume.Authorization = memberapi.ContentsData, &a
		m.cluster.raft.Start(a.MemberID, m.name, names.ClientURL(m.cluster.newObject(), etcd.PodName(m.name)))
		m.cluster.raft.CatchUp(a.MemberID)
	case earlier.Token != a.Token || earlier.MemberID != a.MemberID:
		return errors.New("the volume has another authorization")
	}
	return nil
}

func (m *member) confirmFormed(r memberapi.FormedRequest) error {
	if m.id() == 0 || m.volume.Authorization.ClusterID != r.ClusterID {
		return errors.New("the volume is not authorized for this cluster")
	}
	m.volume.Authorization.Formed = true
	setIfZero(&m.cluster.raft.writtenAt)
	return nil
}

func (m *member) compare(r memberapi.CompareRequest) error {
	if !m.runsEtcd() {
		return errors.New("etcd is not running")
	}
	if r.Round > m.round {
		m.round, m.hashedAt, m.hashes = r.Round, time.Now(), appendHash(m.hashes, m.cluster.raft.hashKeys(r.Revision, r.Round))
		m.cluster.stats.Hashes++
	}
	return nil
}

func (m *member) buildReport() memberapi.Report {
	report := memberapi.Report{Member: m.name, Binary: m.version, Volume: m.volume, Trust: m.trust}
	switch entry, listed := m.findInMemberList(); {
	case m.id() == 0:
		report.State = memberapi.StateWaiting
	case m.behavior == Corrupt:
		report.State, report.Reason, report.Message, report.Confirmed = memberapi.StateRefused, memberapi.ReasonCorruptDatabase, "The database is corrupt.", true
	case !listed:
		report.State = memberapi.StateRemoved
	default:
		report.State, report.Etcd = memberapi.StateRunning, m.buildEtcdStatus(entry)
		if report.Etcd.Leader == 0 {
			report.LocalMembers = m.cluster.raft.Members()
		}
	}
	return report
}

// buildEtcdStatus returns a status in which everything varies that varies in a healthy etcd with clients.
func (m *member) buildEtcdStatus(entry etcd.Member) *memberapi.Etcd {
	r, leader := m.cluster.raft, m.cluster.leader()
	r.advance(leader)
	inUse := 20<<20 + (r.revision-r.compacted)<<10
	return &memberapi.Etcd{
		ClusterID: r.id, MemberID: entry.ID, Leader: leader, IsLearner: entry.IsLearner, Voters: len(r.Members().Voters()),
		Term: r.term, Index: r.index, AppliedIndex: r.index, Revision: r.revision, Compacted: r.compacted,
		DBSize: inUse + 4<<20, DBSizeInUse: inUse, Quota: 2 << 30, VolumeSize: volumeBytes, VolumeAvailable: volumeBytes - 128<<20 - inUse,
		Version: releaseLine + ".0", Storage: releaseLine, Ready: m.isReady(), Drained: &m.drainID,
		Position:    &memberapi.Position{Term: r.term, TermStart: r.termStart, Index: r.index, Revision: r.revision, Joined: true},
		SyncLatency: &memberapi.SyncLatency{Low: time.Millisecond + rand.N(time.Millisecond), High: 3*time.Millisecond + rand.N(time.Millisecond)},
		Hashes:      slices.Concat(r.hashes, m.hashes),
		Comparing:   &memberapi.ComparisonStatus{Round: m.round, Seconds: int64(min(time.Since(m.hashedAt), time.Since(r.compactedAt)).Seconds())},
	}
}
