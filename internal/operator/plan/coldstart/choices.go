package coldstart

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// choice is one way to end a finding.
type choice struct {
	advice.Advice
	// lostWrites counts the revisions that it gives up.
	lostWrites int64
}

// unknownLoss puts a choice last whose loss has no known limit.
const unknownLoss = math.MaxInt64

// listChoices returns the ways to end a finding. The one that loses the fewest writes comes first.
func listChoices(c *state.Cluster, finding *memberapi.Finding) []advice.Advice {
	var choices []choice
	switch finding.Kind {
	case memberapi.FindingCopied:
		return []advice.Advice{advice.AcceptVolumes}
	case memberapi.FindingRetained:
		return listDataChoices(c)
	case memberapi.FindingBehind:
		choices = listChoicesWhenBehind(c, finding)
	default:
		choices = listChoicesWhenSuperseded(c, finding)
	}

	slices.SortStableFunc(choices, func(a, b choice) int { return cmp.Compare(a.lostWrites, b.lostWrites) })
	return list.Map(choices, func(ch choice) advice.Advice { return ch.Advice })
}

func listChoicesWhenBehind(c *state.Cluster, finding *memberapi.Finding) []choice {
	if len(findHolders(c, finding)) > 0 {
		hasComeBack := finding.Witness != memberapi.WitnessMember // More volumes may follow, and then the cluster keeps its ID.
		return []choice{{Advice: advice.ReturnVolume.If(hasComeBack)}, {Advice: advice.KeepMostCompleteLog}}
	}

	own := int64(0) // The writes since the start on the older data.
	if finding.HasServed() {
		own = max(0, c.HighestRevision()-finding.Revision)
	}
	accept := choice{advice.AcceptVolumes, finding.NewestRevision - finding.Revision}
	restore := choice{advice.RestoreNewest.If(c.HasStore), own}

	switch answer := c.StoreCheck.Answer; {
	case finding.Witness == memberapi.WitnessStore && !finding.HasServed():
		return []choice{{Advice: advice.RestoreMissingWrites.If(c.HasStore)}, accept}
	case finding.Witness == memberapi.WitnessStore:
		return []choice{restore, accept}
	case answer == nil:
	case answer.Revision > finding.Revision:
		restore.lostWrites += max(0, finding.NewestRevision-answer.Revision)
	default:
		restore = choice{}
	}
	return []choice{{advice.ReturnVolume, own}, restore, accept}
}

// findHolders returns the members that have the writes which a finding misses.
func findHolders(c *state.Cluster, finding *memberapi.Finding) []state.Member {
	if finding.Kind != memberapi.FindingBehind || finding.HasServed() {
		return nil
	}
	return list.Filter(c.Members, func(m state.Member) bool { return c.HasClusterData(m) && m.Revision() >= finding.NewestRevision })
}

func listChoicesWhenSuperseded(c *state.Cluster, finding *memberapi.Finding) []choice {
	restore := advice.RestoreNewest.If(c.HasStore)
	if finding.Witness != memberapi.WitnessStore { // The cluster itself has served on the later volumes.
		return []choice{{Advice: advice.ReturnVolume}, {Advice: restore}, {advice.AcceptVolumes, unknownLoss}}
	}

	successor := finding.Successor
	switch isMoved := successor.Cluster != c.StoreDir; {
	case c.Fence() != 0: // The source of a move refuses every restore.
		restore = advice.UseNewCluster
	case isMoved:
		restore = advice.RestoreSuccessor.With("successor", successor.Cluster).If(c.HasStore)
	}

	// A store has only the successor's writes up to its last backup or segment. If this cluster has had no write since that
	// began, the clients have moved over, and may have written any amount.
	lostByExclusion := int64(unknownLoss)
	if c.WasWrittenAfter(successor.BeganUnix) {
		lostByExclusion = countSuccessorWrites(finding)
	}
	lostByRestore := max(0, max(finding.Revision, c.HighestRevision())-successor.ForkRevision)
	return []choice{{restore, lostByRestore}, {adviseExclusion(c, successor.Timeline), lostByExclusion}}
}

// countSuccessorWrites returns how many revisions the store has of the successor, or zero if that is unknown.
func countSuccessorWrites(finding *memberapi.Finding) int64 {
	return max(0, finding.NewestRevision-finding.Successor.ForkRevision)
}

func adviseExclusion(c *state.Cluster, timeline etcd.ClusterID) advice.Advice {
	excluded := list.Map(append(slices.Clone(c.ExcludedTimelines), timeline), etcd.ClusterID.String)
	if c.ExcludesByAnnotation {
		return advice.ExcludeSuccessorByAnnotation.With("timelines", strings.Join(excluded, ", "))
	}
	return advice.ExcludeSuccessor.With("exclude", list.Join(excluded))
}
