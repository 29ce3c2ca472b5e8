package archiver

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
)

// TestSegmentChain removes a segment that has only the deletion of a user, and therefore no revision.
func TestSegmentChain(t *testing.T) {
	for name, interrupt := range map[string]func(f *fixture, stop func()) func(){
		"one archiver": func(_ *fixture, stop func()) func() { return stop },
		"restart":      func(f *fixture, stop func()) func() { stop(); return f.start() },
		"new schedule": func(f *fixture, stop func()) func() { stop(); f.options.ScheduleUID = "u0"; return f.start() },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, 1)
			_, err := f.Etcd.UserAdd(t.Context(), "leaver", "secret")
			must(t, err)
			stop := f.startWithBase()
			lastGood := f.awaitStored(f.put(10)).Revision
			revocation := f.deleteUser("leaver")
			stop = interrupt(f, stop)
			f.awaitStored(f.put(10))
			stop()
			if users := f.requireRestores(backupformat.Selection{}, 0); len(users) != 0 {
				t.Fatalf("the whole archive has the users %v", users)
			}

			must(t, f.store.Delete(t.Context(), revocation.Key()))
			_, users, err := f.restore(backupformat.Selection{})
			if _, ok := errors.AsType[*archive.SegmentError](err); !ok || !strings.Contains(err.Error(), revocation.Base()) {
				t.Fatalf("the restore has the users %v: %v", users, err)
			}
			f.requireRestores(backupformat.Selection{Exclude: regexp.MustCompile(`exclude: \["(.*)"\]`).FindStringSubmatch(err.Error())[1:]}, lastGood)
			f.requireRestores(backupformat.Selection{Revision: lastGood}, lastGood)
			if _, _, err := f.restore(backupformat.Selection{VerifyArchive: true}); job.ReasonOf(err) != backupformat.NotArchived {
				t.Errorf("the verification of a drill: %v", err)
			}
			reader := job.Reader{Store: f.store, Trust: f.keys.Trust, OfflineIdentities: true}
			recovery, err := reader.CheckRecovery(t.Context(), backupformat.Selection{Namespace: "prod", Cluster: "demo"}, nil)
			if index := f.segments(); index[len(index)-3].Compare(revocation) < 0 && !strings.Contains(recovery.Problem, revocation.Base()) {
				t.Errorf("the check of the recovery found %+v: %v", recovery, err)
			}

			f.start()
			f.saveBase()
			f.awaitStored(f.put(10))
			f.requireRestores(backupformat.Selection{}, 0)
		})
	}
}

// TestSegmentChainAfterRetention expires the segments between two backups that have the same revision.
func TestSegmentChainAfterRetention(t *testing.T) {
	f := newFixture(t, 1)
	_, err := f.Etcd.UserAdd(t.Context(), "leaver", "secret")
	must(t, err)
	f.startWithBase()
	revocation := f.deleteUser("leaver")
	f.await("a later second", func() bool { return time.Since(revocation.Time) > time.Second })
	f.saveBase()
	f.awaitStored(f.put(10))
	for _, name := range f.segments() {
		if name.Compare(revocation) <= 0 {
			must(t, f.store.Delete(t.Context(), name.Key()))
		}
	}
	f.requireRestores(backupformat.Selection{}, 0)
	_, _, err = f.restore(backupformat.Selection{VerifyArchive: true})
	must(t, err)
	if _, users, err := f.restore(backupformat.Selection{Exclude: []string{"base-2"}}); job.ReasonOf(err) != backupformat.NotArchived {
		t.Errorf("the older backup leads to the users %v: %v", users, err)
	}
}

// deleteUser returns the segment with the deletion. All earlier changes must be stored.
func (f *fixture) deleteUser(name string) (segment backupformat.SegmentName) {
	f.t.Helper()
	before := f.segments()
	_, err := f.Etcd.UserDelete(f.t.Context(), name)
	must(f.t, err)
	f.await("a segment", func() bool {
		index := f.segments()
		segment = index[len(index)-1]
		return !slices.Contains(before, segment)
	})
	return segment
}
