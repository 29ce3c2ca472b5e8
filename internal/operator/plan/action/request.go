package action

import "github.com/quorate/quorate/internal/operator/plan/state"

// RecordRestart writes the observed restart requests to status.record.restart. A stale StatefulSet would show a former
// request as a new one, so the action needs a live observation.
type RecordRestart struct {
	// Version is as in RecordVersion. It is part of the same write, because only an unrecorded request raises the patch.
	Version string
}

func (RecordRestart) describe() Description { return Description{Name: "RecordRestart"} }

// RecordRequest writes the progress or the result of a request to status.request. It runs in any state, and must not
// replace that state in the conditions.
type RecordRequest struct {
	Record  state.RequestRecord
	Message string
}

func (a RecordRequest) describe() Description {
	return Description{Name: "RecordRequest", Target: string(a.Record.Phase), AllowCached: true, Deferrable: true, Background: true}
}
