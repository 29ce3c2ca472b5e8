package archiver

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/hostile"
)

func TestRestoreBeforeAMistake(t *testing.T) {
	f := newFixture(t, 1)
	f.startWithBase()
	revision := f.put(10)
	f.awaitStored(revision)
	before := time.Now()
	deleted, err := f.Etcd.Delete(t.Context(), "/", clientv3.WithPrefix())
	must(t, err)
	stored := f.awaitStored(deleted.Header.Revision)
	if index := f.segments(); len(index) != 3 || index[1].Puts != 1 || index[2].Deletes != 2 {
		t.Errorf("the segments are %+v", index)
	}
	_, err = f.Etcd.UserAdd(t.Context(), "late", "secret")
	must(t, err)
	f.awaitStatus("the new user", func(s memberapi.ArchiveStatus) bool { return s.UnixMilli > stored.UnixMilli })
	then, now := f.requireRestores(backupformat.Selection{At: before}, revision), f.requireRestores(backupformat.Selection{}, 0)
	if len(then) != 0 || len(now) != 1 {
		t.Errorf("the users were %v, and are %v", then, now)
	}
}

func TestRestart(t *testing.T) {
	f := newFixture(t, 1)
	f.options.Interval = time.Hour
	stop := f.startWithBase()
	f.put(10)
	stop()
	f.requireRestores(backupformat.Selection{}, 0)
	for _, identities := range []stream.Identities{f.keys.Identities, {}} { // The identities may be offline.
		keys := f.keys
		keys.Identities = identities
		f.options.LoadKeys = func() (Keys, error) { return keys, nil }
		missed, stop := f.put(10), f.start()
		if s := f.awaitStored(missed); s.CompleteAfter != 2 || s.GapUnixMilli != 0 {
			t.Errorf("the status is %+v", s)
		}
		stop()
		f.requireRestores(backupformat.Selection{}, 0)
	}
}

// TestForkIsArchivedFromItsStart starts the archiver after the first writes of a restored cluster.
func TestForkIsArchivedFromItsStart(t *testing.T) {
	for _, isCompacted := range []bool{false, true} {
		t.Run(fmt.Sprint("compacted=", isCompacted), func(t *testing.T) {
			f := newFixture(t, 1)
			want := f.put(10)
			f.options.Timeline.FirstRevision = want
			current := f.put(10)
			if isCompacted {
				_, err := f.Etcd.Compact(t.Context(), current)
				must(t, err)
				want = current
			}
			f.start()
			f.awaitStored(current)
			if first := f.segments()[0]; first.After != want || time.Since(first.Time) > time.Minute {
				t.Errorf("the first segment is %s, want one after revision %d", first.Base(), want)
			}
		})
	}
}

func TestStoreFails(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 1)
	f.startWithBase()
	for fault, reason := range map[storeFault]backupformat.Reason{storeDown: backupformat.Unreachable, storeCorrupts: backupformat.Damaged} {
		f.storeFault.Store(fault)
		revision := f.put(10)
		if s := f.awaitReason(reason); s.Revision >= revision {
			t.Errorf("the status is %+v", s)
		}
		f.storeFault.Store(storeWorks)
		f.awaitStored(f.put(10))
	}
	f.storeFault.Store(storeLosesAnswers)
	f.awaitStored(f.put(10))
	f.requireRestores(backupformat.Selection{}, 0)
}

// TestStoreHangs restores a moment at which the archiver had no room for records.
func TestStoreHangs(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 1)
	f.startWithBase()
	f.storeFault.Store(storeHangs)
	f.awaitMark(f.put(10))
	for range 20 {
		f.put(1 << 20)
	}
	f.await("a full buffer", func() bool { return f.lastPoll.Load().MarkOnly })
	revision := f.put(10)
	during := f.awaitMark(revision)
	last := f.put(10)
	f.awaitReason(backupformat.Interrupted)
	f.storeFault.Store(storeWorks)
	f.awaitStored(last)
	f.requireRestores(backupformat.Selection{At: during}, revision)
	f.requireRestores(backupformat.Selection{}, 0)
}

