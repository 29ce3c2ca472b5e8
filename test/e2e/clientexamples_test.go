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
)

// TestClientExamples: the programs of docs/clients.md go on while every member restarts, and after the certificate with which they
// began has ended. CoreDNS answers a name.
func TestClientExamples(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 3)
	g := c.guest(places(t)[0])
	app := filepath.Join(g.folder, "app")
	run(t, "go", "-C", world.root, "build", "-o", app, g.write("main.go", example(t, "main.go", g.secret())))

	end := time.Now().Add(25 * time.Second)
	g.mount(c.shortLived(end))
	g.start("Go", app)
	g.start("Python", "/usr/bin/python3", "-u", g.write("app.py", example(t, "app.py", g.secret())))
	etcd := c.client()
	apps := []string{"/clients/go", "/clients/python"}
	for _, key := range apps {
		written(t, etcd, key, 2)
	}
	g.mount(c.clientSecret())

	g.shell(example(t, "coredns", g.secret()))
	g.start("CoreDNS", world.tool("coredns"), "-conf", g.write("Corefile", example(t, "Corefile", g.secret())))
	g.names("example", "127.0.0.1")
	g.resolves("web.example.org", "203.0.113.7")

	eventually(t, medium, "the first certificate has ended", func(context.Context) error {
		if time.Now().Before(end) {
			return errors.New("it has not")
		}
		return nil
	})
	before := c.identities()
	c.change(snapshotCount(5000))
	c.waitReady()
	c.restartsAll(before)
	etcd = c.client()
	for _, key := range apps {
		written(t, etcd, key, 3)
	}
	g.resolves("web.example.org", "203.0.113.7")
}

// written waits until a key has been written so many times more.
func written(t testing.TB, etcd *clientv3.Client, key string, more int64) {
	t.Helper()
	first := int64(-1)
	eventually(t, medium, fmt.Sprintf("%s is written %d times", key, more), func(ctx context.Context) error {
		got, err := etcd.Get(ctx, key)
		if err != nil {
			return err
		}
		version := int64(0)
		if len(got.Kvs) > 0 {
			version = got.Kvs[0].Version
		}
		if first < 0 {
			first = version
		}
		if version < first+more {
			return fmt.Errorf("%d times, %d before", version, first)
		}
		return nil
	})
}

// resolves waits until the name server on the guest's own node knows a name.
func (g *guest) resolves(name, address string) {
	g.t.Helper()
	eventually(g.t, short, name+" is "+address, func(context.Context) error {
		out, err := g.command("example", "getent", "ahostsv4", name).CombinedOutput()
		if err != nil {
			return fmt.Errorf("%w %s", err, out)
		}
		if found := string(out); len(found) < len(address) || found[:len(address)] != address {
			return fmt.Errorf("it is %q", found)
		}
		return nil
	})
}
