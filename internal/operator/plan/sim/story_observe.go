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

// Desired returns the spec in the planner's form.
func (s *Story) Desired() state.Desired {
	d, modeled := s.desired, s.model.desired()
	d.Replicas, d.Paused, d.Hibernated = modeled.Replicas, modeled.Paused, modeled.Hibernated
	d.StorageClass, d.StorageSize, d.FromBackup = modeled.StorageClass, modeled.StorageSize, modeled.FromBackup || s.overlay.BackupSource != nil
	d.Move.Fence, d.Move.SourceStopped = modeled.Move.Fence, modeled.Move.SourceStopped
	return d
}

// Observe returns the model's live observation with the story's overlays applied.
func (s *Story) Observe() state.Observation {
	o, overlay := s.model.observe(true), &s.overlay
	o.ThisOperator, o.Record.Operator = overlay.ThisOperator, overlay.Record.Operator
	o.OwnerRefsToRemove, o.RejectedActions, o.Auth = overlay.OwnerRefsToRemove, overlay.RejectedActions, overlay.Auth
	o.Deleting, o.Waking, o.QuorumLossTimedOut, o.OwnerRefsToAdd = overlay.Deleting, overlay.Waking, overlay.QuorumLossTimedOut, overlay.OwnerRefsToAdd
	o.UnlabeledPVCs, o.RestoreSkipped, o.PVCsToLabel, o.OutageIsNew = overlay.UnlabeledPVCs, overlay.RestoreSkipped, overlay.PVCsToLabel, overlay.OutageIsNew
	o.PVCTemplateDiff = overrideMessage(o.PVCTemplateDiff, overlay.PVCTemplateDiff)
	o.RestartRequests, o.Record.Request, o.Record.Version = overlay.RestartRequests, overlay.Record.Request, overlay.Record.Version
	o.Record.LastStep, o.Record.AwaitsDataChoice = overlay.Record.LastStep, overlay.Record.AwaitsDataChoice
	o.Objects = slices.Clone(overlay.Objects)
	i := slices.IndexFunc(o.Objects, func(o state.Object) bool { return o.Kind == "StatefulSet" && o.State == state.ObjectCurrent })
	if i >= 0 && s.model.sts.absent {
		o.Objects[i].State = state.ObjectMissing
	}

	template := overlay.Template
	if !o.Template.Changes.Any() || !template.Changes.Any() {
		template.Changes = o.Template.Changes
	}
	template.Validation = cmp.Or(template.Validation, o.Template.Validation)
	o.Template, o.VersionPath, o.RolloutLimitReached = template, overlay.VersionPath, overlay.RolloutLimitReached

	rotation := o.Certificates.Rotation
	if rotation != nil {
		rotation.Name, rotation.StepInterrupted, rotation.GracePeriodEnd = s.rotation.Name, s.rotation.StepInterrupted, s.rotation.GracePeriodEnd
	}
	o.Certificates = overlay.Certificates
	o.Certificates.Rotation, o.Certificates.TrustDigest = rotation, [...]string{"", "both", "new"}[trustBundle(s.model.rotation.issuedStage)]

	o.Etcd.Members = s.withUnknownMembers(o.Etcd.Members)
	if a := s.etcd.response; a.QuorumReadOK || a.Error != "" {
		o.Etcd = a
	}
	for i := range o.Members {
		s.overlayMember(i, &o.Members[i])
		if pvc := o.Members[i].PVC; pvc != nil {
			pvc.Version = s.versions.onPVCs
		}
	}
	s.overlayImage(&o)
	s.overlayRestore(&o)
	s.etcd.urls.applyTo(&o)
	s.overlayRewind(&o)
	s.overlayMove(&o)
	s.overlayFullStop(&o)
	o.Record.OutvotedMembers = overlay.Record.OutvotedMembers
	overlay.Record.OutvotedMembers = o.OutvotedMembers() // Each reconcile stores this in the status.
	s.overlayStore(&o)
	return o
}

// overrideMessage returns override, if set, in place of a non-empty message. The model thus decides whether a
// condition holds, and the story only how it is worded.
func overrideMessage(message, override string) string {
	if message == "" {
		return ""
	}
	return cmp.Or(override, message)
}

func (s *Story) withUnknownMembers(list etcd.Members) etcd.Members {
	if len(list) == 0 {
		return nil
	}
	return append(list, s.etcd.unknownMembers...)
}

