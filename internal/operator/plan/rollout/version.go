package rollout

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RecordChosenPatch keeps the patch for a line in the status, so that another release of Quorate does not choose again.
func RecordChosenPatch(c *state.Cluster) *decision.Decision {
	switch patch := c.ChosenPatch(); patch {
	case c.Record.Version:
		return nil
	case "":
		return decision.Act(action.RecordVersion{}, reason.UpdatingObjects, fmt.Sprintf("spec.version is %s, so Quorate no longer chooses the patch.", c.Version))
	default:
		return decision.Act(action.RecordVersion{Version: patch}, reason.UpdatingObjects,
			fmt.Sprintf("Choosing etcd %s for spec.version %s.", patch, state.ReleaseLine(patch)))
	}
}

// ImageVersionNote names the versions that work if a member image cannot be pulled.
func ImageVersionNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	if d.Reason != reason.ImagePullFailed && !CannotPullOperatorImage(&c.Observation) {
		return n
	}
	next, supported := nextSupportedVersion(c)
	published, _ := etcd.DefaultRelease(next.Line())
	if supported && !next.Published() {
		n.Message = n.Note(fmt.Sprintf("This release of Quorate publishes no image for etcd %s, only for %s",
			next, list.Join(list.Map(etcd.PublishedReleases(), etcd.Version.String)))).Advise(advice.ChangeVersion.With("version", published))
	}
	if current, known := templateVersion(c); known && current != next && c.WasFormed() {
		if published == current {
			n.Advice = nil // It has the same command.
		}
		n.Message = n.Advise(keepVersionAdvice(c))
	}
	n.IsBestAdvice = true
	return n
}

func keepVersionAdvice(c *state.Cluster) advice.Advice {
	current, known := templateVersion(c)
	return advice.KeepVersion.With("version", current).If(known && current.Supported())
}

// RejectUnsupportedVersion starts no pod with an unsupported etcd version. A formed cluster keeps its current version
// instead (see checkVersionChange), but only if a StatefulSet or a pod shows which version that is.
func RejectUnsupportedVersion(c *state.Cluster) *decision.Decision {
	if c.WasFormed() && (c.StatefulSetReplicas != state.NoStatefulSet || len(c.MembersWithPods()) > 0) {
		return nil
	}
	if _, ok := c.SupportedVersion(); ok {
		return nil
	}
	return ReportUnsupportedVersion(c)
}

// nextSupportedVersion parses NextVersion. It returns false if the version is invalid or not supported.
func nextSupportedVersion(c *state.Cluster) (etcd.Version, bool) {
	v, err := etcd.ParseVersion(c.NextVersion())
	return v, err == nil && v.Supported()
}

// checkVersionChange blocks if the running members must not change to the next version. The path follows the versions
// that the pods were created for, whereas this check asks the agents: an image may contain another etcd than its tag says.
func checkVersionChange(c *state.Cluster) *decision.Decision {
	to, ok := nextSupportedVersion(c)
	if !ok {
		return ReportUnsupportedVersion(c).Note(membersKeepRunningNote)
	}
	for _, from := range versionsInUse(c) {
		if len(etcd.UpgradePath(from, to)) != 1 && !c.IsDataVersionIncompatible() {
			return decision.Blocked(reason.IncompatibleVersion, fmt.Sprintf(
				"Members run etcd %s, although their pods were created for %s. That version cannot change directly to %s", from, c.Template.Version, to),
				advice.CheckMemberImage).Note(membersKeepRunningNote)
		}
	}
	return nil
}

// WithVersionPath adds the path to the messages of a rule while they are about another version than spec.version.
func WithVersionPath(decide decision.Func) decision.Func {
	return func(c *state.Cluster) *decision.Decision {
		d := decide(c)
		if d == nil || len(c.VersionPath) < 2 {
			return d
		}
		d.Note("The path to spec.version is " + strings.Join(c.VersionPath, ", then "))
		if c.Template.ValidationProblem != nil {
			d.Note(fmt.Sprintf("It goes through another release of %s if spec.version names that first", state.ReleaseLine(c.NextVersion())))
		}
		return d
	}
}

// versionsInUse returns the etcd versions of the pod template and of the agents.
func versionsInUse(c *state.Cluster) []etcd.Version {
	reported := []string{c.Template.Version}
	for _, m := range c.Members {
		if m.Agent != nil {
			reported = append(reported, m.Agent.Binary)
		}
	}
	return state.ParseVersions(reported)
}

// ReportUnsupportedVersion advises the version that the members have, or else the newest line.
func ReportUnsupportedVersion(c *state.Cluster) *decision.Decision {
	lines := etcd.SupportedLines()
	return decision.Blocked(reason.VersionUnsupported,
		fmt.Sprintf("This release of Quorate does not support spec.version %q, only %s", c.Version, list.Join(lines)),
		cmp.Or(keepVersionAdvice(c).If(c.WasFormed()), advice.ChangeVersion.With("version", lines[len(lines)-1])))
}
