package simcluster

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// survivorID is the member ID of a survivor in its new cluster.
const survivorID etcd.MemberID = 0xd0

// ServeHTTP serves the agent's protocol: it applies a command, and responds with the report or with a refusal.
func (m *Member) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == memberapi.PathUserSpace {
		m.serveUserSpace(w, r)
		return
	}

	if r.URL.Path == memberapi.PathReport {
		m.Requests.Add(1)
		select {
		case <-time.After(time.Duration(m.Delay.Load())):
		case <-r.Context().Done():
			return
		}
	} else if err := m.applyCommand(r.URL.Path, r.Body); err != nil {
		w.WriteHeader(http.StatusConflict)
		_ = json.NewEncoder(w).Encode(memberapi.Refusal{Message: err.Error()})
		return
	}
	_, _ = w.Write(m.encodeReport())
}

func (m *Member) serveUserSpace(w http.ResponseWriter, r *http.Request) {
	if space := m.UserSpace.Load(); space != nil {
		_ = json.NewEncoder(w).Encode(space)
	} else {
		http.NotFound(w, r)
	}
}

func (m *Member) encodeReport() []byte {
	report := m.Report()
	if m.AdjustReport != nil {
		m.AdjustReport(&report)
	}

	m.mu.Lock() // The copy shares its deeper fields with the member's state.
	defer m.mu.Unlock()
	if report.Etcd != nil {
		report.Etcd.Drained = &m.drainID
	}
	encoded, _ := json.Marshal(report)
	return encoded
}

func (m *Member) applyCommand(path string, body io.Reader) error {
	switch path {
	case memberapi.PathAuthorize:
		if m.OnAuthorize != nil {
			return decodeAndCall(body, m.OnAuthorize)
		}
	case memberapi.PathFormed:
		return decodeAndCall(body, m.ConfirmFormed)
	case memberapi.PathJoin:
		return decodeAndCall(body, m.recordJoin)
	case memberapi.PathLeave:
		return nil // FollowCluster stops a member as soon as it is removed.
	case memberapi.PathCompare:
		if m.OnCompare != nil {
			return decodeAndCall(body, m.OnCompare)
		}
		return decodeAndUpdate(m, body, compare)
	case memberapi.PathDrain:
		return decodeAndUpdate(m, body, func(_ *memberapi.Report, r memberapi.DrainRequest) { m.drainID = r.DrainID })
	case memberapi.PathFullStop:
		return decodeAndUpdate(m, body, func(_ *memberapi.Report, r memberapi.FullStopRequest) { m.fullStops = append(m.fullStops, r) })
	case memberapi.PathDefragment:
		return decodeAndUpdate(m, body, defragment)
	case memberapi.PathPrepare:
		return decodeAndUpdate(m, body, prepareUpgrade)
	case memberapi.PathHalt:
		return decodeAndUpdate(m, body, halt)
	case memberapi.PathForceNewCluster:
		return decodeAndUpdate(m, body, forceNewCluster)
	}
	return fmt.Errorf("%s is not simulated", path)
}

func decodeAndCall[T any](body io.Reader, apply func(T) error) error {
	var request T
	if err := json.NewDecoder(body).Decode(&request); err != nil {
		return err
	}
	return apply(request)
}

// decodeAndUpdate applies a command that cannot fail, under the member's lock.
func decodeAndUpdate[T any](m *Member, body io.Reader, apply func(*memberapi.Report, T)) error {
	return decodeAndCall(body, func(request T) error {
		m.UpdateReport(func(report *memberapi.Report) { apply(report, request) })
		return nil
	})
}

func (m *Member) recordJoin(r memberapi.JoinRequest) error {
	m.mu.Lock()
	m.joins = append(m.joins, r)
	onJoin := m.OnJoin
	m.mu.Unlock()

	if onJoin == nil {
		return nil
	}
	return onJoin(r)
}

func compare(report *memberapi.Report, r memberapi.CompareRequest) {
	report.Etcd.Comparing = &memberapi.ComparisonStatus{Round: r.Round}
	report.Etcd.Hashes = []memberapi.KeysHash{{Revision: r.Revision, Round: r.Round, Hash: 1}}
}

// defragment begins a defragmentation, which lasts until the test ends it.
func defragment(report *memberapi.Report, _ memberapi.DefragmentRequest) {
	report.Etcd.Defragmenting = true
}

// prepareUpgrade begins or cancels a preparation, which lasts until the test ends it.
func prepareUpgrade(report *memberapi.Report, r memberapi.PrepareRequest) {
	report.Upgrade = nil
	if r.To != "" {
		report.Upgrade = &memberapi.UpgradePreparation{To: r.To, State: memberapi.PreparationWorking}
	}
}

func halt(report *memberapi.Report, r memberapi.HaltRequest) {
	report.State, report.Etcd, report.Log = memberapi.StateHalted, nil, &memberapi.LogPosition{Term: 2, Index: 10}
	report.Volume.Halted = r.Grant
}

// forceNewCluster forks the timeline. The survivor is the only member of the cluster with the next ID.
func forceNewCluster(report *memberapi.Report, r memberapi.ForceNewClusterRequest) {
	id := r.ClusterID + 1
	r.Origin.Parent = &report.Volume.Authorization.Timeline
	RunEtcd(report, memberapi.Authorization{ClusterID: id, MemberID: survivorID, Formed: true, Gate: r.Gate, Timeline: r.Origin.Begin(id, 5)}, survivorID)

	report.Volume.Halted, report.Volume.Survived = "", r.Grant
	report.Log, report.LocalMembers = nil, nil
}