func (s *Story) overlayMember(i int, m *state.Member) {
	overlay := &s.members[i]
	p, v := &overlay.pod, &overlay.volume
	s.overlayPodVersion(i, m)
	v.eviction.applyTo(m)
	if m.RestartChanges == specChanged {
		m.RestartChanges = s.overlay.Template.Changes.String()
	}
	m.Node, m.Cordoned, m.InPlaceChanges, m.PendingResize = overlay.nodeName, overlay.cordoned, parseChanges(p.inPlaceChanges), p.pendingChanges
	m.RestartChanges, m.Trust, m.Problem = cmp.Or(p.restartChanges, m.RestartChanges), cmp.Or(p.trust, m.Trust), cmp.Or(p.problem, m.Problem)
	m.PodOutdated, m.Ready = m.PodOutdated || p.outdated, m.Ready && !p.diskStalled && !p.leaderless && p.withheld == ""
	m.RenewalDrainID, m.RecentCrash = p.renewalDrainID, p.recentCrash
	m.PodIsNew, m.Ready = p.isNew, m.Ready && !p.isNew && !v.gated
	m.AgentFailure = classify.ConnectionError(overrideMessage(m.AgentFailure.Message, p.agentError))
	m.VolumeLossEvidence = overrideMessage(m.VolumeLossEvidence, v.lossEvidence)
	if c := m.PVC; c != nil {
		c.UserCreated, c.Expandable, c.PendingExpansion = v.userCreated, !v.cannotGrow, cmp.Or(v.expansionStatus, c.PendingExpansion)
		c.NeverBound, c.PredatesStatefulSet = v.neverBound, s.model.nodes[i].class != s.model.sts.class
		c.SizeBytes, c.LocalNode = cmp.Or(v.size, c.SizeBytes, gib), v.localNode
		c.Created, c.AssignedToLearner, c.Inherited = overlay.pvcCreated, v.joining, c.Inherited || v.inherited
		if s.model.nodes[i].markedMember == foreignNumber {
			c.MemberID = v.foreignID
		}
	}
	if r := m.Agent; r != nil {
		overlay.overlayReport(&s.model.nodes[i], r)
		if r.Etcd != nil {
			s.overlayEtcd(i, r)
		}
		r.LocalMembers = s.withUnknownMembers(r.LocalMembers)
	}
}

func (m *memberOverlay) overlayReport(n *node, r *memberapi.Report) {
	p, v := &m.pod, &m.volume
	r.Binary, r.Upgrade, r.Volume.UpgradeSnapshot = cmp.Or(m.version, r.Binary), m.versionStep, v.snapshotForVersion
	switch {
	case n.etcdBlocked:
		r.State, r.Reason, r.Message = p.status.state, p.status.reason, p.status.message
		r.Database = &memberapi.DatabasePosition{}
	case r.Confirmed:
		r.Reason, r.Message = v.corruption.reason, v.corruption.message
	case n.corruptStarts > 0:
		r.Message = v.corruption.message
	case p.foundEmpty:
		r.Volume.EmptyStarts, r.Volume.RestartWouldCount = 1, !p.justStarted
	}
	r.Advice = agentAdvice[r.Reason].Name
	if n.authorizedID == foreignNumber {
		r.Volume.Authorization.MemberID = v.foreignID
	}
	if v.gated && r.Volume.Authorization != nil {
		r.Volume.Authorization.Gate = &memberapi.UserGate{Operator: etcd.Root}
	}
	if v.nearlyFull && r.State == memberapi.StateHalted {
		r.Volume.ForkShortfall = 100_000_000
	}
	if v.databaseIndex > 0 {
		r.Database = &memberapi.DatabasePosition{Term: 2, Index: v.databaseIndex, Revision: int64(v.databaseIndex) - 900}
	}
	if r.Log != nil {
		r.Log.Index += v.extraEntries
	}
}

func (s *Story) overlayEtcd(i int, r *memberapi.Report) {
	e := r.Etcd
	e.Version, e.Storage, e.Downgrade = s.versions.cluster, minorVersion(s.versions.cluster), s.versions.downgrade
	r.Archive = s.keys.archive
	s.keys.overlayStatus(i, &s.members[i].volume, e)
	p := s.members[i].pod
	e.NoProgress, e.SyncLatency, e.Ready = p.noProgress, p.syncLatency, e.Ready && p.noProgress == "" && !s.members[i].volume.gated
	e.Withheld, e.Ready, e.Differences = p.withheld, e.Ready && p.withheld == "", strings.Fields(p.difference)
	if p.diskStalled || p.leaderless {
		e.Stalled, e.Leader, e.Ready, r.LocalMembers = p.diskStalled, 0, false, s.model.observeMemberList(true).Members
		e.Isolated = p.isolated
	}
}

// Show formats the persistent state: the record and the volumes.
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
	for _, v := range o.OtherEpochPVCs {
		fmt.Fprintf(&out, " former=%s(%s)", v.Name, v.ClusterID)
	}
	for i := range s.members {
		if s.members[i].volumeCount > 0 {
			fmt.Fprintf(&out, "\n%s: %s", memberNames[i], s.formatVolume(i))
		}
	}
	return out.String() + "\n"
}

func (s *Story) formatVolume(i int) string {
	n := &s.model.nodes[i]
	if n.pvc == pvcAbsent {
		return "no volume"
	}
	v := s.model.agentReport(i, n).Volume
	text := fmt.Sprintf("%s %s", v.ID, v.Contents)
	if a := v.Authorization; a != nil {
		text += fmt.Sprintf(", authorized for %s as cluster %s, formed=%t", a.Token, a.ClusterID, a.Formed)
	}
	if n.markedCluster == 0 {
		return text + ", claim unmarked"
	}
	return text + ", claim marked " + clusterID(n.markedCluster).String()
}