func TestGap(t *testing.T) {
	for name, cause := range map[string]func(*fixture){
		"compaction": func(f *fixture) {
			_, err := f.Etcd.Compact(f.t.Context(), f.put(10))
			must(f.t, err)
		},
		"huge revision": func(f *fixture) { f.put(10); f.put(2 * int(f.options.MaxBatchBytes)) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, 1)
			f.options.MaxBatchBytes = 10_000
			f.startWithBase()()
			cause(f)
			current := f.put(10)
			stop := f.start()
			if s := f.awaitStored(current); s.CompleteAfter != current || s.GapUnixMilli == 0 {
				t.Errorf("the status is %+v", s)
			}
			if _, _, err := f.restore(backupformat.Selection{}); job.ReasonOf(err) != backupformat.NotArchived {
				t.Errorf("a restore across the gap: %v", err)
			}
			stop()
			f.start()
			f.saveBase()
			if s := f.awaitStored(f.put(10)); s.CompleteAfter != current {
				t.Errorf("after a restart, the status is %+v", s)
			}
			f.requireRestores(backupformat.Selection{}, 0)
		})
	}
}

// TestCompactionDuringOutage verifies that the records in memory reach the store before the archive begins anew.
func TestCompactionDuringOutage(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 1)
	f.startWithBase()
	f.storeFault.Store(storeDown)
	f.await("a full buffer", func() bool { f.awaitMark(f.put(1 << 20)); return f.lastPoll.Load().MarkOnly })
	read, current := f.lastPoll.Load().After, f.put(10)
	_, err := f.Etcd.Compact(t.Context(), current)
	must(t, err)
	f.awaitStatus("the gap", func(s memberapi.ArchiveStatus) bool { return s.GapUnixMilli != 0 })
	f.storeFault.Store(storeWorks)
	if s := f.awaitStored(current); s.CompleteAfter != current {
		t.Errorf("the status is %+v", s)
	}
	if keys, _, err := f.restore(backupformat.Selection{Revision: read}); err != nil || int64(len(keys)) != read-1 {
		t.Errorf("revision %d has %d keys: %v", read, len(keys), err)
	}
	f.saveBase()
	f.awaitStored(f.put(10))
	f.requireRestores(backupformat.Selection{}, 0)
}

func TestMembersFail(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 3)
	f.startWithBase()
	var polled int
	f.await("a poll of a follower", func() bool {
		polled = slices.Index(f.Hosts, f.lastPoll.Load().host)
		status := f.Members[polled].Report().Etcd
		return status.Leader != status.MemberID
	})
	first, second := f.Members[polled], f.Members[(polled+1)%3]
	first.Stop()
	f.awaitStored(f.put(10))
	second.Stop()
	f.awaitReason(backupformat.NoQuorum)
	must(t, first.Start())
	f.awaitStored(f.put(10))
	f.requireRestores(backupformat.Selection{}, 0)
}

func TestTwoArchivers(t *testing.T) {
	f := newFixture(t, 1)
	stopFirst := f.startWithBase()
	f.options.Interval = 600 * time.Millisecond
	stopSecond := f.start()
	f.await("overlapping segments", func() bool { f.put(10); return len(f.segments()) > 10 })
	stopFirst()
	last := f.put(10)
	stopSecond()
	f.requireRestores(backupformat.Selection{Revision: last / 2}, last/2)
	f.requireRestores(backupformat.Selection{}, 0)
}

// TestRevertedVolume starts the archiver before and after the cluster has used the lost revisions again.
func TestRevertedVolume(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 1)
	stop, m, copied := f.startWithBase(), f.Members[0], t.TempDir()
	f.restartAfterCopy(copied, m.Config.Dir)
	end := f.put(10)
	f.awaitStored(end)
	f.restartAfterCopy(m.Config.Dir, copied)
	f.awaitReason(backupformat.ArchiveDiverged)
	f.await("new writes", func() bool { return f.put(10) > end })
	stop()
	stop = f.start()
	f.awaitReason(backupformat.ArchiveDiverged)
	stop()
	if got := f.segments().LastRevision(); got != end {
		t.Errorf("the archive went on from revision %d to %d", end, got)
	}
}

func TestForgedSegment(t *testing.T) {
	f := newFixture(t, 1)
	f.startWithBase()()
	missed, name := f.put(10), f.segments()[0]
	name.After, name.Last = missed, missed
	unsigned, err := archive.Segment{Name: name, Timeline: f.Timeline}.Encode(f.keys.Stream, nil)
	must(t, err)
	must(t, f.store.PutBytes(t.Context(), name.Key(), true, unsigned))
	current := f.put(10)
	f.start()
	if s := f.awaitStored(current); s.CompleteAfter != current {
		t.Errorf("the status asks for no new base: %+v", s)
	}
	must(t, f.store.Delete(t.Context(), name.Key()))
	f.requireRestores(backupformat.Selection{}, 0)
}

