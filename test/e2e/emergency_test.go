//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/docs"
	"github.com/quorate/quorate/test/tier"
)

// TestEmergencyPage runs every command of docs/emergency.md in the situation that the page describes, and checks the data afterwards.
// It fails if it runs a command that the page lacks, or if the page has one that it has not run.
func TestEmergencyPage(t *testing.T) {
	tier.Declare(t, 498*tier.Seconds, tier.Kubelets, tier.S3Server, tier.Helm)
	t.Parallel()
	page, err := docs.LoadPage(testEnv.repoPath(), "docs/emergency.md")
	must(t, err)
	situations := map[string]func(*emergency){
		"member":   (*emergency).replaceMember,
		"quorum":   (*emergency).recoverQuorum,
		"keys":     (*emergency).revertKeys,
		"restore":  (*emergency).restoreCluster,
		"space":    (*emergency).raiseQuota,
		"gone":     (*emergency).recreateCluster,
		"helm":     (*emergency).recreateRelease,
		"password": (*emergency).deleteLeakedUser,
	}
	var mu sync.Mutex
	remaining, finished := page.CommandLines(), 0
	t.Cleanup(func() {
		if finished == len(situations) && len(remaining) > 0 { // Otherwise a situation has failed, or -run has left it out.
			t.Errorf("no situation runs these commands of %s:\n%s", page.Path, strings.Join(remaining, "\n"))
		}
	})
	for name, play := range situations {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := &emergency{t: t, page: page, dir: t.TempDir()}
			play(e)
			mu.Lock()
			defer mu.Unlock()
			remaining = slices.DeleteFunc(remaining, func(command string) bool { return slices.Contains(e.commands, command) })
			finished++
		})
	}
}

// emergency runs commands of the page in one namespace.
type emergency struct {
	t     *testing.T
	page  docs.Page
	shell *docPage
	dir   string
	// commands are those that have run, as the page has them.
	commands []string
	// replacements are pairs of an example in the page and the value of this situation.
	replacements []string
}

// The suffixes of a command that may fail, or must fail, with an exit code of the plugin.
const (
	mayNeedAction   = "|| test $? = 3"
	mustNeedAction  = "&& exit 1 || test $? = 3"
	mustFindNothing = "&& exit 1 || test $? = 1"
)

func (e *emergency) enter(ns *namespace) { e.shell = ns.loadDocPage(e.page.Path) }

func (e *emergency) replace(pairs ...string) { e.replacements = pairs }

// run runs a command of the page, followed by the suffixes, and returns its output.
func (e *emergency) run(command string, suffixes ...string) string {
	e.t.Helper()
	if !slices.Contains(e.page.CommandLines(), command) {
		e.t.Fatalf("%s does not have the command %s", e.page.Path, command)
	}
	e.commands = append(e.commands, command)
	return e.shell.runIn(e.dir, strings.NewReplacer(e.replacements...).Replace(command)+" "+strings.Join(suffixes, " "))
}

func (e *emergency) writeFile(name, content string) {
	e.t.Helper()
	must(e.t, os.WriteFile(filepath.Join(e.dir, name), []byte(content), 0o600))
}

func (e *emergency) replaceMember() {
	c := newNamespace(e.t).createReadyCluster("demo", 3)
	e.enter(c.namespace)
	keys, before, node := c.writeKeys("before", 10), c.identities(), c.pod("demo-1").Spec.NodeName
	release := c.stopMember(1)
	c.waitFor("continues without demo-1", func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Quorum != "2/3" || slices.ContainsFunc(o.Status.Members, func(m v1alpha1.MemberStatus) bool { return m.Ready == (m.Name == "demo-1") }) {
			return fmt.Errorf("the members are %+v", o.Status.Members)
		}
		return nil
	})
	assertContains(e.t, e.run("kubectl quorate status demo", mayNeedAction), "demo-1")
	assertContains(e.t, e.run("kubectl describe etcdcluster demo"), "demo-1")
	e.run("kubectl quorate replace demo demo-1", "--yes --wait=false")
	e.replace("NODE", node)
	e.run("kubectl delete node NODE", "--dry-run=server") // Other tests use the node. TestNodeRemoved really removes one.
	release()
	c.waitForReplacement(1, before)
	keys.verify()

	assertContains(e.t, e.run("kubectl -n quorate-system get pods"), operatorName)
	assertContains(e.t, e.run("kubectl quorate report demo", "&& tar -tzf *.tar.gz"), "/status.txt")
}

