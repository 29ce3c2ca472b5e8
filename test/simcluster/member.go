package simcluster

import (
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Member simulates the program in a member's pod. Its state is the agent's report, which the operator's commands and
// the test change. It is safe for concurrent use.
type Member struct {
	// Address is the pod's IP address.
	Address string
	// Delay is the time.Duration that a request for the report takes.
	Delay atomic.Int64
	// Requests counts the requests for the report, and Connections the open connections to all ports.
	Requests, Connections atomic.Int32
	// UserSpace is the answer to memberapi.PathUserSpace. While it is nil, the agent does not know that path.
	UserSpace atomic.Pointer[memberapi.UserSpace]
	Hooks

	mu        sync.Mutex
	report    memberapi.Report
	drainID   string // of the last drain request
	joins     []memberapi.JoinRequest
	fullStops []memberapi.FullStopRequest
	servers   []io.Closer // empty while the member is stopped
}

// Hooks connect a member to its cluster. Each is optional, and may call the member's methods. An error is sent to the
// operator as a refusal.
type Hooks struct {
	// OnAuthorize bootstraps the cluster. Without it, the request is refused.
	OnAuthorize func(memberapi.AuthorizeRequest) error
	// OnJoin usually calls Join. Without it, the request is only recorded.
	OnJoin func(memberapi.JoinRequest) error
	// OnCompare hashes the keys. Without it, all members report the same constant hash.
	OnCompare func(memberapi.CompareRequest) error
	// AdjustReport changes the report of one response, and not the member's state.
	AdjustReport func(*memberapi.Report)
}

// NewMember returns a stopped member with a new address.
func NewMember(report memberapi.Report) *Member {
	return &Member{Address: NextAddress(), report: report}
}

// Listen serves a port until Stop. The handler for AgentPort is the member itself, or one that injects faults.
func (m *Member) Listen(port Port, config *tls.Config, handler http.Handler) error {
	listener, err := tls.Listen("tcp", net.JoinHostPort(m.Address, strconv.Itoa(port.Number)), config)
	if err != nil {
		return err
	}
	server := &http.Server{Handler: handler, ErrorLog: log.New(io.Discard, "", 0), ConnState: m.countConnection}
	go func() { _ = server.Serve(listener) }()

	m.mu.Lock()
	defer m.mu.Unlock()
	m.servers = append(m.servers, server, listener) // Serve may not have taken the listener when Stop is called.
	return nil
}

func (m *Member) countConnection(_ net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		m.Connections.Add(1)
	case http.StateClosed:
		m.Connections.Add(-1)
	}
}

// IsRunning reports whether the member serves a port.
func (m *Member) IsRunning() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.servers) > 0
}

// Stop closes the ports and connections, as the end of the process would, and returns the last report.
func (m *Member) Stop() memberapi.Report {
	m.mu.Lock()
	servers := m.servers
	m.servers, m.drainID = nil, ""
	m.mu.Unlock()

	for _, server := range servers {
		_ = server.Close()
	}
	return m.Report()
}

// Report returns a copy of the report. The caller may set its fields, and those of its Etcd and its Authorization.
func (m *Member) Report() memberapi.Report {
	m.mu.Lock()
	defer m.mu.Unlock()

	report := m.report
	if report.Etcd != nil {
		report.Etcd = new(*report.Etcd)
	}
	if report.Volume.Authorization != nil {
		report.Volume.Authorization = new(*report.Volume.Authorization)
	}
	return report
}

// UpdateReport changes the report under the member's lock.
func (m *Member) UpdateReport(change func(*memberapi.Report)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(&m.report)
}

// JoinRequests returns all join requests, including the refused ones.
func (m *Member) JoinRequests() []memberapi.JoinRequest {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.joins)
}

// FullStopRequests returns all announcements of a full stop, and their withdrawals.
func (m *Member) FullStopRequests() []memberapi.FullStopRequest {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.fullStops)
}

// Join starts the member as the learner that the request names.
func (m *Member) Join(cluster *fake.Cluster, r memberapi.JoinRequest) error {
	return m.StartEtcd(cluster, r.VolumeID, memberapi.Authorization{
		ClusterID: r.ClusterID, MemberID: r.MemberID, Members: r.Members, Timeline: r.Timeline, Formed: true,
	})
}

// StartEtcd writes an authorization to the empty volume. The member then starts, and catches up at once. As in the real
// agent, a repeated request has no effect, and one for another volume or member is refused.
func (m *Member) StartEtcd(cluster *fake.Cluster, volumeID string, a memberapi.Authorization) error {
	m.mu.Lock()
	defer m.mu.Unlock()

	switch earlier := m.report.Volume.Authorization; {
	case volumeID != m.report.Volume.ID:
		return errors.New("the request is for another volume")
	case earlier == nil:
		cluster.Start(a.MemberID, m.report.Member, "https://"+string(m.report.Member))
		cluster.CatchUp(a.MemberID)
		RunEtcd(&m.report, a, cluster.Leader())
	case earlier.Token != a.Token || earlier.MemberID != a.MemberID:
		return errors.New("the volume has another authorization")
	}
	return nil
}

// ConfirmFormed marks the volume as that of a cluster that has formed.
func (m *Member) ConfirmFormed(r memberapi.FormedRequest) error {
	m.mu.Lock()
	defer m.mu.Unlock()

	a := m.report.Volume.Authorization
	if a == nil || a.ClusterID != r.ClusterID {
		return errors.New("the volume is not authorized for this cluster")
	}
	a.Formed = true
	return nil
}
