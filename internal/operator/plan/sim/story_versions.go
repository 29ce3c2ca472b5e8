package sim

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// versionState is etcd's cluster version and downgrade state. In the model itself, all members run defaultVersion.
type versionState struct {
	cluster   string // the cluster version
	downgrade string // the minor version that a downgrade targets
	pinned    bool   // etcd has not raised the cluster version yet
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
		s.overlay.Template.Version = s.desired.Version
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
		if s.model.nodes[i].isUp() {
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
