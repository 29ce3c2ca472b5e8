//go:build e2e

package e2e

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/config/crd"
)

// TestUpgradeFromEarlierBuild verifies a Helm upgrade of the operator and the CRDs to this checkout, with existing
// clusters and a backup. The earlier build is HEAD under a lower version number, unless QUORATE_UPGRADE_FROM names the
// tag of a release.
//
// It is not parallel, because it replaces the CRDs.
func TestUpgradeFromEarlierBuild(t *testing.T) {
	oldCheckout := buildCommit(t, cmp.Or(os.Getenv("QUORATE_UPGRADE_FROM"), "HEAD"))
	uninstallQuorate(t)
	r := newNamespace(t).newHelmRelease("quorate")
	r.withChart(filepath.Join(oldCheckout, "charts/quorate")).deploy("install")
	r.assertSurvivesUpgrade(func() {
		r.deploy("upgrade")
		r.waitForSingleOperator()
	})
}

// buildCommit builds the images of a commit and loads them into the nodes. It returns a checkout whose manifests use them.
func buildCommit(t *testing.T, commit string) string {
	t.Helper()
	checkout := t.TempDir()
	runMake(t, testEnv.root, "e2e-earlier", "COMMIT="+commit, "CHECKOUT="+checkout, "CLUSTER_STATE="+testEnv.stateDir())
	return checkout
}

// assertSurvivesUpgrade checks that the upgrade restarts no member, and that the new operator works with the members,
// volumes and backups of the old one.
func (ns *namespace) assertSurvivesUpgrade(upgrade func()) {
	ns.create(newBackupPVC(), newPVCStore())
	c, restored, hibernatedCluster := ns.createCluster("demo", 3), ns.createCluster("restored", 1), ns.createCluster("sleeping", 1)
	plaintext := ns.createReadyCluster("plain", 1, func(c *v1alpha1.EtcdCluster) { c.Spec.TLS.Disabled = true })
	plainClient := func() *clientv3.Client {
		return plaintext.dialWith(ns.portForward(plaintext.memberName(0), clientPort), nil)
	}
	plainKeys, keys := plaintext.writeKeysWith(plainClient(), "before", 20), map[*cluster]*keySet{}
	for _, target := range []*cluster{c, restored, hibernatedCluster} {
		target.waitForReady()
		keys[target] = target.writeKeys("before", 20)
	}
	hibernatedCluster.update(withHibernated(true))
	hibernatedCluster.waitForHibernated()
	oldBackup := restored.createBackup("old", pvcStore).waitForComplete()
	restored.createRestore("old", "back").waitForComplete()
	restored.waitForReady()
	keysAfterRestore := restored.writeKeys("since", 20)
	before := map[*cluster]identities{c: c.identities(), restored: restored.identities(), plaintext: plaintext.identities()}

	upgrade()
	assertCRDRelease(ns.t, quorateVersion)
	for target, oldIdentities := range before {
		target.forceReconcile()
		target.assertUnchanged(oldIdentities)
	}
	hibernatedCluster.waitForHibernated()

	c.createBackup("new", pvcStore).waitForComplete()
	c.deleteVolume(1)
	c.waitForReplacement(1, before[c])
	for _, target := range []*cluster{c, restored, hibernatedCluster, plaintext} {
		target.update(withHibernated(false), withSnapshotCount(5000))
		target.waitForReady()
		target.assertImageContains(":" + quorateVersion + "-etcd")
	}
	for _, clusterKeys := range keys {
		clusterKeys.verify()
	}
	keysAfterRestore.verify()
	plainKeys.verifyWith(plainClient())
	ns.createReadyCluster("copy", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "old"})).assertRestored(keys[restored], oldBackup.Status.Revision)
}

func assertCRDRelease(t *testing.T, release string) {
	t.Helper()
	d := &apiextensionsv1.CustomResourceDefinition{}
	must(t, testEnv.Get(callContext(t), client.ObjectKey{Name: "etcdclusters.etcd.quorate.dev"}, d))
	if got := d.Annotations[crd.AnnotationRelease]; got != release {
		t.Errorf("the CRD is of the release %q, want %s", got, release)
	}
}

// assertImageContains checks that the image name of each member contains the substring.
func (c *cluster) assertImageContains(substring string) {
	c.t.Helper()
	for _, member := range c.memberNames() {
		if image := c.pod(member).Spec.Containers[0].Image; !strings.Contains(image, substring) {
			c.t.Errorf("%s runs %s, want %s", member, image, substring)
		}
	}
}
