//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/tier"
)

// TestClientExamples verifies that the example clients in docs/client-examples.md keep working after their first certificate
// has expired and every member has restarted. It also verifies that CoreDNS resolves a name stored in etcd.
func TestClientExamples(t *testing.T) {
	tier.Declare(t, 60*tier.Seconds, tier.Kubelets)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	p := c.newFakePod(listLocalNodes(t)[0])
	app := filepath.Join(p.dir, "app")
	runCommand(t, "go", "-C", testEnv.root, "build", "-o", app, p.writeFile("main.go", clientExample(t, "main.go", p.secretDir())))

	expiry := time.Now().Add(25 * time.Second)
	p.mountSecret(c.expiringClientSecret(expiry))
	p.start("Go", app)
	p.start("Python", "/usr/bin/python3", "-u", p.writeFile("app.py", clientExample(t, "app.py", p.secretDir())))
	etcd := c.client()
	appKeys := []string{"/clients/go", "/clients/python"}
	for _, key := range appKeys {
		waitForKeyWrites(t, etcd, key, 2)
	}
	p.mountSecret(c.clientSecret())

	p.runShell(clientExample(t, "coredns", p.secretDir()))
	p.start("CoreDNS", testEnv.toolPath("coredns"), "-conf", p.writeFile("Corefile", clientExample(t, "Corefile", p.secretDir())))
	p.writeResolvConf("example", "127.0.0.1")
	p.waitForDNS("web.example.org", "203.0.113.7")

	eventually(t, mediumTimeout, "the first certificate has expired", func(context.Context) error {
		if time.Now().Before(expiry) {
			return errors.New("it is still valid")
		}
		return nil
	})
	before := c.identities()
	c.update(withSnapshotCount(5000))
	c.waitForReady()
	c.waitForAllRestarted(before)
	etcd = c.client()
	for _, key := range appKeys {
		waitForKeyWrites(t, etcd, key, 3)
	}
	p.waitForDNS("web.example.org", "203.0.113.7")
}

// waitForKeyWrites waits until the key has been written count more times.
func waitForKeyWrites(t testing.TB, etcd *clientv3.Client, key string, count int64) {
	t.Helper()
	startVersion := int64(-1)
	eventually(t, mediumTimeout, fmt.Sprintf("%s is written %d times", key, count), func(ctx context.Context) error {
		got, err := etcd.Get(ctx, key)
		if err != nil {
			return err
		}
		version := int64(0)
		if len(got.Kvs) > 0 {
			version = got.Kvs[0].Version
		}
		if startVersion < 0 {
			startVersion = version
		}
		if version < startVersion+count {
			return fmt.Errorf("%d times, %d before", version, startVersion)
		}
		return nil
	})
}

// waitForDNS waits until the DNS server on the fake pod's node resolves the name to the address.
func (p *fakePod) waitForDNS(name, address string) {
	p.t.Helper()
	eventually(p.t, shortTimeout, name+" is "+address, func(context.Context) error {
		out, err := p.command("example", "getent", "ahostsv4", name).CombinedOutput()
		if err != nil {
			return fmt.Errorf("%w %s", err, out)
		}
		if output := string(out); len(output) < len(address) || output[:len(address)] != address {
			return fmt.Errorf("it is %q", output)
		}
		return nil
	})
}
