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

// A pod is deleted by force: the next process starts on the volume while the old one
// still writes to it. Nothing is judged before that has ended, and then nothing is lost.
func TestNextProcessWaitsForTheOldOne(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	p := pods[2]
	must(t, p.stop())
	old := p.spawn()
	waitFor(t, "the old process", p.ready)
	before := p.report().Etcd.MemberID
	w := startWriters(t, time.Second, slices.Repeat([]*clientv3.Client{etcdClient(t, pods[:2]...)}, 20)...)

	next := *p // another pod, with an address of its own, on the same volume
	next.host = newHost(t)
	next.config.TLSDir = p.as.mount(t, next.host)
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
	next.await(memberapi.StateRunning)
	if r := next.report(); r.Etcd.MemberID != before {
		t.Errorf("it was member %s and is %s", before, r.Etcd.MemberID)
	}
	t.Logf("%d writes were acknowledged", w.acknowledged())
	if w.acknowledged() == 0 {
		t.Error("nothing was written")
	}
}

// A member of an older release has no lock but etcd's.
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
			p := grown(t)
			release := hold(t, p)
			p.start()
			time.Sleep(3 * lockPoll)
			if r := p.report(); r.State != memberapi.StateStarting || !strings.Contains(r.Message, name+" is locked") {
				t.Errorf("while it is held: %+v", r)
			}
			must(t, release())
			awaitReady(p)
		})
	}
}

// Told to stop while it waits, it leaves the volume as it is.
func TestStopWhileTheVolumeIsInUse(t *testing.T) {
	t.Parallel()
	p := grown(t)
	s := volume.Crashes{Layout: p.layout()}
	must(t, s.Starting()) // of the other process
	f, err := volume.TryLock(p.layout().LockFile(), 0)
	must(t, err)
	p.start()
	must(t, p.stop())
	if got := p.inspect().Crashes; got != 1 {
		t.Errorf("%d starts of the other process are left", got)
	}
	must(t, f.Close())
}

// A volume that cannot be locked is told at once, and tried again.
func TestVolumeWithoutLocks(t *testing.T) {
	t.Parallel()
	p := grown(t)
	const openPath = 0x200000 // O_PATH: the kernel locks no such descriptor, as it does on some file systems
	if _, err := volume.TryLock(p.layout().LockFile(), openPath); err == nil || errors.Is(err, volume.ErrInUse) || !strings.Contains(err.Error(), "gives no lock on agent.lock") {
		t.Errorf("got %v", err)
	}
	must(t, os.Remove(p.layout().LockFile()))
	must(t, os.Mkdir(p.layout().LockFile(), 0o700))
	p.start()
	if r := p.report(); r.State != memberapi.StateRefused || r.Reason != memberapi.ReasonVolumeUnusable || !strings.Contains(r.Message, "open agent.lock") {
		t.Errorf("got %+v", r)
	}
	must(t, os.Remove(p.layout().LockFile()))
	p.member.tasks <- p.member.bootAgain
	awaitReady(p)
}

// What cannot be read is not lost: directories in place of files fail as a bad disk does.
func TestFailedReadIsNoLoss(t *testing.T) {
	t.Parallel()
	for name, path := range map[string]func(*pod) string{
		"log":      func(p *pod) string { return p.segment() },
		"database": func(p *pod) string { return p.layout().Database() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := grown(t)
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

// cutLog ends the log of a stopped member after the entry with that index, at the end
// of a record: as a kill within the next save leaves it.
func cutLog(t *testing.T, p *pod, last uint64) {
	t.Helper()
	edit(t, p.segment(), func(whole []byte) []byte {
		records := whole[:used(whole)] // the rest is only reserved
		for _, end := range cuts(records, headEnd(t, records)) {
			cut := make([]byte, len(records)+4096)
			copy(cut, records[:end])
			must(t, os.WriteFile(p.segment(), cut, 0o600))
			if log := volume.ScanWAL(p.layout().WALDir()); log.Condition == volume.Readable && log.Last == last && log.Commit <= last {
				return append(cut, make([]byte, len(whole)-len(cut))...)
			}
		}
		t.Fatalf("the log has no end at %d", last)
		return nil
	})
}

// aheadOfLog stops a member and takes the last entries from its log, which its
// database has.
func aheadOfLog(t *testing.T, p *pod, by uint64) {
	t.Helper()
	must(t, p.stop())
	disk := p.inspect()
	cutLog(t, p, disk.Database.Applied-by)
	if disk = p.inspect(); disk.Database.Applied != disk.WAL.Last+by {
		t.Fatalf("the log ends at %d and the database at %d", disk.WAL.Last, disk.Database.Applied)
	}
}

// A database ahead of its log is no loss: etcd takes the missing entries from the
// leader and ends with the same keys.
func TestDatabaseAheadOfItsLog(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	for i := range 40 {
		putKey(t, pods[0].etcd(), fmt.Sprintf("key-%d", i%7), fmt.Sprint(i))
	}
	for _, by := range []uint64{1, 20} {
		awaitLastWrite(t, pods[2], pods[0])
		for _, p := range pods[:2] { // a leader would remember that it was told of what is cut off
			must(t, p.stop())
		}
		aheadOfLog(t, pods[2], by)
		startReady(pods...)
		sameKeys(t, pods)
	}
}

// Where nobody has what the log lacks, etcd would skip the next writes: it is not started.
func TestDatabaseAheadOfTheOnlyLog(t *testing.T) {
	t.Parallel()
	p := grown(t)
	startReady(p)
	aheadOfLog(t, p, 5)
	p.startTwice()
	if r := p.report(); r.Reason != memberapi.ReasonCorruptWAL || !r.Confirmed || !strings.Contains(r.Message, "nobody has what is missing") {
		t.Errorf("got %+v", r)
	}
}

// A start that finds all well forgets what the one before has found.
func TestFindingIsForgotten(t *testing.T) {
	t.Parallel()
	p := grown(t)
	aside := filepath.Join(t.TempDir(), "wal")
	for range 2 {
		must(t, os.Rename(p.layout().WALDir(), aside))
		p.start()
		if r := p.report(); r.Reason != memberapi.ReasonSuspectedDataLoss || r.Confirmed {
			t.Errorf("without its log: %+v", r)
		}
		must(t, p.stop())
		must(t, os.Rename(aside, p.layout().WALDir()))
		startReady(p)
		must(t, p.stop())
	}
}

// Who survives with a database ahead of its log keeps what both hold, and etcd takes the
// writes that come next.
func TestSurviveAheadOfTheLog(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	for i := range 40 {
		putKey(t, pods[0].etcd(), fmt.Sprintf("before-%d", i), "v")
	}
	p := pods[2]
	awaitLastWrite(t, p, pods[0])
	must(t, pods[0].stop())
	must(t, pods[1].stop())
	aheadOfLog(t, p, 20)
	p.start()
	waitFor(t, "etcd without a quorum", func() bool { return len(p.report().Listed) == 3 })
	must(t, p.halt("g"))
	p.survive("g")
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
