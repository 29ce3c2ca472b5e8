package member

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/load"
)

// TestReadLimit verifies that each kind of read is limited, that a large list stops no lock, that a watch loses nothing, and that
// others do not notice.
func TestReadLimit(t *testing.T) {
	t.Parallel()
	const refusal = "exceeds its limit readBytesPerSecond=1000"
	m := newSharedMember(t)
	for i := range 20 {
		putKey(t, m.root, fmt.Sprint("/blue/", i), tenKiB)
	}
	remove := m.limitUsers(etcd.UserLimits{ReadBytesPerSecond: 1000}, "blue", "root")

	list := clientv3.OpGet("/blue/", clientv3.WithPrefix())
	must(t, m.do(m.blue, list)()) // It takes more than three minutes to pay for it.
	m.requireRefused(refusal, m.do(m.blue, list))
	m.requireRefused(refusal, m.do(m.blue, txnOf(clientv3.OpPut("/blue/k", ""), list)))
	m.contendForLock()
	must(t, repeatOp(t, m.root, list, 3, 1))
	must(t, m.do(m.green, clientv3.OpGet("/green/", clientv3.WithPrefix()))())

	putKey(t, m.blue, "/blue/large", largeValue)
	must(t, m.do(m.blue, clientv3.OpGet("/blue/large"))())
	m.requireRefused(refusal, m.do(m.blue, clientv3.OpGet("/blue/0")))

	watch := m.blue.Watch(m.ctx, "/blue/watched", clientv3.WithCreatedNotify())
	<-watch
	putKey(t, m.blue, "/blue/watched", largeValue)
	<-watch
	putKey(t, m.blue, "/blue/watched", "delayed")
	select {
	case early := <-watch:
		t.Fatalf("a user in debt got %+v", early)
	case <-time.After(200 * time.Millisecond):
	}
	remove()
	if got := <-watch; len(got.Events) != 1 {
		t.Errorf("after the end of the limit, the watch got %+v", got)
	}
}

// contendForLock lets a second session of blue wait for a lock until the first has released it.
func (m *sharedMember) contendForLock() {
	var locks [2]*concurrency.Mutex
	for i := range locks {
		session, err := concurrency.NewSession(m.blue)
		must(m.t, err)
		defer session.Orphan()
		locks[i] = concurrency.NewMutex(session, "/blue/lock")
	}

	must(m.t, locks[0].Lock(m.ctx))
	acquired := make(chan error, 1)
	go func() { acquired <- locks[1].Lock(m.ctx) }()
	waitFor(m.t, "a waiter for the lock", func() bool {
		return len(acquired) > 0 || slices.Contains(m.listWatchers(), "blue")
	})
	must(m.t, errors.Join(locks[0].Unlock(m.ctx), <-acquired))
}

// listWatchers returns the users that have an open watch.
func (m *sharedMember) listWatchers() (users []string) {
	report, err := load.Read(m.ctx, m.root.ActiveConnection())
	must(m.t, err)
	for _, client := range report.Clients {
		if client.Watches > 0 {
			users = append(users, client.User)
		}
	}
	return users
}
