package member

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// putPagedKeys writes keys that fill several leaves, some with overflow pages.
func putPagedKeys(t *testing.T, p *pod, from, to int) {
	t.Helper()
	c := p.etcd()
	for i := from; i < to; i++ {
		size := 900
		if i%20 == 7 {
			size = 3 * os.Getpagesize()
		}
		putKey(t, c, fmt.Sprintf("paged-%d-", i), strings.Repeat(fmt.Sprint(i%10), size))
	}
}

// zeroPagesWith zeroes the pages of the database that contain the text. etcd may be running.
func zeroPagesWith(t *testing.T, p *pod, text string) {
	t.Helper()
	content, err := os.ReadFile(p.layout().Database())
	must(t, err)
	f, err := os.OpenFile(p.layout().Database(), os.O_WRONLY, 0)
	must(t, err)
	for offset, size := 0, os.Getpagesize(); offset < len(content); offset += size {
		if bytes.Contains(content[offset:offset+size], []byte(text)) {
			_, err = f.WriteAt(make([]byte, size), int64(offset))
			must(t, err)
		}
	}
	must(t, f.Close())
}

// untilExit returns a context that ends with the process.
func (p *process) untilExit(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	go func() { _ = p.Wait(); cancel() }()
	return ctx
}

// restartUntilSettled restarts the member after a crash like the kubelet, and after a suspected loss like the operator,
// until it is ready or refuses to start. The last process keeps running.
func (p *pod) restartUntilSettled() (r memberapi.Report, crashes int) {
	p.t.Helper()
	for range volume.MaxCrashes + 3 {
		member := p.spawn()
		running := member.untilExit(p.t)
		waitFor(p.t, "a crash, a refusal or readiness", func() bool {
			r, _ = p.control().Report(p.t.Context())
			return running.Err() != nil || r.State == memberapi.StateRefused || r.Etcd != nil && r.Etcd.Ready
		})
		switch {
		case running.Err() != nil:
			crashes++
		case r.Reason == memberapi.ReasonSuspectedDataLoss:
			member.terminate(p.t)
		default:
			return r, crashes
		}
	}
	p.t.Fatalf("the member does not settle after %d crashes: %+v", crashes, r)
	return r, crashes
}

// TestDamagedPageIsProven verifies that one crash is enough, because the kubelet delays every restart but the first.
func TestDamagedPageIsProven(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(*testing.T, *pod){
		"page": func(t *testing.T, p *pod) { zeroPagesWith(t, p, "paged-17-") },
		"record": func(t *testing.T, p *pod) {
			editFile(t, p.layout().Database(), func(b []byte) []byte {
				return bytes.ReplaceAll(b, []byte("\x0a\x09paged-17-"), bytes.Repeat([]byte{0xff}, 11))
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newSingleMember(t)
			putPagedKeys(t, p, 0, 40)
			must(t, p.stop())
			damage(t, p)
			if r, crashes := p.restartUntilSettled(); r.Reason != memberapi.ReasonCorruptDatabase || !r.Confirmed || crashes != 1 {
				t.Errorf("after %d crashes: %+v", crashes, r)
			}
		})
	}
}

// TestCrashOfAStableMember verifies that a crash counts long after the start, and that it alone proves no damage.
func TestCrashOfAStableMember(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("takes minStableUptime")
	}
	for _, cause := range []string{"read", "hash", "cut file", "signal"} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			p := newSingleMember(t)
			putPagedKeys(t, p, 0, 40)
			must(t, p.stop())
			member, c, want := p.spawnUntil(memberapi.StateRunning), p.etcd(), memberapi.ReasonCorruptDatabase
			waitFor(t, "a stable start", func() bool { _, err := os.Stat(p.layout().CrashesFile()); return os.IsNotExist(err) })
			ctx := member.untilExit(t)
			switch cause {
			case "signal":
				must(t, member.Signal(syscall.SIGABRT))
				want = ""
			case "cut file":
				must(t, os.Truncate(p.layout().Database(), int64(3*os.Getpagesize())))
			default:
				zeroPagesWith(t, p, "paged-17-")
			}
			if cause == "hash" {
				_, _ = c.HashKV(ctx, p.config.ClientURL, 0)
			} else {
				_, _ = c.Get(ctx, "paged-17-")
			}
			waitFor(t, "the crash", func() bool { return ctx.Err() != nil })
			if disk := p.inspect(); disk.Crashes != 1 || disk.LastError == "" {
				t.Errorf("%d crashes are counted, last: %q", disk.Crashes, disk.LastError)
			}
			if r, crashes := p.restartUntilSettled(); r.Reason != want || crashes != 0 {
				t.Errorf("after %d more crashes: %+v", crashes, r)
			}
		})
	}
}

