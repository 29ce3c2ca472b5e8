package sim

import (
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// requestKeywords returns the keywords of a "request" line.
func (s *Story) requestKeywords() keywords {
	request := &s.desired.Request
	newRequest := func(operation state.Operation) func() {
		return func() {
			s.requestCount++
			*request = state.Request{Value: fmt.Sprintf("%s@t%d", operation, s.requestCount), Operation: operation}
		}
	}
	return keywords{
		"defragment": newRequest(state.OperationDefragment), "moveLeader": newRequest(state.OperationMoveLeader), "invalid": newRequest(""),
		"member": &request.Member, "age": &request.AgeSeconds, "idle": &s.overlay.Record.Request.IdleSeconds,
		"removed": func() { *request = state.Request{} },
		"restart": func(source string) {
			s.changeSpec(string(state.FieldRestart))
			s.overlay.Template.Changes = state.Changes{{Field: state.FieldRestart}}
			s.overlay.RestartRequests = state.RestartRequests{Unrecorded: true, NewSource: source}
		},
	}
}

func (s *Story) applyToRequests(a action.Action) {
	switch a := a.(type) {
	case action.RecordRestart:
		s.overlay.RestartRequests = state.RestartRequests{}
	case action.RecordRequest:
		s.overlay.Record.Request = a.Record
	}
}
