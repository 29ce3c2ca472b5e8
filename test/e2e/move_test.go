//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestMoveFromBitnami follows docs/move.md under an application that keeps its address, its password, its watch and its lock.
// Revisions, users and the names of single pods stay, also after the steps for Helm in docs/after-move.md. The source runs etcd 3.6.
func TestMoveFromBitnami(t *testing.T) {
	tier.Declare(t, 110*tier.Seconds, tier.Kubelets, tier.OlderLines, tier.Helm)
	t.Parallel()
	m := newBitnamiMove(t, bitnamiChart(), withFastReadiness)
	app, oldHash := m.startApplicationPod(oldName), m.hashAtRevision(m.source, "the source", m.written)

	assertContains(t, m.runPlugin(m.command("--dry-run")...), "kind: EtcdCluster", `version: "3.6"`, "Nothing was done")
	out := m.runPlugin(m.command("--yes")...)
	t.Log(out)
	assertContains(t, out, "Expected pause of writes: ", "Writes paused for ")
	app.verifyWithLock()
	m.waitForReady()
	m.waitForStatefulSet(oldName, 0)
	m.assertPVCsKept("data-my-release-etcd-0", "data-my-release-etcd-1", "data-my-release-etcd-2")
	for _, member := range m.memberNames() {
		if hash := m.hashAtRevision(m.login(m.portForward(member, clientPort), nil, m.root), member, m.written); hash != oldHash {
			promise.Broken(t, "at revision %d, %s has the hash %x, and the source had %x", m.written, member, hash, oldHash)
		}
	}
	m.assertUsersAndRevisionsMoved(m.written)
	m.assertOldNamesServeTarget("redirected")

	m.create(newBackupPVC(), newPVCStore())
	m.createBackup("first", pvcStore).waitForComplete()
	m.runHelmAndWait("upgrade", "--install", "demo", testEnv.repoPath("charts/etcd-cluster"), "--take-ownership", "--force-conflicts",
		"--set-string=cluster.version=3.6", "--set=cluster.storage.size=1Gi,storeVolume.size=1Gi",
		`--set-json=cluster.bootstrap={"ifNoBackup":"StartEmpty","restore":{}}`)
	page, dir := m.loadDocPage("docs/after-move.md"), t.TempDir()
	for _, step := range []string{">root-password.yaml", "helm uninstall", "kubectl create -f root-password.yaml"} {
		page.runIn(dir, page.findBlock(step))
	}
	m.deleteOldData(page)
	m.assertRootPasswordKept()
	m.waitForReady()
	m.assertOldNamesServeTarget("uninstalled")
}

// TestMoveFromSubchart follows the steps for a subchart in docs/after-move.md. The application keeps its connections and its lock.
// The printed manifest then changes nothing that matters, as when a GitOps tool applies it. The repair needs no StatefulSet.
func TestMoveFromSubchart(t *testing.T) {
	tier.Declare(t, 95*tier.Seconds, tier.Kubelets, tier.OlderLines, tier.Helm)
	t.Parallel()
	m := newBitnamiMove(t, writeParentChart(t), strings.ReplaceAll(withFastReadiness, "readinessProbe", "etcd.readinessProbe"))
	app := m.startApplicationPod(oldName)
	m.moveAndWrite()

	page, dir := m.loadDocPage("docs/after-move.md"), t.TempDir()
	page.runIn(dir, page.findBlock("kubectl annotate service"))
	page.runIn(dir, page.findBlock("kubectl annotate secret"))
	must(t, os.WriteFile(filepath.Join(dir, "values.yaml"), []byte(page.findBlock("existingSecret")), 0o600))
	page.runIn(dir, strings.NewReplacer("CHART", m.chart, "VERSION", "1.0.0").Replace(page.findBlock("helm upgrade")))
	m.deleteOldData(page)
	m.assertRootPasswordKept()
	m.assertOldNamesServeTarget("upgraded")

	page.runIn(dir, page.findBlock(">old-names.yaml")+"kubectl apply -f old-names.yaml")
	m.assertOldNamesServeTarget("applied")
	app.verifyWithLock()

	kubectl(t, "-n", m.namespace.name, "label", "service", oldName, v1alpha1.LabelReplacedBy+"-")
	updateObject(m.namespace, oldName, &corev1.Service{}, func(s *corev1.Service) { s.Spec.Selector["app.kubernetes.io/instance"] = oldRelease })
	m.runPlugin(m.command()...)
	m.assertOldNamesServeTarget("repaired")
}

// assertUsersAndRevisionsMoved checks appUser's password and permissions, and swaps a key that the source wrote at the revision.
func (c *cluster) assertUsersAndRevisionsMoved(revision int64) {
	c.t.Helper()
	address := c.portForward(c.memberName(0), clientPort)
	etcd := c.login(address, nil, appUser)
	swap, err := etcd.Txn(callContext(c.t)).If(clientv3.Compare(clientv3.ModRevision("/app/swapped"), "=", revision)).
		Then(clientv3.OpPut("/app/swapped", "new")).Commit()
	must(c.t, err)
	if !swap.Succeeded || swap.Header.Revision >= 1<<32 {
		c.t.Errorf("a compare-and-swap with the source's revision %d returns %v", revision, swap)
	}
	if _, err := etcd.Put(callContext(c.t), "/other", "x"); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		c.t.Errorf("a write outside the user's prefix returns %v", err)
	}
	if _, err := tryLogin(address, nil, etcdUser{appUser.name, "wrong"}); err == nil {
		c.t.Error("a wrong password is accepted")
	}
}

