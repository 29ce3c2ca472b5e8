package realetcd

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// etcd34Env names the program of etcd 3.4, which cannot be embedded.
const etcd34Env = "QUORATE_TEST_ETCD34"

// StartCluster34 starts the named members as processes of etcd 3.4. It returns a client of all members once they have a quorum.
func StartCluster34(t testing.TB, names ...string) (*clientv3.Client, []*os.Process) {
	t.Helper()
	var members []*Member
	var peers, endpoints []string
	for _, name := range names {
		m := New(t, name)
		members, peers, endpoints = append(members, m), append(peers, name+"="+m.PeerURL), append(endpoints, m.ClientURL)
	}
	var processes []*os.Process
	for _, m := range members {
		cmd := exec.CommandContext(t.Context(), os.Getenv(etcd34Env), "--name", m.Name, "--data-dir", t.TempDir()+"/data",
			"--initial-cluster", strings.Join(peers, ","), "--listen-peer-urls", m.PeerURL, "--initial-advertise-peer-urls", m.PeerURL,
			"--listen-client-urls", m.ClientURL, "--advertise-client-urls", m.ClientURL)
		if err := cmd.Start(); err != nil {
			t.Fatalf("%s must name etcd 3.4, as in make test-lines: %v", etcd34Env, err)
		}
		t.Cleanup(func() { _ = cmd.Wait() })
		processes = append(processes, cmd.Process)
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, endpoint := range endpoints { // A member answers only after it has joined.
		if _, err := client.Status(ctx, endpoint); err != nil {
			t.Fatal(err)
		}
	}
	return client, processes
}
