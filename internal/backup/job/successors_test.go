package job

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// successors asks without any key that decrypts.
func (s site) successors(st Store, cutoff time.Time, exclude ...string) []backupformat.Successor {
	s.t.Helper()
	found, err := Reader{Store: st, Trust: s.selector.Trust}.FindSuccessors(s.t.Context(), s.dir, s.record.ID, exclude, cutoff)
	must(s.t, err)
	return found
}

func timelinesOf(successors []backupformat.Successor) (ids []etcd.ClusterID) {
	for _, s := range successors {
		ids = append(ids, s.Timeline)
	}
	return ids
}

// TestSuccessors asks for the successors of a cluster that was last seen at 1:30, unless the case lets it run on.
func TestSuccessors(t *testing.T) {
	const own, moved, staging = "prod/demo/", "new/demo/", "staging/demo/"
	type ids = []etcd.ClusterID
	for name, c := range map[string]struct {
		happen func(a site)
		want   ids
	}{
		"nothing":                       {func(site) {}, nil},
		"a failover":                    {func(a site) { a.bootstrapAt(2, 2, own).run(3) }, ids{2}},
		"a failover without a backup":   {func(a site) { a.bootstrapAt(2, 2, own).archive(3, 0) }, ids{2}},
		"two failovers":                 {func(a site) { a.bootstrapAt(2, 2, own).run(3).bootstrapAt(4, 3, own).run(5) }, ids{3, 2}},
		"an empty start under its name": {func(a site) { a.startSite(own, 2).run(3) }, ids{2}},
		"a copy under its name":         {func(a site) { a.bootstrapAt(2, 2, own).run(3); a.archive(4, 1) }, nil},
		"a copy under its idle name": {func(a site) {
			a.bootstrapAt(2, 2, own).run(3)
			a.archiveAt(atHour(2).Add(-30*time.Second), a.revision(), 0)
			a.archiveAt(atHour(2).Add(30*time.Second), a.revision(), 0)
		}, nil},
		"a failover, and a return without clients": {func(a site) { a.bootstrapAt(2, 2, own).run(3); a.run(4) }, ids{2}},
		"a refreshed copy under its name": {func(a site) {
			a.bootstrapAt(2, 2, own).run(3).restoreAt(4, 3, a).run(5)
			a.archive(6, 1)
		}, nil},
		"a restore, which it outlives": {func(a site) { a.restoreAt(2, 2, a).run(3); a.run(4) }, ids{2}},
		"a copy":                       {func(a site) { a.bootstrapAt(2, 2, staging).run(3) }, nil},
		"a refreshed copy":             {func(a site) { a.bootstrapAt(2, 2, staging).run(3).restoreAt(4, 3, a).run(5) }, nil},
		"only the refreshed copy":      {func(a site) { a.bootstrapAt(2, 2, staging).restoreAt(4, 3, a).run(5) }, nil},
		"a moved copy":                 {func(a site) { a.bootstrapAt(2, 2, staging).run(3).moveTo(3, moved).run(5) }, nil},
		"a restored copy of its volumes": {func(a site) {
			site{a.history, staging, a.record}.run(2).restoreAt(3, 2, a).run(4)
		}, nil},
		"a move":                     {func(a site) { a.moveTo(2, moved).run(3) }, ids{2}},
		"a move without a backup":    {func(a site) { a.moveTo(2, moved).archive(3, 0) }, ids{2}},
		"a move, and a fenced wake":  {func(a site) { a.moveTo(2, moved).run(3); a.run(4) }, ids{2}},
		"a canceled move":            {func(a site) { a.moveTo(2, moved).run(3); a.archive(4, 1) }, nil},
		"a move, and a disaster":     {func(a site) { a.moveTo(2, moved).run(3).bootstrapAt(4, 3, moved).run(5) }, ids{3, 2}},
		"a move that has expired":    {func(a site) { a.moveTo(2, moved).bootstrapAt(4, 3, moved).run(5) }, ids{3}},
		"a move, and a copy of that": {func(a site) { a.moveTo(2, moved).run(3).bootstrapAt(4, 3, staging).run(5) }, ids{2}},
		"a move to a name with older backups": {func(a site) {
			a.startSite(moved, 9).run(0)
			a.moveTo(2, moved).archive(3, 0)
		}, ids{2}},
		"a forgery": {func(a site) {
			forger := *a.history
			forger.signer, a.history = backupformat.JobKey("forger"), &forger
			a.bootstrapAt(2, 2, own).run(3)
			a.moveTo(3, moved).run(4)
		}, nil},
		"unreadable objects": {func(a site) {
			for _, later := range []site{a.bootstrapAt(2, 2, own), a.moveTo(3, moved)} {
				a.put(3, later.backUp(3).Name.ManifestKey(), []byte("{"))
				a.put(3, later.archive(3, 0).Key(), []byte("x"))
			}
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			a := newHistory(t).startSite(own, 1).run(1)
			c.happen(a)
			if got := timelinesOf(a.successors(a.st, time.Time{})); !slices.Equal(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

// TestSuccessorsOfReturnedSite covers an old site that has taken a write again before it asks.
func TestSuccessorsOfReturnedSite(t *testing.T) {
	a := newHistory(t).startSite("prod/demo/", 1).run(1)
	b := a.bootstrapAt(2, 2, a.dir).run(3)
	a.archive(5, 1)

	want := []backupformat.Successor{
		{Timeline: 2, Namespace: "prod", Cluster: "demo", Began: atHour(2), LastSeen: atHour(3).Add(30 * time.Minute), ForkRevision: a.revision(), Writes: 4},
	}
	if got := a.successors(a.st, atHour(4)); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := slices.Concat(a.successors(a.st, time.Time{}), a.successors(a.st, atHour(4), "2"), b.successors(a.st, time.Time{})); got != nil {
		t.Errorf("without a cutoff, with an exclusion, and for the later timeline: got %v", got)
	}
}

// TestSuccessorsWithoutArchive verifies that only descent counts if the store does not show until when a timeline ran.
func TestSuccessorsWithoutArchive(t *testing.T) {
	a := newHistory(t).startSite("prod/demo/", 1)
	a.startSite(a.dir, 2).run(2)
	if got := a.successors(a.st, time.Time{}); got != nil {
		t.Errorf("got %v", got)
	}
	a.bootstrapAt(3, 3, a.dir).run(4)
	if got := timelinesOf(a.successors(a.st, time.Time{})); !slices.Equal(got, []etcd.ClusterID{3}) {
		t.Errorf("got %v", got)
	}
}

// scopedStore counts requests, and fails those outside the directories of prod/demo if it has a reason.
type scopedStore struct {
	Store
	reason   backupformat.Reason
	requests atomic.Int64
}

func (s *scopedStore) admit(key string) error {
	if s.requests.Add(1); s.reason == "" || strings.HasPrefix(strings.TrimPrefix(key, backupformat.ArchiveRoot), "prod/demo/") {
		return nil
	}
	return s.reason.Errorf("%q is out of reach", key)
}

func (s *scopedStore) List(ctx context.Context, prefix string, yield func(store.Object) bool) error {
	if err := s.admit(prefix); err != nil {
		return err
	}
	return s.Store.List(ctx, prefix, yield)
}

func (s *scopedStore) ListDirectories(ctx context.Context, prefix string) ([]string, error) {
	if err := s.admit(prefix); err != nil {
		return nil, err
	}
	return s.Store.ListDirectories(ctx, prefix)
}

func (s *scopedStore) Get(ctx context.Context, key string) (io.ReadCloser, store.Object, error) {
	s.requests.Add(1)
	return s.Store.Get(ctx, key)
}

func (s *scopedStore) GetBytes(ctx context.Context, key string, limit int64) ([]byte, error) {
	s.requests.Add(1)
	return s.Store.GetBytes(ctx, key, limit)
}

func TestSuccessorsInScopedStore(t *testing.T) {
	a := newHistory(t).startSite("prod/demo/", 1).run(1)
	a.bootstrapAt(2, 2, a.dir).run(3).moveTo(3, "new/demo/").run(4)
	if got := timelinesOf(a.successors(&scopedStore{Store: a.st, reason: backupformat.AccessDenied}, time.Time{})); !slices.Equal(got, []etcd.ClusterID{2}) {
		t.Errorf("got %v", got)
	}

	_, err := Reader{Store: &scopedStore{Store: a.st, reason: backupformat.Unreachable}}.FindSuccessors(t.Context(), a.dir, 1, nil, time.Time{})
	assertReason(t, err, backupformat.Unreachable)
}

// TestSuccessorsCostOfOtherClusters verifies that the requests for another cluster do not grow with its backups and segments.
func TestSuccessorsCostOfOtherClusters(t *testing.T) {
	const others, requestsForEach = 5, 4
	a := newHistory(t).startSite("prod/demo/", 1).run(1)
	alone, shared := &scopedStore{Store: a.st}, &scopedStore{Store: a.st}
	a.successors(alone, time.Time{})

	for i := range others {
		a.startSite(fmt.Sprintf("team-%d/demo/", i), etcd.ClusterID(10+i)).run(1).run(2).run(3)
	}
	a.successors(shared, time.Time{})
	if added := shared.requests.Load() - alone.requests.Load(); added > others*requestsForEach {
		t.Errorf("%d other clusters cost %d requests", others, added)
	}
}
