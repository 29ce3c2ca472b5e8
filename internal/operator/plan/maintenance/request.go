package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// requestPatienceMinutes is how long a request may wait for the operator, and a defragmentation for its next member.
// After that, its author no longer expects a disruption. It also bounds the difference between their clocks.
const requestPatienceMinutes = 10

// statusAdvice is the next step after a request has failed because of the state of the cluster.
const statusAdvice = "See `kubectl quorate status`, and repeat the request when the cluster is Ready."

// recordRestartRequests persists the requests to restart all members, so that a restart outlives the field or the
// annotation that requested it. The rollout does the rest.
func recordRestartRequests(p *planner) *Decision {
	switch requests := p.RestartRequests; {
	case !requests.Unrecorded:
		return nil
	case requests.NewSource == "":
		return act(action.RecordRestart{Version: p.ChosenPatch()}, reason.RollingOut, "Recording an earlier restart request. It causes no new restart.")
	default:
		return act(action.RecordRestart{Version: p.ChosenPatch()}, reason.RollingOut,
			fmt.Sprintf("A restart of all members was requested with %s.", requests.NewSource))
	}
}

// trackRequest accepts or refuses a request, and records its progress and its end. It only writes the status and
// never waits, so it can answer in every state of the cluster without delaying a repair. Later rules do the work.
func trackRequest(p *planner) *Decision {
	record := p.Record.Request
	switch isRecorded := record.Value == p.Request.Value; {
	case !isRecorded && p.Request.Value != "":
		return p.admitRequest()
	case record.Phase != state.RequestRunning:
		return nil
	case !isRecorded:
		return failRequest(record, "The request was canceled: the annotation etcd.quorate.dev/request was removed.")
	case p.Request.Operation == state.OperationMoveLeader:
		return p.trackLeaderMove(record)
	default:
		return p.trackDefragmentation(record)
	}
}

func (p *planner) admitRequest() *Decision {
	request, record := p.Request, state.RequestRecord{Value: p.Request.Value}
	switch {
	case request.Operation == "":
		return failRequest(record, "The annotation etcd.quorate.dev/request is invalid. "+
			"Set it to Defragment[/MEMBER]@TIME or MoveLeader[/MEMBER]@TIME, with the current time in RFC 3339 format.")
	case max(request.AgeSeconds, -request.AgeSeconds) > requestPatienceMinutes*60:
		return failRequest(record, fmt.Sprintf("The time of the request differs from the operator's clock by more than %d minutes. "+
			"Check your clock, and repeat the request.", requestPatienceMinutes))
	case p.describeInactivity() != "":
		return failRequest(record, p.describeInactivity())
	case !p.HasQuorum():
		return failRequest(record, "No quorum answers. "+statusAdvice)
	}
	if _, ok := p.findVoter(request.Member); !ok && request.Member != "" {
		return failRequest(record, p.describeNonVoter(request.Member))
	}
	if request.Operation == state.OperationMoveLeader {
		return p.admitLeaderMove(record)
	}
	return p.admitDefragmentation(record)
}

// describeInactivity explains why the cluster takes no request at all, or returns "".
func (p *planner) describeInactivity() string {
	switch {
	case p.Paused:
		return "spec.paused is true. Set it to false, and repeat the request."
	case p.Hibernated:
		return "spec.hibernated is true. Set it to false, and repeat the request."
	case p.Record.Restore.InProgress():
		return "A restore is in progress. " + statusAdvice
	default:
		return ""
	}
}

func (p *planner) findVoter(name etcd.MemberName) (state.ListedMember, bool) {
	return list.First(p.Voters(), hasName(name))
}

func hasName(name etcd.MemberName) func(state.ListedMember) bool {
	return func(l state.ListedMember) bool { return l.Replica != nil && l.Replica.Name == name }
}

func (p *planner) describeNonVoter(name etcd.MemberName) string {
	if _, ok := list.First(p.Learners(), hasName(name)); ok {
		return fmt.Sprintf("%s is a learner. Repeat the request when it is a voter.", name)
	}
	return fmt.Sprintf("The cluster has no member %s. Choose one of %s.", name, list.Join(list.Map(p.Voters(), state.ListedMember.String)))
}

func recordRequest(record state.RequestRecord, phase state.RequestPhase, message string) *Decision {
	record.Phase, record.IdleSeconds = phase, 0
	return act(action.RecordRequest{Record: record, Message: message}, reason.MaintenanceRequested, message)
}

func failRequest(record state.RequestRecord, message string) *Decision {
	d := recordRequest(record, state.RequestFailed, message)
	d.Message = fmt.Sprintf("Request %q failed. %s", record.Value, message)
	return d
}
