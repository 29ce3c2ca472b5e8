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

// clientsPage is the documentation page whose examples the tests run.
const clientsPage = "docs/client-examples.md"

// mountPathPattern matches paths under /etcd, but not import paths that contain /etcd/.
var mountPathPattern = regexp.MustCompile(`(^|[\s"'=])/etcd/`)

// clientExample returns the named code block of clientsPage, with the Secret's mount path /etcd replaced by mountPath.
func clientExample(t testing.TB, name, mountPath string) string {
	t.Helper()
	return mountPathPattern.ReplaceAllString(readCodeBlock(t, clientsPage, name), "${1}"+mountPath+"/")
}

// readCodeBlock returns the named code block of a documentation page.
func readCodeBlock(t testing.TB, path, name string) string {
	t.Helper()
	pages, err := docs.LoadPages(testEnv.root)
	must(t, err)
	for _, page := range pages {
		for _, block := range page.Blocks {
			if _, blockName, _ := strings.Cut(block.Info, " "); page.Path == path && blockName == name {
				return block.Text
			}
		}
	}
	t.Fatalf("%s has no block %q", path, name)
	return ""
}

// localNode holds the IP address and the network namespace path of a node of the local Kubernetes cluster.
type localNode struct{ address, netns string }

// hostNode stands for a node of the embedded Kubernetes, whose pods and Services are on this host's loopback interface.
var hostNode = localNode{"127.0.0.1", "/proc/self/ns/net"}

var nodeLine = regexp.MustCompile(`(?m)^node-[1-9]\d* .* (\S+) +nsenter --net=(\S+)$`)

func listLocalNodes(t testing.TB) []localNode {
	t.Helper()
	status := runCommand(t, testEnv.toolPath("quorate-cluster"), "--state", testEnv.stateDir(), "status")
	var nodes []localNode
	for _, match := range nodeLine.FindAllStringSubmatch(status, -1) {
		nodes = append(nodes, localNode{match[1], match[2]})
	}
	if len(nodes) < 2 {
		t.Fatalf("fewer than two nodes in:\n%s", status)
	}
	return nodes
}

// fakePod runs local commands as if they were in a pod of the cluster's namespace: in a node's network, with the
// cluster's DNS, and with the client Secret in a directory. This avoids building an image for each client.
type fakePod struct {
	*cluster
	localNode
	dir string
	// env holds additional environment variables of the commands, as NAME=VALUE.
	env []string
}

func (c *cluster) newFakePod(node localNode) *fakePod {
	c.t.Helper()
	p := &fakePod{cluster: c, localNode: node, dir: c.t.TempDir()}
	must(c.t, os.Chmod(filepath.Dir(p.dir), 0o755)) // PostgreSQL does not run as root
	hosts, err := os.ReadFile("/etc/hosts")
	must(c.t, err)
	if node == hostNode { // The embedded Kubernetes does not serve DNS on port 53, so resolv.conf cannot name its server.
		ip, err := c.resolveService(callContext(c.t))
		must(c.t, err)
		p.writeFile("hosts", fmt.Sprintf("%s\n%s %s-client\n", hosts, ip, c.name))
		p.writeResolvConf("cluster", node.address)
		return p
	}
	p.writeFile("hosts", string(hosts))
	dns := &corev1.Service{}
	must(c.t, testEnv.Get(callContext(c.t), client.ObjectKey{Namespace: "kube-system", Name: "kube-dns"}, dns))
	p.writeResolvConf("cluster", dns.Spec.ClusterIP)
	return p
}

// writeResolvConf writes a resolver configuration that command can select by name.
func (p *fakePod) writeResolvConf(name, server string) {
	p.t.Helper()
	p.writeFile(name+".conf",
		fmt.Sprintf("nameserver %s\nsearch %s.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n", server, p.namespace.name))
}

// writeFile writes a file into the fake pod's directory and returns its path.
func (p *fakePod) writeFile(name, content string) string {
	p.t.Helper()
	path := filepath.Join(p.dir, name)
	must(p.t, os.WriteFile(path, []byte(content), 0o644))
	return path
}

// secretDir returns the directory in which the Secret is mounted.
func (p *fakePod) secretDir() string { return filepath.Join(p.dir, "etcd") }

