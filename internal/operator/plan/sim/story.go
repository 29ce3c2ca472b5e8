package sim

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Story is one history of a World, told line by line: internal/operator/plan/testdata. The World does what
// etcd, agents and Kubernetes do. The Story holds some of its steps back, and adds to its
// observation what no exploration needs: texts, sizes, releases, Secrets.
type Story struct {
	w World
	// desired and seen have what was told, and the World has no place for.
	desired state.Desired
	seen    state.Observation
	members [ordinals]toldMember
	etcd    toldEtcd
	// verdict is what the next validation finds; nil: that all is well.
	verdict  []string
	releases releases
	keys     keyspace
	restore  toldRestore
	rotation state.Rotation
}

// NewStory begins with a cluster that was just applied.
func NewStory(replicas int) *Story {
	s := &Story{desired: state.Desired{Version: usualRelease}, keys: keyspace{revision: 100}}
	s.w.plain = plain{only: telling, stuck: true, leader: nobody, set: statefulSet{absent: true}}
	s.w.options = &Options{}
	s.w.spec = spec{replicas: int8(replicas), config: configs}
	s.seen.Self = self
	s.seen.Certificates.LostAuthorities = []string{"demo-peer-ca", "demo-client-ca"}
	s.seen.Certificates.SecretsToIssue = []string{"demo-member-tls", "demo-client-tls"}
	for _, kind := range []string{"Service", "NetworkPolicy", "PodDisruptionBudget", "StatefulSet"} {
		s.seen.Objects = append(s.seen.Objects, state.Object{Kind: kind, Name: "demo", State: state.ObjectMissing})
	}
	return s
}

// Settle takes the steps that come by themselves, until only those are left that the story holds back.
func (s *Story) Settle() {
	var all steps
	for range maxSteps {
		for i := range s.members {
			s.members[i].number(&s.w.nodes[i])
			s.members[i].impose(&s.w.nodes[i])
		}
		s.w.normalize()
		all = all[:0]
		s.w.nature(&all)
		next := slices.IndexFunc(all, func(step Step) bool { return !s.holdsBack(step) })
		if next < 0 {
			s.settleVersion()
			return
		}
		s.w = all[next].to
		s.follow(all[next].verb, int(all[next].at))
	}
	panic("the world does not come to rest")
}

// holdsBack reports whether a step waits for a later line of the story.
func (s *Story) holdsBack(step Step) bool {
	if step.verb == forms { // the only one that is not about an ordinal
		return false
	}
	switch t := &s.members[step.at]; step.verb {
	case getsPod:
		return t.pod.held && s.w.nodes[step.at].pod != absent
	case starts, isStopped, podGoes:
		return t.pod.held || t.pod.stays
	case claimGoes:
		return t.pod.held || t.volume.stuck
	case clientsGo:
		return t.pod.leaving
	case replicates:
		return t.pod.behind
	case isCopied:
		return t.pod.copies
	default:
		return step.verb == isDeclared || step.verb == isGivenBack // what people do is told
	}
}

// follow keeps what was told in step with the World: it ends with the pod or the volume that it is about.
func (s *Story) follow(v verb, i int) {
	switch v {
	case podGoes:
		s.members[i].endPod(&s.w.nodes[i])
	case getsPod:
		s.members[i].binary, s.members[i].step = s.seen.Template.Version, nil
	case claimGoes:
		s.members[i].volume = toldVolume{}
	case isCopied:
		s.members[i].volume.db.defragmented(s.keys.compacted)
	}
}

// Do carries an action out. With only, it reaches no others than these members.
func (s *Story) Do(a action.Action, only ...string) {
	s.doObjects(a)
	s.doReleases(a)
	s.doKeys(a)
	if s.concernsWorld(a) {
		before, o := s.w.nodes, s.w.order(a, true)
		if only != nil {
			o.members &= maskOf(only)
		}
		s.w.finish(o)
		for i := range before {
			if s.w.nodes[i].pod != before[i].pod {
				s.members[i].pod.held = false // the operator has deleted it
			}
		}
	}
	s.doRestore(a)
}

// concernsWorld reports whether an action changes something that a World has.
func (s *Story) concernsWorld(a action.Action) bool {
	if apply, ok := a.(action.Apply); ok {
		return slices.Contains(apply.Objects, "StatefulSet/demo")
	}
	return slices.Contains(kindNames[:], action.Describe(a).Name)
}

// doObjects does what an action does to the Kubernetes objects that a World leaves out.
func (s *Story) doObjects(a action.Action) {
	switch o := &s.seen; a := a.(type) {
	case action.AcquireOwnership:
		o.Record.Operator = o.Self
	case action.IssueCertificates: // what sources lack is not ours to issue
		o.Certificates = state.Certificates{Sources: o.Certificates.Sources, Incomplete: o.Certificates.Incomplete}
	case action.RotateAuthorities:
		s.rotation.Lagging, o.Certificates.LostAuthorities = false, nil
		o.Certificates.SecretsToIssue = []string{"demo-member-tls", "demo-operator-tls", "demo-client-tls"}
	case action.ReplaceAuthorities:
		o.Certificates, s.w.authorities = state.Certificates{}, authorities{}
	case action.Apply:
		s.applied(a.Objects)
	case action.Adopt:
		s.applied(a.Objects)
	case action.DeleteObjects:
		o.Objects = slices.DeleteFunc(o.Objects, func(o state.Object) bool { return o.State == state.ObjectSurplus })
	case action.Retain:
		o.OwnerRefsToRemove = state.Retention{}
	case action.OwnOldVolumes:
		o.OwnerRefsToAdd = nil
	case action.UpdatePod:
		s.members[ordinal(a.Name)].pod.adjust = ""
	case action.DeleteEmptyClaim: // no pod of a World takes another's node
		i := ordinal(a.Name)
		s.w.nodes[i].claim, s.w.nodes[i].pod = deleting, terminating
		s.members[i].made += 20
	case action.ValidateSpec:
		s.validate()
	}
}

func (s *Story) applied(objects []string) {
	for i, o := range s.seen.Objects {
		if slices.Contains(objects, o.Kind+"/"+o.Name) {
			s.seen.Objects[i].State = state.ObjectCurrent
		}
	}
}

func (s *Story) validate() {
	switch t := &s.seen.Template; {
	case s.verdict == nil:
	case s.verdict[0] == string(state.ValidationFailed):
		t.Validation, t.Verdict = state.ValidationFailed, s.verdict[1]
	default:
		t.Validation, t.Problem = state.ValidationRuns, trouble(s.verdict[0])
	}
	s.verdict = nil
}
