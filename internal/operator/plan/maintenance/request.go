package maintenance

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// requestPatienceMinutes is how long a request may wait for the operator, and a defragmentation for its next member.
// After that, its author no longer expects a disruption. It also bounds the difference between their clocks.
const requestPatienceMinutes = 10

// statusAdvice is the next step after a request has failed because of the state of the cluster. The answer to a request is that
// of a command, like a usage error, and so does not come from the catalog of advice.
const statusAdvice = "Repeat the request when the cluster is Ready."

// RecordRestartRequests persists the requests to restart all members, so that a restart outlives the field or the
// annotation that requested it. The rollout does the rest.
func RecordRestartRequests(c *state.Cluster) *decision.Decision {
	switch requests := c.RestartRequests; {
	case !requests.Unrecorded:
		return nil
	case requests.NewSource == "":
		return decision.Act(action.RecordRestart{Version: c.ChosenPatch()}, reason.RollingOut, "Recording an earlier restart request. It causes no new restart.")
	default:
		return decision.Act(action.RecordRestart{Version: c.ChosenPatch()}, reason.RollingOut,
			fmt.Sprintf("A restart of all members was requested with %s.", requests.NewSource))
	}
}

// TrackRequest accepts or refuses a request, and records its progress and its end. It only writes the status and
// never waits, so it can answer in every state of the cluster without delaying a repair. Later rules do the work.
func TrackRequest(c *state.Cluster) *decision.Decision {
	record := c.Record.Request
	switch isRecorded := record.Value == c.Request.Value; {
	case !isRecorded && c.Request.Value != "":
		return admitRequest(c)
	case record.Phase != state.RequestRunning:
		return nil
	case !isRecorded:
		return failRequest(record, "The request was canceled: the annotation etcd.quorate.dev/request was removed.")
	case c.Request.Operation == state.OperationMoveLeader:
		return trackLeaderMove(c, record)
	default:
		return trackDefragmentation(c, record)
	}
}

func admitRequest(c *state.Cluster) *decision.Decision {
	request, record := c.Request, state.RequestRecord{Value: c.Request.Value}
	switch {
	case request.Operation == "":
		return failRequest(record, "The annotation etcd.quorate.dev/request is invalid. "+
			"Set it to Defragment[/MEMBER]@TIME or MoveLeader[/MEMBER]@TIME, with the current time in RFC 3339 format.")
	case max(request.AgeSeconds, -request.AgeSeconds) > requestPatienceMinutes*60:
		return failRequest(record, fmt.Sprintf("The time of the request differs from the operator's clock by more than %d minutes. "+
			"Check your clock, and repeat the request.", requestPatienceMinutes))
	case describeInactivity(c) != "":
		return failRequest(record, describeInactivity(c))
	case !c.HasQuorum():
		return failRequest(record, "No quorum answers. "+statusAdvice)
	}
	if _, ok := c.FindVoter(request.Member); !ok && request.Member != "" {
		return failRequest(record, describeNonVoter(c, request.Member))
	}
	if request.Operation == state.OperationMoveLeader {
		return admitLeaderMove(c, record)
	}
	return admitDefragmentation(c, record)
}

// describeInactivity explains why the cluster takes no request at all, or returns "".
func describeInactivity(c *state.Cluster) string {
	switch {
	case c.Paused:
		return "spec.paused is true. Set it to false, and repeat the request."
	case c.Hibernated:
		return "spec.hibernated is true. Set it to false, and repeat the request."
	case c.Record.Restore.InProgress():
		return "A restore is in progress. " + statusAdvice
	default:
		return ""
	}
}

func describeNonVoter(c *state.Cluster, name etcd.MemberName) string {
	if _, ok := list.First(c.Learners(), state.HasName(name)); ok {
		return fmt.Sprintf("%s is a learner. Repeat the request when it is a voter.", name)
	}
	return fmt.Sprintf("The cluster has no member %s. Choose one of %s.", name, list.Join(list.Map(c.Voters(), state.ListedMember.String)))
}

func recordRequest(record state.RequestRecord, phase state.RequestPhase, message string) *decision.Decision {
	record.Phase, record.IdleSeconds = phase, 0
	return decision.Act(action.RecordRequest{Record: record, Message: message}, reason.MaintenanceRequested, message)
}

func failRequest(record state.RequestRecord, message string) *decision.Decision {
	d := recordRequest(record, state.RequestFailed, message)
	d.Message = d.Message.Warn(fmt.Sprintf("Request %q failed", record.Value))
	return d
}
