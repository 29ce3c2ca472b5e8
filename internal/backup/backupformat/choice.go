package backupformat

import (
	"cmp"
	"errors"
)

// Choice has the values for the advice of a selection that has stopped.
type Choice struct {
	// Exclude has the further entries of Selection.Exclude that keep the most data.
	Exclude []string `json:"exclude,omitempty"`
	// MovedTo is NAMESPACE/NAME of the cluster to which the selected one has moved.
	MovedTo string `json:"movedTo,omitempty"`
}

type choiceError struct {
	error
	choice Choice
}

// Unwrap returns the underlying error.
func (e *choiceError) Unwrap() error { return e.error }

// WithChoice adds values to an error. It keeps those that the error has already, and the choice lacks.
func WithChoice(err error, c Choice) error {
	if earlier := ChoiceOf(err); earlier != nil {
		if c.MovedTo = cmp.Or(c.MovedTo, earlier.MovedTo); c.Exclude == nil {
			c.Exclude = earlier.Exclude
		}
	}
	return &choiceError{err, c}
}

// ChoiceOf returns the values that WithChoice has added to err, or nil.
func ChoiceOf(err error) *Choice {
	if e, ok := errors.AsType[*choiceError](err); ok {
		return &e.choice
	}
	return nil
}