// recoverQuorum loses the volume of demo-1, and the pod of demo-2.
func (e *emergency) recoverQuorum() {
	s := newSite(e.t)
	e.enter(s.namespace)
	s.apply(s.storeManifest("main"),
		formatManifest(v1alpha1.KindEtcdCluster, "demo", "replicas: 3, storeName: main, storage: {size: 1Gi}, version: "+etcdVersion))
	lostID := memberIDs(s.waitForReady())["demo-2"]
	keys := s.writeKeysWith(s.dial("demo-0"), "before", 10)
	release := s.stopMember(2)
	releaseWiped := s.stopMember(1)
	must(e.t, wipeVolume(s.volumeDir(1)))
	releaseWiped()
	s.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, "QuorumLost")

	assertContains(e.t, e.run("kubectl quorate status demo", mustNeedAction), lostID)
	assertContains(e.t, e.run("kubectl get pods,pvc -l etcd.quorate.dev/cluster=demo -o wide"), "pod/demo-0", "data-demo-2")
	assertContains(e.t, e.run("kubectl quorate backup demo --without-quorum"), "To restore it")
	assertContains(e.t, e.run("kubectl quorate restore demo --survivor", "--dry-run", mustNeedAction), lostID)
	e.run("kubectl quorate restore demo --survivor", "--lost-member", lostID, "--yes --wait=false")
	recovery := &s.listRestores()[0]
	s.waitForRestoreReason(recovery, "RecoveringFromSurvivor", "demo-2", "have stopped")
	release() // This stands for the deletion of the Node.
	s.waitForRestoreReason(recovery, "Complete")
	s.waitForReady()
	keys.verify()
}

// revertKeys runs all commands of the section as an EtcdUser, because the shared client has no access.
func (e *emergency) revertKeys() {
	c := newNamespace(e.t).createCluster("demo", 1, withAuth(v1alpha1.AuthEnabled), func(o *v1alpha1.EtcdCluster) {
		o.Spec.Auth.SharedClient = v1alpha1.SharedClientDenied
	})
	e.enter(c.namespace)
	c.create(c.newEtcdUser("orders", v1alpha1.CredentialsPassword, "/orders/"))
	etcd := c.waitForUser("orders").dial(0)
	c.waitForReady()
	keys := c.writeKeysWith(etcd, "/orders", 10)
	deletion, err := etcd.Delete(callContext(e.t), "/orders/", clientv3.WithPrefix())
	must(e.t, err)
	keys.values["/orders/003"] = "written after the mistake"
	c.put(etcd, "/orders/003", keys.values["/orders/003"])

	mistake := deletion.Header.Revision
	e.replace("1042", fmt.Sprint(mistake), "1041", fmt.Sprint(mistake-1), "quorate revert", "quorate revert --yes")
	e.run("kubectl quorate status demo", "--etcd-user orders")
	var printed string
	for _, command := range e.page.Section("## Keys were deleted").CommandLines() {
		printed += e.run(command, "--etcd-user orders")
	}
	assertContains(e.t, printed, fmt.Sprintf("--revision %d --until %d", mistake-1, mistake))
	keys.verifyWith(etcd)
}

func (e *emergency) restoreCluster() {
	s := newSite(e.t)
	e.enter(s.namespace)
	s.apply(s.storeManifest("main"), clusterManifest("storeName: main"), scheduleManifest(archiveEverySecond))
	s.waitForReady()
	s.waitForArchiveBase()
	saved := s.writeKeys("saved", 5)
	s.backUp("good")
	archived := s.writeKeys("archived", 5)
	beforeMistake := s.waitForRecoveryPoint(s.revision())
	s.writeKeys("mistake", 3)
	s.waitForSegment(s.revision())

	e.replace("10m", backupformat.FormatMoment(beforeMistake.Time), "NAME", "good")
	assertContains(e.t, e.run("kubectl quorate backups demo"), "good", "The archive can restore")
	e.run("kubectl quorate restore demo --at 10m", "--yes")
	s.assertData(archived, "mistake")

	timeline, latest := s.object().Status.ClusterID, s.writeKeys("latest", 5)
	s.waitForSegmentWithin(longTimeout, s.revision()) // The archiver of the new timeline may not have started yet.
	e.run("kubectl quorate restore demo", "--yes")
	if s.assertData(latest, "mistake"); s.object().Status.ClusterID == timeline {
		e.t.Errorf("the cluster is still on timeline %s", timeline)
	}

	e.run("kubectl quorate restore demo --backup NAME", "--yes")
	s.assertData(saved, "archived")
}