// pageDamage is the damage of one page in a file of a volume.
type pageDamage struct {
	file   string // relative to the volume
	kind   string
	offset int
	stale  []byte // what the disk had in this place before
}

func (d pageDamage) apply(content []byte) []byte {
	if d.kind == "cut" {
		return content[:d.offset+os.Getpagesize()/2]
	}
	page := content[d.offset:][:os.Getpagesize()]
	clear(page)
	copy(page, d.stale)
	return content
}

// listPageDamage returns each kind of damage for each page of the file. A stale page has its content in earlier, if it
// has changed since then, and otherwise that of another page.
func listPageDamage(t *testing.T, p *pod, path string, earlier []byte) (list []pageDamage) {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	file := strings.TrimPrefix(path, p.config.Dir)
	for offset, size := 0, os.Getpagesize(); offset < usedBytes(content); offset += size {
		stale := content[max(0, offset-size):][:size]
		if offset < usedBytes(earlier) && !bytes.Equal(earlier[offset:][:size], content[offset:][:size]) {
			stale = earlier[offset:][:size]
		}
		list = append(list, pageDamage{file, "zeroed", offset, nil}, pageDamage{file, "stale", offset, stale}, pageDamage{file, "cut", offset, nil})
	}
	return list
}

// TestDamagedPages damages each page of the database and of the log of one member of three. Each damage is harmless, is
// proven, changes the key hash, or ends in a refusal for which the operator offers a replacement.
func TestDamagedPages(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a member many times")
	}
	pods := newFormedCluster(t, 3)
	victim, others := pods[0], pods[1:]
	putPagedKeys(t, victim, 0, 20)
	earlier := takeSnapshot(t, victim).content
	for i := range 10 { // The compaction frees pages for the next keys.
		_, err := victim.etcd().Compact(t.Context(), putKey(t, victim.etcd(), fmt.Sprintf("paged-%d-", i), "new"), clientv3.WithCompactPhysical())
		must(t, err)
	}
	putPagedKeys(t, victim, 20, 40)
	must(t, victim.stop())
	list := append(listPageDamage(t, victim, victim.layout().Database(), earlier[:len(earlier)/512*512]), listPageDamage(t, victim, victim.segment(), nil)...)

	t.Run("log cut under the same leader", func(t *testing.T) {
		p := victim.withCopiedVolume(t)
		p.restart() // The leader learns how far the log goes.
		must(t, p.stop())
		must(t, os.Truncate(p.segment(), int64(4*os.Getpagesize())))
		if r, crashes := p.restartUntilSettled(); r.Reason != memberapi.ReasonCorruptWAL || !r.Confirmed {
			t.Errorf("after %d crashes: %+v", crashes, r)
		}
	})
	var address sync.Mutex // All copies of the volume belong to the same address.
	sweepByNumber(t, 7, func(t *testing.T, n int) bool {
		if n > len(list) {
			return false
		}
		address.Lock()
		t.Cleanup(address.Unlock)
		leader, followers := waitForLeader(t, others) // A new leader does not know what the previous copy has acknowledged.
		_, err := etcdClient(t, leader).MoveLeader(t.Context(), uint64(followers[0].report().Etcd.MemberID))
		must(t, err)
		p, d := victim.withCopiedVolume(t), list[n-1]
		editFile(t, filepath.Join(p.config.Dir, d.file), d.apply)
		t.Logf("%s %s at %d: %s", filepath.Base(d.file), d.kind, d.offset, damageOutcome(t, p, leader, d))
		return true
	})
}

// withCopiedVolume returns the same pod for a subtest, with a copy of its volume.
func (p *pod) withCopiedVolume(t *testing.T) *pod {
	t.Helper()
	clone := *p
	clone.t, clone.config.Dir, clone.agentConn = t, t.TempDir(), &cachedClient{}
	must(t, os.CopyFS(clone.config.Dir, os.DirFS(p.config.Dir)))
	return &clone
}