// mountSecret atomically replaces the files in secretDir, as a kubelet does.
func (p *fakePod) mountSecret(data map[string][]byte) {
	p.t.Helper()
	newDir, err := os.MkdirTemp(p.dir, "secret")
	must(p.t, err)
	must(p.t, os.Chmod(newDir, 0o755))
	for name, content := range data {
		must(p.t, os.WriteFile(filepath.Join(newDir, name), content, 0o644))
	}
	must(p.t, os.Symlink(newDir, newDir+".link"))
	must(p.t, os.Rename(newDir+".link", p.secretDir()))
}

// clientSecret returns the data of the Secret that applications use.
func (c *cluster) clientSecret() map[string][]byte {
	c.t.Helper()
	secret := &corev1.Secret{}
	c.read(c.name+"-client-tls", secret)
	return secret.Data
}

// expiringClientSecret returns client Secret data whose certificate expires at the given time.
func (c *cluster) expiringClientSecret(expiry time.Time) map[string][]byte {
	c.t.Helper()
	return c.issueClientSecret(pkix.Name{CommonName: "short-lived"}, expiry)
}

// issueClientSecret returns client Secret data with a new certificate from the cluster's client CA.
func (c *cluster) issueClientSecret(subject pkix.Name, expiry time.Time) map[string][]byte {
	c.t.Helper()
	caSecret := &corev1.Secret{}
	c.read(c.name+"-client-ca", caSecret)
	signer, err := tls.X509KeyPair(caSecret.Data["tls.crt"], caSecret.Data["tls.key"])
	must(c.t, err)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(c.t, err)
	leaf, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: subject,
		NotBefore: time.Now().Add(-time.Minute), NotAfter: expiry,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, signer.Leaf, key.Public(), signer.PrivateKey)
	must(c.t, err)
	keyDER, err := x509.MarshalECPrivateKey(key)
	must(c.t, err)
	return map[string][]byte{
		"ca.crt":  c.clientSecret()["ca.crt"],
		"tls.crt": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: leaf}),
		"tls.key": pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: keyDER}),
	}
}

// command returns a command that runs in the node's network with the named resolver configuration. The wrapper shell
// uses exec, so signals reach the command itself.
func (p *fakePod) command(resolvConf string, args ...string) *exec.Cmd {
	cmd := exec.Command("nsenter", append([]string{"--net=" + p.netns, "unshare", "--mount", "sh", "-c",
		`mount --bind "$0" /etc/resolv.conf && mount --bind "$HOME/hosts" /etc/hosts && exec "$@"`, filepath.Join(p.dir, resolvConf+".conf")}, args...)...)
	// Do not inherit this machine's proxy and CA settings.
	cmd.Env = []string{"HOME=" + p.dir, "PATH=" + filepath.Dir(testEnv.toolPath("etcdctl")) + ":" + os.Getenv("PATH")}
	cmd.Env = append(cmd.Env, p.env...)
	return cmd
}

func (p *fakePod) logPath(name string) string { return filepath.Join(p.dir, name+".log") }

// start runs a command in the fake pod's directory until the test ends, and logs its output if the test fails.
func (p *fakePod) start(name string, args ...string) *exec.Cmd {
	p.t.Helper()
	log, err := os.Create(p.logPath(name))
	must(p.t, err)
	cmd := p.command("cluster", args...)
	cmd.Dir = p.dir
	cmd.Stdout, cmd.Stderr = log, log
	must(p.t, cmd.Start())
	p.t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		_ = log.Close()
		if text, err := os.ReadFile(log.Name()); err == nil && p.t.Failed() {
			p.t.Logf("%s logged:\n%s", name, text[max(0, len(text)-20000):])
		}
	})
	return cmd
}

// runShell runs shell commands with etcdctl configured for the cluster.
func (p *fakePod) runShell(commands string, env ...string) {
	p.t.Helper()
	shell := p.command("cluster", "bash", "-euxc", commands)
	shell.Env = append(shell.Env, "ETCDCTL_ENDPOINTS=https://demo-client:2379",
		"ETCDCTL_CACERT="+p.secretDir()+"/ca.crt", "ETCDCTL_CERT="+p.secretDir()+"/tls.crt", "ETCDCTL_KEY="+p.secretDir()+"/tls.key")
	shell.Env = append(shell.Env, env...)
	if out, err := shell.CombinedOutput(); err != nil {
		p.t.Fatalf("%v\n%s", err, out)
	}
}
