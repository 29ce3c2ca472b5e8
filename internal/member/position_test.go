package member

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestPositionsShowRevertedVolume verifies that positions contradict each other after a reverted member and a lagging
// one have elected a leader, and not after a restart. The former leader follows the new one, and keeps its own history.
func TestPositionsShowRevertedVolume(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for elections")
	}
	t.Parallel()
	holder, others := waitForLeader(t, newFormedCluster(t, 3))
	reverted, lagging, olderCopy := others[0], others[1], filepath.Join(t.TempDir(), "copy")
	first := awaitPosition(t, reverted, putKey(t, holder.etcd(), "kept", "v"))
	must(t, reverted.stop())
	must(t, exec.Command("cp", "-a", reverted.config.Dir, olderCopy).Run())
	startReady(reverted)
	if now := awaitPosition(t, reverted, 0); now.Undoes(first) {
		t.Fatalf("after a restart, %+v undoes %+v", now, first)
	}
	must(t, lagging.stop())
	putKeys(t, holder, 50, 1)
	lost := awaitPosition(t, reverted, putKey(t, holder.etcd(), "lost", "v"))
	must(t, reverted.stop())
	must(t, holder.stop())

	must(t, os.RemoveAll(reverted.config.Dir))
	must(t, os.Rename(olderCopy, reverted.config.Dir))
	startReady(reverted, lagging)
	awaitPosition(t, lagging, 0)
	if now := awaitPosition(t, reverted, 0); !now.Undoes(lost) {
		t.Errorf("%+v does not undo %+v", now, lost)
	}
	putKeys(t, lagging, 100, 1)
	holder.start()
	var held memberapi.Position
	waitFor(t, "the former leader to follow", func() bool {
		e := holder.report().Etcd
		if e == nil || e.Position == nil {
			return false
		}
		held = *e.Position
		return e.Leader != 0 && held.Revision >= lost.Revision
	})
	for _, p := range others {
		if now := awaitPosition(t, p, lost.Revision+1); !now.Overwrites(held) {
			t.Errorf("%+v does not overwrite %+v", now, held)
		}
	}
}

// awaitPosition returns the position of a member once it has joined and has reached a revision.
func awaitPosition(t *testing.T, p *pod, revision int64) memberapi.Position {
	t.Helper()
	var position *memberapi.Position
	waitFor(t, "a position", func() bool {
		position = p.report().Etcd.Position
		return position != nil && position.Joined && position.Revision >= revision
	})
	return *position
}
