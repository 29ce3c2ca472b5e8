package action

import "github.com/quorate/quorate/internal/operator/plan/state"

// AskStore creates the Job that answers the question of a cold start, in place of any earlier one.
type AskStore struct{ Question state.StoreQuestion }

func (a AskStore) describe() Description {
	return Description{Name: "AskStore", Target: "about timeline " + a.Question.Timeline.String(), Deferrable: true, Background: true}
}

// DeleteWitnessJob deletes the Job of AskStore.
type DeleteWitnessJob struct{}

func (DeleteWitnessJob) describe() Description {
	return Description{Name: "DeleteWitnessJob", Deferrable: true, Background: true}
}