// TestSegmentOfLaterRelease verifies that the archiver of an operator that was rolled back does not take the archive for damaged.
func TestSegmentOfLaterRelease(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 1)
	f.startWithBase()()
	name := f.segments()[0]
	name.After, name.Last = name.Last, f.put(10)
	must(t, f.store.PutBytes(t.Context(), name.Key(), true, []byte("quorate segment 2\nanything")))
	before := f.segments()
	f.start()
	f.awaitReason(backupformat.UnknownFormat)
	if after := f.segments(); !slices.Equal(after, before) {
		t.Errorf("the archive has changed from %v to %v", before, after)
	}
	must(t, f.store.Delete(t.Context(), name.Key()))
	f.awaitStored(f.put(10))
}

func TestSegmentsDeleted(t *testing.T) {
	f := newFixture(t, 1)
	f.startWithBase()
	lost := f.awaitStored(f.put(10)).Revision
	for _, name := range f.segments() {
		must(t, f.store.Delete(t.Context(), name.Key()))
	}
	if s := f.awaitStored(f.put(10)); s.CompleteAfter != lost {
		t.Errorf("the status asks for no new base: %+v", s)
	}
	f.saveBase()
	f.awaitStored(f.put(10))
	f.requireRestores(backupformat.Selection{}, 0)
}

func TestClockSkew(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 3)
	f.startWithBase()
	f.skewedHosts.Store(f.lastPoll.Load().host, true)
	since := time.Now()
	f.await("times from another member", func() bool { return f.awaitStored(f.put(10)).UnixMilli > since.UnixMilli() })
	for _, host := range f.Hosts {
		f.skewedHosts.Store(host, true)
	}
	f.put(10)
	f.awaitReason(backupformat.ClockSkew)
	f.requireRestores(backupformat.Selection{}, 0)
	f.skewedHosts.Clear()
	if s := f.awaitStored(f.put(10)); s.UnixMilli > time.Now().UnixMilli() {
		t.Errorf("the archive ends in the future: %+v", s)
	}
}

// TestOlderAgent uses a name that today's agent does not know either.
func TestOlderAgent(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 1)
	f.options.Connect = func(host string) (Agent, error) { return f.Connect("stranger", host) }
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := Run(ctx, f.options); job.ReasonOf(err) != backupformat.ArchiveRefused {
		t.Errorf("got %v", err)
	}
}

// TestHostileAgent replaces a member by one that poses as the best source.
func TestHostileAgent(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 3)
	f.startWithBase()()
	f.Members[0].Stop()
	answer := func(build func(after int64) records.Batch) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			b := build(f.segments().LastRevision())
			b.Mark = records.Mark{Revision: b.Last + 5, UnixMilli: time.Now().UnixMilli()}
			_, _ = w.Write(b.AppendTo(nil))
		})
	}
	attacks := []http.Handler{
		answer(func(after int64) records.Batch { return records.Batch{After: after, Last: after} }),
		answer(func(after int64) records.Batch { return records.Batch{After: after, Last: after + 1} }),
		answer(func(after int64) records.Batch {
			b := records.Batch{After: after + 1, Last: after + 2}
			b.Records.Add(records.RevisionKey(b.Last), []byte("\x0a\x01k"))
			return b
		}),
		http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Length", "1000000000000") }),
	}
	for _, attack := range []hostile.Attack{hostile.NoResponse, hostile.EndlessBody, hostile.GzipBomb, hostile.UnsafeError} {
		attacks = append(attacks, hostile.Agent{Attack: attack})
	}
	config, err := f.TLSConfig("control")
	must(t, err)
	for _, attack := range attacks {
		listener, err := net.Listen("tcp", f.Hosts[0]+":2382")
		must(t, err)
		attacked, signal := context.WithCancel(t.Context())
		server := &http.Server{TLSConfig: config.Clone(), Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch query := r.URL.Query(); {
			case query.Has("status"):
				_, _ = w.Write([]byte(`{"ready":true}`))
			case query.Get("markOnly") == "true":
				_, _ = w.Write(records.Batch{After: 1 << 50, Last: 1 << 50, Mark: records.Mark{Revision: 1 << 50, UnixMilli: time.Now().UnixMilli()}}.AppendTo(nil))
			default:
				signal()
				attack.ServeHTTP(w, r)
			}
		})}
		go func() { _ = server.ServeTLS(listener, "", "") }()
		stop := f.start()
		f.await("the attack", func() bool { return attacked.Err() != nil })
		f.awaitStored(f.put(10))
		stop()
		must(t, server.Close())
	}
	f.requireRestores(backupformat.Selection{}, 0)
}
