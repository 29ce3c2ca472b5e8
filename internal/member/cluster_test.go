package member

import (
	"fmt"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// newCluster starts n pods with empty volumes and shared CAs.
func newCluster(t *testing.T, n int, change ...func(*server.Config)) []*pod {
	t.Helper()
	cas := newClusterCAs(t)
	pods := make([]*pod, n)
	for i := range pods {
		pods[i] = newPod(t, cas, fmt.Sprintf("demo-%d", i), change...)
		pods[i].start()
	}
	return pods
}

// newFormedCluster bootstraps a cluster and waits until its members are ready.
func newFormedCluster(t *testing.T, n int, change ...func(*server.Config)) []*pod {
	t.Helper()
	pods := newCluster(t, n, change...)
	formCluster(t, pods)
	return pods
}

// newSingleMember bootstraps a single-member cluster and returns its ready pod.
func newSingleMember(t *testing.T, change ...func(*server.Config)) *pod {
	t.Helper()
	return newFormedCluster(t, 1, change...)[0]
}

// withSettings adds etcd settings to a member's configuration.
func withSettings(options ...string) func(*server.Config) {
	return func(c *server.Config) { c.Options = append(c.Options, options...) }
}

// withLongElectionTimeout prevents elections when a busy machine delays the leader. It is for tests that count
// elections or need a stable leader.
var withLongElectionTimeout = withSettings("election-timeout=10000")

func peersOf(pods []*pod) []memberapi.Peer {
	var peers []memberapi.Peer
	for _, p := range pods {
		peers = append(peers, p.peer())
	}
	return peers
}

// bootstrap authorizes all pods under one token and waits until all are running.
func bootstrap(t *testing.T, pods []*pod, token string) {
	t.Helper()
	for _, p := range pods {
		must(t, p.authorize(token, pods...))
	}
	for _, p := range pods {
		p.awaitState(memberapi.StateRunning)
	}
}

// confirmFormed marks the cluster as formed on each pod and waits until all are ready.
func confirmFormed(t *testing.T, pods []*pod) {
	t.Helper()
	for _, p := range pods {
		must(t, p.markFormed())
	}
	awaitReady(pods...)
}

// formCluster bootstraps the pods and marks the cluster as formed.
func formCluster(t *testing.T, pods []*pod) {
	t.Helper()
	bootstrap(t, pods, "token-of-bootstrap")
	confirmFormed(t, pods)
}

// putKey writes a key, and returns the revision.
func putKey(t *testing.T, c *clientv3.Client, key, value string) int64 {
	t.Helper()
	response, err := c.Put(t.Context(), key, value)
	must(t, err)
	return response.Header.Revision
}
