package main

import (
	"context"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/realmember"
)

var moveFence = etcd.FenceOf("target")

// moveTarget is a cluster whose agents wait for a snapshot.
type moveTarget struct {
	*realmember.Cluster
	t *testing.T
}

func newMoveTarget(t *testing.T, size int) moveTarget {
	c, err := realmember.StartWaiting(t.Context(), t.TempDir(), size)
	t.Cleanup(c.Close)
	must(t, err)
	return moveTarget{c, t}
}

func (c moveTarget) request(secret map[string]string) request {
	send := &backupformat.Send{Volumes: map[string]string{}, Fence: moveFence}
	for i, m := range c.Members {
		send.Volumes[c.Hosts[i]] = m.Report().Volume.ID
	}
	paths := backupformat.Paths{Control: c.TLSDir, Source: mountSecret(c.t, secret)}
	return request{Timeout: 2 * time.Minute, Paths: paths, Source: backupformat.Source{SecretName: "old"}, Send: send}
}

// startJob returns a function that waits for the success of the Job.
func (c moveTarget) startJob(secret map[string]string) (wait func()) {
	r, done := c.request(secret), make(chan struct{})
	go func() {
		defer close(done)
		runRequest(c.t, 0, r)
	}()
	wait = func() { <-done }
	c.t.Cleanup(wait)
	return wait
}

// awaitStaged waits until all agents have the same file, with this revision and these fences.
func (c moveTarget) awaitStaged(revision int64, fences ...etcd.Fence) {
	c.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		first := c.Members[0].Report().Snapshot
		if first != nil && !slices.ContainsFunc(c.Members, func(m *realmember.Member) bool {
			s := m.Report().Snapshot
			return s == nil || s.State != memberapi.SnapshotStaged || s.SHA256 != first.SHA256 || s.Revision != revision || !slices.Equal(s.Fences, fences)
		}) {
			return
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("the first agent has %+v, want revision %d with the fences %v", first, revision, fences)
		}
	}
}

// awaitEmpty waits until no agent has any part of a snapshot.
func (c moveTarget) awaitEmpty() {
	c.t.Helper()
	hasSnapshot := func(m *realmember.Member) bool { return m.Report().Snapshot != nil }
	for deadline := time.Now().Add(time.Minute); slices.ContainsFunc(c.Members, hasSnapshot); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			c.t.Fatal("an agent keeps a snapshot")
		}
	}
}

func raiseAlarm(t *testing.T, m *realetcd.Member, kind pb.AlarmType, id etcd.Fence) {
	t.Helper()
	_, err := m.Server.Alarm(t.Context(), &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, MemberID: uint64(id), Alarm: kind})
	must(t, err)
}

