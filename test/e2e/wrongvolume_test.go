//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestWrongVolume verifies the case in which a user binds a future member's PVC to a volume with another member's
// data. That volume may be the only copy, so no member starts on it, and the operator waits until the user deletes the PVC.
func TestWrongVolume(t *testing.T) {
	tier.Declare(t, 19*tier.Seconds)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "copy")
	c := newNamespace(t).createReadyCluster("demo", 1)
	keys := c.writeKeys("before", 20)
	resume := c.freezeMember(c.memberName(0))
	out, err := exec.Command("cp", "-a", c.volumeDir(0), dir).CombinedOutput()
	resume()
	if err != nil {
		t.Fatalf("copy the volume: %v: %s", err, out)
	}
	template := c.pvcs()[c.pvcName(0)]
	template.Name, template.Labels, template.Annotations = c.pvcName(1), nil, nil
	c.namespace.createLocalPVC(dir, template)
	pvcUID := c.pvcs()[c.pvcName(1)].UID
	c.scaleTo(3)
	stalled := c.waitForStalled(string(reason.MemberCannotStart), "This volume is a copy")
	discard := cure.Follow(t, advice.DiscardVolume).Reached(readMessage(stalled, v1alpha1.ConditionStalled))
	if current := c.pvcs()[c.pvcName(1)]; current.UID != pvcUID || current.DeletionTimestamp != nil {
		promise.Broken(t, "PVC %s was deleted: %+v", c.pvcName(1), current.ObjectMeta)
	}
	c.runPrinted(discard.Command())
	discard.Cured(readyCondition(c.waitForReady()).Reason)
	if _, err := os.Stat(filepath.Join(dir, "data", "member", "snap", "db")); err != nil {
		promise.Broken(t, "the data of the other's volume: %v", err)
	}
	keys.verify()
	c.assertConverged(c.waitForReady())
}
