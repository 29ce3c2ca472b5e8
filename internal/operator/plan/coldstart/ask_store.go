package coldstart

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AskStore runs the Job that answers Cluster.StoreQuestion, and deletes it when there is no question. It never waits: the rules
// that need the answer decide how long to do that.
func AskStore(c *state.Cluster) *decision.Decision {
	question, check := c.StoreQuestion(), c.StoreCheck
	switch {
	case question == nil && check.HasJob:
		return decision.Act(action.DeleteWitnessJob{}, reason.AskingStore, "The store's answer is no longer needed. Deleting the Job that has asked it.")
	case question == nil || !check.IsDue:
		return nil
	case check.Problem != nil:
		return decision.Act(action.AskStore{Question: *question}, reason.AskingStore, check.Problem.Message+". Asking again.")
	}
	return decision.Act(action.AskStore{Question: *question}, reason.AskingStore,
		fmt.Sprintf("Asking the store whether it has newer data than the members have of timeline %s.", question.Timeline))
}
