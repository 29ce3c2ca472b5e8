//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/v1alpha1"
)

// patroniTTL is how long a failed Patroni leader keeps its lock.
const patroniTTL = 20 * time.Second

// TestPatroni verifies that PostgreSQL under Patroni keeps its leader while every etcd member restarts. When the
// leader is killed during a second rollout, the standby takes over with every acknowledged row. The failover takes
// patroniTTL, or twice as long if etcd elects a new leader meanwhile, because that renews all leases.
func TestPatroni(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	nodes := map[string]*postgres{}
	for i, node := range listLocalNodes(t)[:2] {
		p := c.startPostgres(fmt.Sprintf("pg-%d", i), node, c.clientSecret())
		nodes[p.name] = p
	}
	leader := nodes[c.waitForSyncStandby()]
	w := leader.startRowWriter()
	w.waitForWrites(10)

	before, oldLock := c.identities(), c.readLeaderLock()
	c.update(withSnapshotCount(5000))
	c.waitForAllRestarted(before)
	if current := c.readLeaderLock(); current != oldLock {
		t.Fatalf("the leader's lock was lost while etcd's members restarted: it was %+v and is %+v", oldLock, current)
	}

	c.waitForSyncStandby()
	w.waitForWrites(10)
	before = c.identities()
	c.update(withSnapshotCount(6000))
	eventually(t, longTimeout, "the first member has restarted again", func(context.Context) error {
		if c.countRestarted(before) == 0 {
			return errors.New("no member has restarted")
		}
		return nil
	})
	killedAt := time.Now()
	leader.kill()
	if n := c.countRestarted(before); n == len(before.podUIDs) {
		t.Fatal("all members had restarted when the leader was killed")
	}
	delete(nodes, leader.name)
	for _, standby := range nodes {
		eventually(t, longTimeout+2*patroniTTL, standby.name+" is promoted", func(context.Context) error {
			if out, err := standby.query("select pg_is_in_recovery()"); err != nil || out != "f" {
				return fmt.Errorf("in recovery: %q %w", out, err)
			}
			return nil
		})
		t.Logf("%s was promoted %s after %s was killed", standby.name, time.Since(killedAt).Round(time.Second), leader.name)
		w.verify(standby)
	}
	c.waitForAllRestarted(before)
}

// TestPatroniUser verifies that Patroni takes and renews its lock with the EtcdUser of docs/client-examples.md, also while another
// user is added. No member restarts, because Debian's Patroni cannot renew a lease after etcd has forgotten its token.
func TestPatroniUser(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 1, withAuth(v1alpha1.AuthEnabled))
	c.applyText(readCodeBlock(t, clientsPage, "patroni-user"))
	leader := c.startPostgres("pg-0", listLocalNodes(t)[0], c.waitForUser("patroni").secret.Data)
	lock := c.readLeaderLock()
	w := leader.startRowWriter()
	c.create(c.newEtcdUser("other", v1alpha1.CredentialsCertificate, "/other/"))
	c.waitForUser("other")

	etcd, lastTTL := c.client(), int64(math.MaxInt64)
	eventually(t, mediumTimeout, "Patroni renews its lease", func(ctx context.Context) error {
		key, err := etcd.Get(ctx, "/service/orders/leader")
		if err != nil || len(key.Kvs) == 0 {
			return errors.Join(errors.New("the lock cannot be read"), err)
		}
		got, err := etcd.TimeToLive(ctx, clientv3.LeaseID(key.Kvs[0].Lease))
		if err != nil || got.TTL > lastTTL {
			return err
		}
		lastTTL = got.TTL
		return fmt.Errorf("%d s are left", got.TTL)
	})
	w.waitForWrites(10)
	if current := c.readLeaderLock(); current != lock {
		t.Errorf("the leader's lock was %+v and is %+v", lock, current)
	}
}

// postgres is one PostgreSQL instance that Patroni manages.
type postgres struct {
	*fakePod
	psql    string
	name    string
	port    string
	patroni *os.Process
}

// postgresPorts counts the ports in use, because parallel tests share the nodes.
var postgresPorts atomic.Int32

