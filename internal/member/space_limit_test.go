package member

import (
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/quorate/quorate/internal/lib/etcd"
)

const (
	testSpaceLimit = 100 << 10
	spaceRefusal   = "exceeds its limit space=102400"
)

var tenKiB = strings.Repeat("x", 10<<10)

// newSharedCluster returns the pods of a cluster with the users of a sharedMember, and a view of its first member.
func newSharedCluster(t *testing.T) ([]*pod, *sharedMember) {
	pods := newFormedCluster(t, 3, withCheapPasswords)
	pods[0].enablePasswords()
	m := &sharedMember{pod: pods[0], ctx: t.Context(), root: pods[0].etcd()}
	m.blue, m.green = m.addUser("blue"), m.addUser("green")
	return pods, m
}

func (p *pod) clientOf(user string) *clientv3.Client {
	return etcdClientWithTLS(p.t, p.cas.client.clientTLS(user), p)
}

// awaitSpace waits until the member reports the true size of the keys below /blue/.
func (p *pod) awaitSpace() {
	p.t.Helper()
	waitFor(p.t, "the space of the user", func() bool {
		all, err := p.etcd().Get(p.t.Context(), "/blue/", clientv3.WithPrefix())
		space, spaceErr := p.control().UserSpace(p.t.Context())
		if err != nil || spaceErr != nil {
			return false
		}

		var want int64
		for _, kv := range all.Kvs {
			want += int64(len(kv.Key) + len(kv.Value))
		}
		got, isMeasured := space.UsedBytes["blue"]
		return isMeasured && got == want
	})
}

// requireSpaceLimit checks that each member refuses more data of blue, and accepts that of green.
func requireSpaceLimit(t *testing.T, pods []*pod) {
	t.Helper()
	for _, p := range pods {
		p.awaitSpace()
		if _, err := p.clientOf("blue").Put(t.Context(), "/blue/more", "v"); err == nil || !strings.Contains(err.Error(), spaceRefusal) {
			t.Errorf("%s: got %v, want %q", p.config.Name, err, spaceRefusal)
		}
		putKey(t, p.clientOf("green"), "/green/more", tenKiB)
	}
}

// TestSpaceLimit verifies that the limit holds for the whole cluster, without an operator, through a restart, a change of the leader
// and a restore.
func TestSpaceLimit(t *testing.T) {
	t.Parallel()
	pods, m := newSharedCluster(t)
	m.limitUsers(etcd.UserLimits{SpaceBytes: testSpaceLimit}, "blue")
	for range 20 { // History does not count.
		putKey(t, m.blue, "/blue/0", tenKiB)
	}
	for i := range 10 { // No member sees more than 40% of the writes.
		putKey(t, pods[i%3].clientOf("blue"), fmt.Sprint("/blue/", i), tenKiB)
	}
	requireSpaceLimit(t, pods)

	leader, followers := waitForLeader(t, pods)
	m.succeed(leader.etcd().MoveLeader(m.ctx, uint64(followers[0].report().Etcd.MemberID)))
	requireSpaceLimit(t, pods)

	m.succeed(m.root.Compact(m.ctx, putKey(t, m.root, "last", "")))
	followers[0].restart()
	requireSpaceLimit(t, pods)

	snapshot, restored := takeSnapshot(t, pods[0]), newCluster(t, 1)
	restoreInto(t, restored, restored, snapshot, snapshot.restoreOptions())
	requireSpaceLimit(t, restored)

	// A deletion makes room at once, also on another member.
	m.succeed(pods[1].clientOf("blue").Delete(m.ctx, "/blue/9"))
	putKey(t, pods[2].clientOf("blue"), "/blue/more", "v")
}

// TestWritesAboveSpaceLimit verifies that only the writes fail that would take more space.
func TestWritesAboveSpaceLimit(t *testing.T) {
	t.Parallel()
	m := newSharedMember(t)
	session, err := concurrency.NewSession(m.blue)
	must(t, err)
	lock := concurrency.NewMutex(session, "/blue/lock")
	must(t, lock.Lock(m.ctx))
	putKey(t, m.blue, "/blue/heartbeat", "9")
	for i := range 20 {
		putKey(t, m.root, fmt.Sprint("/blue/", i), tenKiB)
	}
	m.succeed(m.root.RoleGrantPermission(m.ctx, "blue", "/blue/1", "/blue/2", clientv3.PermissionType(clientv3.PermWrite))) // It counts once.
	m.succeed(m.root.RoleGrantPermission(m.ctx, "blue", "/green/", "/green0", clientv3.PermissionType(clientv3.PermRead)))
	putKey(t, m.green, "/green/read-only", tenKiB)
	remove := m.limitUsers(etcd.UserLimits{SpaceBytes: testSpaceLimit}, "blue")
	m.awaitSpace()

	put, putNew := clientv3.OpPut, clientv3.OpPut("/blue/new", tenKiB)
	ifExists := func(key string, then, otherwise clientv3.Op) clientv3.Op {
		return clientv3.OpTxn([]clientv3.Cmp{clientv3.Compare(clientv3.Version(key), ">", 0)}, []clientv3.Op{then}, []clientv3.Op{otherwise})
	}
	for _, growing := range []clientv3.Op{
		putNew, put("/blue/0", tenKiB+"x"), put("/blue/heartbeat", strings.Repeat("x", 100)), txnOf(txnOf(putNew)),
		ifExists("/blue/none", clientv3.OpDelete("/blue/0"), putNew),
		txnOf(clientv3.OpDelete("/blue/heartbeat"), putNew),
		txnOf(clientv3.OpDelete("/blue/2"), clientv3.OpDelete("/blue/2", clientv3.WithPrefix()), put("/blue/new", tenKiB+"more")),
	} {
		m.requireRefused(spaceRefusal, m.do(m.blue, growing))
	}
	m.requireRefused(spaceRefusal, m.invoke(m.blue, "/v3lockpb.Lock/Lock", &v3lockpb.LockRequest{Name: []byte("/blue/other"), Lease: int64(session.Lease())}))
	web := m.webClient("blue")
	web.logIn("blue")
	web.requireRefusal("/v3/kv/put", `{"key": "L2JsdWUvbmV3"}`, spaceRefusal)

	for name, other := range map[string]clientv3.Op{
		"the same size":      put("/blue/0", tenKiB),
		"a smaller value":    put("/blue/3", "small"),
		"a longer timestamp": put("/blue/heartbeat", "10"),
		"another lease":      put("/blue/4", "", clientv3.WithIgnoreValue(), clientv3.WithLease(session.Lease())),
		"a deletion":         clientv3.OpDelete("/blue/5"),
		"a move":             txnOf(clientv3.OpDelete("/blue/6"), put("/blue/m", tenKiB)),
		"a branch not taken": ifExists("/blue/7", clientv3.OpDelete("/blue/7"), putNew),
		"a list":             clientv3.OpGet("/blue/", clientv3.WithPrefix()),
	} {
		if err := m.do(m.blue, other)(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	m.succeed(m.blue.KeepAliveOnce(m.ctx, session.Lease()))
	must(t, lock.TryLock(m.ctx))
	must(t, lock.Unlock(m.ctx))
	putKey(t, m.root, "/blue/by-root", tenKiB)
	m.requireRefused(spaceRefusal, m.do(m.blue, putNew))

	remove()
	must(t, m.do(m.blue, putNew)())
}
