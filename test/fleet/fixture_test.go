//go:build envtest

package fleet

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/test/promise"
)

const (
	repoRoot = "../.."
	// stormNoticeLimit is how soon a busy operator must report one more hanging member.
	stormNoticeLimit = 15 * time.Second
)

// buildOperator returns the binary to test: $QUORATE_FLEET_OPERATOR, or else a new build.
var buildOperator = sync.OnceValues(func() (string, error) {
	if binary := os.Getenv("QUORATE_FLEET_OPERATOR"); binary != "" {
		return binary, nil
	}
	binary := filepath.Join(repoRoot, "dist", "fleet", "operator")
	if out, err := exec.Command("go", "build", "-o", binary, repoRoot+"/cmd/operator").CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the operator: %w\n%s", err, out)
	}
	return binary, nil
})

// fixture is a Fleet whose errors end the test.
type fixture struct {
	*Fleet
	t *testing.T
}

func newFixture(t *testing.T) fixture {
	t.Helper()
	if testing.Short() {
		t.Skip("runs an API server and operator processes")
	}
	f, err := Start(t.Context(), repoRoot, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Stop)
	return fixture{f, t}
}

func (f fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// runStep runs a subtest on which the following ones depend.
func (f fixture) runStep(name string, step func(fixture)) {
	f.t.Helper()
	if !f.t.Run(name, func(t *testing.T) { step(fixture{f.Fleet, t}) }) {
		f.t.FailNow()
	}
}

// startOperator starts an operator that runs until the end of the test. `go test -artifacts` keeps its log.
func (f fixture) startOperator(options OperatorOptions) *Operator {
	f.t.Helper()
	var err error
	options.Binary, err = buildOperator()
	f.must(err)
	options.LogFile = filepath.Join(f.t.ArtifactDir(), cmp.Or(options.Name, DefaultOperator)+time.Now().Format("-150405.000.log"))
	o, err := f.StartOperator(options)
	f.must(err)
	f.t.Cleanup(func() {
		if log := f.readLog(o); f.t.Failed() {
			f.t.Logf("end of the log of %s:\n%s", o.ID, log[max(0, len(log)-3000):])
		}
		o.Stop()
	})
	return o
}

func (f fixture) readLog(o *Operator) string {
	f.t.Helper()
	log, err := os.ReadFile(o.LogFile)
	f.must(err)
	return string(log)
}

func (f fixture) seed(count int, namespace string) []*Cluster {
	f.t.Helper()
	clusters := f.NewClusters(count, namespace)
	f.must(f.Seed(f.t.Context(), clusters))
	return clusters
}

func (f fixture) forEach(activity string, clusters []*Cluster, do func(*Cluster, context.Context) error) {
	f.t.Helper()
	f.must(f.ForEach(f.t.Context(), activity, clusters, do))
}

// await allows for long operations, such as rollouts, on a busy machine.
func (f fixture) await(goal string, clusters []*Cluster, condition func(*Cluster) bool) {
	f.t.Helper()
	f.must(f.AwaitAll(f.t.Context(), goal, 90*time.Second+time.Duration(len(f.clusters))*4*time.Second, clusters, condition))
}

func (f fixture) awaitReady(clusters []*Cluster) {
	f.t.Helper()
	f.await("Ready", clusters, (*Cluster).IsReady)
}

func (f fixture) updateVersion(clusters []*Cluster) {
	f.t.Helper()
	f.forEach("updating", clusters, func(c *Cluster, ctx context.Context) error {
		return c.Patch(ctx, `{"spec":{"version":"`+NextVersion+`"}}`)
	})
}

func isUpdated(c *Cluster) bool { return c.Object().Status.Version == NextVersion && c.IsReady() }

func isRepaired(c *Cluster) bool { return c.Stats().Removals > 0 && c.WasUnready() && c.IsReady() }

func setBehavior(clusters []*Cluster, behavior Behavior, ordinals ...int) {
	for _, c := range clusters {
		c.SetBehavior(behavior, ordinals...)
	}
}

func count(clusters []*Cluster, condition func(*Cluster) bool) (n int) {
	for _, c := range clusters {
		if condition(c) {
			n++
		}
	}
	return n
}

// wantDisruptions checks the numbers of deleted pods and removed members of each cluster since ResetStats.
func (f fixture) wantDisruptions(clusters []*Cluster, podDeletions, removals int) {
	f.t.Helper()
	for _, c := range clusters {
		switch s := c.Stats(); {
		case s.Removals > removals:
			promise.Broken(f.t, "%d members of %s were removed, but %d were lost", s.Removals, c, removals)
		case s.PodDeletions != podDeletions || s.Removals != removals:
			f.t.Errorf("%s had %d pod deletions and %d removals, want %d and %d", c, s.PodDeletions, s.Removals, podDeletions, removals)
		}
	}
}

func (f fixture) wantAlwaysReady(clusters []*Cluster) {
	f.t.Helper()
	if n := count(clusters, (*Cluster).WasUnready); n > 0 {
		f.t.Errorf("%d of %d healthy clusters were reported as not Ready", n, len(clusters))
	}
}

func (f fixture) wantNotice(c *Cluster, limit time.Duration) {
	f.t.Helper()
	notice, err := c.MeasureNotice(f.t.Context(), limit+time.Minute)
	f.must(err)
	f.t.Logf("a hanging member of %s was reported after %s", c.Key, notice.Round(time.Millisecond))
	if notice > limit {
		f.t.Errorf("that exceeds %s", limit)
	}
}

// awaitMetrics waits until each of the clusters has metrics, or until none has.
func (f fixture) awaitMetrics(o *Operator, clusters []*Cluster, want bool) {
	f.t.Helper()
	f.must(f.Await(f.t.Context(), "the metrics of "+o.ID, time.Minute, func() error {
		metrics, err := o.ScrapeMetrics(f.t.Context())
		if n := count(clusters, func(c *Cluster) bool { return strings.Contains(metrics, c.Key.Name) != want }); err == nil && n > 0 {
			return fmt.Errorf("present is not %t for %d of %d clusters", want, n, len(clusters))
		}
		return err
	}))
}

// awaitLeaseRenewals waits until the operator has written its Lease n more times.
func (f fixture) awaitLeaseRenewals(o *Operator, n int) {
	f.t.Helper()
	want := len(o.Traffic().LeaseRenewals) + n
	f.must(f.Await(f.t.Context(), "the Lease", 2*time.Minute, func() error {
		if missing := want - len(o.Traffic().LeaseRenewals); missing > 0 {
			return fmt.Errorf("%d renewals are missing", missing)
		}
		return nil
	}))
}
