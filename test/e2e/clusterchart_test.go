//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestClusterChart installs, upgrades and uninstalls the chart of one cluster. A second installation finds the data, and
// restores an encrypted backup of the first. Removing the last user revokes it, in an upgrade and between two installations.
func TestClusterChart(t *testing.T) {
	tier.Declare(t, 94*tier.Seconds, tier.Helm)
	t.Parallel()
	ns := newNamespace(t)
	chart, c := testEnv.repoPath("charts/etcd-cluster"), &cluster{ns, "demo"}
	out, _ := tryCommand(testEnv.repoPath("bin/helm"), "install", c.name, chart, "-n", ns.name, "--kubeconfig", os.DevNull, "--kube-apiserver", hideCRDs(t))
	assertContains(t, out, "needs the Quorate operator")

	identity, err := age.GenerateX25519Identity()
	must(t, err)
	ns.create(newAgeSecret("keys", identity.Recipient().String(), identity.String()))
	deploy := []string{"upgrade", "--install", c.name, chart, "--values=testdata/cluster-chart.yaml", "--set=store.encryption.secretName=keys"}
	ns.runHelmAndWait(deploy...)
	must(t, checkReady(c.object()))
	keys := c.writeKeysWith(c.waitForUser("app").dial(0), "app", 20)
	(&backup{ns, ns.waitForFirstBackup(c.name)}).waitFor(v1alpha1.ConditionComplete)
	c.createBackup("before", c.name).waitForComplete()
	later := c.writeKeys("later", 5)

	ns.runHelmAndWait(append(deploy, `--set=users.app.secretMetadata.annotations.example\.com/copy-to=shop`)...)
	if got := c.waitForUser("app").secret.Annotations; got["example.com/copy-to"] != "shop" {
		t.Errorf("the user's Secret has the annotations %v", got)
	}

	dataPVC := c.pvcName(0)
	ns.runHelmAndWait("uninstall", c.name)
	ns.assertPVCsKept(dataPVC, "demo-backups")
	ns.runHelmAndWait(deploy...)
	later.verify()
	c.createRestore("before", "back").waitForComplete()
	c.waitForReady()
	app := c.waitForUser("app")
	keys.verifyWith(app.dial(0))

	withoutUsers := []string{"upgrade", "--install", c.name, chart, "--set=cluster.replicas=1,cluster.storage.size=1Gi,storeVolume.size=1Gi"}
	ns.runHelmAndWait(withoutUsers...)
	waitForAccess(t, app.dial(0), "", "app/key")

	ns.runHelmAndWait(deploy...)
	app = c.waitForUser("app")
	waitForAccess(t, app.dial(0), "app/key", "")
	ns.runHelmAndWait("uninstall", c.name)
	ns.runHelmAndWait(withoutUsers...)
	waitForAccess(t, app.dial(0), "", "app/key")
}

// TestClusterChartExamples connects with the scheme, the Service and the Secret that the values for each application name.
func TestClusterChartExamples(t *testing.T) {
	tier.Declare(t, 52*tier.Seconds, tier.Helm)
	t.Parallel()
	ns, chart := newNamespace(t), testEnv.repoPath("charts/etcd-cluster")
	kubectl(t, "-n", ns.name, "apply", "-f", chart+"/examples/mayastor-network-policy.yaml", "--dry-run=server")
	for _, application := range []string{"apisix", "milvus", "mayastor"} {
		values, err := os.ReadFile(chart + "/examples/etcd-for-" + application + ".yaml")
		must(t, err)
		file := filepath.Join(t.TempDir(), "values.yaml")
		must(t, os.WriteFile(file, bytes.ReplaceAll(values, []byte("storageClassName: local"), nil), 0o600))
		ns.runHelmAndWait("install", application, chart, "--values", file, "--set="+smallChartCluster)
		values, err = os.ReadFile(chart + "/examples/" + application + ".yaml")
		must(t, err)
		find := func(prefix string) string {
			if match := regexp.MustCompile(prefix + `([-a-z]+)`).FindSubmatch(values); match != nil {
				return string(match[1])
			}
			return ""
		}
		c, secret, service := &cluster{ns, application + "-db"}, &corev1.Secret{}, find(`(?:"http://|endpoints: \["|externalUrl: )`)
		ns.read(service, &corev1.Service{})
		if name := find(`(?:existingSecret|secretName): `); name != "" {
			ns.read(name, secret)
		}
		var tlsConfig *tls.Config
		if find("tlsCert: /") != "" {
			tlsConfig, err = tlsConfigFromSecret(secret)
			must(t, err)
			tlsConfig.ServerName = service
			if expiry := tlsConfig.Certificates[0].Leaf.NotAfter; time.Until(expiry) < 3*365*24*time.Hour {
				t.Errorf("the certificate of %s expires at %s", application, expiry)
			}
		}
		config := newClientConfig(ns.portForward(c.memberName(0), clientPort), tlsConfig)
		config.Username, config.Password = string(secret.Data["username"]), string(secret.Data["password"])
		waitForWrite(t, config, "/"+application+"/key")
	}
}

