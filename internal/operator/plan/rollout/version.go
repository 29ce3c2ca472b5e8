package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// recordChosenPatch keeps the patch for a line in the status, so that another release of Quorate does not choose again.
func recordChosenPatch(p *planner) *Decision {
	switch patch := p.ChosenPatch(); patch {
	case p.Record.Version:
		return nil
	case "":
		return act(action.RecordVersion{}, reason.UpdatingObjects, fmt.Sprintf("spec.version is %s, so Quorate no longer chooses the patch.", p.Version))
	default:
		return act(action.RecordVersion{Version: patch}, reason.UpdatingObjects,
			fmt.Sprintf("Choosing etcd %s for spec.version %s.", patch, state.ReleaseLine(patch)))
	}
}

// markChosenPatch updates the copy of that record on the PVCs. MarkVolumes writes the first one.
func markChosenPatch(p *planner) *Decision {
	pvcs := state.PVCNames(list.Filter(p.Members, func(m state.Member) bool {
		return m.PVC != nil && m.PVC.Version != p.Record.Version && m.PVC.Marked && m.PVC.ClusterID == p.Record.ClusterID && !m.PVC.Deleting
	}))
	if len(pvcs) == 0 {
		return nil
	}
	return act(action.MarkVersion{PVCs: pvcs}, reason.MarkingVolumes, fmt.Sprintf("Updating the annotations of the PVCs for etcd %s.", p.Version))
}

// imageVersionNote names the versions that work if a member image cannot be pulled. It is empty, or starts with a space.
func (p *planner) imageVersionNote(d Decision) (note string) {
	if d.Reason != reason.ImagePullFailed && !CannotPullOperatorImage(&p.Observation) {
		return ""
	}
	next, supported := p.nextSupportedVersion()
	if supported && !next.Published() {
		note = fmt.Sprintf(" This release of Quorate publishes no image for etcd %s. Build one, or set spec.version to a published patch: %s.",
			next, strings.Join(list.Map(etcd.PublishedReleases(), etcd.Version.String), ", "))
	}
	if current, known := p.templateVersion(); p.FollowsLine && known && current != next && current.Line() == state.ReleaseLine(p.Version) {
		note += fmt.Sprintf(" To keep the current patch, set spec.version to %s.", current)
	}
	return note
}

// rejectUnsupportedVersion starts no pod with an unsupported etcd version. A formed cluster keeps its current version
// instead (see checkVersionChange), but only if a StatefulSet or a pod shows which version that is.
func rejectUnsupportedVersion(p *planner) *Decision {
	if p.WasFormed() && (p.StatefulSetReplicas != state.NoStatefulSet || len(p.MembersWithPods()) > 0) {
		return nil
	}
	if _, ok := p.SupportedVersion(); ok {
		return nil
	}
	return blocked(reason.VersionUnsupported, unsupportedVersionMessage(p.Version))
}

// nextSupportedVersion parses NextVersion. It returns false if the version is invalid or not supported.
func (p *planner) nextSupportedVersion() (etcd.Version, bool) {
	v, err := etcd.ParseVersion(p.NextVersion())
	return v, err == nil && v.Supported()
}

// checkVersionChange blocks if the running members must not change to the next version. The path follows the versions
// that the pods were created for, whereas this check asks the agents: an image may contain another etcd than its tag says.
func (p *planner) checkVersionChange() *Decision {
	to, ok := p.nextSupportedVersion()
	if !ok {
		return blocked(reason.VersionUnsupported, unsupportedVersionMessage(p.Version)+" "+membersKeepRunningNote)
	}
	for _, from := range p.versionsInUse() {
		if len(etcd.UpgradePath(from, to)) != 1 && !p.IsDataVersionIncompatible() {
			return blocked(reason.IncompatibleVersion, fmt.Sprintf(
				"Members run etcd %s, which cannot change directly to %s. Check that the member image for %s contains that version, "+
					"and that no admission policy replaces it. Then delete their pods, one at a time. %s", from, to, p.Template.Version, membersKeepRunningNote))
		}
	}
	return nil
}

// withVersionPath adds the path to the messages of a rule while they are about another version than spec.version.
func withVersionPath(decide decideFunc) decideFunc {
	return func(p *planner) *Decision {
		d := decide(p)
		if d == nil || len(p.VersionPath) < 2 {
			return d
		}
		d.Message += fmt.Sprintf(" The path to spec.version is %s.", strings.Join(p.VersionPath, ", then "))
		if p.Template.ValidationProblem != nil {
			d.Message += fmt.Sprintf(" To go through another release of %s, set spec.version to it first.", state.ReleaseLine(p.NextVersion()))
		}
		return d
	}
}

// versionsInUse returns the etcd versions of the pod template and of the agents.
func (p *planner) versionsInUse() []etcd.Version {
	reported := []string{p.Template.Version}
	for _, m := range p.Members {
		if m.Agent != nil {
			reported = append(reported, m.Agent.Binary)
		}
	}
	return state.ParseVersions(reported)
}

func unsupportedVersionMessage(version string) string {
	return fmt.Sprintf("This release of Quorate does not support spec.version %q. Set it to a release of etcd that it supports: %s.",
		version, strings.Join(etcd.SupportedLines(), ", "))
}
