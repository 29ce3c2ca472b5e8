package member

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/client/pkg/v3/fileutil"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/promise"
)

// TestNextProcessWaitsForTheOldOne simulates a force-deleted pod whose process still writes to the volume. The next
// process must not inspect the volume until the old one exits, and must then start as the same member.
func TestNextProcessWaitsForTheOldOne(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	p := pods[2]
	must(t, p.stop())
	old := p.spawn()
	waitFor(t, "the old process", p.isReady)
	originalID := p.report().Etcd.MemberID
	w := startWriters(t, time.Second, slices.Repeat([]*clientv3.Client{etcdClient(t, pods[:2]...)}, 20)...)

	next := *p // another pod, with an address of its own, on the same volume
	next.host = newHost(t)
	next.config.TLSDir = p.cas.writeSecret(t, next.host)
	next.config.Listen.Host = next.host
	next.start()
	for range 20 {
		r := next.report()
		if r.State != memberapi.StateStarting || !strings.Contains(r.Message, "lock is locked") || r.Volume.ID != "" {
			t.Fatalf("while the old process writes: %+v", r)
		}
		time.Sleep(50 * time.Millisecond)
	}
	if status, body := next.probe("/livez"); status != 200 {
		t.Errorf("while it waits: %d %s", status, body)
	}
	if status, body := next.probe("/readyz"); status != 503 || !strings.Contains(body, "Another process") {
		t.Errorf("while it waits: %d %s", status, body)
	}
	old.kill(t)
	next.awaitState(memberapi.StateRunning)
	if r := next.report(); r.Etcd.MemberID != originalID {
		t.Errorf("it was member %s and is %s", originalID, r.Etcd.MemberID)
	}
	t.Logf("%d writes were acknowledged", w.ackCount())
	if w.ackCount() == 0 {
		t.Error("nothing was written")
	}
}

// TestLocksOfEtcdAreAwaited verifies that the agent waits for an etcd that runs without an agent and so holds only
// etcd's locks.
func TestLocksOfEtcdAreAwaited(t *testing.T) {
	t.Parallel()
	for name, hold := range map[string]func(*testing.T, *pod) (release func() error){
		"db": func(t *testing.T, p *pod) func() error {
			db, err := bbolt.Open(p.layout().Database(), 0o600, nil)
			must(t, err)
			return db.Close
		},
		".wal": func(t *testing.T, p *pod) func() error {
			f, err := fileutil.LockFile(p.segment(), os.O_RDWR, 0o600)
			must(t, err)
			return f.Close
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newStoppedMemberWithKeys(t)
			release := hold(t, p)
			p.start()
			time.Sleep(3 * lockPollInterval)
			if r := p.report(); r.State != memberapi.StateStarting || !strings.Contains(r.Message, name+" is locked") {
				t.Errorf("while it is held: %+v", r)
			}
			must(t, release())
			awaitReady(p)
		})
	}
}

// TestStopWhileTheVolumeIsInUse verifies that an agent that stops while it waits for the lock does not change the volume.
func TestStopWhileTheVolumeIsInUse(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	s := volume.CrashCounter{Layout: p.layout()}
	must(t, s.RecordStart()) // as the other process would
	f, err := volume.TryLock(p.layout().LockFile(), 0)
	must(t, err)
	p.start()
	must(t, p.stop())
	if got := p.inspect().Crashes; got != 1 {
		t.Errorf("%d starts of the other process are left", got)
	}
	must(t, f.Close())
}

// TestVolumeWithoutLocks verifies that a volume that cannot be locked is reported immediately and retried.
func TestVolumeWithoutLocks(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	const openPath = 0x200000 // O_PATH: flock fails on such a descriptor, as it does on some file systems
	if _, err := volume.TryLock(p.layout().LockFile(), openPath); err == nil || errors.Is(err, volume.ErrInUse) ||
		!strings.Contains(err.Error(), "gives no lock on agent.lock") {
		t.Errorf("got %v", err)
	}
	must(t, os.Remove(p.layout().LockFile()))
	must(t, os.Mkdir(p.layout().LockFile(), 0o700))
	p.start()
	if r := p.report(); r.State != memberapi.StateRefused || r.Reason != memberapi.ReasonVolumeUnusable || !strings.Contains(r.Message, "open agent.lock") {
		t.Errorf("got %+v", r)
	}
	must(t, os.Remove(p.layout().LockFile()))
	p.member.tasks <- p.member.retryBoot
	awaitReady(p)
}

// TestFailedReadIsNoLoss verifies that an I/O error is not reported as data loss. A directory in place of a file
// simulates a bad disk.
func TestFailedReadIsNoLoss(t *testing.T) {
	t.Parallel()
	for name, path := range map[string]func(*pod) string{
		"log":      func(p *pod) string { return p.segment() },
		"database": func(p *pod) string { return p.layout().Database() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newStoppedMemberWithKeys(t)
			file := path(p)
			must(t, os.Remove(file))
			must(t, os.Mkdir(file, 0o700))
			disk := p.inspect()
			if boot := boot.Decide(disk); boot.Reason != memberapi.ReasonVolumeUnusable || boot.Loss != "" || !strings.Contains(boot.Message, syscall.EISDIR.Error()) {
				t.Errorf("got %+v of %+v", boot, disk)
			}
			p.start()
			waitFor(t, "refusal", func() bool { return p.report().Reason == memberapi.ReasonVolumeUnusable })
		})
	}
}