func (e *emergency) raiseQuota() {
	c := newNamespace(e.t).createReadyCluster("demo", 1, withBackendQuota("16Mi"))
	e.enter(c.namespace)
	keys := c.writeKeys("before", 5)
	c.fillDatabase(1000)
	assertContains(e.t, e.run("kubectl quorate usage demo"), "filled/")
	size := "2Gi"
	if testEnv.isEmbedded { // It does not expand volumes.
		size = "1Gi"
	}
	e.replace("25Gi", size, "12Gi", "64Mi")
	e.run(`kubectl patch etcdcluster demo --type merge -p '{"spec": {"storage": {"size": "25Gi"}, "etcd": {"quotaBackend": "12Gi"}}}'`)
	c.waitForReady()
	c.writeKeys("after", 5).verify()
	keys.verify()
}

// recreateCluster first loses only the EtcdCluster, and then its namespace.
func (e *emergency) recreateCluster() {
	s := newSite(e.t)
	e.enter(s.namespace)
	e.writeFile("production.yaml", strings.Join([]string{
		s.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", continueFromStore), scheduleManifest(archiveEverySecond),
	}, "---\n"))
	s.runPlugin("backup-keys", "backup-keys", "--export", "--to", filepath.Join(e.dir, "backup-keys.yaml"))
	e.run("kubectl apply -f production.yaml")
	timeline := s.waitForReady().Status.ClusterID
	s.waitForArchiveBase()
	keys := s.writeKeys("before", 10)
	s.waitForSegment(s.revision())

	s.delete()
	assertContains(e.t, e.run("kubectl quorate status demo", mustFindNothing), "data-demo-0", "apply its manifest again")
	assertContains(e.t, e.run("kubectl get pvc -l etcd.quorate.dev/cluster=demo"), "Bound")
	e.run("kubectl apply -f production.yaml")
	if got := s.waitForReady().Status.ClusterID; got != timeline {
		e.t.Errorf("the cluster is on timeline %s, and not on %s of its volumes", got, timeline)
	}
	keys.verify()

	s.loseNamespace()
	s.runKubectl("delete", "secret", "backup-keys")
	assertContains(e.t, e.run("kubectl get pvc -l etcd.quorate.dev/cluster=demo"), "No resources found")
	e.run("kubectl apply -f backup-keys.yaml")
	assertContains(e.t, e.run("kubectl quorate backups -f production.yaml"), "would take")
	e.run("kubectl apply -f production.yaml")
	s.waitForReady()
	keys.verify()
}

// recreateRelease is recreateCluster with Helm.
func (e *emergency) recreateRelease() {
	s, guide, dir := installProductionChart(e.t)
	e.enter(s.namespace)
	e.dir = dir
	keys := s.writeKeysWith(s.waitForUser("orders").dial(0), "/orders", 10)
	for _, check := range []string{"=BackupHealthy", "=DrillSucceeded"} {
		guide.runIn(dir, guide.findBlock(check))
	}
	recoverRelease := func() {
		assertContains(e.t, e.run("helm template production charts/etcd-cluster --values values.yaml | kubectl quorate backups -f -"), "would take")
		e.run("helm upgrade --install production charts/etcd-cluster --values values.yaml --wait")
		keys.verifyWith(s.waitForUser("orders").dial(0))
	}
	s.runKubectl("delete", "etcdcluster", s.name, "--cascade=foreground")
	recoverRelease()
	s.runPlugin("backup", s.name)
	s.loseNamespace()
	recoverRelease()
}

// deleteLeakedUser has users that Quorate does not manage, as after an import.
func (e *emergency) deleteLeakedUser() {
	c := newNamespace(e.t).createReadyCluster("demo", 1, withAuth(v1alpha1.AuthEnabled))
	e.enter(c.namespace)
	c.waitForCondition(v1alpha1.ConditionAuthReady, metav1.ConditionTrue, "")
	e.shell.runIn(e.dir, "echo secret | tee password | kubectl quorate etcdctl demo -- user passwd root --interactive=false")
	c.runPlugin("etcdctl", "demo", "--", "user", "add", "leaked:known")
	e.replace("NAME", "leaked", "--etcd-user root", "--etcd-user root --etcd-password-file password") // The test has no terminal.
	e.run("kubectl quorate etcdctl demo --etcd-user root -- user delete NAME")
	if users := c.runPlugin("etcdctl", "demo", "--", "user", "list"); strings.Contains(users, "leaked") {
		e.t.Errorf("the users are:\n%s", users)
	}
}
