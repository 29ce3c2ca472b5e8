package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Desired is what the spec asks for.
func (s *Story) Desired() state.Desired {
	d, world := s.desired, s.w.desired()
	d.Replicas, d.Paused, d.Hibernated = world.Replicas, world.Paused, world.Hibernated
	d.StorageClass, d.StorageSize, d.Restores = world.StorageClass, world.StorageSize, world.Restores || s.seen.BackupSource != nil
	return d
}

// Observe is the World's observation, with what was told laid over it.
func (s *Story) Observe() state.Observation {
	o, told := s.w.observe(true), &s.seen
	o.Self, o.Record.Operator, o.OwnerRefsToRemove, o.Refused = told.Self, told.Record.Operator, told.OwnerRefsToRemove, told.Refused
	o.Deleting, o.Waking, o.LostLong, o.OwnerRefsToAdd = told.Deleting, told.Waking, told.LostLong, told.OwnerRefsToAdd
	o.Unlabelled, o.SkippedRestore = told.Unlabelled, told.SkippedRestore
	o.ClaimTemplateDiff = reword(o.ClaimTemplateDiff, told.ClaimTemplateDiff)
	o.Objects = slices.Clone(told.Objects)
	if i := slices.IndexFunc(o.Objects, func(o state.Object) bool { return o.Kind == "StatefulSet" && o.State == state.ObjectCurrent }); i >= 0 && s.w.set.absent {
		o.Objects[i].State = state.ObjectMissing
	}

	template := told.Template
	if !o.Template.Changes.Any() || !template.Changes.Any() {
		template.Changes = o.Template.Changes
	}
	template.Validation = cmp.Or(template.Validation, o.Template.Validation)
	o.Template = template

	rotation := o.Certificates.Rotation
	if rotation != nil {
		rotation.Name, rotation.Lagging, rotation.Until = s.rotation.Name, s.rotation.Lagging, s.rotation.Until
	}
	o.Certificates = told.Certificates
	o.Certificates.Rotation, o.Certificates.Trust = rotation, [...]string{"", "both", "new"}[bundle(s.w.authorities.told)]

	o.Etcd.Members = s.withUnknown(o.Etcd.Members)
	if a := s.etcd.answer; a.QuorumReadOK || a.Error != "" {
		o.Etcd = a
	}
	for i := range o.Members {
		s.overlayMember(i, &o.Members[i])
	}
	s.overlayRestore(&o)
	s.etcd.urls.overlay(&o)
	o.Record.Outvoted = told.Record.Outvoted
	told.Record.Outvoted = o.Outvoted() // as the status that each pass writes
	return o
}

// reword leaves to the World whether something is so, and to the story how it is said.
func reword(world, told string) string {
	if world == "" {
		return ""
	}
	return cmp.Or(told, world)
}

func (s *Story) withUnknown(list etcd.Members) etcd.Members {
	if len(list) == 0 {
		return nil
	}
	return append(list, s.etcd.unknown...)
}

func (s *Story) overlayMember(i int, m *state.Member) {
	t := &s.members[i]
	p, v := &t.pod, &t.volume
	if m.RestartChanges == specChanged {
		m.RestartChanges = s.seen.Template.Changes.String()
	}
	m.Node, m.Cordoned, m.InPlaceChanges, m.Adjusting = t.host, t.cordoned, parseChanges(p.adjust), p.adjusting
	m.RestartChanges, m.Trust, m.Problem = cmp.Or(p.stale, m.RestartChanges), cmp.Or(p.trust, m.Trust), cmp.Or(p.trouble, m.Problem)
	m.Outdated, m.Ready = m.Outdated || p.outdated, m.Ready && !p.hangs && !p.alone
	m.AgentFailure = classify.ConnectionError(reword(m.AgentFailure.Message, p.silent))
	m.VolumeLossEvidence = reword(m.VolumeLossEvidence, v.evidence)
	if c := m.Claim; c != nil {
		c.ByHand, c.Growable, c.Growing = v.byHand, !v.cannotGrow, cmp.Or(v.growing, c.Growing)
		c.Size = cmp.Or(v.size, c.Size, gib)
		c.Created, c.Joining, c.Inherited = t.made, v.joining, c.Inherited || v.inherited
		if s.w.nodes[i].mark == borrowed {
			c.Member = v.other
		}
	}
	if r := m.Agent; r != nil {
		t.overlayReport(&s.w.nodes[i], r)
		if a := r.Volume.Authorization; a != nil && s.restore.beganWith != "" {
			a.Restored = &memberapi.Restored{Restore: memberapi.Restore{SHA256: s.restore.beganWith}}
		}
		if r.Etcd != nil {
			s.overlayEtcd(i, r)
		}
		r.Listed = s.withUnknown(r.Listed)
	}
}

