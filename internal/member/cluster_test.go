package member

import (
	"fmt"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// newCluster starts a set of pods that are bootstrapped together.
func newCluster(t *testing.T, n int, change ...func(*server.Config)) []*pod {
	t.Helper()
	as := newAuthorities(t)
	pods := make([]*pod, n)
	for i := range pods {
		pods[i] = newPod(t, as, fmt.Sprintf("demo-%d", i), change...)
		pods[i].start()
	}
	return pods
}

// formedCluster is a new cluster whose members are ready.
func formedCluster(t *testing.T, n int, change ...func(*server.Config)) []*pod {
	t.Helper()
	pods := newCluster(t, n, change...)
	form(t, pods)
	return pods
}

// formedOne is the only member of such a cluster.
func formedOne(t *testing.T, change ...func(*server.Config)) *pod {
	t.Helper()
	return formedCluster(t, 1, change...)[0]
}

// setting gives members settings of etcd.
func setting(options ...string) func(*server.Config) {
	return func(c *server.Config) { c.Options = append(c.Options, options...) }
}

// calm lets no member stand for election because a busy machine holds up the leader, where a
// test counts elections or needs one leader throughout.
var calm = setting("election-timeout=10000")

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
		p.await(memberapi.StateRunning)
	}
}

// confirm tells the pods that their cluster is formed, and waits until all are ready.
func confirm(t *testing.T, pods []*pod) {
	t.Helper()
	for _, p := range pods {
		must(t, p.formed())
	}
	awaitReady(pods...)
}

// form bootstraps the pods and confirms them.
func form(t *testing.T, pods []*pod) {
	t.Helper()
	bootstrap(t, pods, "token-of-bootstrap")
	confirm(t, pods)
}

// putKey writes a key, and returns the revision.
func putKey(t *testing.T, c *clientv3.Client, key, value string) int64 {
	t.Helper()
	answer, err := c.Put(t.Context(), key, value)
	must(t, err)
	return answer.Header.Revision
}
