//go:build e2e

package e2e

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/docs"
)

// clientsPage is the page whose examples run here, as they are printed.
const clientsPage = "docs/clients.md"

// mounted is a path below /etcd; imports have the word too.
var mounted = regexp.MustCompile(`(^|[\s"=])/etcd/`)

// example returns the block of the page that has this name. The Secret is mounted at mount instead of /etcd.
func example(t testing.TB, name, mount string) string {
	t.Helper()
	return mounted.ReplaceAllString(printed(t, clientsPage, name), "${1}"+mount+"/")
}

// printed is the block that has this name on a page.
func printed(t testing.TB, path, name string) string {
	t.Helper()
	pages, err := docs.Pages(world.root)
	must(t, err)
	for _, page := range pages {
		for _, block := range page.Blocks {
			if _, called, _ := strings.Cut(block.Info, " "); page.Path == path && called == name {
				return block.Text
			}
		}
	}
	t.Fatalf("%s has no block %q", path, name)
	return ""
}

// place is a node of the local Kubernetes, as this machine sees it.
type place struct{ address, network string }

var nodeLine = regexp.MustCompile(`(?m)^node-[1-9]\d* .* (\S+) +nsenter --net=(\S+)$`)

func places(t testing.TB) []place {
	t.Helper()
	status := run(t, world.tool("quorate-cluster"), "--state", world.state(), "status")
	var all []place
	for _, found := range nodeLine.FindAllStringSubmatch(status, -1) {
		all = append(all, place{found[1], found[2]})
	}
	if len(all) < 2 {
		t.Fatalf("no two nodes in:\n%s", status)
	}
	return all
}

// guest runs programs of this machine as if they were in a pod of the cluster's namespace: on a node's network, with the names that pods
// know, and with the Secret of clients in a folder. That spares an image for each.
type guest struct {
	*cluster
	place
	folder string
}

func (c *cluster) guest(at place) *guest {
	c.t.Helper()
	g := &guest{c, at, c.t.TempDir()}
	must(c.t, os.Chmod(filepath.Dir(g.folder), 0o755)) // PostgreSQL does not run as root
	dns := &corev1.Service{}
	must(c.t, world.Get(bounded(c.t), client.ObjectKey{Namespace: "kube-system", Name: "kube-dns"}, dns))
	g.names("cluster", dns.Spec.ClusterIP)
	return g
}

// names writes a resolv.conf.
func (g *guest) names(file, server string) {
	g.t.Helper()
	g.write(file+".conf", fmt.Sprintf("nameserver %s\nsearch %s.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n", server, g.space.name))
}

// write writes a file into the guest's folder, and returns its path.
func (g *guest) write(name, content string) string {
	g.t.Helper()
	path := filepath.Join(g.folder, name)
	must(g.t, os.WriteFile(path, []byte(content), 0o644))
	return path
}

// secret is where the Secret is mounted.
func (g *guest) secret() string { return filepath.Join(g.folder, "etcd") }

// mount shows a Secret's content to the programs, all files at once, as a kubelet does.
func (g *guest) mount(data map[string][]byte) {
	g.t.Helper()
	fresh, err := os.MkdirTemp(g.folder, "secret")
	must(g.t, err)
	must(g.t, os.Chmod(fresh, 0o755))
	for name, content := range data {
		must(g.t, os.WriteFile(filepath.Join(fresh, name), content, 0o644))
	}
	must(g.t, os.Symlink(fresh, fresh+".link"))
	must(g.t, os.Rename(fresh+".link", g.secret()))
}

// clientSecret is what applications get.
func (c *cluster) clientSecret() map[string][]byte {
	c.t.Helper()
	secret := &corev1.Secret{}
	c.read(c.name+"-client-tls", secret)
	return secret.Data
}

// shortLived is the same with a certificate that ends soon.
func (c *cluster) shortLived(end time.Time) map[string][]byte {
	c.t.Helper()
	authority := &corev1.Secret{}
	c.read(c.name+"-client-ca", authority)
	signer, err := tls.X509KeyPair(authority.Data["tls.crt"], authority.Data["tls.key"])
	must(c.t, err)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(c.t, err)
	leaf, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "short-lived"},
		NotBefore: time.Now().Add(-time.Minute), NotAfter: end,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, signer.Leaf, key.Public(), signer.PrivateKey)
	must(c.t, err)
	private, err := x509.MarshalECPrivateKey(key)
	must(c.t, err)
	return map[string][]byte{
		"ca.crt":  c.clientSecret()["ca.crt"],
		"tls.crt": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: leaf}),
		"tls.key": pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: private}),
	}
}

// command runs in the place of the guest, with one of its resolv.conf files. The process is the program itself, not a shell around it.
func (g *guest) command(names string, args ...string) *exec.Cmd {
	program := exec.Command("nsenter", append([]string{"--net=" + g.network, "unshare", "--mount", "sh", "-c",
		`mount --bind "$0" /etc/resolv.conf && exec "$@"`, filepath.Join(g.folder, names+".conf")}, args...)...)
	// No proxies and authorities of this machine's.
	program.Env = []string{"HOME=" + g.folder, "PATH=" + filepath.Dir(world.tool("etcdctl")) + ":" + os.Getenv("PATH")}
	return program
}

// start runs a program until the test ends. What it says is shown if the test fails.
func (g *guest) start(name string, args ...string) *exec.Cmd {
	g.t.Helper()
	log, err := os.Create(filepath.Join(g.folder, name+".log"))
	must(g.t, err)
	program := g.command("cluster", args...)
	program.Stdout, program.Stderr = log, log
	must(g.t, program.Start())
	g.t.Cleanup(func() {
		_ = program.Process.Kill()
		_ = program.Wait()
		_ = log.Close()
		if text, err := os.ReadFile(log.Name()); err == nil && g.t.Failed() {
			g.t.Logf("%s said:\n%s", name, text[max(0, len(text)-20000):])
		}
	})
	return program
}

// shell runs commands of the page, with an etcdctl that is set up for the cluster.
func (g *guest) shell(commands string, env ...string) {
	g.t.Helper()
	shell := g.command("cluster", "bash", "-euxc", commands)
	shell.Env = append(shell.Env, "ETCDCTL_ENDPOINTS=https://demo-client:2379",
		"ETCDCTL_CACERT="+g.secret()+"/ca.crt", "ETCDCTL_CERT="+g.secret()+"/tls.crt", "ETCDCTL_KEY="+g.secret()+"/tls.key")
	shell.Env = append(shell.Env, env...)
	if out, err := shell.CombinedOutput(); err != nil {
		g.t.Fatalf("%v\n%s", err, out)
	}
}
