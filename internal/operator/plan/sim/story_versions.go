package sim

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// versionState is etcd's cluster version and downgrade state. In the model itself, all members run defaultVersion.
type versionState struct {
	cluster   string // the cluster version
	downgrade string // the minor version that a downgrade targets
	pinned    bool   // etcd has not raised the cluster version yet
	onPVCs    string // the annotation of all PVCs
	// configs has the model's configuration revision for each etcd version. It is nil before requestVersion.
	configs map[string]uint8
}

func (v *versionState) pinClusterVersion(version string) {
	v.cluster, v.pinned = version, version != ""
}

func (s *Story) setVersion(version string) {
	s.versions, s.overlay.Template.Version = versionState{cluster: version}, version
	for i := range s.members {
		s.members[i].version = version
	}
}

func (s *Story) applyToVersions(a action.Action) {
	switch a := a.(type) {
	case action.UpdateTemplate:
		s.overlay.Template.Version = s.nextVersion()
	case action.RecordVersion:
		s.overlay.Record.Version = a.Version
	case action.RecordRestart:
		s.overlay.Record.Version = a.Version
	case action.UpdateMarks, action.MarkVolumes:
		s.versions.onPVCs = s.overlay.Record.Version
	case action.PrepareMember:
		if m := &s.members[ordinalOf(a.Name)]; m.volume.versionBlocker != "" {
			m.versionStep = &memberapi.UpgradePreparation{To: a.To, State: memberapi.PreparationBlocked, Message: m.volume.versionBlocker}
		} else {
			m.versionStep, m.volume.snapshotForVersion = &memberapi.UpgradePreparation{To: a.To, State: memberapi.PreparationReady}, a.To
		}
	case action.EndPreparation:
		m := &s.members[ordinalOf(a.Name)]
		m.versionStep, m.volume.snapshotForVersion = nil, ""
	case action.Downgrade:
		s.versions.downgrade = a.To
	case action.CancelDowngrade:
		s.versions.downgrade = ""
	}
}

// updateClusterVersion sets the cluster version as etcd does: to the version of the oldest member, or to the downgrade
// target. A downgrade ends when the last member runs the target version.
func (s *Story) updateClusterVersion() {
	var versions []string
	for i := range s.members {
		if n := &s.model.nodes[i]; n.isUp() || n.isVoter() && n.crashed {
			versions = append(versions, cmp.Or(s.members[i].version, defaultVersion))
		}
	}
	slices.SortStableFunc(versions, func(a, b string) int { return cmp.Compare(minorVersion(a), minorVersion(b)) })
	switch v := &s.versions; {
	case len(versions) == 0 || v.pinned:
	case v.downgrade != "":
		v.cluster = v.downgrade + ".0"
		if minorVersion(versions[len(versions)-1]) == v.downgrade {
			v.downgrade = ""
		}
	case minorVersion(versions[0]) > minorVersion(v.cluster):
		v.cluster = versions[0]
	}
}

func minorVersion(version string) string {
	v, err := etcd.ParseVersion(version)
	if err != nil {
		return ""
	}
	return v.Line()
}

// requestVersion sets spec.version. From then on, the story derives the changes of the template and the pods itself.
func (s *Story) requestVersion(version string) {
	if s.versions.configs == nil {
		s.versions.configs = map[string]uint8{s.overlay.Template.Version: s.model.spec.config}
	}
	s.desired.Version = version
}

// followVersionPath makes the next version the desired configuration of the model, as package observe does.
func (s *Story) followVersionPath() {
	configs, template := s.versions.configs, s.overlay.Template.Version
	if configs == nil {
		return
	}
	c := state.Cluster{Desired: s.Desired(), Observation: s.Observe()}
	c.VersionPath = c.FindVersionPath(template, c.VersionPath)
	s.overlay.VersionPath = c.VersionPath
	next := c.NextVersion()
	if configs[next] == 0 {
		configs[next] = slices.Max(slices.Collect(maps.Values(configs))) + 1
	}
	if s.model.spec.config != configs[next] {
		s.model.spec.config = configs[next]
		s.overlay.Template = state.Template{DesiredHash: "h" + next, Version: template, Changes: versionChange(template, next)}
	}
}

func (s *Story) nextVersion() string {
	return (&state.Cluster{Desired: s.desired, Observation: s.overlay}).NextVersion()
}

func (s *Story) overlayPodVersion(i int, m *state.Member) {
	if s.versions.configs == nil || m.Pod == state.PodAbsent {
		return
	}
	for version, config := range s.versions.configs {
		if config == s.model.nodes[i].config {
			m.PodVersion = version
		}
	}
	if m.RestartChanges == specChanged {
		m.RestartChanges = versionChange(m.PodVersion, s.nextVersion()).String()
	}
}

func versionChange(from, to string) state.Changes {
	return state.Changes{{Field: "spec.version", Detail: from + " -> " + to}}
}
