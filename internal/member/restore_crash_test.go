package member

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/tier"
)

const restoreEnv = "MEMBER_TEST_RESTORE"

// restoreSpec is the input of a child process that takes a member from an empty volume to running on a restored snapshot.
type restoreSpec struct {
	Config    server.Config
	File      string
	Request   memberapi.SnapshotRequest // the child sets VolumeID
	Authorize memberapi.AuthorizeRequest
}

// runRestore is the main function of that child process. It resumes from the volume's current state and returns 0 once
// the member is running.
func runRestore(encoded string) int {
	var spec restoreSpec
	if err := json.Unmarshal([]byte(encoded), &spec); err != nil {
		return 3
	}
	agent, err := New(spec.Config, NewLogger(os.Stderr, zap.NewAtomicLevel()), zap.NewAtomicLevel())
	if err != nil {
		return 3
	}
	go func() { _ = agent.runTaskLoop(context.Background()) }()
	_, _ = agent.RunTask(context.Background(), func() (func() error, error) { return nil, nil }) // wait for the boot to finish
	if v := agent.View(); v.State == memberapi.StateWaiting {
		if err := spec.stageAndAuthorize(agent, v.Record.ID); err != nil {
			agent.Log.Error("the restore does not begin", zap.Error(err))
			return 4
		}
	}
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); <-time.After(time.Millisecond) {
		switch agent.View().State {
		case memberapi.StateRunning:
			return 0
		case memberapi.StateRefused, memberapi.StateWaiting:
			return 5
		}
	}
	return 6
}

func (spec restoreSpec) stageAndAuthorize(agent *Member, volumeID string) error {
	f, err := os.Open(spec.File)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	spec.Request.VolumeID, spec.Authorize.VolumeID = volumeID, volumeID
	if _, err := agent.StageSnapshot(context.Background(), spec.Request, f); err != nil {
		return err
	}
	_, err = agent.RunTask(context.Background(), func() (func() error, error) { return agent.Bootstrap(spec.Authorize) })
	return err
}

// TestRestoreKilledAtEachChange kills a restore before each of its file changes, and kills the retry at another
// change. After each kill, the snapshot is complete or absent, and the data is usable or absent. The final retry must
// restore all data.
func TestRestoreKilledAtEachChange(t *testing.T) {
	tier.Declare(t, 12*tier.Seconds)
	t.Parallel()
	s := newSnapshot(t)
	file := s.writeFile(t)
	sweepByNumber(t, 6, func(t *testing.T, n int) bool {
		_, killedAt := killAndResumeRestore(t, s, file, killSpec{ChangeNumber: n}, 1+n%17)
		return !strings.Contains(killedAt, " data/") // from here on, etcd is running and changes its own data
	})
	// A sweep by number can miss a change, because the number of bbolt's writes varies. The important changes are
	// therefore also selected by name.
	sweepByName(t, []string{
		"create snapshot.tmp", "write snapshot.tmp", "sync snapshot.tmp", "rename snapshot.tmp", "rename volume.json.tmp",
		"rename snapshot-", "size restoring-", "create bootstrap/stub.db", "write bootstrap/data/member/snap/db", "write restoring-", "sync restoring-",
		"remove bootstrap/stub.db", "remove bootstrap/data/member/snap/db", "link bootstrap/data/member/snap/db", "sync bootstrap/data/member/snap/db",
		"sync bootstrap/data/member/wal", "rename bootstrap/data", "remove bootstrap", "remove restoring-", "rename starts.json.tmp",
	}, func(t *testing.T, i int, step string) {
		killAndResumeRestore(t, s, file, killSpec{ChangePrefix: step}, 1+i)
	})
}

// killAndResumeRestore kills a restore at first, kills the retry at change number second, and then completes the restore.
func killAndResumeRestore(t *testing.T, s testSnapshot, file string, first killSpec, second int) (p *pod, killedAt string) {
	t.Helper()
	p = newPod(t, newClusterCAs(t), "demo-0", first.configure)
	options := s.restoreOptions()
	variable := encodeEnv(t, restoreEnv, restoreSpec{
		Config: p.config, File: file, Request: s.request(""),
		Authorize: memberapi.AuthorizeRequest{Token: "token", Members: []memberapi.Peer{p.peer()}, Restore: options.Restore, Origin: options.Origin},
	})
	if killedAt = p.runAndKill(variable, first); killedAt == "" && !first.PowerCut {
		t.Fatalf("it ended before change %d%s", first.ChangeNumber, first.ChangePrefix)
	}
	checkVolumeAfterKill(t, p, killedAt)
	if secondKill := p.runAndKill(variable, first.atChange(second)); secondKill != "" {
		checkVolumeAfterKill(t, p, killedAt+", then "+secondKill)
	}
	must(t, volume.RemoveDurable(p.layout().CrashesFile())) // other tests cover the crash limit
	finalRun := launch(t, os.Args[0], variable)
	if err := finalRun.Wait(); err != nil {
		t.Fatalf("killed at %s: the restore is not finished: %v\n%s", killedAt, err, finalRun.ErrOut)
	}
	facts, err := restore.ReadSnapshot(p.layout().Database())
	if err != nil || facts.Revision != minRevision || facts.LastKeyRevision != minRevision || len(p.snapshotFiles()) != 0 {
		t.Errorf("killed at %s: %+v, files %v: %v", killedAt, facts, p.snapshotFiles(), err)
	}
	if got := p.authorization().Timeline; got.ForkRevision != 51 || got.FirstRevision != minRevision {
		t.Errorf("killed at %s: the timeline is %+v", killedAt, got)
	}
	for _, leftover := range []string{p.layout().TempDir(), p.layout().DiscardedDir()} {
		if _, err := os.Stat(leftover); err == nil {
			t.Errorf("killed at %s: %s is still there", killedAt, leftover)
		}
	}
	return p, killedAt
}

var stagedName = regexp.MustCompile(`snapshot-([0-9a-f]{64})\.db$`)

// checkVolumeAfterKill checks that the agent would not refuse the volume and that any staged snapshot is complete.
func checkVolumeAfterKill(t *testing.T, p *pod, killedAt string) {
	t.Helper()
	disk := p.inspect()
	if disk.Database.Condition == volume.Readable {
		must(t, volume.CheckAllPages(p.layout()))
	}
	disk.Crashes = 0
	if decision := boot.Decide(disk); decision.Action == boot.Refuse {
		t.Errorf("killed at %s: %s", killedAt, decision.Message)
	}
	for _, f := range p.snapshotFiles() {
		if name := stagedName.FindStringSubmatch(f); name != nil {
			content, err := os.ReadFile(f)
			must(t, err)
			if sum := sha256.Sum256(content); hex.EncodeToString(sum[:]) != name[1] {
				t.Errorf("killed at %s: the staged file is not whole", killedAt)
			}
		}
	}
}