// damageOutcome runs a damaged member, and fails the test unless the damage ends in one of the permitted ways.
func damageOutcome(t *testing.T, p, healthy *pod, d pageDamage) string {
	t.Helper()
	checkErr := volume.CheckAllPages(p.layout())
	r, crashes := p.restartUntilSettled()
	switch crashed := r.Reason == memberapi.ReasonCrashed || r.Reason == memberapi.ReasonApplyCrashed; {
	case r.Confirmed:
		return fmt.Sprintf("%s after %d crashes", r.Reason, crashes)
	case checkErr != nil:
		t.Fatalf("the check finds %q, but the member reports %+v", checkErr, r)
	case crashed && d.kind == "stale": // An old page can be valid in itself.
		return "replacement offered: " + r.Message
	case r.State == memberapi.StateRefused:
		t.Fatalf("%s %s at %d is not proven: %+v", d.file, d.kind, d.offset, r)
	}
	sameKeys := maps.Equal(getAllKeys(t, p), getAllKeys(t, healthy))
	got, err := p.etcd().HashKV(t.Context(), p.config.ClientURL, 0)
	must(t, err)
	want, err := p.etcd().HashKV(t.Context(), healthy.config.ClientURL, 0)
	must(t, err)
	if got.Hash != want.Hash && got.CompactRevision == want.CompactRevision {
		return "the hashes differ"
	}
	if !sameKeys {
		t.Fatalf("%s %s at %d changes keys unnoticed: %v and %v", d.file, d.kind, d.offset, got, want)
	}
	return "harmless"
}

// requireNoDamage checks that neither the inspection of each start nor that of all pages finds a loss.
func requireNoDamage(t *testing.T, p *pod) {
	t.Helper()
	if decision := boot.Decide(p.inspect()); decision.Loss != "" {
		t.Errorf("got %+v", decision)
	}
	must(t, volume.CheckAllPages(p.layout()))
}

// TestKillsCauseNoDamage kills a member before its file changes while it writes, compacts, defragments and sends snapshots.
func TestKillsCauseNoDamage(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a member many times")
	}
	sweepByNumber(t, 19, func(t *testing.T, n int) bool {
		p := newStoppedMemberWithKeys(t)
		c := p.etcd()
		go func() { // Every request may fail, because the member is killed.
			for ctx := t.Context(); ctx.Err() == nil; {
				if put, err := c.Put(ctx, "large", strings.Repeat("v", 20_000)); err == nil {
					_, _ = c.Compact(ctx, put.Header.Revision, clientv3.WithCompactPhysical())
				}
				_, _ = c.Defragment(ctx, p.config.ClientURL)
				if snapshot, err := c.Snapshot(ctx); err == nil {
					_ = snapshot.Close()
				}
			}
		}()
		t.Log("killed before", p.runAndKill(encodeEnv(t, memberEnv, p.config), killSpec{ChangeNumber: n}))
		requireNoDamage(t, p)
		return n < 240 // the start, and a whole round of requests
	})
}

// TestFullVolumeCausesNoDamage checks the database of an etcd that has crashed on a commit for which there was no space.
func TestFullVolumeCausesNoDamage(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("fills a volume")
	}
	p := newPod(t, newClusterCAs(t), "demo-0")
	p.config.Dir = newBoundedVolume(t)
	member := p.spawnUntil(memberapi.StateWaiting)
	formCluster(t, []*pod{p})
	for i := range 20 { // Each deletion repeats its long key.
		putKey(t, p.etcd(), fmt.Sprint("paged-", i, strings.Repeat("k", 20_000)), "")
	}
	// The unused end of the file is sparse on a disk, but tmpfs allocates it when etcd maps it.
	must(t, os.Truncate(p.layout().Database(), int64(len(takeSnapshot(t, p).content)/512*512)))
	release := p.fillVolume(0)
	ctx, c := member.untilExit(t), p.etcd()
	_, _ = c.Delete(ctx, "paged-", clientv3.WithPrefix()) // is accepted on a full volume, and needs new pages
	waitFor(t, "the crash", func() bool { return ctx.Err() != nil })
	requireNoDamage(t, p)
	release()
	if r, _ := p.restartUntilSettled(); r.State == memberapi.StateRefused || len(getAllKeys(t, p)) != 0 {
		t.Errorf("got %+v", r)
	}
}
