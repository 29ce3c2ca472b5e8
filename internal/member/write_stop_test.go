package member

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/member/memberapi"
)

func (p *pod) stopWrites(validity time.Duration) {
	p.t.Helper()
	p.succeed(p.control().StopWrites(p.t.Context(), memberapi.StopWritesRequest{ValidForMillis: validity.Milliseconds()}))
}

// awaitLastRevision returns the first revision that the member reports for its stop of writes.
func (p *pod) awaitLastRevision() (revision int64) {
	p.t.Helper()
	waitFor(p.t, "the last revision", func() bool {
		revision = p.report().Etcd.WriteStop.Revision
		return revision > 0
	})
	return revision
}

func isWriteStop(err error) bool {
	return err != nil && strings.Contains(err.Error(), "writes are stopped")
}

// TestWriteStop verifies that the revision which the members report covers every acknowledged write, and stays the last one.
func TestWriteStop(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	ctx := t.Context()

	var writers sync.WaitGroup
	acknowledged := make([]int64, 12)
	for i := range acknowledged {
		client := pods[i%len(pods)].etcd()
		writers.Go(func() {
			for ctx.Err() == nil {
				response, err := client.Put(ctx, "load", "")
				if isWriteStop(err) {
					return
				}
				if err == nil {
					acknowledged[i] = response.Header.Revision
				}
			}
		})
	}
	waitFor(t, "writes", func() bool { return pods[0].report().Etcd.Revision > 100 })

	const ttl = 5
	client := pods[0].etcd()
	lease, err := client.Grant(ctx, ttl)
	must(t, err)
	renewing, stopRenewing := context.WithCancel(ctx)
	defer stopRenewing()
	_, err = client.KeepAlive(renewing, lease.ID)
	must(t, err)
	_, err = client.Put(ctx, "leased", "", clientv3.WithLease(lease.ID))
	must(t, err)

	var last int64
	for _, p := range pods {
		p.stopWrites(memberapi.MaxWriteStop)
		last = max(last, p.awaitLastRevision())
	}
	stopRenewing()
	lastRenewal := pods[0].report().Etcd.WriteStop.ElapsedMillis
	writers.Wait()
	if highest := slices.Max(acknowledged); last < highest {
		t.Errorf("the members report revision %d, and a write has %d", last, highest)
	}

	if _, err := client.RoleAdd(ctx, "late"); !isWriteStop(err) {
		t.Errorf("a new role: %v", err)
	}
	if _, err := client.Revoke(ctx, lease.ID); !isWriteStop(err) {
		t.Errorf("a revocation: %v", err)
	}

	waitFor(t, "the TTL of the lease", func() bool { return pods[0].report().Etcd.WriteStop.ElapsedMillis > lastRenewal+(ttl+2)*1000 })
	read, err := client.Get(ctx, "leased")
	must(t, err)
	if read.Count != 1 || read.Header.Revision != last {
		t.Errorf("got %d leased keys at revision %d, want one at %d", read.Count, read.Header.Revision, last)
	}
}

// TestWriteStopEnds verifies that a member accepts writes again after a withdrawal, without the operator, and after a restart.
func TestWriteStopEnds(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	put := func() error {
		_, err := p.etcd().Put(t.Context(), "key", "")
		return err
	}

	p.stopWrites(memberapi.MaxWriteStop)
	if err := put(); !isWriteStop(err) {
		t.Fatalf("a write during the stop: %v", err)
	}
	p.stopWrites(0)
	must(t, put())
	if got := *p.report().Etcd.WriteStop; got != (memberapi.WriteStop{}) {
		t.Errorf("after the withdrawal: %+v", got)
	}

	p.stopWrites(300 * time.Millisecond)
	waitFor(t, "the expiry", func() bool { return put() == nil })
	if got, want := *p.report().Etcd.WriteStop, (memberapi.WriteStop{TotalMillis: 300}); got != want {
		t.Errorf("after the expiry: got %+v, want %+v", got, want)
	}

	tooLong := memberapi.StopWritesRequest{ValidForMillis: time.Hour.Milliseconds()}
	if _, err := p.control().StopWrites(t.Context(), tooLong); err == nil {
		t.Error("a stop of one hour was accepted")
	}

	p.stopWrites(memberapi.MaxWriteStop)
	p.restart()
	awaitReady(p)
	must(t, put())
}