// TestMoveControlPlane moves an etcd with TLS under a real kube-apiserver, which keeps its address and its certificate.
// The API server lists nothing again, so a watch of its client stays open and gets every event.
func TestMoveControlPlane(t *testing.T) {
	tier.Declare(t, 65*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	file := ns.writeClusterFile(newEtcdCluster("demo", 1, func(o *v1alpha1.EtcdCluster) { o.Spec.TLS.SecretRefs = ns.createTLSSecretsForMove() }))
	ns.applyText(readTestdata(t, "statefulset.yaml"))
	ns.waitForStatefulSet("etcd", 1)
	ns.create(ns.newAPIServerSecret(), (&cluster{ns, "etcd"}).newAPIServerPod())
	clientset := clientsetFor(t, ns.waitForAPIServer())
	list, err := clientset.CoreV1().ConfigMaps("default").List(callContext(t), metav1.ListOptions{})
	must(t, err)
	events, err := clientset.CoreV1().ConfigMaps("default").Watch(t.Context(), metav1.ListOptions{ResourceVersion: list.ResourceVersion})
	must(t, err)
	assertWatchDelivers(t, clientset, events, "before")
	listsBefore := readCacheInitializations(t, clientset)

	c := &cluster{ns, "demo"}
	if out := c.runPlugin("import", "etcd", "-f", file, "--tls-secret", "etcd-client-tls", "--yes"); strings.Contains(out, "ALL clients") {
		t.Fatalf("the API server cannot continue:\n%s", out)
	}
	c.waitForReady()
	ns.waitForStatefulSet("etcd", 0)
	assertWatchDelivers(t, clientset, events, "after")
	if lists := readCacheInitializations(t, clientset); lists != listsBefore {
		t.Errorf("the API server has listed again:\n%s\nbefore the move:\n%s", lists, listsBefore)
	}
}

// assertWatchDelivers creates a ConfigMap, and checks that this is the watch's next event.
func assertWatchDelivers(t *testing.T, clientset *kubernetes.Clientset, events watch.Interface, name string) {
	t.Helper()
	createConfigMapIn(t, clientset, name)
	select {
	case event := <-events.ResultChan():
		if m, ok := event.Object.(*corev1.ConfigMap); !ok || m.Name != name {
			t.Fatalf("the watch delivers %+v, want the ConfigMap %s", event, name)
		}
	case <-time.After(mediumTimeout):
		t.Fatalf("the watch does not deliver the ConfigMap %s", name)
	}
}

// readCacheInitializations returns the metrics that count how often an API server has listed each resource from etcd to fill its cache.
func readCacheInitializations(t *testing.T, clientset *kubernetes.Clientset) (lines string) {
	t.Helper()
	eventually(t, shortTimeout, "the API server reports its caches", func(ctx context.Context) error {
		text, err := clientset.RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
		lines = strings.Join(regexp.MustCompile(`(?m)^apiserver_watch_cache_initializations_total.*$`).FindAllString(string(text), -1), "\n")
		if err == nil && lines == "" {
			return errors.New("the metric is missing")
		}
		return err
	})
	return lines
}

// createTLSSecretsForMove creates the Secrets of testdata/statefulset.yaml, and returns those for the cluster demo. As docs/move.md
// advises, its certificates are from the same CA, and also have the old names.
func (ns *namespace) createTLSSecretsForMove() *v1alpha1.SecretReferences {
	ns.t.Helper()
	oldPlan := pki.Plan{Cluster: "etcd", Namespace: ns.name, PeersService: "etcd", ClientService: "etcd-client", Members: 1}
	contents := map[pki.Kind]pki.Content{}
	for _, kind := range oldPlan.Kinds() {
		var err error
		if kind.IsCA() {
			contents[kind], err = pki.NewCA(oldPlan, kind, time.Now())
		} else {
			contents[kind], err = pki.Issue(oldPlan, kind, contents, time.Now())
		}
		must(ns.t, err)
	}
	old := contents[pki.MemberTLS]
	oldPair, err := tls.X509KeyPair(old["server.crt"], old["server.key"])
	must(ns.t, err)
	newPlan := pki.Plan{Cluster: "demo", Namespace: ns.name, PeersService: "demo-peers", ClientService: "demo-client", ServerNames: oldPair.Leaf.DNSNames}
	issued, err := pki.Issue(newPlan, pki.MemberTLS, contents, time.Now())
	must(ns.t, err)
	for name, data := range map[string]pki.Content{
		"etcd-server-tls": old, "etcd-client-tls": contents[pki.ClientTLS],
		"new-peer":   {pki.KeyCert: issued["peer.crt"], pki.KeyPrivateKey: issued["peer.key"], pki.KeyBundle: issued["peer-ca.crt"]},
		"new-server": {pki.KeyCert: issued["server.crt"], pki.KeyPrivateKey: issued["server.key"], pki.KeyBundle: issued["client-ca.crt"]},
	} {
		ns.create(&corev1.Secret{Name: name, Data: data})
	}
	return &v1alpha1.SecretReferences{Peer: "new-peer", Server: "new-server", Client: "etcd-client-tls"}
}
