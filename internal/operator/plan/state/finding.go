package state

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// findingGravity orders the kinds of findings. A graver one replaces a lesser one, whose remedy would lose more.
var findingGravity = []memberapi.FindingKind{
	memberapi.FindingCopied, memberapi.FindingRetained, memberapi.FindingBehind, memberapi.FindingSuperseded,
}

// gravest returns the finding that decides, or nil if all are nil. Of equal ones, it returns the first.
func gravest(findings ...*memberapi.Finding) *memberapi.Finding {
	findings = slices.DeleteFunc(slices.Clone(findings), func(f *memberapi.Finding) bool { return f == nil })
	if len(findings) == 0 {
		return nil
	}
	return slices.MaxFunc(findings, func(a, b *memberapi.Finding) int {
		return cmp.Or(cmp.Compare(slices.Index(findingGravity, a.Kind), slices.Index(findingGravity, b.Kind)), cmp.Compare(a.NewestRevision, b.NewestRevision))
	})
}

// Finding returns the reason why the cluster's data cannot be served as the newest, as the volumes record it, or nil.
func (o *Observation) Finding() *memberapi.Finding {
	if finding := o.RecordedFinding(); finding != nil {
		return finding
	}
	if _, isMarked := o.SupersededMember(); isMarked {
		return &memberapi.Finding{Kind: memberapi.FindingSuperseded, Witness: memberapi.WitnessVolumes, Late: o.IsServing()}
	}
	return nil
}

// RecordedFinding returns the gravest finding about the whole cluster on the volumes of its timeline, or nil.
func (o *Observation) RecordedFinding() *memberapi.Finding {
	return gravest(list.Map(o.MembersOfTimeline(), func(m Member) *memberapi.Finding {
		if finding := m.Provenance().Finding; finding != nil && !finding.Alone {
			return finding
		}
		return nil
	})...)
}

// SupersededMember returns a member that has stopped on a volume which an earlier in-place restore has replaced.
func (o *Observation) SupersededMember() (Member, bool) {
	return list.First(o.MembersOfTimeline(), func(m Member) bool {
		return o.Supersession(m) != nil && m.Agent.Etcd == nil && (!o.Record.Restore.InProgress() || o.Record.Restore.FromSurvivor)
	})
}

// JudgeData returns the finding that the volumes should record now, or nil. It is the only function that compares the data
// with the witnesses. Without a cold quorum it cannot acquit, so a recorded finding then stays unless the user has removed its cause.
func (c *Cluster) JudgeData() *memberapi.Finding {
	recorded := c.RecordedFinding()
	if recorded != nil && c.isDismissed(recorded) {
		return nil
	}

	if leader, isCold := c.ColdLeader(); isCold {
		return c.judgeColdStart(leader, recorded)
	}
	if c.IsServing() {
		return c.judgeServingCluster(recorded)
	}
	if conflict := c.findConflictingLogs(); conflict != nil {
		judged := *gravest(conflict, recorded)
		judged.Late, judged.WasLate = false, conflict.WasLate || recorded.HasServed()
		return &judged
	}
	if !recorded.Holds() {
		return recorded
	}
	return c.judgeHeldCluster(recorded)
}

// isDismissed reports whether the user has answered a finding in the spec or in an annotation, and chosen to keep the volumes.
func (c *Cluster) isDismissed(finding *memberapi.Finding) bool {
	switch finding.Kind {
	case memberapi.FindingRetained:
		return !c.MustChooseData()
	case memberapi.FindingCopied:
		// What was served on other copies than the declared ones stays a finding.
		return c.IsMigrationComplete() && (!finding.HasServed() || slices.ContainsFunc(c.Members, Member.isNewlyMigrated))
	default:
		return slices.Contains(c.ExcludedTimelines, finding.Successor.Timeline)
	}
}

