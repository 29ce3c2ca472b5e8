//go:build powercuts

package member

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io/fs"
	"maps"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/promise"
)

// cutFunc runs an operation on the disk of cut, cuts the power, completes the operation and checks the result. It returns false
// if the operation was complete before the cut.
type cutFunc func(t *testing.T, cut killSpec) (interrupted bool)

// TestPowerCuts cuts the power before and after each sync, rename and link of an operation, and when the operation is complete.
// On ext4, it runs a sample.
func TestPowerCuts(t *testing.T) {
	strides := map[string]int{"xfs": 1, "ext4": 7} // an odd stride alternates between before and after
	for fileSystem := range strides {
		newLoopDisk(t, fileSystem) // a machine that cannot mount it fails once
	}
	for name, c := range map[string]struct {
		prepare func(*testing.T) cutFunc
		// commit is the change that makes the result visible. A sweep by number can miss it, because the number of syncs varies.
		commit string
	}{
		"restore":              {prepareRestoreCuts, "rename bootstrap/data$"},
		"survivor":             {prepareSurvivorCuts(true), "rename volume.json.tmp"},
		"survivor in place":    {prepareSurvivorCuts(false), "rename bootstrap/data$"},
		"join from the log":    {prepareJoinCuts(), "rename bootstrap/data$"},
		"join from a snapshot": {prepareJoinCuts(joinsFromSnapshot), "rename data/member/snap/0"},
		"defragmentation":      {func(*testing.T) cutFunc { return cutDefragmentation }, "rename data/member/snap/db.tmp"},
		"upgrade":              {func(*testing.T) cutFunc { return cutUpgradeSnapshot }, "rename before-"},
		"move":                 {prepareMoveCuts, "rename snapshot.tmp"},
		"backup":               {prepareBackupCuts, "link " + backupName + ".json"},
		"archive":              {prepareArchiveCuts, "rename "},
	} {
		for fileSystem, stride := range strides {
			t.Run(name+" on "+fileSystem, func(t *testing.T) {
				t.Parallel()
				var runs atomic.Int32
				t.Cleanup(func() { t.Logf("%d runs", runs.Load()) })
				operation := c.prepare(t)
				run := func(t *testing.T, cut killSpec) bool {
					runs.Add(1)
					cut.PowerCut, cut.disk = true, newLoopDisk(t, fileSystem)
					return operation(t, cut)
				}
				sweepByNumber(t, stride, func(t *testing.T, n int) bool { return run(t, killSpec{ChangeNumber: n}) })
				sweepByName(t, []string{c.commit, afterPrefix + c.commit}, func(t *testing.T, _ int, change string) {
					if !run(t, killSpec{ChangePrefix: change}) {
						t.Errorf("the power was not cut at: %s", change)
					}
				})
			})
		}
	}
	for fileSystem := range strides {
		t.Run("replaced database on "+fileSystem, func(t *testing.T) {
			t.Parallel()
			cut := killSpec{Pattern: replacedDatabase, ChangeNumber: 1, PowerCut: true, disk: newLoopDisk(t, fileSystem)}
			if !prepareJoinCuts(joinsFromSnapshot)(t)(t, cut) {
				t.Error("the power was not cut")
			}
		})
	}
}

// replacedDatabase matches the last commit of the database that a snapshot from the leader has replaced.
const replacedDatabase = `snap/db \(deleted\)`

var joinsFromSnapshot = withSettings("snapshot-count=10", "snapshot-catchup-entries=5")

// stepFunc sends the next request of an operation, as the operator does. It tolerates errors, because the power can fail at any time.
type stepFunc func(ctx context.Context) (done bool)

func (step stepFunc) runOnce(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return step(ctx)
}

// complete repeats the step until the operation is done.
func (step stepFunc) complete(t *testing.T) {
	t.Helper()
	waitFor(t, "the operation to complete after the power cut", func() bool { return step.runOnce(t.Context()) })
}

// runUntilCut repeats the step against a traced process. If the operation is done before the cut, it cuts the power then.
func (step stepFunc) runUntilCut(t *testing.T, cut killSpec) (cutAt string) {
	t.Helper()
	tracer := cut.launchTracer(t)
	ctx, cancel := context.WithCancel(t.Context())
	go func() { _ = tracer.Wait(); cancel() }()
	waitFor(t, "the power cut or the end of the operation", func() bool { return ctx.Err() != nil || step.runOnce(ctx) })
	_ = tracer.Signal(syscall.SIGTERM) // it may have exited
	return cut.awaitKill(t, tracer)
}

// cutDuring runs the member until the power cut, and checks its volume. It then starts the member and completes the operation.
// checkDisk may be nil.
func (p *pod) cutDuring(cut killSpec, step stepFunc, checkDisk func()) (interrupted bool) {
	p.t.Helper()
	p.agentConn.close()
	cut.Env = encodeEnv(p.t, memberEnv, p.config)
	cutAt := step.runUntilCut(p.t, cut)
	checkVolumeAfterKill(p.t, p, cutAt)
	if checkDisk != nil {
		checkDisk()
	}
	p.start()
	step.complete(p.t)
	return cutAt != ""
}

