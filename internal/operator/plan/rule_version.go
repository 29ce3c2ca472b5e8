package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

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

// checkVersionChange blocks if the running members must not change to spec.version.
func (p *planner) checkVersionChange() *Decision {
	to, ok := p.SupportedVersion()
	if !ok {
		return blocked(reason.VersionUnsupported, unsupportedVersionMessage(p.Version)+" "+membersKeepRunningNote)
	}
	for _, from := range p.versionsInUse() {
		if err := etcd.ValidateVersionChange(from, to); err != nil && !p.isDataVersionIncompatible() {
			return blocked(reason.IncompatibleVersion, fmt.Sprintf("spec.version is %s, and members run %s: %s. %s", to, from, err, membersKeepRunningNote))
		}
	}
	return nil
}

// versionsInUse returns the distinct etcd versions of the pod template and of the agents.
func (p *planner) versionsInUse() []etcd.Version {
	reported := []string{p.Template.Version}
	for _, m := range p.Members {
		if m.Agent != nil {
			reported = append(reported, m.Agent.Binary)
		}
	}
	var versions []etcd.Version
	for _, text := range reported {
		if v, err := etcd.ParseVersion(text); err == nil && !slices.Contains(versions, v) {
			versions = append(versions, v)
		}
	}
	return versions
}

func unsupportedVersionMessage(version string) string {
	return fmt.Sprintf("This release of Quorate does not support spec.version %q. Set it to a release of etcd that it supports (%s), such as 3.7.3.",
		version, strings.Join(etcd.SupportedLines(), ", "))
}
