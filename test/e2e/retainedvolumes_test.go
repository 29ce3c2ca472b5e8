//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestMomentOverRetainedVolumes deletes an EtcdCluster after a mistake, and applies it again with an earlier moment. The cluster must
// ask, and both answers must work. A moment that is left over from the restore must not ask, and neither must the newest state.
func TestMomentOverRetainedVolumes(t *testing.T) {
	tier.Declare(t, 138*tier.Seconds, tier.RestoreToTime, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	manifest := func(selector string) string {
		cluster := clusterManifest("storeName: main", "bootstrap: {ifNoBackup: StartEmpty, restore: "+selector+"}")
		return strings.Replace(cluster, "replicas: 1", "replicas: 3", 1)
	}
	s.apply(s.storeManifest("main", protectedByKeys), manifest("{}"), scheduleManifest("archive: {}"))
	s.waitForHealthy("archives every write")

	good := s.writeKeys("good", 10)
	goodRevision := s.revision()
	s.waitForSegmentWithin(longTimeout, goodRevision)
	beforeMistake := manifest(fmt.Sprintf("{at: %q}", time.Now().Format(time.RFC3339Nano)))
	mistake := s.writeKeys("mistake", 10)
	s.waitForSegmentWithin(longTimeout, s.revision())
	first := s.object().Status.ClusterID

	t.Log("keep the volumes")
	s.deleteKeepingPVCs()
	assertContains(t, s.runPlugin("backups", "-f", s.writeManifests(beforeMistake)), "would ask whether to keep that")
	s.apply(beforeMistake)
	keep := cure.Follow(t, advice.KeepRetainedVolumes).Reached(s.waitForDataQuestion())
	s.runPrinted(keep.Command())
	s.assertTimelineContinues(first, mistake)
	keep.Cured(reason.Steady)

	t.Log("the newest state does not ask")
	s.deleteKeepingPVCs()
	s.apply(manifest("{}"))
	s.assertTimelineContinues(first, mistake)

	t.Log("restore the moment")
	s.deleteKeepingPVCs()
	s.apply(beforeMistake)
	restore := cure.Follow(t, advice.RestoreNamedState).Reached(s.waitForDataQuestion())
	s.runPrinted(restore.Command())
	s.assertData(good, "mistake")
	restore.Cured(reason.Steady)
	later, restored := s.writeKeys("later", 10), s.object().Status.ClusterID

	t.Log("the moment is left over from that restore")
	s.deleteKeepingPVCs()
	s.apply(beforeMistake)
	s.assertTimelineContinues(restored, later)

	t.Log("a second attempt with an earlier moment asks")
	s.deleteKeepingPVCs()
	s.apply(manifest(fmt.Sprintf("{revision: %d}", goodRevision-1)))
	s.waitForDataQuestion()
	t.Log(s.runRefusedPlugin("status", s.name))
}

func (s *site) deleteKeepingPVCs() {
	s.t.Helper()
	s.runKubectl("delete", "etcdcluster", s.name, "--cascade=foreground")
}

// waitForDataQuestion returns the message with which the cluster asks for the volumes or the restore, and serves no client.
func (c *cluster) waitForDataQuestion() message.Message {
	c.t.Helper()
	c.waitForStalled(string(reason.VolumesRetained), "No client is served")
	held := c.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, string(reason.VolumesRetained))
	return readMessage(held, v1alpha1.ConditionStalled)
}

// assertTimelineContinues checks that the cluster becomes ready with this ID and these keys.
func (s *site) assertTimelineContinues(id string, saved *keySet) {
	s.t.Helper()
	s.assertData(saved, "none")
	if got := s.object().Status.ClusterID; got != id {
		promise.Broken(s.t, "the cluster has the ID %s, want %s", got, id)
	}
}