// startPostgres starts an instance on a node, configured as in docs/client-examples.md.
func (c *cluster) startPostgres(name string, node localNode, secret map[string][]byte) *postgres {
	c.t.Helper()
	p := &postgres{fakePod: c.newFakePod(node), name: name}
	p.mountSecret(secret)
	binDirs, err := filepath.Glob("/usr/lib/postgresql/*/bin")
	if err != nil || len(binDirs) == 0 {
		c.t.Fatalf("there is no PostgreSQL below /usr/lib/postgresql: %v; make patroni installs it", err)
	}
	p.psql = filepath.Join(binDirs[len(binDirs)-1], "psql") // the psql in PATH is a Perl wrapper
	address := func() string { return net.JoinHostPort(node.address, strconv.Itoa(15432+int(postgresPorts.Add(1)))) }
	apiAddress, sqlAddress := address(), address()
	_, p.port, _ = net.SplitHostPort(sqlAddress)
	login := ""
	if password := secret["password"]; password != nil {
		login = fmt.Sprintf("  username: %q\n  password: %q\n", secret["username"], password)
	}
	config := p.writeFile("patroni.yml", clientExample(c.t, "patroni.yml", p.secretDir())+login+strings.NewReplacer(
		"NAME", name, "FOLDER", p.dir, "PROGRAMS", binDirs[len(binDirs)-1], "TTL", fmt.Sprint(patroniTTL.Seconds()),
		"API", apiAddress, "SQL", sqlAddress).Replace(`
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
	runCommand(c.t, "chown", "postgres", p.dir)
	p.patroni = p.start(name, "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "/usr/bin/patroni", config).Process
	c.t.Cleanup(p.kill) // runs before the directory is removed
	return p
}

// kill kills Patroni and PostgreSQL together, which simulates the loss of their machine.
func (p *postgres) kill() {
	_ = p.patroni.Kill()
	text, err := os.ReadFile(filepath.Join(p.dir, "data", "postmaster.pid"))
	if err != nil {
		return // PostgreSQL is not running
	}
	firstLine, _, _ := strings.Cut(string(text), "\n")
	if pid, err := strconv.Atoi(firstLine); err == nil && pid > 1 {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	_ = os.Remove(filepath.Join(p.dir, "data", "postmaster.pid"))
}

func (p *postgres) query(sql string) (string, error) {
	out, err := tryCommand(p.psql, "-h", p.dir, "-p", p.port, "-U", "postgres", "-qAtXc", sql)
	return strings.TrimSpace(out), err
}

// rowWriter inserts numbered rows in one session with the leader. The session closes when that instance loses leadership.
type rowWriter struct {
	t       *testing.T
	logPath string
}

func (p *postgres) startRowWriter() *rowWriter {
	p.t.Helper()
	eventually(p.t, shortTimeout, p.name+" creates a table", func(context.Context) error {
		out, err := p.query("create table if not exists rows (n bigserial primary key)")
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	p.start("writer", "psql", "-h", p.dir, "-p", p.port, "-U", "postgres", "-qAtXf",
		p.writeFile("rows.sql", "insert into rows default values returning n \\watch 0.05\n"))
	return &rowWriter{p.t, filepath.Join(p.dir, "writer.log")}
}

// ackedRows returns the numbers of the rows that PostgreSQL has acknowledged.
func (w *rowWriter) ackedRows() []string {
	w.t.Helper()
	text, err := os.ReadFile(w.logPath)
	must(w.t, err)
	return regexp.MustCompile(`(?m)^\d+$`).FindAllString(string(text), -1)
}

func (w *rowWriter) waitForWrites(count int) {
	w.t.Helper()
	before := len(w.ackedRows())
	eventually(w.t, shortTimeout, fmt.Sprintf("PostgreSQL acknowledges %d more rows", count), func(context.Context) error {
		if current := len(w.ackedRows()); current < before+count {
			return fmt.Errorf("%d, and %d before", current, before)
		}
		return nil
	})
}

// verify reads every acknowledged row from the new leader.
func (w *rowWriter) verify(leader *postgres) {
	w.t.Helper()
	out, err := leader.query("select n from rows")
	if err != nil {
		w.t.Fatalf("read the rows: %v: %s", err, out)
	}
	acked, found := w.ackedRows(), strings.Fields(out)
	for _, n := range acked {
		if !slices.Contains(found, n) {
			w.t.Errorf("row %s was acknowledged and is lost", n)
		}
	}
	w.t.Logf("%d rows were acknowledged", len(acked))
}

// leaderLock identifies Patroni's leader and the etcd revision at which it acquired the lock.
type leaderLock struct {
	leader         string
	createRevision int64
}

func (c *cluster) readLeaderLock() leaderLock {
	c.t.Helper()
	kv := c.waitForPatroniKey("leader", "pg-")
	return leaderLock{string(kv.Value), kv.CreateRevision}
}

// waitForSyncStandby waits until the leader has a synchronous standby, and returns the leader's name.
func (c *cluster) waitForSyncStandby() string {
	c.t.Helper()
	c.waitForPatroniKey("sync", `"sync_standby":"pg-`)
	return c.readLeaderLock().leader
}

// waitForPatroniKey waits until the value of a Patroni key contains the substring.
func (c *cluster) waitForPatroniKey(name, substring string) *mvccpb.KeyValue {
	c.t.Helper()
	var kv *mvccpb.KeyValue
	etcd := c.client()
	eventually(c.t, longTimeout, "Patroni's key "+name+" has "+substring, func(ctx context.Context) error {
		got, err := etcd.Get(ctx, "/service/orders/"+name)
		if err != nil {
			return err
		}
		if len(got.Kvs) == 0 || !strings.Contains(string(got.Kvs[0].Value), substring) {
			return fmt.Errorf("it is %v", got.Kvs)
		}
		kv = got.Kvs[0]
		return nil
	})
	return kv
}
