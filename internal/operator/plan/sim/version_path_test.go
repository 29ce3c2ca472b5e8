package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
	_ "github.com/quorate/quorate/test/fixedreleases"
	"github.com/quorate/quorate/test/promise"
)

// versionDisturbances are pairs of story lines. The second follows when the operator has nothing left to do.
var versionDisturbances = [][2]string{
	{"version 3.5.17"}, {"version 3.5.35"}, {"version 3.6.5"}, {"version 3.6.14"}, {"version 3.7.2"}, {"version 3.7.3"},
	{"restarted"}, {"forgotten"},
	{"cluster hibernated=true", "cluster hibernated=false"},
	{"cluster replicas=1"}, {"cluster replicas=5"},
	{"member demo-0 cut=timeout", "member demo-0 free"},
	{"member demo-0 silent=timeout", "member demo-0 free"},
	{"member demo-0 lost"}, {"member demo-2 lost"},
}

// TestVersionPaths disturbs a change across two minor versions before each of its actions. The template must never have
// a version that a member cannot start, and the cluster must reach spec.version.
func TestVersionPaths(t *testing.T) {
	t.Parallel()
	for _, versions := range [][2]string{{"3.5.17", "3.7.3"}, {"3.7.3", "3.5.35"}} {
		for _, replicas := range []int{1, 3} {
			for _, lines := range versionDisturbances {
				if replicas == 1 && strings.HasSuffix(lines[0], "lost") || replicas > 1 && testing.Short() {
					continue
				}
				t.Run(fmt.Sprint(versions, replicas, lines[0]), func(t *testing.T) {
					for actions, done := 0, false; !done; actions++ {
						r := &versionRun{Story: NewStory(replicas), t: t}
						r.run("release "+defaultVersion, maxSteps)
						r.setVersion(versions[0])
						done = r.run("version "+versions[1], actions)
						r.run(lines[0], maxSteps)
						r.run(lines[1], maxSteps)
						r.checkComplete()
					}
				})
			}
		}
	}
}

type versionRun struct {
	*Story
	t     *testing.T
	trace []string
}

// run applies a story line, and performs at most limit actions. It reports whether none is left.
func (r *versionRun) run(line string, limit int) bool {
	if err := r.ApplyLine(line); err != nil {
		r.t.Fatal(err)
	}
	r.trace = append(r.trace, "> "+line)
	r.Settle()
	for range limit {
		o := r.Observe()
		d := plan.Next(r.Desired(), o)
		r.trace = append(r.trace, d.Message.Explanation())
		if d.Outcome != decision.OutcomeAct {
			return true
		}
		if _, ok := d.Action.(action.UpdateTemplate); ok {
			r.checkNextTemplate(o)
		}
		r.Do(d.Action)
		r.Settle()
	}
	return false
}

// checkNextTemplate checks that every pod could restart with the next version at any moment.
func (r *versionRun) checkNextTemplate(o state.Observation) {
	parsed := state.ParseVersions([]string{r.nextVersion(), r.versions.cluster})
	next, cluster := parsed[0], parsed[1]
	if next.Minor < cluster.Minor || next.Minor > cluster.Minor+1 {
		r.fail("etcd %s cannot start in a cluster of version %s", next, cluster)
	}
	for i, m := range o.Members {
		from, err := etcd.ParseVersion(m.PodVersion)
		if err != nil || from.Minor >= next.Minor || minorVersion(o.Template.Version) == next.Line() {
			continue
		}
		if from.Minor+1 < next.Minor || slices.Contains([]string{"3.5.17", "3.6.5"}, m.PodVersion) || r.members[i].volume.snapshotForVersion != next.Line() {
			r.fail("%s runs %s, and is not prepared for %s", m.Name, from, next)
		}
	}
}

func (r *versionRun) checkComplete() {
	o := r.Observe()
	if d := plan.Next(r.Desired(), o); d.Outcome != decision.OutcomeSteady || len(o.VersionPath) > 0 || r.versions.downgrade != "" {
		r.fail("the change is incomplete, with the path %v", o.VersionPath)
	}
	for _, m := range o.Members {
		if m.Agent != nil && (m.Agent.Binary != r.desired.Version || m.Agent.Volume.UpgradeSnapshot != "") {
			r.fail("%s ends with etcd %s and the snapshot %q", m.Name, m.Agent.Binary, m.Agent.Volume.UpgradeSnapshot)
		}
	}
}

func (r *versionRun) fail(format string, args ...any) {
	promise.Broken(r.t, "%s, after:\n%s", fmt.Sprintf(format, args...), strings.Join(r.trace, "\n"))
	r.t.FailNow()
}
