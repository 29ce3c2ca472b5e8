//go:build lines && !etcd35 && !etcd36

package member

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// binariesDirEnv names a directory with this package's test binaries for the other release lines: 3.5.test and 3.6.test.
const binariesDirEnv = "MEMBER_TEST_LINES"

// processCluster is a cluster whose members are processes, of any release line.
type processCluster struct {
	t       *testing.T
	pods    []*pod
	running map[*pod]*process
}

func binaryOf(t *testing.T, line string) string {
	t.Helper()
	if line == "3.7" {
		return os.Args[0]
	}
	dir := os.Getenv(binariesDirEnv)
	if dir == "" {
		t.Fatalf("%s must name the directory with the other lines' binaries: make test-lines", binariesDirEnv)
	}
	return filepath.Join(dir, line+".test")
}

// restart stops a member if it is running, and starts it with the binary of a release line.
func (c *processCluster) restart(p *pod, line string) {
	c.t.Helper()
	if member := c.running[p]; member != nil {
		member.terminate(c.t)
	}
	c.running[p] = p.spawnFrom(binaryOf(c.t, line))
	waitFor(c.t, "the member of "+string(p.config.Name), func() bool {
		r, err := p.control().Report(c.t.Context())
		return err == nil && r.Volume.ID != "" // the agent has read its volume
	})
	if r := p.report(); !strings.HasPrefix(r.Binary, line+".") {
		c.t.Fatalf("%s runs etcd %s, want %s", p.config.Name, r.Binary, line)
	}
}

// rollingRestart restarts the members one at a time and writes a key after each restart.
func (c *processCluster) rollingRestart(line string) {
	c.t.Helper()
	for i, p := range c.pods {
		c.restart(p, line)
		waitFor(c.t, fmt.Sprintf("readiness of %s on %s", p.config.Name, line), p.isReady)
		putKey(c.t, etcdClient(c.t, c.pods...), fmt.Sprintf("during-%s-%d", line, i), "v")
	}
	for _, p := range c.pods {
		waitFor(c.t, "the cluster's version", func() bool { return strings.HasPrefix(p.report().Etcd.Version, line+".") })
	}
	requireSameKeys(c.t, c.pods)
}

// prepare prepares every member for the target release line.
func (c *processCluster) prepare(target string) {
	c.t.Helper()
	for _, p := range c.pods {
		awaitReady(p)
		if _, r := p.prepareFor(target); r.Upgrade.State != memberapi.PreparationReady || r.Volume.UpgradeSnapshot != target {
			c.t.Fatalf("%s is not prepared for %s: %+v, kept before %q", p.config.Name, target, *r.Upgrade, r.Volume.UpgradeSnapshot)
		}
	}
}

// upgrade moves the cluster to the target release line and then deletes the pre-upgrade snapshots.
func (c *processCluster) upgrade(target string) {
	c.t.Helper()
	c.prepare(target)
	c.rollingRestart(target)
	for _, p := range c.pods {
		r := p.report()
		if r.Volume.UpgradeSnapshot != target {
			c.t.Errorf("after its restart %s tells of a snapshot kept before %q", p.config.Name, r.Volume.UpgradeSnapshot)
		}
		r, err := p.control().Prepare(c.t.Context(), memberapi.PrepareRequest{ClusterID: r.Etcd.ClusterID, MemberID: r.Etcd.MemberID})
		must(c.t, err)
		if files, _ := filepath.Glob(filepath.Join(p.config.Dir, "before-*")); r.Volume.UpgradeSnapshot != "" || len(files) > 0 {
			c.t.Errorf("%s still keeps %q: %v", p.config.Name, r.Volume.UpgradeSnapshot, files)
		}
	}
}

// requireOlderDataRefusal checks that a member refuses to start on the release line, with the given message.
func (c *processCluster) requireOlderDataRefusal(line, wantMessage string) {
	c.t.Helper()
	p := c.pods[0]
	c.restart(p, line)
	p.awaitState(memberapi.StateRefused)
	if r := p.report(); r.Reason != memberapi.ReasonOlderData || !strings.Contains(r.Message, wantMessage) || r.Advice != advice.ChangeVersion.Name {
		c.t.Errorf("on %s it says %s with the advice %q: %s", line, r.Reason, r.Advice, r.Message)
	}
}