// judgeHeldCluster looks for a graver finding than the recorded one. The store may answer only now, and the member with the
// most complete log may have lost its volume.
func (c *Cluster) judgeHeldCluster(recorded *memberapi.Finding) *memberapi.Finding {
	revision := c.HighestRevision()
	isUndetermined := func(m Member) bool { verdict, _ := c.DataVerdict(m); return verdict == VerdictUnknown }
	if slices.ContainsFunc(c.Members, isUndetermined) {
		revision = max(revision, recorded.Revision)
	}

	// Of equal findings the store's counts, because a restore can use that witness.
	judged := *gravest(c.compareWithStore(revision), recorded,
		findBehind(revision, c.highestSeenRevision(), memberapi.WitnessOperator), c.findUnchosenData())
	judged.WasLate = recorded.WasLate
	return &judged
}

// CanCompareData reports whether JudgeData looks at the running members. Otherwise it repeats what the volumes record.
func (c *Cluster) CanCompareData() bool {
	_, isCold := c.ColdLeader()
	return isCold || c.IsServing() || c.findConflictingLogs() != nil
}

// findConflictingLogs returns a finding if the voters can never be a quorum again, because one has overwritten the entries of
// another and too many of the rest are held. That follows if a copy has voted for a member that lagged. Otherwise it returns nil.
func (c *Cluster) findConflictingLogs() *memberapi.Finding {
	replicas, voters := c.voterReplicas()
	running := list.Filter(replicas, func(m Member) bool { return c.HasClusterData(m) && m.Agent.Etcd != nil && m.Agent.Etcd.Position != nil })
	if c.HasQuorum() || len(running) == 0 {
		return nil
	}

	elected := slices.MaxFunc(running, func(a, b Member) int { return cmp.Compare(a.Agent.Etcd.Position.Term, b.Agent.Etcd.Position.Term) })
	overwritten := list.Filter(running, func(m Member) bool { return elected.Agent.Etcd.Position.Overwrites(*m.Agent.Etcd.Position) })
	if len(overwritten) == 0 || etcd.HasQuorum(voters-len(overwritten)-len(list.Filter(replicas, Member.IsHeld)), voters) {
		return nil
	}
	return &memberapi.Finding{
		Kind: memberapi.FindingBehind, Witness: memberapi.WitnessMember, WasLate: !elected.AwaitsCheck(),
		Revision: c.HighestRevision(), NewestRevision: slices.Max(list.Map(overwritten, Member.Revision)),
	}
}

// judgeColdStart compares the revision that the members would serve with every witness. Copies lead to a new timeline from
// the most complete log, so for them the highest revision of any member counts.
func (c *Cluster) judgeColdStart(leader Member, recorded *memberapi.Finding) *memberapi.Finding {
	served, highest := leader.Agent.Etcd.Revision, c.HighestRevision()
	var copied *memberapi.Finding
	if c.CopiesPrevail() {
		served = highest
		copied = &memberapi.Finding{Kind: memberapi.FindingCopied, Witness: memberapi.WitnessVolumes}
	}

	// Volumes that have come back end a finding, unless clients were served meanwhile. A successor does not go away.
	hasServed := recorded.HasServed()
	if recorded != nil && !hasServed && recorded.Kind != memberapi.FindingSuperseded && recorded.NewestRevision <= served {
		recorded = nil
	}

	finding := gravest(findBehind(served, highest, memberapi.WitnessMember), c.compareWithStore(served), recorded,
		findBehind(served, c.highestSeenRevision(), memberapi.WitnessOperator), c.findUnchosenData(), copied)
	if finding == nil {
		return nil
	}

	judged := *finding
	if isFromEarlierStart := hasServed && finding == recorded && finding.Kind == memberapi.FindingBehind; !isFromEarlierStart {
		judged.Revision = highest
	}
	judged.Late = finding.Late && c.IsPlannedRestart()
	judged.WasLate = hasServed && !judged.Late
	return &judged
}

// judgeServingCluster completes a check that has come too late to keep clients out. History finds a rewind that the operator
// itself has witnessed.
func (c *Cluster) judgeServingCluster(recorded *memberapi.Finding) *memberapi.Finding {
	var copied *memberapi.Finding
	if c.CopiesPrevail() {
		copied = &memberapi.Finding{Kind: memberapi.FindingCopied, Witness: memberapi.WitnessVolumes}
	}

	finding := gravest(recorded, c.compareWithStore(cmp.Or(c.revisionAtColdStart(), c.HighestRevision())), c.findUnchosenData(), copied)
	if finding == nil {
		return nil
	}
	judged := *finding
	judged.Late, judged.WasLate = true, false
	return &judged
}

