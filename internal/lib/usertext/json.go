package usertext

import (
	"encoding/json"
	"errors"
	"fmt"
)

// ExplainJSONError replaces the error for a manifest's field of the wrong type, which would name Go types. It returns other errors unchanged.
func ExplainJSONError(err error) error {
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("the field %s takes no %s. Check its quotes and indentation", wrong.Field, wrong.Value)
	}
	return err
}
