package maintenance

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// DefragmentOnRequest defragments the members that TrackRequest has recorded, regardless of thresholds and schedule.
func DefragmentOnRequest(c *state.Cluster) *decision.Decision {
	voter, ok := NextToDefragmentOnRequest(c)
	if !ok {
		return nil
	}
	return defragmentVoter(c, voter, "as requested", reason.Defragmenting)
}

// NextToDefragmentOnRequest returns the voter that a running defragmentation request handles next, and false if there is none.
func NextToDefragmentOnRequest(c *state.Cluster) (state.ListedMember, bool) {
	if !c.IsRequestRunning(state.OperationDefragment) {
		return state.ListedMember{}, false
	}
	return rollout.NextToDisrupt(c, func(l state.ListedMember) bool {
		return !l.IsRunning() || !slices.ContainsFunc(c.Record.Request.Defragmentations, func(d state.RequestedDefragmentation) bool {
			return d.Member == l.Replica.Name && d.IsPending()
		})
	})
}

func admitDefragmentation(c *state.Cluster, record state.RequestRecord) *decision.Decision {
	if obstacle := describeDefragmentationObstacle(c); obstacle != "" {
		return failRequest(record, obstacle)
	}
	var names []string
	for _, voter := range c.Voters() {
		switch {
		case isDefragmenting(voter):
			return failRequest(record, fmt.Sprintf("%s is being defragmented already. Repeat the request when that is done.", voter))
		case !voter.IsRunning() || !voter.Replica.IsHealthy():
			return failRequest(record, describeMissingVoter(voter))
		case c.Request.Member == "" || c.Request.Member == voter.Replica.Name:
			names = append(names, voter.String())
			record.Defragmentations = append(record.Defragmentations, state.RequestedDefragmentation{
				Member: voter.Replica.Name, Number: lastDefragmentation(voter).Number + 1, SizeBeforeBytes: voter.Replica.Agent.Etcd.DBSize,
			})
		}
	}
	return recordRequest(record, state.RequestRunning, fmt.Sprintf("Defragmenting %s.", list.Join(names)))
}

// trackDefragmentation records the result of a member, or ends a request that cannot continue. Otherwise it returns nil.
func trackDefragmentation(c *state.Cluster, record state.RequestRecord) *decision.Decision {
	for i, requested := range record.Defragmentations {
		switch voter, isVoter := c.FindVoter(requested.Member); {
		case !requested.IsPending():
		case !isVoter && c.HasQuorum():
			return failRequest(record, fmt.Sprintf("%s was removed. %s", requested.Member, statusAdvice))
		case !voter.IsRunning():
		case lastDefragmentation(voter).Number >= requested.Number:
			return recordDefragmentation(c, record, i, voter)
		case lastDefragmentation(voter).Number < requested.Number-1:
			return failRequest(record, fmt.Sprintf("%s has restarted. %s", voter, statusAdvice))
		}
	}
	if obstacle := cmp.Or(describeInactivity(c), describeDefragmentationObstacle(c)); obstacle != "" {
		return failRequest(record, obstacle)
	}
	if record.IdleSeconds > requestPatienceMinutes*60 && !slices.ContainsFunc(c.Voters(), isDefragmenting) {
		return failRequest(record, describeIdleRequest())
	}
	return nil
}

// recordDefragmentation records the result of the voter at index i, and decides whether the next member follows.
func recordDefragmentation(c *state.Cluster, record state.RequestRecord, i int, voter state.ListedMember) *decision.Decision {
	result := lastDefragmentation(voter)
	if result.Error != "" {
		return failRequest(record, fmt.Sprintf("%s could not be defragmented: %s. Fix the cause, and repeat the request.", voter, result.Error))
	}
	record.Defragmentations = slices.Clone(record.Defragmentations)
	record.Defragmentations[i].SizeAfterBytes = max(1, result.Bytes) // Zero would mean pending.
	message := fmt.Sprintf("%s is defragmented.", voter)
	switch {
	case !slices.ContainsFunc(record.Defragmentations, state.RequestedDefragmentation.IsPending):
		return recordRequest(record, state.RequestCompleted, message)
	case result.Seconds > c.Defragmentation.AllowedPauseSeconds(result.Bytes):
		return failRequest(record, fmt.Sprintf("Defragmenting %s took %.0f s, longer than spec.maintenance.defragmentation.maxPause (%.0f s). "+
			"Raise maxPause, and repeat the request.", voter, result.Seconds, c.Defragmentation.AllowedPauseSeconds(result.Bytes)))
	case record.IdleSeconds-result.Seconds > requestPatienceMinutes*60: // The operator was down.
		return failRequest(record, describeIdleRequest())
	default:
		return recordRequest(record, state.RequestRunning, message)
	}
}

// describeDefragmentationObstacle names a state in which an earlier rule holds the cluster, or returns "". An agent
// that merely does not answer is no obstacle, because one timeout must not end a request.
func describeDefragmentationObstacle(c *state.Cluster) string {
	_, mustRestart := rollout.NextOutdatedVoter(c)
	stopped, hasStopped := list.First(c.Voters(), func(l state.ListedMember) bool {
		return l.Replica == nil || l.Replica.Pod != state.PodRunning || l.Replica.IsCrashLooping() || l.Replica.Agent != nil && !l.IsRunning()
	})
	switch {
	case len(c.NoSpaceAlarms()) > 0:
		return "A database has reached its quota, so Quorate defragments without a request wherever that helps. " + statusAdvice
	case mustRestart || c.Template.Changes.Any():
		return "A rollout is not complete. " + statusAdvice
	case c.KeysDiffer():
		return "The data of the members differs. " + statusAdvice
	case hasStopped:
		return describeMissingVoter(stopped)
	default:
		return ""
	}
}

func describeMissingVoter(voter state.ListedMember) string {
	return fmt.Sprintf("%s is not healthy, and defragmentation needs all voters. %s", voter, statusAdvice)
}

func describeIdleRequest() string {
	return fmt.Sprintf("The request has made no progress for %d minutes. %s", requestPatienceMinutes, statusAdvice)
}

func isDefragmenting(voter state.ListedMember) bool {
	return voter.IsRunning() && voter.Replica.Agent.Etcd.Defragmenting
}

// lastDefragmentation returns the last result of a running voter, or the zero value.
func lastDefragmentation(voter state.ListedMember) memberapi.Defragmentation {
	return *cmp.Or(voter.Replica.Agent.Etcd.Defragmented, &memberapi.Defragmentation{})
}
