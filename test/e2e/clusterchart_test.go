//go:build e2e

package e2e

import (
	"bytes"
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"slices"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestClusterChart installs, upgrades and uninstalls the chart of one cluster. A second installation finds the data, and
// restores an encrypted backup of the first.
func TestClusterChart(t *testing.T) {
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
	keys.verifyWith(c.waitForUser("app").dial(0))
}

// TestClusterChartExamples connects with the Secret and the host name that the values for each application name.
func TestClusterChartExamples(t *testing.T) {
	t.Parallel()
	ns, chart := newNamespace(t), testEnv.repoPath("charts/etcd-cluster")
	for _, application := range []string{"apisix", "milvus"} {
		ns.runHelmAndWait("install", application, chart, "--values", chart+"/examples/etcd-for-"+application+".yaml",
			"--set=cluster.replicas=1,cluster.storage.size=1Gi,cluster.etcd.quotaBackend=256Mi")
		values, err := os.ReadFile(chart + "/examples/" + application + ".yaml")
		must(t, err)
		find := func(prefix string) string {
			return string(regexp.MustCompile(prefix + `([-a-z]+)`).FindSubmatch(values)[1])
		}
		user := &issuedUser{&cluster{ns, application + "-db"}, &v1alpha1.EtcdUser{}, &corev1.Secret{}}
		ns.read(find(`(?:existingSecret|secretName): `), user.secret)
		waitForAccess(t, user.dial(0), "/"+application+"/key", "")

		config, err := tlsConfigFromSecret(user.secret)
		must(t, err)
		config.ServerName = find(`(?:sni: |endpoints: \[")`)
		ns.read(config.ServerName, &corev1.Service{})
		connection, err := (&tls.Dialer{Config: config}).DialContext(callContext(t), "tcp", ns.portForward(user.c.memberName(0), clientPort))
		must(t, err)
		_ = connection.Close()
	}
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
