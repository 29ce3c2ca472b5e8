//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

// lockTime is Patroni's ttl: how long a leader that is gone keeps its lock.
const lockTime = 20 * time.Second

// TestPatroni: PostgreSQL under Patroni keeps its leader while every member of the etcd cluster restarts.
// When the leader is killed while they restart once more, its standby takes over and has every row that was
// acknowledged. That takes Patroni's ttl, and once more as long if etcd gets a new leader meanwhile: a new leader
// lets all leases begin anew.
func TestPatroni(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 3)
	nodes := map[string]*postgres{}
	for i, at := range places(t)[:2] {
		p := c.postgres(fmt.Sprintf("pg-%d", i), at)
		nodes[p.name] = p
	}
	leader := nodes[c.synchronous()]
	w := leader.writer()
	w.progress(10)

	before, held := c.identities(), c.lock()
	c.change(snapshotCount(5000))
	c.restartsAll(before)
	if now := c.lock(); now != held {
		t.Fatalf("the leader's lock was lost while etcd's members restarted: it was %+v and is %+v", held, now)
	}

	c.synchronous()
	w.progress(10)
	before = c.identities()
	c.change(snapshotCount(6000))
	eventually(t, long, "the first member has restarted again", func(context.Context) error {
		if c.restarted(before) == 0 {
			return errors.New("none has")
		}
		return nil
	})
	killed := time.Now()
	leader.kill()
	if n := c.restarted(before); n == len(before.pods) {
		t.Fatal("all members had restarted when the leader was killed")
	}
	delete(nodes, leader.name)
	for _, standby := range nodes {
		eventually(t, long+2*lockTime, standby.name+" is promoted", func(context.Context) error {
			if out, err := standby.query("select pg_is_in_recovery()"); err != nil || out != "f" {
				return fmt.Errorf("in recovery: %q %w", out, err)
			}
			return nil
		})
		t.Logf("%s was promoted %s after %s was killed", standby.name, time.Since(killed).Round(time.Second), leader.name)
		w.verify(standby)
	}
	c.restartsAll(before)
}

// postgres is one PostgreSQL under Patroni.
type postgres struct {
	*guest
	psql    string
	name    string
	patroni *os.Process
}

