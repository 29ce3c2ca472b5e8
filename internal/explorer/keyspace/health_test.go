package keyspace

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/explorer/health"
	"github.com/quorate/quorate/test/realetcd"
)

// TestHealth verifies that polling opens no connections and adds no Raft entries, also for a restricted etcd user.
func TestHealth(t *testing.T) {
	t.Parallel()
	m := realetcd.StartCluster(t, "a")[0]
	admin, err := Open(t.Context(), Target{Endpoints: []string{m.ClientURL}})
	must(t, err)
	defer admin.Close()
	checkHealth(t, admin)
	realetcd.EnableAuthWithReader(t, admin.clusterClient, "reader", "mine/")

	var dials atomic.Int32
	c, err := Open(t.Context(), Target{Endpoints: []string{m.ClientURL}, Username: "reader", Password: realetcd.Password,
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			dials.Add(1)
			return (&net.Dialer{}).DialContext(ctx, "tcp", address)
		}})
	must(t, err)
	defer c.Close()
	index := m.Server.CommittedIndex()
	for range 2 {
		dials.Store(0)
		if h, err := c.Health(t.Context()); err != nil || h.Voters == nil {
			t.Fatalf("got %+v, %v", h, err)
		}
	}
	if entries := m.Server.CommittedIndex() - index; dials.Load() > 0 || entries > 0 {
		t.Errorf("got %d new connections and %d Raft entries", dials.Load(), entries)
	}
}

// TestHealthWithHungMember verifies that a member that never responds does not hide the other members.
func TestHealthWithHungMember(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for request timeouts")
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = silent.Close() }()
	c, err := Open(t.Context(), Target{Endpoints: []string{"http://" + silent.Addr().String(), realetcd.StartCluster(t, "a")[0].ClientURL}})
	must(t, err)
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if h, err := c.Health(ctx); err != nil || len(h.Members) != 2 || h.Members[0].State != health.Healthy || h.Members[1].State != health.Unreachable {
		t.Errorf("got %+v, %v", h, err)
	}
}

// checkHealth raises an alarm on the single member "a", and verifies the values whose source depends on etcd's version.
func checkHealth(t *testing.T, c *Client) {
	t.Helper()
	h, err := c.Health(t.Context())
	must(t, err)
	_, err = pb.NewMaintenanceClient(c.clusterClient.ActiveConnection()).Alarm(t.Context(),
		&pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, Alarm: pb.AlarmType_NOSPACE, MemberID: uint64(h.Leader)})
	must(t, err)
	h, err = c.Health(t.Context())
	must(t, err)
	if m := h.Members[0]; m.Quota != 2<<30 || m.Commit.Count == 0 || len(h.Alarms) != 1 || h.Alarms[0].Name != "NOSPACE" || h.Alarms[0].Member != "a" {
		t.Errorf("got %+v", h)
	}
}

func TestFrozenMemberIsNoAuthenticationError(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for request timeouts")
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = silent.Close() }()

	c, err := Open(t.Context(), Target{Endpoints: []string{"https://" + silent.Addr().String()}, TLS: &tls.Config{MinVersion: tls.VersionTLS13}})
	must(t, err)
	defer c.Close()

	if _, err = c.Health(t.Context()); errors.Is(err, context.DeadlineExceeded) { // The first request can end before the handshake does.
		_, err = c.Health(t.Context())
	}
	if err == nil || DescribeConnectionError(err) != connectionSilent {
		t.Errorf("got %v", err)
	}
}

func TestClosedPortForwardIsNoAuthenticationError(t *testing.T) {
	t.Parallel()
	dial := func(context.Context, string) (net.Conn, error) {
		local, remote := net.Pipe()
		return local, remote.Close()
	}
	c, err := Open(t.Context(), Target{Endpoints: []string{"https://demo-0:2379"}, TLS: &tls.Config{MinVersion: tls.VersionTLS13}, Dial: dial})
	must(t, err)
	defer c.Close()
	if _, err := c.Health(t.Context()); err == nil || DescribeConnectionError(err) != connectionClosed {
		t.Errorf("got %v", err)
	}
}
