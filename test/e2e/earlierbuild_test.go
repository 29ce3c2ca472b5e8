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

// beforeRenaming is the last commit with the former names of status fields and conditions (decision 0037). It has no chart.
const beforeRenaming = "31c3e1b"

// TestUpgradeFromEarlierBuild: an earlier commit is built and installed, and creates clusters and a backup. Operator and CRDs
// are then upgraded to this checkout. QUORATE_UPGRADE_FROM names another commit or tag for the chart than the previous one.
//
// It is not parallel: it replaces the CRDs.
func TestUpgradeFromEarlierBuild(t *testing.T) {
	t.Run("chart", func(t *testing.T) {
		earlier := buildCommit(t, cmp.Or(os.Getenv("QUORATE_UPGRADE_FROM"), "HEAD^"))
		withoutQuorate(t)
		r := newSpace(t).release("quorate")
		r.from(filepath.Join(earlier, "charts/quorate")).do("install")
		r.survivesUpgrade(func() {
			r.do("upgrade")
			r.oneOperator()
		})
	})
	t.Run("manifests", func(t *testing.T) {
		earlier, manifests := buildCommit(t, beforeRenaming), installYAML(t)
		withoutQuorate(t)
		install(t, "-k", filepath.Join(earlier, "config/default"))
		newSpace(t).survivesUpgrade(func() { install(t, "-f", manifests) })
	})
}

// buildCommit loads the images of a commit into the nodes, and returns a checkout whose manifests name them.
func buildCommit(t *testing.T, commit string) string {
	t.Helper()
	checkout := t.TempDir()
	makeIn(t, world.root, "e2e-earlier", "COMMIT="+commit, "CHECKOUT="+checkout, "CLUSTER_STATE="+world.state())
	return checkout
}

// survivesUpgrade: no member restarts for the upgrade, and the new operator works with members, volumes and backups of the old.
func (s *space) survivesUpgrade(upgrade func()) {
	s.create(volumeStore())
	c, restored, sleeping := s.etcd("demo", 3), s.etcd("restored", 1), s.etcd("sleeping", 1)
	plain := s.readyEtcd("plain", 1, func(c *v1alpha1.EtcdCluster) { c.Spec.TLS.Disabled = true })
	plainClient := func() *clientv3.Client { return plain.dialWith(s.forward(plain.member(0), clientPort), nil) }
	plainKeys, keys := plain.writeWith(plainClient(), "before", 20), map[*cluster]*keyspace{}
	for _, each := range []*cluster{c, restored, sleeping} {
		each.waitReady()
		keys[each] = each.write("before", 20)
	}
	sleeping.change(hibernated(true))
	sleeping.asleep()
	saved := restored.backup("old", intoVolume).complete()
	restored.restoreFrom("old", "back").complete()
	restored.waitReady()
	sinceRestore := restored.write("since", 20)
	before := map[*cluster]identities{c: c.identities(), restored: restored.identities(), plain: plain.identities()}

	upgrade()
	definitionsAreOf(s.t, quorateVersion)
	for each, was := range before {
		each.reconciled()
		each.same(was)
	}
	sleeping.asleep()

	c.backup("new", intoVolume).complete()
	c.loseVolume(1)
	c.awaitReplaced(1, before[c])
	for _, each := range []*cluster{c, restored, sleeping, plain} {
		each.change(hibernated(false), snapshotCount(5000))
		each.waitReady()
		each.runsImage(":" + quorateVersion + "-etcd")
	}
	for _, written := range keys {
		written.verify()
	}
	sinceRestore.verify()
	plainKeys.verifyWith(plainClient())
	s.readyEtcd("copy", 1, beginningWith(v1alpha1.RestoreSource{BackupName: "old"})).beganWith(keys[restored], saved.Status.Revision)
}

func definitionsAreOf(t *testing.T, release string) {
	t.Helper()
	d := &apiextensionsv1.CustomResourceDefinition{}
	must(t, world.Get(bounded(t), client.ObjectKey{Name: "etcdclusters.etcd.quorate.dev"}, d))
	if got := d.Annotations[crd.AnnotationRelease]; got != release {
		t.Errorf("the CRD is of the release %q, want %s", got, release)
	}
}

// runsImage checks that each member's image has this in its name.
func (c *cluster) runsImage(part string) {
	c.t.Helper()
	for _, member := range c.members() {
		if image := c.pod(member).Spec.Containers[0].Image; !strings.Contains(image, part) {
			c.t.Errorf("%s runs %s, want %s", member, image, part)
		}
	}
}
