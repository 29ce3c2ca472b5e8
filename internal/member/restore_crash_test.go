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
)

const restoreVariable = "MEMBER_TEST_RESTORE"

// restoring is what the process of a sweep does: all that lies between an empty
// volume and a member that runs on a snapshot.
type restoring struct {
	Config    server.Config
	File      string
	Request   memberapi.SnapshotRequest // but for the volume
	Authorize memberapi.AuthorizeRequest
}

// runRestore does it, from wherever the volume stands. It ends with zero once the
// member runs.
func runRestore(encoded string) int {
	var what restoring
	if err := json.Unmarshal([]byte(encoded), &what); err != nil {
		return 3
	}
	a, err := New(what.Config, NewLogger(os.Stderr, zap.NewAtomicLevel()), zap.NewAtomicLevel())
	if err != nil {
		return 3
	}
	go func() { _ = a.loop(context.Background()) }()
	_, _ = a.Do(context.Background(), func() (func() error, error) { return nil, nil }) // after the boot
	if v := a.View(); v.State == memberapi.StateWaiting {
		if err := what.begin(a, v.Record.ID); err != nil {
			a.Log.Error("the restore does not begin", zap.Error(err))
			return 4
		}
	}
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); <-time.After(time.Millisecond) {
		switch a.View().State {
		case memberapi.StateRunning:
			return 0
		case memberapi.StateRefused, memberapi.StateWaiting:
			return 5
		}
	}
	return 6
}

func (what restoring) begin(a *Member, volume string) error {
	f, err := os.Open(what.File)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	what.Request.VolumeID, what.Authorize.VolumeID = volume, volume
	if _, err := a.Stage(context.Background(), what.Request, f); err != nil {
		return err
	}
	_, err = a.Do(context.Background(), func() (func() error, error) { return a.Bootstrap(what.Authorize) })
	return err
}

// A restore is killed before each change that it makes to any file, and once more
// at another while it is finished: there is the whole snapshot or none, data that
// etcd may start on or none, and in the end all that was in the snapshot.
func TestRestoreKilledAtEachChange(t *testing.T) {
	t.Parallel()
	s := source(t)
	file := s.file(t)
	sweep(t, 6, func(t *testing.T, n int) bool {
		at := restoreKilled(t, s, file, traced{At: n}, 1+n%17)
		return !strings.Contains(at, " data/") // by then etcd runs, and changes its data itself
	})
	// A change may slip through a sweep by number, for bbolt does not always make as
	// many. Those that matter are met by name.
	byName(t, []string{
		"create snapshot.tmp", "write snapshot.tmp", "sync snapshot.tmp", "rename snapshot.tmp", "rename volume.json.tmp",
		"rename snapshot-", "size restoring-", "create birth/stub.db", "write birth/data/member/snap/db", "write restoring-", "sync restoring-",
		"remove birth/stub.db", "remove birth/data/member/snap/db", "link birth/data/member/snap/db", "sync birth/data/member/snap/db",
		"sync birth/data/member/wal", "rename birth/data", "remove birth", "remove restoring-", "rename starts.json.tmp",
	}, func(t *testing.T, i int, step string) { restoreKilled(t, s, file, traced{Named: step}, 1+i) })
}

// restoreKilled kills a restore twice, the second time at a change by its number, and
// finishes it.
func restoreKilled(t *testing.T, s snapshotOf, file string, first traced, second int) (at string) {
	t.Helper()
	p := newPod(t, newAuthorities(t), "demo-0", plain)
	variable := encode(t, restoreVariable, restoring{
		Config: p.config, File: file, Request: s.request(""),
		Authorize: memberapi.AuthorizeRequest{Token: "token", Members: []memberapi.Peer{p.peer()}, Restore: s.restore()},
	})
	if at = p.kill(variable, first); at == "" {
		t.Fatalf("it ended before change %d%s", first.At, first.Named)
	}
	checkKilled(t, p, at)
	if again := p.kill(variable, traced{At: second}); again != "" {
		checkKilled(t, p, at+", then "+again)
	}
	must(t, volume.RemoveDurable(p.layout().CrashesFile())) // patience has its own tests
	finish := launch(t, os.Args[0], variable)
	if err := finish.Wait(); err != nil {
		t.Fatalf("killed at %s: the restore is not finished: %v\n%s", at, err, finish.ErrOut)
	}
	facts, err := restore.ReadSnapshot(p.layout().Database())
	if err != nil || facts.Revision != 51+bump || facts.Last != 51+bump || len(p.snapshotFiles()) != 0 {
		t.Errorf("killed at %s: %+v, files %v: %v", at, facts, p.snapshotFiles(), err)
	}
	for _, left := range []string{p.layout().AsideDir(), p.layout().DiscardedDir()} {
		if _, err := os.Stat(left); err == nil {
			t.Errorf("killed at %s: %s is still there", at, left)
		}
	}
	return at
}

var stagedName = regexp.MustCompile(`snapshot-([0-9a-f]{64})\.db$`)

// checkKilled judges what a kill has left.
func checkKilled(t *testing.T, p *pod, at string) {
	t.Helper()
	disk := p.inspect()
	disk.Crashes = 0
	if decided := boot.Decide(disk); decided.Action == boot.Refuse {
		t.Errorf("killed at %s: %s", at, decided.Message)
	}
	for _, f := range p.snapshotFiles() {
		if name := stagedName.FindStringSubmatch(f); name != nil {
			content, err := os.ReadFile(f)
			must(t, err)
			if sum := sha256.Sum256(content); hex.EncodeToString(sum[:]) != name[1] {
				t.Errorf("killed at %s: the staged file is not whole", at)
			}
		}
	}
}
