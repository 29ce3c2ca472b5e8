//go:build e2e

package e2e

import (
	"maps"
	"os/exec"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestStorageMigration copies the volumes of a hibernated cluster twice. The first time, the user declares that when waking it. The
// second time, that declaration is outdated, and Quorate asks. The cluster keeps its IDs, its revisions and its new PVCs.
func TestStorageMigration(t *testing.T) {
	tier.Declare(t, 60*tier.Seconds)
	t.Parallel()
	dir := t.TempDir() // created first, so that it is removed last
	c := newNamespace(t).createReadyCluster("demo", 3)
	before, keys := c.waitForReady(), c.writeKeys("before", 20)
	c.waitForPVCsMarked(before)

	revision := c.revision()
	pvcs := c.migrateVolumes(filepath.Join(dir, "first"))
	t.Log(c.runPlugin("wake", c.name, "--volumes-migrated"))
	c.assertContinues(before, revision, pvcs)

	revision = c.revision()
	pvcs = c.migrateVolumes(filepath.Join(dir, "second"))
	c.update(withHibernated(false))
	c.waitForStalled(string(reason.VolumesCopied), "does not name this hibernation", "No client is served")
	c.assertNoMemberServes()
	c.followColdStartAdvice(cure.Follow(t, advice.DeclareMigration))
	c.assertContinues(before, revision, pvcs)
	keys.verify()
}

// migrateVolumes hibernates the cluster, and gives each member a copy of its volume. It returns the UIDs of the new PVCs.
func (c *cluster) migrateVolumes(dir string) map[string]types.UID {
	c.t.Helper()
	pods, pvcs := c.pods(), c.pvcs()
	c.runPlugin("hibernate", c.name, "--yes")

	for i := range len(pods) {
		name, pvc := c.memberName(i), pvcs[c.pvcName(i)]
		destination := dir + "-" + name
		must(c.t, exec.Command("cp", "-a", c.volumeDir(i), destination).Run())
		c.deletePVC(pvc.Name)
		c.waitForDeletion(&pvc)
		pvc.Annotations = nil // The guide asks only for the name and the labels.
		c.createLocalPVC(destination, pvc, pods[name].Spec.NodeName)
	}
	return pvcUIDs(c.pvcs())
}

func pvcUIDs(pvcs map[string]corev1.PersistentVolumeClaim) map[string]types.UID {
	uids := map[string]types.UID{}
	for name, pvc := range pvcs {
		uids[name] = pvc.UID
	}
	return uids
}

// assertContinues checks that the cluster has the members that it had before, these PVCs, and the next revision.
func (c *cluster) assertContinues(before *v1alpha1.EtcdCluster, revision int64, pvcs map[string]types.UID) {
	c.t.Helper()
	after := c.waitForReady()
	if after.Status.ClusterID != before.Status.ClusterID || !maps.Equal(memberIDs(after), memberIDs(before)) {
		c.t.Errorf("the cluster is %s with %v, it was %s with %v", after.Status.ClusterID, memberIDs(after), before.Status.ClusterID, memberIDs(before))
	}
	if now := pvcUIDs(c.pvcs()); !maps.Equal(now, pvcs) {
		c.t.Errorf("the PVCs are %v, they were %v", now, pvcs)
	}
	if lock := c.takeLock(0); lock != revision+1 {
		promise.Broken(c.t, "the first write after revision %d has revision %d", revision, lock)
	}
}
