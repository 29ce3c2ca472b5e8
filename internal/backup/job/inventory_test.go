package job

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// observedStore counts the listings and reads of each key. It answers the reads of the keys in failing with that reason.
type observedStore struct {
	Store
	failing map[string]backupformat.Reason

	mu       sync.Mutex
	requests map[string]int
}

func (s *observedStore) record(key string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.requests == nil {
		s.requests = map[string]int{}
	}
	if s.requests[key]++; s.failing[key] != "" {
		return &store.Error{Reason: s.failing[key], Message: "read " + key + ": " + string(s.failing[key])}
	}
	return nil
}

func (s *observedStore) List(ctx context.Context, prefix string, yield func(store.Object) bool) error {
	_ = s.record(prefix)
	return s.Store.List(ctx, prefix, yield)
}

func (s *observedStore) GetBytes(ctx context.Context, key string, limit int64) ([]byte, error) {
	if err := s.record(key); err != nil {
		return nil, err
	}
	return s.Store.GetBytes(ctx, key, limit)
}

func (s *observedStore) Get(ctx context.Context, key string) (io.ReadCloser, store.Object, error) {
	if err := s.record(key); err != nil {
		return nil, store.Object{}, err
	}
	return s.Store.Get(ctx, key)
}

// TestInventoryReadsOnce verifies that a schedule's check, and a command of the plugin, list each directory and read each manifest once.
func TestInventoryReadsOnce(t *testing.T) {
	const backups = 200
	a := newArchived(t)
	m := a.saveBase(10, 2, 10)
	a.putSegments(10, 15)
	check := &backupformat.Check{
		Series: "prod/demo/", Expected: []backupformat.Name{m.Name}, CleanOlderThan: time.Hour, ExpireArchiveOf: "s", KeepArchiveFor: time.Hour,
	}
	for i := 1; i < backups; i++ {
		m.Name, m.CreatedAt = backupformat.Name(fmt.Sprint("prod/demo/old", i)), m.CreatedAt.Add(-time.Second)
		m.Sign(a.signer)
		a.putManifest(0, m)
		a.put(0, m.DataKey(), []byte("x"))
		check.Expected = append(check.Expected, m.Name)
	}
	for name, run := range map[string]func(Reader){
		"check": func(r Reader) {
			result, _, err := r.Check(t.Context(), backupformat.Request{Timeline: a.timeline, Selection: a.selector.Selection, Check: check}, nil)
			must(t, err)
			if result.Recovery.Point == nil || len(result.Missing)+result.Cleaned > 0 {
				t.Errorf("the result is %+v", result)
			}
		},
		"plugin": func(r Reader) {
			r.Inventories = new(Inventories)
			if entries, err := r.Catalog(t.Context(), "prod/"); len(entries) != backups {
				t.Errorf("%d backups are listed: %v", len(entries), err)
			}
			_, err := r.Read(t.Context(), a.selector.Selection)
			must(t, err)
		},
	} {
		st, manifests, listings := &observedStore{Store: a.st}, 0, 0
		run(a.selector.reader(st, a.ids))
		for key, count := range st.requests {
			if strings.HasSuffix(key, ".json") {
				manifests += count
			} else if strings.HasSuffix(key, "/") {
				listings += count
			}
		}
		if manifests != backups || listings != 3 {
			t.Errorf("%s: %d manifests were read, in %d listings; want %d, and one listing each of backups, segments and other clusters",
				name, manifests, listings, backups)
		}
	}
}

// TestUnreadableObject verifies that an object stops a recovery only if that needs it, or if it may be the newest manifest.
func TestUnreadableObject(t *testing.T) {
	a := newArchived(t)
	old, newest := a.saveBase(10, 2, 10), a.saveBase(20, 2, 20)
	a.putManifest(0, old)
	a.putSegments(10, 15, 19, 25)
	oldSegment, newSegment := a.newSegment(10, 15, 15).Name.Key(), a.newSegment(19, 25, 25).Name.Key()
	for _, reason := range []backupformat.Reason{backupformat.ColdStorage, backupformat.AccessDenied, backupformat.Interrupted} {
		for key, isNeeded := range map[string]bool{
			old.Name.ManifestKey(): false, old.DataKey(): false, oldSegment: false, newest.Name.ManifestKey(): true, newest.DataKey(): true, newSegment: true,
		} {
			reader := a.selector.reader(&observedStore{Store: a.st, failing: map[string]backupformat.Reason{key: reason}}, a.ids)
			if _, err := reader.Read(t.Context(), a.selector.Selection); (err != nil) != isNeeded || isNeeded && ReasonOf(err) != reason {
				t.Errorf("%s of %s: %v", reason, key, err)
			}
		}
	}

	st := &observedStore{Store: a.st, failing: map[string]backupformat.Reason{old.Name.ManifestKey(): backupformat.ColdStorage}}
	check := &backupformat.Check{Series: "prod/demo/", Expected: []backupformat.Name{old.Name}, CleanOlderThan: time.Nanosecond}
	result, _, err := a.selector.reader(st, a.ids).Check(t.Context(), backupformat.Request{Selection: a.selector.Selection, Check: check}, nil)
	must(t, err)
	if result.Recovery.Problem != "" || len(result.Missing)+result.Cleaned > 0 {
		t.Errorf("the check returned %+v with %+v", result, result.Recovery)
	}

	drill := byName(newest.Name).withTrust(a.selector.Trust)
	drill.VerifyArchive, st = true, &observedStore{Store: a.st, failing: map[string]backupformat.Reason{old.DataKey(): backupformat.ColdStorage}}
	_, err = drill.reader(st, a.ids).Read(t.Context(), drill.Selection)
	must(t, err)

	a.selector.Exclude, st = []string{newest.Name.Base()}, &observedStore{Store: a.st}
	if _, err := a.selector.reader(st, a.ids).Read(t.Context(), a.selector.Selection); err != nil || st.requests[newest.Name.ManifestKey()] > 0 {
		t.Errorf("the excluded manifest was read %d times: %v", st.requests[newest.Name.ManifestKey()], err)
	}
}

// TestCatalogNotesMissingData verifies that a manifest alone is not listed as a backup that can be restored.
func TestCatalogNotesMissingData(t *testing.T) {
	a := newArchived(t)
	intact, emptied := a.saveBase(10, 2, 10), a.saveBase(20, 2, 20)
	must(t, a.st.Delete(t.Context(), emptied.DataKey()))

	entries, err := a.selector.reader(a.st, a.ids).Catalog(t.Context(), "prod/demo/")
	must(t, err)
	problems := map[backupformat.Name]backupformat.Reason{}
	for _, e := range entries {
		problems[e.Name] = e.Problem
	}
	if len(problems) != 2 || problems[intact.Name] != "" || problems[emptied.Name] != backupformat.Damaged {
		t.Errorf("the catalog has the problems %v", problems)
	}
}

// TestUnreadableOwnBackup verifies that a bootstrap from another cluster's backups does not bypass an own one that it cannot read.
func TestUnreadableOwnBackup(t *testing.T) {
	h := newHistory(t)
	own := h.save(2, forkAt(2, 0xa2, firstTimeline))
	h.selector.Cluster = "other"
	h.save(1, firstTimeline)
	st := &observedStore{Store: h.st, failing: map[string]backupformat.Reason{own.Name.ManifestKey(): backupformat.ColdStorage}}
	_, err := h.selector.reader(st, h.ids).Read(t.Context(), h.selector.Selection)
	assertReason(t, err, backupformat.ColdStorage)
}
