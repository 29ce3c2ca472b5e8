//go:build e2e

package e2e

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestUndoAfterBackup gives up a move whose new cluster has a signed backup in the store of the old one, by the steps of docs/move.md.
// The old cluster serves again, also after its next restart. If the move has not recorded the new timeline, the command names the cause.
func TestUndoAfterBackup(t *testing.T) {
	tier.Declare(t, 90*tier.Seconds, tier.S3Server)
	t.Parallel()
	home := newSite(t)
	store, manifest := home.storeManifest("main", protectedByKeys), clusterManifest("storeName: main")
	home.apply(store, manifest, scheduleManifest())
	home.waitForHealthy()
	before, keys := home.waitForReady(), home.writeKeys("before", 10)

	away := home.addSiteWithKeys()
	away.apply(store)
	command := []string{"import", "--from", home.namespace.name + "/demo", "-f", away.writeManifests(manifest), "--yes"}
	away.runPlugin(command...)
	timeline := away.waitForReady().Status.ClusterID
	away.writeKeys("given-up", 3)
	away.backUp("moved")

	away.delete()
	claim := strings.Replace(home.object().Annotations[v1alpha1.AnnotationMovedTo], `,"open":true`, "", 1)
	assertContains(t, claim, `,"timeline":"`+timeline+`"`)
	setClaim := func(value string) {
		home.runKubectl("annotate", "--overwrite", "etcdcluster", home.name, v1alpha1.AnnotationMovedTo+"="+value)
	}
	setClaim(strings.Replace(claim, `,"timeline":"`+timeline+`"`, "", 1))
	assertContains(t, away.runRefusedPlugin(append(command, "--undo")...), "is stalled (Superseded)", "exclude="+timeline)

	setClaim(strings.Replace(home.object().Annotations[v1alpha1.AnnotationMovedTo], "{", `{"timeline":"`+timeline+`",`, 1))
	home.update(withHibernated(true))
	home.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.Hibernated))
	t.Log(away.runPlugin(append(command, "--undo")...))
	home.waitForReady()
	home.writeKeys("after", 3)

	home.forceDeletePods(home.memberNames()...)
	if after := home.waitForCheckedCluster(); after.Status.ClusterID != before.Status.ClusterID {
		t.Errorf("the cluster ID has changed from %s to %s", before.Status.ClusterID, after.Status.ClusterID)
	}
	keys.verify()
}