// requireKeys checks that p has exactly these keys, as getAllKeys returns them.
func requireKeys(t *testing.T, p *pod, want map[string]string) {
	t.Helper()
	if got := getAllKeys(t, p); !maps.Equal(got, want) {
		promise.Broken(t, "the keys differ: got %d, want %d", len(got), len(want))
	}
}

// newFilledMember returns a running member with 50 keys, and those keys.
func newFilledMember(t *testing.T) (*pod, map[string]string) {
	t.Helper()
	p := newSingleMember(t)
	putKeys(t, p, 50, 100)
	return p, getAllKeys(t, p)
}

func prepareRestoreCuts(t *testing.T) cutFunc {
	source, keys := newFilledMember(t)
	s := takeSnapshot(t, source)
	must(t, source.stop())
	file := s.writeFile(t)
	return func(t *testing.T, cut killSpec) bool {
		p, cutAt := killAndResumeRestore(t, s, file, cut, 1+cut.ChangeNumber%17)
		p.start()
		p.awaitState(memberapi.StateRunning)
		confirmFormed(t, []*pod{p})
		requireKeys(t, p, keys)
		return cutAt != ""
	}
}

func prepareSurvivorCuts(hasRoomForCopy bool) func(*testing.T) cutFunc {
	return func(t *testing.T) cutFunc {
		survivor := newCrashedMember(t, hasRoomForCopy)
		return func(t *testing.T, cut killSpec) bool { return survivor.killAndResume(t, cut, 1+cut.ChangeNumber%23) }
	}
}

// prepareJoinCuts cuts the power of a new member, from its first start until it votes.
func prepareJoinCuts(voterSettings ...func(*server.Config)) func(*testing.T) cutFunc {
	return func(*testing.T) cutFunc {
		return func(t *testing.T, cut killSpec) bool {
			voter := newSingleMember(t, voterSettings...)
			putKeys(t, voter, 30, 100)
			keys, c := getAllKeys(t, voter), voter.etcd()
			p := newMember(t, []*pod{voter}, cut.configure)
			req := addLearner(t, []*pod{voter}, p)
			wasCut := false
			interrupted := p.cutDuring(cut, func(ctx context.Context) bool {
				r, err := p.control().Report(ctx)
				switch {
				case err != nil:
				case r.State == memberapi.StateWaiting:
					req.VolumeID = r.Volume.ID
					_, _ = p.control().Join(ctx, req)
				case r.State == memberapi.StateRunning && r.Etcd != nil && r.Etcd.IsLearner:
					_, _ = c.MemberPromote(ctx, uint64(req.MemberID))
				case cut.Pattern == replacedDatabase: // The old database stays open until after the member is ready.
					return p.isReady() && wasCut
				default:
					return p.isReady()
				}
				return false
			}, func() {
				wasCut = true
				if received := volume.ReadDatabase(p.layout()).Received; cut.Pattern == replacedDatabase && len(received) > 0 {
					promise.Broken(t, "the replaced database is back, although etcd has begun to write the index %d into it", received[0])
				}
			})
			requireKeys(t, p, keys)
			requireSameKeys(t, []*pod{voter, p})
			return interrupted
		}
	}
}

// newStoppedMemberOn returns a single-member cluster with keys on the disk of cut. The member runs as a process, because this
// process would keep its crash.log open.
func newStoppedMemberOn(t *testing.T, cut killSpec) *pod {
	t.Helper()
	p := newPod(t, newClusterCAs(t), "demo-0", cut.configure)
	member := p.spawnUntil(memberapi.StateWaiting)
	formCluster(t, []*pod{p})
	putKeys(t, p, 20, 10_000)
	member.terminate(t)
	return p
}

// cutDuringWrites is cutDuring while clients write to a member of newStoppedMemberOn. Writes are acknowledged both before and after
// the operation, and none may be lost.
func (p *pod) cutDuringWrites(cut killSpec, step func(context.Context, memberapi.Report) (done bool), checkDisk func()) (interrupted bool) {
	const minWrites = 20
	load, writesBeforeDone := startWriters(p.t, time.Minute, p.etcd(), p.etcd()), 0
	interrupted = p.cutDuring(cut, func(ctx context.Context) bool {
		r, err := p.control().Report(ctx)
		if err != nil || r.Etcd == nil || load.ackCount() < minWrites || !step(ctx, r) {
			writesBeforeDone = load.ackCount()
		}
		return load.ackCount() >= writesBeforeDone+minWrites
	}, checkDisk)
	load.stop()
	load.requireNoLostWrites(p.t, p)
	requireKey(p.t, p, "filled-0")
	return interrupted
}

