//go:build e2e

package e2e

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/config/crd"
	"github.com/quorate/quorate/test/tier"
)

// pinnedEarlierCommit is the earlier build until there is a release. Its newest patch of etcd must still be published.
const pinnedEarlierCommit = "7a328cfdc516b23a7e707312573e786d15b9e621"

const (
	// earlierVersion starts the version that `make e2e-earlier` gives the earlier build.
	earlierVersion = "v0.0.0-g"
	// droppedPatch is an etcd release for which only the earlier build gets a member image.
	droppedLine, droppedPatch = "3.7", "3.7.1"
)

// TestUpgradeFromEarlierBuild verifies a Helm upgrade of the operator and the CRDs to this checkout, and its rollback.
// Neither restarts a member or fails a write, and a requested restart replaces the agents.
//
// It is not parallel, because it replaces the CRDs.
func TestUpgradeFromEarlierBuild(t *testing.T) {
	tier.Declare(t, 211*tier.Seconds, tier.UpgradeOperator, tier.Kubelets, tier.Helm)
	oldChart := filepath.Join(buildCommit(t, findEarlierCommit(t)), "charts/quorate")
	uninstallQuorate(t)
	r := newNamespace(t).newHelmRelease("quorate")
	r.withChart(oldChart).deploy("install")
	f := r.createEarlierClusters()
	c := f.demo

	l := c.startLoad(lightLoad)
	l.startPhase("upgrade")
	f.assertNoRestart(func() { r.deploy("upgrade") })
	assertCRDRelease(t, quorateVersion)
	c.waitForAgents(earlierVersion)
	f.assertDroppedPatchWorks()
	if findEarlierCommit(t) == pinnedEarlierCommit { // Its agents do not report their load.
		assertContains(t, c.runPluginWithExitCode(1, "top", "demo"), "These members need an update")
	}

	l.startPhase("restart")
	f.restartOutdated(quorateVersion)
	l.waitForWrites(20)
	l.stopAndVerify()
	f.keys[c] = c.writeKeys("upgraded", 20)
	f.sleeping.waitForCondition(v1alpha1.ConditionMembersUpToDate, metav1.ConditionTrue, "", ":"+quorateVersion+"-etcd")
	f.sleeping.update(withHibernated(false))
	f.sleeping.waitForAgents(quorateVersion)
	f.verifyKeys()

	kubectl(t, "annotate", "-f", testEnv.repoPath("config/crd/bases"), crd.AnnotationRelease+"-")
	f.assertNoRestart(func() { r.withChart(oldChart).deploy("upgrade") })
	c.waitForOutdatedAgents(reason.AgentNewer, quorateVersion)
	f.restartOutdated(earlierVersion)
	f.verifyKeys()
}

// findEarlierCommit returns QUORATE_UPGRADE_FROM, or else the last release before HEAD, or else pinnedEarlierCommit.
func findEarlierCommit(t *testing.T) string {
	t.Helper()
	commit := pinnedEarlierCommit
	if tag, err := tryCommand("git", "-C", testEnv.root, "describe", "--tags", "--abbrev=0", "--match=v[0-9]*", "HEAD^"); err == nil {
		commit = strings.TrimSpace(tag)
	}
	commit = cmp.Or(os.Getenv("QUORATE_UPGRADE_FROM"), commit)
	if _, err := tryCommand("git", "-C", testEnv.root, "cat-file", "-e", commit+"^{commit}"); err != nil {
		t.Fatalf("this clone lacks the commit %s. Run `git fetch --unshallow --tags`, or set QUORATE_UPGRADE_FROM", commit)
	}
	return commit
}

// buildCommit builds the images of a commit and loads them into the nodes. It returns a checkout whose manifests use them.
func buildCommit(t *testing.T, commit string) string {
	t.Helper()
	checkout := t.TempDir()
	runMake(t, testEnv.root, "e2e-earlier", "COMMIT="+commit, "CHECKOUT="+checkout, "DROPPED="+droppedPatch, "CLUSTER_STATE="+testEnv.stateDir())
	return checkout
}

