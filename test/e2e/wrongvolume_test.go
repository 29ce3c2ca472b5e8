//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/test/promise"
)

// TestWrongVolume: a person makes the claim of a member to come, and binds it to a volume that is
// another pod's. That one may have no other copy: nothing starts on it, and it is not deleted
// before the person deletes the claim.
func TestWrongVolume(t *testing.T) {
	t.Parallel()
	folder := filepath.Join(t.TempDir(), "copy")
	c := newSpace(t).readyEtcd("demo", 1)
	keys := c.write("before", 20)
	resume := c.freeze(c.member(0))
	out, err := exec.Command("cp", "-a", c.disk(0), folder).CombinedOutput()
	resume()
	if err != nil {
		t.Fatalf("copy the volume: %v: %s", err, out)
	}
	like := c.claims()[c.claim(0)]
	like.Name, like.Labels, like.Annotations = c.claim(1), nil, nil
	c.space.bind(folder, like)
	made := c.claims()[c.claim(1)].UID
	c.scaleTo(3)
	c.waitStalled(string(plan.ReasonMemberCannotStart), "This volume is a copy", fmt.Sprintf("Delete PVC %q", c.claim(1)))
	if now := c.claims()[c.claim(1)]; now.UID != made || now.DeletionTimestamp != nil {
		promise.Broken(t, "claim %s was deleted: %+v", c.claim(1), now.ObjectMeta)
	}
	kubectl(t, "-n", c.space.name, "delete", "pvc", c.claim(1), "--wait=false")
	c.waitReady()
	if _, err := os.Stat(filepath.Join(folder, "data", "member", "snap", "db")); err != nil {
		promise.Broken(t, "the data of the other's volume: %v", err)
	}
	keys.verify()
	c.settled(c.waitReady())
}
