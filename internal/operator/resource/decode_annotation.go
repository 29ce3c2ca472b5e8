package resource

import (
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// hugeExponent is a quantity that takes minutes and gigabytes to decode. None that Quorate writes has an
// exponent.
var hugeExponent = regexp.MustCompile(`^[+-]?[0-9.]+[eE][+-]?[0-9]{3,}$`)

// decodeNote reads what Quorate has written into an annotation. Whoever may change the object may have put
// anything there.
func decodeNote(text string, into any) error {
	var loose any
	if err := json.Unmarshal([]byte(text), &loose); err != nil {
		return err
	}
	if isHuge(loose) {
		return errors.New("it has a quantity that nobody means")
	}
	once, err := json.Marshal(loose) // of keys that stand there twice one is left
	if err != nil {
		return err
	}
	return json.Unmarshal(once, into)
}

func isHuge(value any) bool {
	switch value := value.(type) {
	case string:
		return hugeExponent.MatchString(strings.TrimSpace(value)) // as a quantity trims it
	case []any:
		return slices.ContainsFunc(value, isHuge)
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Values(value)), isHuge)
	}
	return false
}
