package rollout

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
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

// MarkChosenPatch updates the copy of that record on the PVCs. MarkVolumes writes the first one.
func MarkChosenPatch(c *state.Cluster) *decision.Decision {
	pvcs := state.PVCNames(list.Filter(c.Members, func(m state.Member) bool {
		return m.PVC != nil && m.PVC.Version != c.Record.Version && m.PVC.Marked && m.PVC.ClusterID == c.Record.ClusterID && !m.PVC.Deleting
	}))
	if len(pvcs) == 0 {
		return nil
	}
	return decision.Act(action.MarkVersion{PVCs: pvcs}, reason.MarkingVolumes, fmt.Sprintf("Updating the annotations of the PVCs for etcd %s.", c.Version))
}

// ImageVersionNote names the versions that work if a member image cannot be pulled. It is empty, or starts with a space.
func ImageVersionNote(c *state.Cluster, d decision.Decision) (note string) {
	if d.Reason != reason.ImagePullFailed && !CannotPullOperatorImage(&c.Observation) {
		return ""
	}
	next, supported := nextSupportedVersion(c)
	if supported && !next.Published() {
		note = fmt.Sprintf(" This release of Quorate publishes no image for etcd %s. Build one, or set spec.version to a published patch: %s.",
			next, strings.Join(list.Map(etcd.PublishedReleases(), etcd.Version.String), ", "))
	}
	if current, known := templateVersion(c); c.FollowsLine && known && current != next && current.Line() == state.ReleaseLine(c.Version) {
		note += fmt.Sprintf(" To keep the current patch, set spec.version to %s.", current)
	}
	return note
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
	return decision.Blocked(reason.VersionUnsupported, UnsupportedVersionMessage(c.Version))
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
		return decision.Blocked(reason.VersionUnsupported, UnsupportedVersionMessage(c.Version)+" "+membersKeepRunningNote)
	}
	for _, from := range versionsInUse(c) {
		if len(etcd.UpgradePath(from, to)) != 1 && !c.IsDataVersionIncompatible() {
			return decision.Blocked(reason.IncompatibleVersion, fmt.Sprintf(
				"Members run etcd %s, which cannot change directly to %s. Check that the member image for %s contains that version, "+
					"and that no admission policy replaces it. Then delete their pods, one at a time. %s", from, to, c.Template.Version, membersKeepRunningNote))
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
		d.Message += fmt.Sprintf(" The path to spec.version is %s.", strings.Join(c.VersionPath, ", then "))
		if c.Template.ValidationProblem != nil {
			d.Message += fmt.Sprintf(" To go through another release of %s, set spec.version to it first.", state.ReleaseLine(c.NextVersion()))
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

func UnsupportedVersionMessage(version string) string {
	return fmt.Sprintf("This release of Quorate does not support spec.version %q. Set it to a release of etcd that it supports: %s.",
		version, strings.Join(etcd.SupportedLines(), ", "))
}
