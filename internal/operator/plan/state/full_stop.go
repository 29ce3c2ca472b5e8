package state

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

const (
	// WriteStopSeconds is how long members refuse writes after the last request, and thus after the operator has died.
	WriteStopSeconds = 20
	// maxArchiveWaitSeconds is how long stopped writes wait for an archiver that works. maxFaultWaitSeconds applies to a fault,
	// which may be brief: an election, an archiver that starts, or a store that fails once.
	maxArchiveWaitSeconds, maxFaultWaitSeconds = 30, 10
	// maxArchiveStatusAgeMillis is the age of its last status at which an archiver counts as silent.
	maxArchiveStatusAgeMillis = 5000
)

// WriteStop returns the member's stop of writes. It is nil unless etcd runs in an agent that can stop them.
func (m Member) WriteStop() *memberapi.WriteStop {
	if e := m.etcdStatus(); e != nil {
		return e.WriteStop
	}
	return nil
}

// HasStoppedWrites reports whether the member refuses writes.
func (m Member) HasStoppedWrites() bool {
	return m.WriteStop() != nil && m.WriteStop().RemainingMillis > 0
}

// mayAcceptWrites assumes the worst of a pod whose agent does not answer: clients may still reach it.
func (m Member) mayAcceptWrites() bool {
	if m.Agent == nil {
		return m.Pod == PodRunning || m.Pod == PodTerminating
	}
	return m.Agent.Etcd != nil && !m.IsLearner() && !m.HasStoppedWrites()
}

// LastWrite is what is known of a cluster's last write before all members stop.
type LastWrite struct {
	// Revision is the highest one that a member reports. ArchivedRevision is the end of the archiver's last segment, or zero.
	Revision, ArchivedRevision int64
	// Doubt is a message clause. It is empty if Revision is the last one, and if the archive, where there is one, has it.
	Doubt string
	// IsWorthWaiting is true if the doubt may end soon, and writes have not been stopped for too long.
	IsWorthWaiting bool
}

// JudgeLastWrite reports how far the stop of writes and the archive have come.
func (c *Cluster) JudgeLastWrite() LastWrite {
	w := LastWrite{Revision: c.highestOwnRevision()}
	archive := c.latestArchiveStatus()
	if archive != nil {
		w.ArchivedRevision = archive.Revision
	}

	stopped := list.Filter(c.Members, Member.HasStoppedWrites)
	unconfirmed := list.Filter(stopped, func(m Member) bool { return !m.IsLearner() && m.WriteStop().Revision == 0 })
	unstopped := list.Filter(c.Members, Member.mayAcceptWrites)

	patienceSeconds := int64(0)
	switch {
	case len(unconfirmed) > 0:
		w.Doubt, patienceSeconds = "no quorum has confirmed the last revision", maxFaultWaitSeconds
	case c.IsArchiveExpected() && c.Finding() != nil:
		w.Doubt = "the archive is paused, because the cluster may not have the newest data"
	case c.IsArchiveExpected():
		w.Doubt, patienceSeconds = c.findArchiveDoubt(archive, w.Revision, stopped)
	}

	switch {
	case len(unstopped) > 0:
		w.Doubt = describeUnstopped(unstopped)
		patienceSeconds = min(patienceSeconds, maxFaultWaitSeconds) // The revision may keep rising.
	case len(stopped) == 0 && c.Finding() == nil:
		w.Doubt = "no member runs, so the last revision is not known"
	}

	isOverdue := func(m Member) bool { return m.WriteStop().ElapsedMillis >= patienceSeconds*1000 }
	w.IsWorthWaiting = len(stopped) > 0 && !slices.ContainsFunc(stopped, isOverdue)
	return w
}

func describeUnstopped(members []Member) string {
	clause := "writes are not stopped on " + list.Join(MemberNames(members))
	switch {
	case !slices.ContainsFunc(members, func(m Member) bool { return m.Agent != nil }):
		return clause + ", whose agent does not answer"
	case !slices.ContainsFunc(members, func(m Member) bool { return m.Agent == nil || m.Agent.Etcd.WriteStop != nil }):
		return clause + ", whose agent is too old for that"
	}
	return clause
}

// IsArchiveExpected reports whether the last writes should reach the store. The archive of a cluster that is being moved is paused.
func (c *Cluster) IsArchiveExpected() bool { return c.Archived && c.IsFormed() && c.Fence() == 0 }

// findArchiveDoubt explains why a recovery may lack the last write, and returns how long that is worth waiting for.
func (c *Cluster) findArchiveDoubt(archive *memberapi.ArchiveStatus, revision int64, stopped []Member) (doubt string, patienceSeconds int64) {
	if archive == nil {
		return "the archiver does not report", maxFaultWaitSeconds
	}

	hasOtherUsers := func(m Member) bool { return !m.IsLearner() && m.WriteStop().Auth != archive.Auth }
	hasUsers := archive.Auth == "" || !slices.ContainsFunc(stopped, hasOtherUsers) // An outdated archiver does not report them.
	// An archive that is ahead is either a moment newer than the members' reports, or has another history.
	hasRevision := archive.Revision == revision || archive.Revision > revision && archive.Reason == ""
	continuesParent := c.Record.Timeline.RaisesRevision() && archive.GapUnixMilli == 0

	switch isStored := hasRevision && hasUsers; {
	case isStored && archive.LacksBase && !continuesParent:
		return "the store has no backup that the archive continues", maxFaultWaitSeconds
	case isStored:
		return "", 0
	case archive.AgeMillis > maxArchiveStatusAgeMillis:
		return "the archiver does not report", maxFaultWaitSeconds
	case archive.Reason != "":
		return fmt.Sprintf("the archiver cannot store new writes (%s)", archive.Reason), maxFaultWaitSeconds
	default:
		return "the archiver has not stored the last writes", maxArchiveWaitSeconds
	}
}