func connect(t *testing.T, config clientv3.Config) *clientv3.Client {
	config.Logger = zap.NewNop()
	c, err := clientv3.New(config)
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func putValue(t *testing.T, c *clientv3.Client, value string) int64 {
	t.Helper()
	response, err := c.Put(t.Context(), "k", value)
	must(t, err)
	return response.Header.Revision
}

// TestMove verifies the rehearsal and the copy after the fence, while a member of the source is down and an agent restarts.
func TestMove(t *testing.T) {
	members, target := realetcd.StartCluster(t, "a", "b", "c"), newMoveTarget(t, 3)
	source := connect(t, clientv3.Config{Endpoints: []string{members[0].ClientURL}})
	secret := map[string]string{"endpoints": members[0].ClientURL + "\n" + members[1].ClientURL + "\n" + members[2].ClientURL}
	rehearsed := putValue(t, source, strings.Repeat("v", 1<<20))
	waitForAll := func() {
		for _, m := range members {
			must(t, m.Server.LinearizableReadNotify(t.Context()))
		}
	}
	waitForAll()
	wait := target.startJob(secret)
	target.awaitStaged(rehearsed)
	last := putValue(t, source, "last")
	members[2].Close()
	target.Members[1].Stop()
	raiseAlarm(t, members[0], pb.AlarmType_CORRUPT, moveFence)
	must(t, target.Members[1].Start())
	wait()
	target.awaitStaged(last, moveFence)

	// A Job that starts after the fence copies once.
	second := newMoveTarget(t, 1)
	second.startJob(secret)()
	second.awaitStaged(last, moveFence)
}

// TestMoveWhileSourceRestarts verifies that the Job logs in again, because a restart ends its token.
func TestMoveWhileSourceRestarts(t *testing.T) {
	member, dir, target := realetcd.New(t, "old"), t.TempDir(), newMoveTarget(t, 1)
	member.Start(t, dir, "new", member.Name+"="+member.PeerURL)
	source := connect(t, clientv3.Config{Endpoints: []string{member.ClientURL}})
	revision := putValue(t, source, "v")
	realetcd.EnableAuthWithReader(t, source, "reader", "/")
	wait := target.startJob(map[string]string{"endpoints": member.ClientURL, "username": "root", "password": realetcd.Password})
	target.awaitStaged(revision)
	member.Close()
	member.Start(t, dir, "existing", member.Name+"="+member.PeerURL)
	raiseAlarm(t, member, pb.AlarmType_CORRUPT, moveFence)
	wait()
	target.awaitStaged(revision, moveFence)
}

// TestMoveRepeatsBrokenCopy cuts the connection in the middle of the snapshot. The address is not in the source's certificate.
func TestMoveRepeatsBrokenCopy(t *testing.T) {
	member, secret := startTLSEtcd(t)
	response, err := member.Server.Put(t.Context(), &pb.PutRequest{Key: []byte("k"), Value: make([]byte, 1<<20)})
	must(t, err)
	raiseAlarm(t, member, pb.AlarmType_CORRUPT, moveFence)
	listener, err := net.Listen("tcp", "127.0.0.2:0")
	must(t, err)
	context.AfterFunc(t.Context(), func() { _ = listener.Close() })
	var wasCut atomic.Bool
	relay := func(client net.Conn) {
		defer func() { _ = client.Close() }()
		server, err := net.Dial("tcp", strings.TrimPrefix(member.ClientURL, "https://"))
		if err != nil {
			return
		}
		go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
		if _, err := io.CopyN(client, server, 512<<10); err == nil && wasCut.Swap(true) {
			_, _ = io.Copy(client, server)
		}
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go relay(client)
		}
	}()
	secret["endpoints"], secret["serverName"] = "https://"+listener.Addr().String(), "127.0.0.1"
	target := newMoveTarget(t, 2)
	target.startJob(secret)()
	target.awaitStaged(response.Header.Revision, moveFence)
	if !wasCut.Load() {
		t.Error("the connection was never cut")
	}
}

// TestMoveRefusals verifies that a source that cannot be moved ends the Job, with a message that names no field of a backup.
func TestMoveRefusals(t *testing.T) {
	start := func() *realetcd.Member { return realetcd.StartCluster(t, "old")[0] }
	full, moving, guarded, target := start(), start(), start(), newMoveTarget(t, 1)
	raiseAlarm(t, full, pb.AlarmType_NOSPACE, 0)
	raiseAlarm(t, moving, pb.AlarmType_CORRUPT, etcd.FenceOf("another target"))
	realetcd.EnableAuthWithReader(t, connect(t, clientv3.Config{Endpoints: []string{guarded.ClientURL}}), "reader", "/")
	type data = map[string]string
	cases := map[string]data{
		"lacks the key endpoints": {},
		"the alarm NOSPACE":       {"endpoints": full.ClientURL},
		"fence of another move":   {"endpoints": moving.ClientURL},
		"belongs to etcd cluster": {"endpoints": full.ClientURL + "," + moving.ClientURL},
		"authentication failed":   {"endpoints": guarded.ClientURL, "username": "root", "password": "wrong"},
		"permission denied":       {"endpoints": guarded.ClientURL, "username": "reader", "password": realetcd.Password},
	}
	if !testing.Short() { // The Job tries for 45 seconds.
		cases["connection refused"] = data{"endpoints": realetcd.New(t, "down").ClientURL}
	}
	for want, secret := range cases {
		message := runRequest(t, backupformat.ExitRefused, target.request(secret)).Message
		if !strings.Contains(message, want) || strings.Contains(message, "spec.external") {
			t.Errorf("got %q, want %q", message, want)
		}
	}
	if s := target.Members[0].Report().Snapshot; s != nil {
		t.Errorf("the agent has %+v", s)
	}
}
