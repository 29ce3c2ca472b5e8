package lifecycle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/membership"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AdoptExistingData records the cluster ID that the volumes have, and blocks if they disagree. One volume of a formed
// cluster is enough to count the cluster as formed, even if the EtcdCluster object is new. Volumes from before and after
// a recovery from a survivor do not disagree: the later timeline counts.
func AdoptExistingData(c *state.Cluster) *decision.Decision {
	evidence := c.FormedEvidence()
	if len(evidence) == 0 {
		return nil
	}
	clusterID := cmp.Or(c.Record.ClusterID, evidence[0].ClusterID)
	latest := c.FollowRecoveries(clusterID)
	if restored, found := findRestoredTimeline(c, evidence); found {
		latest = restored
	}
	conflicting := list.Filter(evidence, func(e state.FormedEvidence) bool {
		return e.ClusterID != latest.ID && !c.HasEndedBy(e.ClusterID, latest)
	})
	if !c.IsFormed() && (len(conflicting) > 0 || !hasAnyFormedVolume(c)) {
		if c.Hibernated || c.StatefulSetReplicas == 0 {
			return nil // The agents report their volumes when the cluster wakes.
		}
		if d := membership.FreeNodeForMember(c); d != nil && len(conflicting) == 0 {
			return d // Otherwise, the pod whose report is needed cannot start.
		}
		if pending := membersYetToReport(c); len(pending) > 0 {
			return decision.AwaitMembers(pending, reason.PodsStarting, fmt.Sprintf(
				"The cluster was formed before. Waiting until its pods report which data their volumes have: %s.",
				state.NotReadyMessages(pending)))
		}
	}
	if len(conflicting) > 0 {
		return reportClusterIDConflict(c, clusterID, evidence, conflicting)
	}
	return recordTimeline(c, latest.ID, evidence)
}

// findRestoredTimeline returns the timeline of an in-place restore that the status has forgotten, once the user has bound its volumes
// to the pods. Every member must have answered, and no volume may have another timeline.
func findRestoredTimeline(c *state.Cluster, evidence []state.FormedEvidence) (timeline.Record, bool) {
	candidate := c.ReportedTimeline(evidence[0].ClusterID)
	isUnanimous := len(state.MembersWithoutReport(c.ExpectedMembers())) == 0 &&
		!slices.ContainsFunc(evidence, func(e state.FormedEvidence) bool { return e.ClusterID != candidate.ID })
	return candidate, isUnanimous && c.IsFormed() && slices.Contains(candidate.Replaced, c.Record.ClusterID)
}

// recordTimeline updates the status, which only caches the volumes' timeline. It returns nil if the status is current.
func recordTimeline(c *state.Cluster, id etcd.ClusterID, evidence []state.FormedEvidence) *decision.Decision {
	var format string
	switch {
	case !c.IsFormed() && c.AwaitsDataChoiceAs(id):
		format = "The cluster was formed before, and spec.bootstrap.restore names other data: %s belongs to cluster %s."
	case !c.IsFormed():
		format = "The cluster was formed before, and its data is used again: %s belongs to cluster %s."
	case id != c.Record.ClusterID && !c.ReportedTimeline(id).RecoveredFrom(c.Record.ClusterID):
		format = "The cluster is on the volumes of a later restore: %s has the timeline and cluster ID %s."
	case id != c.Record.ClusterID:
		format = "The cluster was recovered from a survivor: %s has the new timeline and cluster ID %s."
	case id != c.Record.Timeline.ID && c.ReportedTimeline(id).ID == id:
		format = "Recording the history that %s reports for cluster %s."
	case c.Record.AwaitsDataChoice && !c.MustChooseData():
		format = "spec.bootstrap no longer names other data, so the cluster keeps its own: %s belongs to cluster %s."
	default:
		return nil
	}
	source, _ := list.First(evidence, func(e state.FormedEvidence) bool { return e.ClusterID == id })
	return decision.Act(decision.RecordFormed(c, id), reason.Formed, fmt.Sprintf(format, cmp.Or(source.Source, "a volume"), id))
}

// hasAnyFormedVolume reports whether any agent confirms that its volume belongs to a formed cluster.
func hasAnyFormedVolume(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Members, state.Member.HasFormedVolume)
}

// membersYetToReport returns the members whose PVC is annotated with a cluster ID that their agent has not confirmed
// yet. It omits members whose volume is lost or that cannot start, because they will not report.
func membersYetToReport(c *state.Cluster) []state.Member {
	return list.Filter(c.Members, func(m state.Member) bool {
		marked := m.PVC != nil && m.PVC.ClusterID != 0 && !m.PVC.Deleting
		return marked && m.Agent == nil && m.VolumeLossEvidence == "" && !m.HasLastingProblem()
	})
}

func reportClusterIDConflict(c *state.Cluster, clusterID etcd.ClusterID, evidence, conflicting []state.FormedEvidence) *decision.Decision {
	source, recorded := evidence[0].Source, c.IsFormed()
	if recorded {
		source = "the EtcdCluster's status"
	}
	conflicts := list.Map(conflicting, func(e state.FormedEvidence) string {
		return fmt.Sprintf("%s belongs to cluster %s", e.Source, e.ClusterID)
	})
	d := decision.Blocked(reason.VolumeMismatch,
		fmt.Sprintf("According to %s this is cluster %s, but %s. Quorate changes nothing", source, clusterID, strings.Join(conflicts, " and ")))
	switch {
	case !recorded: // Only the user knows which side is right.
		return d.Advise(annotationAdvice(evidence), advice.ReturnVolume, advice.DiscardVolume)
	case len(conflicting) > 1:
		return d.Note("Probably somebody has changed annotations, and the status is wrong").Advise(advice.RebuildStatus)
	default:
		return d.Advise(advice.ReturnVolume, state.WithVolumesOf(advice.DiscardVolume, *conflicting[0].Member))
	}
}

// annotationAdvice is for a PVC whose annotation contradicts the other evidence. There is none if only volumes disagree.
func annotationAdvice(evidence []state.FormedEvidence) advice.Advice {
	volume, found := list.First(evidence, func(e state.FormedEvidence) bool { return e.Member.HasFormedVolume() })
	if !found {
		return advice.CorrectPVCAnnotation
	}
	for _, e := range evidence {
		if !e.Member.HasFormedVolume() && e.ClusterID != volume.ClusterID {
			return advice.CorrectPVCAnnotation.With("pvc", e.Member.PVC.Name, "clusterID", volume.ClusterID)
		}
	}
	return advice.Advice{}
}