// compareWithStore returns what the store's answer says about members with this revision, or nil. Zero means an unknown revision.
func (c *Cluster) compareWithStore(revision int64) *memberapi.Finding {
	answer := c.StoreCheck.Answer
	switch {
	case answer == nil:
		return nil
	case answer.Successor.Timeline != 0:
		return &memberapi.Finding{
			Kind: memberapi.FindingSuperseded, Witness: memberapi.WitnessStore, Successor: answer.Successor,
			Revision: revision, NewestRevision: answer.Successor.ForkRevision + answer.SuccessorWrites,
		}
	default:
		return findBehind(revision, answer.Revision, memberapi.WitnessStore)
	}
}

func findBehind(revision, newest int64, witness memberapi.Witness) *memberapi.Finding {
	if revision == 0 || newest <= revision {
		return nil
	}
	return &memberapi.Finding{Kind: memberapi.FindingBehind, Witness: witness, Revision: revision, NewestRevision: newest}
}

// revisionAtColdStart returns the revision with which a serving cluster has started. It is zero if a running member has not
// taken part in that start, because clients may then have written at any time.
func (o *Observation) revisionAtColdStart() (revision int64) {
	for _, m := range list.Filter(o.Members, Member.IsRunning) {
		start := m.ColdStart()
		if start == nil {
			return 0
		}
		if start.Revision > 0 && (revision == 0 || start.Revision < revision) {
			revision = start.Revision
		}
	}
	return revision
}

// Revision returns the revision of the member's data, whether or not its etcd runs. It is zero if the agent reports none.
func (m Member) Revision() int64 {
	switch {
	case m.Agent != nil && m.Agent.Etcd != nil:
		return m.Agent.Etcd.Revision
	case m.Agent != nil && m.Agent.Database != nil:
		return m.Agent.Database.Revision
	default:
		return 0
	}
}

// HighestRevision returns the highest revision that a member of the recorded timeline can still use.
func (c *Cluster) HighestRevision() (revision int64) {
	for _, m := range c.Members {
		if verdict, _ := c.DataVerdict(m); verdict == VerdictHasData {
			revision = max(revision, m.Revision())
		}
	}
	return revision
}

// highestSeenRevision returns the highest revision that the operator knows the timeline to have served.
func (o *Observation) highestSeenRevision() int64 {
	revision := o.SeenRevision
	if rewind := o.Record.Rewind; rewind != nil && rewind.ClusterID == o.Record.ClusterID {
		revision = max(revision, rewind.Revision)
	}
	if hibernation := o.Record.Hibernation; hibernation.ClusterID == o.Record.ClusterID {
		revision = max(revision, hibernation.Revision)
	}
	return revision
}

// IsPlannedRestart reports whether Quorate itself has just stopped the last serving member. No other site has taken over meanwhile.
func (c *Cluster) IsPlannedRestart() bool {
	_, voters := c.voterReplicas()
	return c.Record.LastStep == StepRollback || c.Record.LastStep == StepRestart && voters == 1
}

// ForksCopies reports whether the members are held only because they run on copies, no witness has newer data, and they are
// no migration.
func (c *Cluster) ForksCopies() bool {
	finding := c.Finding()
	isHeldAsCopies := finding.Holds() && finding.Kind == memberapi.FindingCopied
	return isHeldAsCopies && !c.AwaitsStore() && !c.LacksRecordedStore() && !c.IsMigrationOpen()
}

// LacksRecordedStore reports whether the volumes record that the cluster has a store, and no object names one. The restore of a
// namespace may create the schedule after the cluster.
func (c *Cluster) LacksRecordedStore() bool {
	return !c.HasStore && slices.ContainsFunc(c.MembersOfTimeline(), func(m Member) bool { return m.Provenance().HasStore })
}