// earlierClusters are the clusters that the earlier build has created.
type earlierClusters struct {
	*namespace
	demo, dropped, sleeping *cluster
	// commonPatch is an etcd release that both builds have.
	commonPatch string
	keys        map[*cluster]*keySet
	// backup has the keys of dropped.
	backup *v1alpha1.EtcdBackup
}

func (ns *namespace) createEarlierClusters() *earlierClusters {
	ns.create(newBackupPVC(), newPVCStore())
	f := &earlierClusters{namespace: ns, keys: map[*cluster]*keySet{}}
	f.dropped, f.sleeping = ns.createCluster("dropped", 3, withVersion(droppedPatch)), ns.createCluster("sleeping", 1, withVersion(droppedLine))
	f.commonPatch = f.sleeping.waitForReady().Status.Version
	f.sleeping.update(withVersion(f.commonPatch))
	f.demo = ns.createCluster("demo", 3, withVersion(f.commonPatch))
	f.demo.waitForReady() // It stays empty until the load starts, as the linearizability check requires.
	for _, c := range []*cluster{f.dropped, f.sleeping} {
		c.waitForReady()
		f.keys[c] = c.writeKeys("before", 20)
	}
	f.sleeping.update(withHibernated(true))
	f.sleeping.waitForHibernated()
	f.backup = f.dropped.createBackup("old", pvcStore).waitForComplete()
	f.dropped.createRestore("old", "back").waitForComplete() // The next build must find the volumes of the second epoch.
	f.dropped.waitForReady()
	return f
}

func (f *earlierClusters) verifyKeys() {
	f.t.Helper()
	for _, keys := range f.keys {
		keys.verify()
	}
}

// assertNoRestart replaces the operator, and checks that all pods are the same once it has validated its image.
func (f *earlierClusters) assertNoRestart(replaceOperator func()) {
	f.t.Helper()
	before := map[*cluster]identities{f.demo: f.demo.identities(), f.dropped: f.dropped.identities()}
	replaceOperator()
	f.waitForSingleOperator()
	f.demo.waitForOutdatedAgents("", "kubectl quorate -n "+f.namespace.name+" restart demo")
	for c, old := range before {
		c.forceReconcile()
		c.assertUnchanged(old)
	}
}

// assertDroppedPatchWorks checks that the new operator repairs and backs up a cluster with the earlier agents, and
// restores the earlier backup with its own. It then moves that cluster to a patch that the condition names.
func (f *earlierClusters) assertDroppedPatchWorks() {
	c, before := f.dropped, f.dropped.identities()
	c.waitForOutdatedAgents(reason.MemberImageUnusable, ":"+quorateVersion+"-etcd"+droppedPatch, f.commonPatch)
	c.deleteVolume(1)
	c.waitForReplacement(1, before)
	c.waitForAgents(earlierVersion)
	c.createBackup("new", pvcStore, verifyByRestore).waitForComplete()
	restored := f.createReadyCluster("copy", 1, withVersion(f.commonPatch), withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "old"}))
	restored.assertRestored(f.keys[c], f.backup.Status.Revision)
	c.update(withVersion(f.commonPatch))
	c.waitForAgents(quorateVersion)
}

// restartOutdated gives all running clusters the operator's agents with one command.
func (f *earlierClusters) restartOutdated(version string) {
	f.t.Helper()
	c := f.demo
	before, leader := c.identities(), c.waitForReady().Status.Leader
	assertContains(f.t, c.runPlugin("restart", "--outdated", "--yes"), "/demo")
	for _, target := range []*cluster{c, f.dropped} {
		target.waitForAgents(version)
		target.waitForCurrentAgents()
	}
	c.assertRolledOut(before, leader)
}

// waitForAgents waits until the cluster is Ready, and checks that the version of each agent and image has the prefix.
func (c *cluster) waitForAgents(prefix string) {
	c.t.Helper()
	for _, m := range c.waitForReady().Status.Members {
		if !strings.HasPrefix(m.AgentVersion, prefix) {
			c.t.Errorf("the agent of %s is %q, want %s", m.Name, m.AgentVersion, prefix)
		}
	}
	c.assertImageContains(":" + prefix)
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