func cutDefragmentation(t *testing.T, cut killSpec) bool {
	p := newStoppedMemberOn(t, cut)
	cut.Pattern = ` data/member/snap($|/db\.tmp)`
	return p.cutDuringWrites(cut, func(ctx context.Context, r memberapi.Report) bool {
		if d := r.Etcd.Defragmented; d != nil {
			return d.Error == ""
		}
		_, _ = p.control().Defragment(ctx, memberapi.DefragmentRequest{ClusterID: r.Etcd.ClusterID, MemberID: r.Etcd.MemberID})
		return false
	}, nil)
}

// cutUpgradeSnapshot verifies that the snapshot before an upgrade is complete if it exists, and exists if it was reported.
func cutUpgradeSnapshot(t *testing.T, cut killSpec) bool {
	const target = "3.9"
	p, wasReported := newStoppedMemberOn(t, cut), false
	checkSnapshot := func() {
		content, err := os.ReadFile(p.layout().UpgradeSnapshotFile(target))
		if errors.Is(err, fs.ErrNotExist) && !wasReported {
			return
		}
		if size := len(content) - sha256.Size; size <= 0 || !bytes.Equal(snapshotWithTrailer(content[:size:size]).content, content) {
			promise.Broken(t, "the snapshot has %d bytes and is not complete: %v", len(content), err)
		}
	}
	cut.Pattern = ` (\.$|before-)`
	interrupted := p.cutDuringWrites(cut, func(ctx context.Context, r memberapi.Report) bool {
		if r.Upgrade == nil {
			_, _ = p.control().Prepare(ctx, memberapi.PrepareRequest{ClusterID: r.Etcd.ClusterID, MemberID: r.Etcd.MemberID, To: target})
		}
		wasReported = wasReported || r.Volume.UpgradeSnapshot == target
		return r.Upgrade != nil && r.Upgrade.State == memberapi.PreparationReady
	}, checkSnapshot)
	checkSnapshot()
	return interrupted
}

// prepareMoveCuts cuts the power of a move's target, from the rehearsal until its first write.
func prepareMoveCuts(t *testing.T) cutFunc {
	source, _ := newFilledMember(t)
	rehearsal := takeSnapshot(t, source)
	putKey(t, source.etcd(), "after the rehearsal", "v")
	keys := getAllKeys(t, source)
	final := takeFencedSnapshot(t, source)
	return func(t *testing.T, cut killSpec) bool {
		m := &moveTarget{pod: newPod(t, newClusterCAs(t), "demo-0", cut.configure), unsent: []testSnapshot{rehearsal, final}, sha256: final.sha256}
		interrupted := m.cutDuring(cut, m.advance, func() {
			if len(m.unsent) == 0 && m.layout().StagedSnapshot() != final.sha256 && m.inspect().Database.Condition != volume.Readable {
				promise.Broken(t, "the copy that the member has acknowledged is lost")
			}
		})
		requireKey(t, m.pod, "after the move")
		mustCall(t)(m.etcd().Delete(t.Context(), "after the move"))
		requireKeys(t, m.pod, keys)
		return interrupted
	}
}

// moveTarget is a member that receives a move. It never repeats a copy or a write that was acknowledged.
type moveTarget struct {
	*pod
	unsent     []testSnapshot
	sha256     string // of the last copy
	hasWritten bool
}

func (m *moveTarget) advance(ctx context.Context) (done bool) {
	agent := m.control()
	r, err := agent.Report(ctx)
	switch {
	case err != nil:
	case len(m.unsent) > 0:
		content := m.unsent[0].content
		if _, err := agent.PutSnapshot(ctx, memberapi.SnapshotRequest{VolumeID: r.Volume.ID, Size: int64(len(content))}, bytes.NewReader(content)); err == nil {
			m.unsent = m.unsent[1:]
		}
	case r.State == memberapi.StateWaiting:
		_, _ = agent.Authorize(ctx, memberapi.AuthorizeRequest{
			VolumeID: r.Volume.ID, Token: "token", Members: []memberapi.Peer{m.peer()}, Restore: &memberapi.Restore{SHA256: m.sha256}, Origin: moveOrigin,
		})
	case r.State != memberapi.StateRunning || r.Etcd == nil:
	case !r.Volume.Authorization.Formed:
		_, _ = agent.Formed(ctx, memberapi.FormedRequest{VolumeID: r.Volume.ID, ClusterID: r.Etcd.ClusterID})
	case len(r.Etcd.Fences) > 0:
		_, _ = agent.Open(ctx, memberapi.OpenRequest{ClusterID: r.Etcd.ClusterID, Fence: ownFence})
	case !m.hasWritten:
		_, err := m.etcd().Put(ctx, "after the move", "v")
		m.hasWritten = err == nil
	default:
		return true
	}
	return false
}