// postgres starts one on a node, as docs/clients.md configures it.
func (c *cluster) postgres(name string, at place) *postgres {
	c.t.Helper()
	p := &postgres{guest: c.guest(at), name: name}
	p.mount(c.clientSecret())
	programs, err := filepath.Glob("/usr/lib/postgresql/*/bin")
	if err != nil || len(programs) == 0 {
		c.t.Fatalf("there is no PostgreSQL below /usr/lib/postgresql: %v; make patroni installs it", err)
	}
	p.psql = filepath.Join(programs[len(programs)-1], "psql") // the one in PATH starts Perl first
	address := func(port int) string { return net.JoinHostPort(at.address, strconv.Itoa(port)) }
	config := p.write("patroni.yml", example(c.t, "patroni.yml", p.secret())+strings.NewReplacer(
		"NAME", name, "FOLDER", p.folder, "PROGRAMS", programs[len(programs)-1], "TTL", fmt.Sprint(lockTime.Seconds()),
		"API", address(8008), "SQL", address(5432)).Replace(`
scope: orders
name: NAME
restapi: {listen: "API", connect_address: "API"}
bootstrap:
  dcs: {ttl: TTL, loop_wait: 2, retry_timeout: 8, synchronous_mode: true}
  initdb: [no-sync, {encoding: UTF8}]
postgresql:
  listen: "SQL"
  connect_address: "SQL"
  data_dir: FOLDER/data
  pgpass: FOLDER/pgpass
  bin_dir: PROGRAMS
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
  pg_hba: [local all all trust, host all all all trust, host replication all all trust]
  parameters: {unix_socket_directories: FOLDER, fsync: "off", shared_buffers: 16MB, max_connections: 20}
`))
	run(c.t, "chown", "postgres", p.folder)
	p.patroni = p.start(name, "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "/usr/bin/patroni", config).Process
	c.t.Cleanup(p.kill) // before the folder is removed
	return p
}

// kill ends Patroni and PostgreSQL at once, as the loss of their machine does.
func (p *postgres) kill() {
	_ = p.patroni.Kill()
	text, err := os.ReadFile(filepath.Join(p.folder, "data", "postmaster.pid"))
	if err != nil {
		return // it never ran
	}
	first, _, _ := strings.Cut(string(text), "\n")
	if pid, err := strconv.Atoi(first); err == nil && pid > 1 {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	_ = os.Remove(filepath.Join(p.folder, "data", "postmaster.pid"))
}

func (p *postgres) query(sql string) (string, error) {
	out, err := tryRun(p.psql, "-h", p.folder, "-U", "postgres", "-qAtXc", sql)
	return strings.TrimSpace(out), err
}

// rows writes numbered rows to a leader in one session, which ends when the leader does not lead any more.
type rows struct {
	t   *testing.T
	log string
}

func (p *postgres) writer() *rows {
	p.t.Helper()
	eventually(p.t, short, p.name+" takes a table", func(context.Context) error {
		out, err := p.query("create table if not exists rows (n bigserial primary key)")
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	p.start("writer", "psql", "-h", p.folder, "-U", "postgres", "-qAtXf", p.write("rows.sql", "insert into rows default values returning n \\watch 0.05\n"))
	return &rows{p.t, filepath.Join(p.folder, "writer.log")}
}

// acked are the rows that PostgreSQL has acknowledged.
func (w *rows) acked() []string {
	w.t.Helper()
	text, err := os.ReadFile(w.log)
	must(w.t, err)
	return regexp.MustCompile(`(?m)^\d+$`).FindAllString(string(text), -1)
}

func (w *rows) progress(more int) {
	w.t.Helper()
	before := len(w.acked())
	eventually(w.t, short, fmt.Sprintf("PostgreSQL acknowledges %d more rows", more), func(context.Context) error {
		if now := len(w.acked()); now < before+more {
			return fmt.Errorf("%d, and %d before", now, before)
		}
		return nil
	})
}

// verify reads every acknowledged row from the new leader.
func (w *rows) verify(from *postgres) {
	w.t.Helper()
	out, err := from.query("select n from rows")
	if err != nil {
		w.t.Fatalf("read the rows: %v: %s", err, out)
	}
	acked, found := w.acked(), strings.Fields(out)
	for _, n := range acked {
		if !slices.Contains(found, n) {
			w.t.Errorf("row %s was acknowledged and is lost", n)
		}
	}
	w.t.Logf("%d rows were acknowledged", len(acked))
}

// lock is who leads PostgreSQL, and since which revision of etcd.
type lock struct {
	leader string
	since  int64
}

func (c *cluster) lock() lock {
	c.t.Helper()
	kv := c.patroniKey("leader", "pg-")
	return lock{string(kv.Value), kv.CreateRevision}
}

// synchronous waits until the leader has a standby without which it acknowledges nothing, and returns the leader's name.
func (c *cluster) synchronous() string {
	c.t.Helper()
	c.patroniKey("sync", `"sync_standby":"pg-`)
	return c.lock().leader
}

// patroniKey waits until one of Patroni's keys has a value that contains this.
func (c *cluster) patroniKey(name, contains string) *mvccpb.KeyValue {
	c.t.Helper()
	var found *mvccpb.KeyValue
	etcd := c.client()
	eventually(c.t, long, "Patroni's key "+name+" has "+contains, func(ctx context.Context) error {
		got, err := etcd.Get(ctx, "/service/orders/"+name)
		if err != nil {
			return err
		}
		if len(got.Kvs) == 0 || !strings.Contains(string(got.Kvs[0].Value), contains) {
			return fmt.Errorf("it is %v", got.Kvs)
		}
		found = got.Kvs[0]
		return nil
	})
	return found
}