// highestOwnRevision ignores members of other timelines.
func (c *Cluster) highestOwnRevision() (revision int64) {
	for _, m := range c.Members {
		if m.Agent == nil || m.Agent.Etcd == nil || m.Agent.Etcd.ClusterID != c.Record.ClusterID {
			continue
		}
		revision = max(revision, m.Agent.Etcd.Revision)
		if stop := m.WriteStop(); stop != nil {
			revision = max(revision, stop.Revision)
		}
	}
	return revision
}

// latestArchiveStatus returns the status that the archiver has sent last, or nil.
func (o *Observation) latestArchiveStatus() (latest *memberapi.ArchiveStatus) {
	for i := range o.Members {
		if agent := o.Members[i].Agent; agent != nil && agent.Archive != nil && (latest == nil || agent.Archive.AgeMillis < latest.AgeMillis) {
			latest = agent.Archive
		}
	}
	return latest
}

// Hibernation is the state in which the members were last stopped for spec.hibernated.
type Hibernation struct {
	// ID distinguishes the hibernations of an EtcdCluster, and those of different ones. It is empty for one that has ended under an
	// earlier release.
	ID string
	// HasEnded is true once the cluster wakes, and HasServed once the operator has seen it serve afterwards.
	HasEnded, HasServed bool
	// UncheckedVolumes are those with which the cluster has woken, and that may be migrated; see migration.go.
	UncheckedVolumes []MemberVolume
	// The cluster with ClusterID had committed Revision. That stays true after it wakes.
	ClusterID etcd.ClusterID
	Revision  int64
	// Archive is zero without an archive, and once spec.hibernated is false.
	Archive ArchiveEnd
}

// ArchiveEnd says whether the store has the last write of a hibernated cluster.
type ArchiveEnd struct {
	IsComplete bool
	// Revision is the last one that the store is known to have, or zero.
	Revision int64
	Message  string
}

// Hibernation returns the next value of Record.Hibernation. The archive is judged until the pods are told to stop, because only
// running members can confirm anything.
func (c *Cluster) Hibernation() Hibernation {
	h := c.Record.Hibernation
	if !c.Hibernated || !c.IsFormed() || c.IsHibernationDelayed() {
		h.Archive = ArchiveEnd{}
		if h.ID != "" {
			h.UncheckedVolumes, h.HasEnded = c.uncheckedVolumes(h), true
			h.HasServed = h.HasServed || c.IsServing()
		}
		return h
	}
	if h.ClusterID != c.Record.ClusterID {
		h = Hibernation{ClusterID: c.Record.ClusterID}
	}
	if h.ID == "" || h.HasEnded {
		h.ID, h.HasEnded, h.HasServed, h.UncheckedVolumes = c.NewHibernationID, false, false, nil
	}

	last := c.JudgeLastWrite()
	arePodsStopping := c.StatefulSetReplicas <= 0
	switch {
	case arePodsStopping && h.Archive.IsComplete && last.Revision > max(h.Revision, h.Archive.Revision):
		h.Archive = describeArchiveEnd(LastWrite{ArchivedRevision: h.Archive.Revision, Revision: last.Revision, Doubt: "a member has accepted later writes"})
	case arePodsStopping && h.Archive != ArchiveEnd{}:
	case !c.IsArchiveExpected():
		h.Archive = ArchiveEnd{}
	case arePodsStopping:
		h.Archive = describeArchiveEnd(LastWrite{Doubt: "the pods were stopped without a confirmation of the archiver"})
	default:
		h.Archive = describeArchiveEnd(last)
	}

	h.Revision = max(h.Revision, last.Revision)
	return h
}

func describeArchiveEnd(w LastWrite) ArchiveEnd {
	end := ArchiveEnd{IsComplete: w.Doubt == "", Revision: w.ArchivedRevision}
	switch {
	case end.IsComplete:
		end.Message = fmt.Sprintf("The archive ends at the last revision, %d.", w.ArchivedRevision)
	case w.ArchivedRevision == 0:
		end.Message = fmt.Sprintf("The store may lack the last writes: %s.", w.Doubt)
	case w.ArchivedRevision < w.Revision:
		end.Message = fmt.Sprintf("The store may lack the writes after revision %d, of at least %d: %s.", w.ArchivedRevision, w.Revision, w.Doubt)
	default:
		end.Message = fmt.Sprintf("The archive reaches revision %d, but a recovery may lack writes: %s.", w.ArchivedRevision, w.Doubt)
	}
	return end
}
