package sim

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// releases is what etcd knows of release lines. In a World all members run the usual release.
type releases struct {
	cluster   string // its version
	downgrade string // the line that it goes back to
	late      bool   // etcd has not raised the cluster's version yet
}

func (r *releases) holdAt(version string) { r.cluster, r.late = version, version != "" }

func (s *Story) tellRelease(release string) {
	s.releases, s.seen.Template.Version = releases{cluster: release}, release
	for i := range s.members {
		s.members[i].binary = release
	}
}

func (s *Story) doReleases(a action.Action) {
	switch a := a.(type) {
	case action.UpdateTemplate:
		s.seen.Template.Version = s.desired.Version
	case action.PrepareMember:
		if t := &s.members[ordinal(a.Name)]; t.volume.blocks != "" {
			t.step = &memberapi.Step{To: a.To, State: memberapi.StepBlocked, Message: t.volume.blocks}
		} else {
			t.step, t.volume.kept = &memberapi.Step{To: a.To, State: memberapi.StepReady}, a.To
		}
	case action.EndPreparation:
		t := &s.members[ordinal(a.Name)]
		t.step, t.volume.kept = nil, ""
	case action.Downgrade:
		s.releases.downgrade = a.To
	case action.CancelDowngrade:
		s.releases.downgrade = ""
	}
}

// settleVersion lets etcd decide the cluster's version: that of the oldest member, or the one that
// it is downgraded to. A downgrade ends with the last member that goes back.
func (s *Story) settleVersion() {
	var all []string
	for i := range s.members {
		if s.w.nodes[i].up() {
			all = append(all, cmp.Or(s.members[i].binary, usualRelease))
		}
	}
	slices.SortStableFunc(all, func(a, b string) int { return cmp.Compare(lineOf(a), lineOf(b)) })
	switch r := &s.releases; {
	case len(all) == 0 || r.late:
	case r.downgrade != "":
		r.cluster = r.downgrade + ".0"
		if lineOf(all[len(all)-1]) == r.downgrade {
			r.downgrade = ""
		}
	case lineOf(all[0]) > lineOf(r.cluster):
		r.cluster = all[0]
	}
}

func lineOf(release string) string {
	v, err := etcd.ParseVersion(release)
	if err != nil {
		return ""
	}
	return v.Line()
}