// downgrade enables etcd's downgrade and waits until every member has converted its storage version.
func (c *processCluster) downgrade(target string) {
	c.t.Helper()
	client := etcdClient(c.t, c.pods...)
	for _, action := range []clientv3.DowngradeAction{clientv3.DowngradeValidate, clientv3.DowngradeEnable} {
		_, err := client.Downgrade(c.t.Context(), action, target+".0")
		must(c.t, err)
	}
	for _, p := range c.pods {
		waitFor(c.t, "the storage version", func() bool { return p.report().Etcd.Storage == target })
		if d := p.report().Etcd.Downgrade; d != target {
			c.t.Errorf("%s reports a downgrade to %q", p.config.Name, d)
		}
	}
}

// TestLines verifies that a cluster can be upgraded from its initial release line to 3.7, including a member that
// joins in between. On 3.7, members replay the v2 API entries that 3.5 has written. The agent must refuse to start etcd
// if a line is skipped.
func TestLines(t *testing.T) {
	for name, c := range map[string]struct {
		lines  []string // release lines, starting with that of the bootstrap
		joinOn string   // the release line on which a member joins
	}{
		"bootstrapped on 3.5, grown on 3.5": {[]string{"3.5", "3.6", "3.7"}, "3.5"},
		"bootstrapped on 3.5, grown on 3.6": {[]string{"3.5", "3.6", "3.7"}, "3.6"},
		"bootstrapped on 3.5, grown on 3.7": {[]string{"3.5", "3.6", "3.7"}, "3.7"},
		"bootstrapped on 3.6":               {[]string{"3.6", "3.7"}, "3.6"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := newFormedProcessCluster(t, c.lines[0])
			for i, line := range c.lines {
				if i > 0 {
					cluster.upgrade(line)
				} else {
					cluster.rollingRestart(line)
				}
				if line == c.joinOn {
					cluster.join(line)
				}
				if i == 0 && line == "3.5" {
					cluster.requireOlderDataRefusal("3.7", "must run etcd 3.6 first")
					cluster.restart(cluster.pods[0], line)
				}
			}
			got, err := cluster.pods[0].etcd().MemberList(t.Context())
			must(t, err)
			if len(got.Members) != 4 {
				t.Errorf("members: %v", got.Members)
			}
		})
	}
}

// TestLinesBack verifies that a cluster can go back one release line with etcd's downgrade, and forward again. An
// upgrade that has not reached all members is rolled back without a downgrade.
func TestLinesBack(t *testing.T) {
	for _, lines := range [][2]string{{"3.7", "3.6"}, {"3.6", "3.5"}} {
		newer, older := lines[0], lines[1]
		t.Run(newer+" to "+older, func(t *testing.T) {
			t.Parallel()
			c := newFormedProcessCluster(t, newer)
			c.prepare(older)
			c.downgrade(older)
			c.rollingRestart(older)
			for _, p := range c.pods {
				waitFor(t, "the end of the downgrade", func() bool { return p.report().Etcd.Downgrade == "" })
			}
			c.prepare(newer)
			c.restart(c.pods[0], newer)
			c.prepare(older)
			c.rollingRestart(older)
			c.upgrade(newer)
		})
	}
}

// TestLinesBackTwice verifies that a downgrade can follow another at once, before etcd itself has ended the first.
func TestLinesBackTwice(t *testing.T) {
	t.Parallel()
	c := newFormedProcessCluster(t, "3.7")
	for _, line := range []string{"3.6", "3.5"} {
		c.prepare(line)
		c.downgrade(line)
		c.rollingRestart(line)
		_, _ = etcdClient(t, c.pods...).Downgrade(t.Context(), clientv3.DowngradeCancel, "") // It fails if etcd was faster.
	}
}

// newProcessCluster starts three members of a release line that wait for an authorization.
func newProcessCluster(t *testing.T, line string) *processCluster {
	t.Helper()
	cas := newClusterCAs(t)
	cluster := &processCluster{t: t, running: map[*pod]*process{}}
	for i := range 3 {
		p := newPod(t, cas, fmt.Sprintf("demo-%d", i))
		cluster.pods = append(cluster.pods, p)
		cluster.restart(p, line)
		p.awaitState(memberapi.StateWaiting)
	}
	return cluster
}

// newFormedProcessCluster bootstraps a cluster of three members on a release line.
func newFormedProcessCluster(t *testing.T, line string) *processCluster {
	t.Helper()
	cluster := newProcessCluster(t, line)
	formCluster(t, cluster.pods)
	return cluster
}

// join adds a voter that runs the given release line.
func (c *processCluster) join(line string) {
	c.t.Helper()
	p := newMember(c.t, c.pods)
	c.restart(p, line)
	req := addLearner(c.t, c.pods, p)
	p.joinAndRun(req)
	promote(c.t, c.pods, req.MemberID)
	awaitReady(p)
	c.pods = append(c.pods, p)
}
