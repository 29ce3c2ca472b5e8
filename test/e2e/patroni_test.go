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
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/tier"
)

// patroniScope is the name of the PostgreSQL cluster in docs/client-examples.md.
const patroniScope = "orders"

// patroniTTL is how long a failed Patroni leader keeps its lock.
const patroniTTL = 20 * time.Second

// TestPatroni verifies that the standby takes over with every acknowledged row if the PostgreSQL leader is killed during a rollout
// of etcd. The failover takes patroniTTL, or twice as long if etcd elects a new leader meanwhile, because that renews all leases.
func TestPatroni(t *testing.T) {
	tier.Declare(t, 80*tier.Seconds, tier.Kubelets)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	nodes := map[string]*postgres{}
	for i, node := range listLocalNodes(t)[:2] {
		pod := c.newFakePod(node)
		pod.mountSecret(c.clientSecret())
		p := pod.startPostgres(fmt.Sprintf("pg-%d", i), patroniScope, exampleLogin.ReplaceAllString(clientExample(t, "patroni", pod.secretDir()), ""))
		nodes[p.name] = p
	}
	leader := nodes[c.waitForSyncStandby()]
	w := leader.startRowWriter()
	w.waitForWrites(10)

	before := c.identities()
	c.update(withSnapshotCount(5000))
	eventually(t, longTimeout, "the first member has restarted", func(context.Context) error {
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

// postgres is one PostgreSQL instance that Patroni manages.
type postgres struct {
	*fakePod
	psql       string
	name       string
	port       string
	apiAddress string
	patroni    *os.Process
}

// postgresPorts counts the ports in use, because parallel tests share the nodes.
var postgresPorts atomic.Int32

// startPostgres starts an instance of the PostgreSQL cluster scope. etcdSettings has one environment variable in each line.
func (p *fakePod) startPostgres(name, scope, etcdSettings string) *postgres {
	p.t.Helper()
	pg := &postgres{fakePod: p, name: name}
	p.env = regexp.MustCompile(`(?m)^PATRONI_.*$`).FindAllString(etcdSettings, -1)
	binDirs, err := filepath.Glob("/usr/lib/postgresql/*/bin")
	if err != nil || len(binDirs) == 0 {
		p.t.Fatalf("there is no PostgreSQL below /usr/lib/postgresql: %v; make patroni installs it", err)
	}
	pg.psql = filepath.Join(binDirs[len(binDirs)-1], "psql") // the psql in PATH is a Perl wrapper
	address := func() string { return net.JoinHostPort(p.address, strconv.Itoa(15432+int(postgresPorts.Add(1)))) }
	sqlAddress := address()
	pg.apiAddress = address()
	_, pg.port, _ = net.SplitHostPort(sqlAddress)
	config := p.writeFile("patroni.yml", strings.NewReplacer(
		"SCOPE", scope, "NAME", name, "FOLDER", p.dir, "PROGRAMS", binDirs[len(binDirs)-1], "TTL", fmt.Sprint(patroniTTL.Seconds()),
		"API", pg.apiAddress, "SQL", sqlAddress).Replace(`
scope: SCOPE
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
	runCommand(p.t, "chown", "postgres", p.dir)
	pg.patroni = p.start(name, "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "/usr/bin/patroni", config).Process
	p.t.Cleanup(pg.kill) // runs before the directory is removed
	return pg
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
	return &rowWriter{p.t, p.logPath("writer")}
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

func (c *cluster) readLeaderLock(etcd *clientv3.Client, scope string) leaderLock {
	c.t.Helper()
	kv := c.waitForPatroniKey(etcd, scope+"/leader", "")
	return leaderLock{string(kv.Value), kv.CreateRevision}
}

// waitForSyncStandby waits until the leader has a synchronous standby, and returns the leader's name.
func (c *cluster) waitForSyncStandby() string {
	c.t.Helper()
	etcd := c.client()
	c.waitForPatroniKey(etcd, patroniScope+"/sync", `"sync_standby":"pg-`)
	return c.readLeaderLock(etcd, patroniScope).leader
}

// waitForPatroniKey waits until the value of a Patroni key contains the substring.
func (c *cluster) waitForPatroniKey(etcd *clientv3.Client, name, substring string) *mvccpb.KeyValue {
	c.t.Helper()
	var kv *mvccpb.KeyValue
	eventually(c.t, longTimeout, "Patroni's key "+name+" has "+substring, func(ctx context.Context) error {
		got, err := etcd.Get(ctx, "/service/"+name)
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