func (t *toldMember) overlayReport(n *node, r *memberapi.Report) {
	p, v := &t.pod, &t.volume
	r.Binary, r.Step, r.Volume.Kept = cmp.Or(t.binary, r.Binary), t.step, v.kept
	switch {
	case n.blocked:
		r.State, r.Reason, r.Message = p.says.state, p.says.reason, p.says.message
		r.Database = &memberapi.DatabasePosition{}
	case r.Confirmed:
		r.Reason, r.Message = v.damage.reason, v.damage.message
	case n.found > 0:
		r.Message = v.damage.message
	case p.emptied:
		r.Volume.Starts, r.Volume.Again = 1, !p.early
	}
	if n.authorized == borrowed {
		r.Volume.Authorization.MemberID = v.other
	}
	if v.whole > 0 {
		r.Database = &memberapi.DatabasePosition{Term: 2, Index: v.whole, Revision: int64(v.whole) - 900}
	}
	if r.Log != nil {
		r.Log.Index += v.ahead
	}
}

func (s *Story) overlayEtcd(i int, r *memberapi.Report) {
	e := r.Etcd
	e.Version, e.Storage, e.Downgrade = s.releases.cluster, lineOf(s.releases.cluster), s.releases.downgrade
	s.keys.report(i, &s.members[i].volume, e)
	if p := s.members[i].pod; p.hangs || p.alone {
		e.Stalled, e.Leader, e.Ready, r.Listed = p.hangs, 0, false, s.w.list(true).Members
	}
}

// Show prints what outlives every process: the record and the volumes.
func (s *Story) Show() string {
	var out strings.Builder
	o := s.Observe()
	r := o.Record
	fmt.Fprintf(&out, "record: operator=%s cluster=%s", r.Operator, r.ClusterID)
	if b := r.Bootstrap; b != nil {
		volumes := action.Describe(action.BeginBootstrap{Members: b.Members}).Target
		fmt.Fprintf(&out, " bootstrap=%s discarding=%t of %s", b.Token, b.Discarding, volumes)
	}
	if r.Epoch > 1 {
		fmt.Fprintf(&out, " epoch=%d", r.Epoch)
	}
	if r.Restore != nil {
		fmt.Fprintf(&out, " restore=%s to epoch %d, completed=%t", r.Restore.Name, r.Restore.Epoch, r.Restore.Completed)
	}
	if r.Bootstrap != nil && r.Bootstrap.Restore != nil {
		fmt.Fprintf(&out, " bump=%d", r.Bootstrap.Restore.BumpRevisions)
	}
	for _, v := range o.OtherEpochPVCs {
		fmt.Fprintf(&out, " former=%s(%s)", v.Claim, v.Formed)
	}
	for i := range s.members {
		if s.members[i].volumes > 0 {
			fmt.Fprintf(&out, "\n%s: %s", names[i], s.showVolume(i))
		}
	}
	return out.String() + "\n"
}

func (s *Story) showVolume(i int) string {
	n := &s.w.nodes[i]
	if n.claim == noClaim {
		return "no volume"
	}
	v := s.w.report(i, n).Volume
	text := fmt.Sprintf("%s %s", v.ID, v.Contents)
	if a := v.Authorization; a != nil {
		text += fmt.Sprintf(", authorized for %s as cluster %s, formed=%t", a.Token, a.ClusterID, a.Formed)
	}
	if n.marked == 0 {
		return text + ", claim unmarked"
	}
	return text + ", claim marked " + clusterID(n.marked).String()
}
