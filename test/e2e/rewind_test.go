//go:build e2e

package e2e

import (
	"maps"
	"os/exec"
	"path/filepath"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestRevertedVolume reverts a follower's volume while the third member lags and the leader is away. It verifies that
// the two serve no client, and that the advised recovery keeps the writes that only the leader has.
func TestRevertedVolume(t *testing.T) {
	tier.Declare(t, 102*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	c.moveLeader("demo-0")
	volumes, olderCopy := c.volumeNames(), filepath.Join(t.TempDir(), "copy")
	startReverted := c.stopMember(1)
	must(t, exec.Command("cp", "-a", c.volumeDir(1), olderCopy).Run())
	startReverted()
	c.waitForPod("demo-1", "is ready", checkPodReady)

	startLagging := c.stopMember(2)
	keys := c.writeKeysWith(c.dial("demo-1"), "acknowledged", 100)
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Paused = true }) // The operator's response proves that it has polled since the writes.
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "Paused")
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Paused = false })
	resumeLeader := c.freezeMember("demo-0")
	startReverted = c.stopMember(1)
	must(t, wipeVolume(c.volumeDir(1)))
	must(t, exec.Command("cp", "-a", olderCopy+"/.", c.volumeDir(1)).Run())
	startReverted()
	startLagging()
	c.waitForStalled(string(reason.WentBackInTime), "No client is served")
	if current := c.volumeNames(); !maps.Equal(current, volumes) {
		promise.Broken(t, "the volumes were %v and are %v", volumes, current)
	}

	resumeLeader()
	c.waitForStalled(string(reason.WentBackInTime), "is only on demo-0")
	c.followColdStartAdvice(cure.Follow(t, advice.KeepMostCompleteLog))
	keys.verify()
}