// TestClusterChartRootPassword follows docs/bitnami-values.md, and logs in as root over HTTP after the users have changed.
func TestClusterChartRootPassword(t *testing.T) {
	tier.Declare(t, 22*tier.Seconds, tier.Helm)
	t.Parallel()
	ns := newNamespace(t)
	c, page := &cluster{ns, "demo"}, ns.loadDocPage("docs/bitnami-values.md")
	values := filepath.Join(t.TempDir(), "values.yaml")
	must(t, os.WriteFile(values, []byte(page.findBlock("plaintext: WithPassword")), 0o600))
	deploy := []string{"upgrade", "--install", c.name, testEnv.repoPath("charts/etcd-cluster"), "--values", values, "--set=" + smallChartCluster}
	ns.runHelmAndWait(deploy...)
	page.runIn(t.TempDir(), "ROOT_PASSWORD=chosen\n"+page.findBlock("user passwd root"))
	ns.runHelmAndWait(append(deploy, "--set=users.app.admin=true")...)

	config := newClientConfig(ns.portForward(c.memberName(0), clientPort), nil)
	config.Username, config.Password = "root", "chosen"
	waitForWrite(t, config, "key")
}

// TestClusterChartProduction runs the Helm commands and the checklist of docs/production.md.
func TestClusterChartProduction(t *testing.T) {
	tier.Declare(t, 19*tier.Seconds, tier.S3Server, tier.Helm)
	t.Parallel()
	s, guide, dir := installProductionChart(t)
	s.writeKeysWith(s.waitForUser("orders").dial(0), "/orders", 10)
	for _, check := range []string{"=Secured", "=AuthReady", "=BackupHealthy", "=DrillSucceeded", "| cmp", "| kubectl diff"} {
		guide.runIn(dir, guide.findBlock(check))
	}
}

// installProductionChart follows docs/production.md with the values for production, made small. dir has the files that the guide creates.
func installProductionChart(t *testing.T) (s *site, guide *docPage, dir string) {
	t.Helper()
	s, dir = newSite(t), t.TempDir()
	s.name = "production"
	values := strings.NewReplacer("# users:", "users:", "#   ", "  ").Replace(s.shrinkProductionSample("charts/etcd-cluster/examples/production.yaml"))
	must(t, os.WriteFile(filepath.Join(dir, "values.yaml"), []byte(values), 0o600))
	must(t, os.Symlink(testEnv.repoPath("charts"), filepath.Join(dir, "charts")))

	guide = s.loadDocPage("docs/production.md")
	guide.runIn(dir, "kubectl quorate backup-keys backup-keys --export --to backup-keys.yaml\n"+guide.findBlock("helm upgrade --install production"))
	answerFirstDay(guide)
	return s, guide, dir
}

// smallChartCluster is an argument of --set.
const smallChartCluster = "cluster.replicas=1,cluster.storage.size=1Gi,cluster.etcd.quotaBackend=256Mi"

func waitForWrite(t *testing.T, config clientv3.Config, key string) {
	t.Helper()
	eventually(t, mediumTimeout, key+" is written", func(ctx context.Context) error {
		etcd, err := clientv3.New(config)
		if err != nil {
			return err
		}
		defer etcd.Close()
		return errorOf(etcd.Put(ctx, key, ""))
	})
}

func (ns *namespace) runHelmAndWait(args ...string) {
	ns.t.Helper()
	flags := []string{"--kubeconfig", testEnv.kubeconfig, "-n", ns.name, "--wait", "--timeout", (longTimeout - shortTimeout).String()}
	runCommand(ns.t, testEnv.repoPath("bin/helm"), slices.Concat(args, flags)...)
}

// assertPVCsKept checks that the PVCs are not being deleted, and have no owner with which they would be.
func (ns *namespace) assertPVCsKept(names ...string) {
	ns.t.Helper()
	for _, name := range names {
		pvc := &corev1.PersistentVolumeClaim{}
		if ns.read(name, pvc); pvc.DeletionTimestamp != nil || len(pvc.OwnerReferences) > 0 {
			ns.t.Fatalf("PVC %s is not kept: %+v", name, pvc.ObjectMeta)
		}
	}
}

// hideCRDs returns the URL of a proxy for the API server's discovery, in which Quorate's API group has another name.
func hideCRDs(t *testing.T) string {
	t.Helper()
	target, err := url.Parse(testEnv.config.Host)
	must(t, err)
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.Out.Method = http.MethodGet
		r.Out.Header.Del("Accept-Encoding")
	}}
	proxy.Transport, err = rest.TransportFor(testEnv.config)
	must(t, err)
	proxy.ModifyResponse = func(r *http.Response) error {
		defer r.Body.Close()
		body, err := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(bytes.ReplaceAll(body, []byte("quorate.dev"), []byte("example.com"))))
		return err
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	return server.URL
}