// truncateWAL cuts the WAL of a stopped member at the record boundary after entry lastIndex, as a kill during the next
// save would.
func truncateWAL(t *testing.T, p *pod, lastIndex uint64) {
	t.Helper()
	editFile(t, p.segment(), func(original []byte) []byte {
		records := original[:usedBytes(original)] // the rest is preallocated
		for _, end := range crashOffsets(records, walHeaderEnd(t, records)) {
			truncated := make([]byte, len(records)+4096)
			copy(truncated, records[:end])
			must(t, os.WriteFile(p.segment(), truncated, 0o600))
			if log := volume.ScanWAL(p.layout().WALDir()); log.Condition == volume.Readable && log.Last == lastIndex && log.Commit <= lastIndex {
				return append(truncated, make([]byte, len(original)-len(truncated))...)
			}
		}
		t.Fatalf("the log has no end at %d", lastIndex)
		return nil
	})
}

// dropAppliedEntries stops a member and removes the last count entries from its WAL, so that its database is ahead of
// the WAL.
func dropAppliedEntries(t *testing.T, p *pod, count uint64) {
	t.Helper()
	must(t, p.stop())
	disk := p.inspect()
	truncateWAL(t, p, disk.Database.Applied-count)
	if disk = p.inspect(); disk.Database.Applied != disk.WAL.Last+count {
		t.Fatalf("the log ends at %d and the database at %d", disk.WAL.Last, disk.Database.Applied)
	}
}

// TestDatabaseAheadOfItsLog verifies that a database ahead of its WAL is not a loss: etcd fetches the missing entries
// from the leader and has the same keys.
func TestDatabaseAheadOfItsLog(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	for i := range 40 {
		putKey(t, pods[0].etcd(), fmt.Sprintf("key-%d", i%7), fmt.Sprint(i))
	}
	for _, count := range []uint64{1, 20} {
		awaitLastWrite(t, pods[2], pods[0])
		for _, p := range pods[:2] { // a running leader would remember that the dropped entries were acknowledged
			must(t, p.stop())
		}
		dropAppliedEntries(t, pods[2], count)
		startReady(pods...)
		requireSameKeys(t, pods)
	}
}

// TestDatabaseAheadOfTheOnlyLog verifies that etcd is not started if no other voter has the missing entries, because
// it would skip the next writes.
func TestDatabaseAheadOfTheOnlyLog(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	startReady(p)
	dropAppliedEntries(t, p, 5)
	p.startTwice()
	if r := p.report(); r.Reason != memberapi.ReasonCorruptWAL || !r.Confirmed || !strings.Contains(r.Message, "nobody has what is missing") {
		t.Errorf("got %+v", r)
	}
}

// TestSuspectedLossIsCleared verifies that a start with intact data clears the loss that the previous start suspected.
func TestSuspectedLossIsCleared(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	movedWAL := filepath.Join(t.TempDir(), "wal")
	for range 2 {
		must(t, os.Rename(p.layout().WALDir(), movedWAL))
		p.start()
		if r := p.report(); r.Reason != memberapi.ReasonSuspectedDataLoss || r.Confirmed {
			t.Errorf("without its log: %+v", r)
		}
		must(t, p.stop())
		must(t, os.Rename(movedWAL, p.layout().WALDir()))
		startReady(p)
		must(t, p.stop())
	}
}

// TestSurviveAheadOfTheLog verifies that a survivor whose database is ahead of its WAL keeps all its keys and applies
// the next writes.
func TestSurviveAheadOfTheLog(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	for i := range 40 {
		putKey(t, pods[0].etcd(), fmt.Sprintf("before-%d", i), "v")
	}
	p := pods[2]
	awaitLastWrite(t, p, pods[0])
	must(t, pods[0].stop())
	must(t, pods[1].stop())
	dropAppliedEntries(t, p, 20)
	p.start()
	waitFor(t, "etcd without a quorum", func() bool { return len(p.report().LocalMembers) == 3 })
	must(t, p.halt("g"))
	p.forceNewCluster("g")
	for i := range 30 {
		putKey(t, p.etcd(), fmt.Sprintf("after-%d", i), "v")
	}
	p.restart()
	for prefix, want := range map[string]int64{"before-": 40, "after-": 30} {
		got, err := p.etcd().Get(t.Context(), prefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
		must(t, err)
		if got.Count != want {
			promise.Broken(t, "%d of %d keys %s are there", got.Count, want, prefix)
		}
	}
	if r := p.report(); r.Etcd.Voters != 1 {
		t.Errorf("it counts %d voters", r.Etcd.Voters)
	}
}
