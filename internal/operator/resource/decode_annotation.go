package resource

import (
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// hugeExponentPattern matches quantities that take minutes and gigabytes of memory to parse. Quorate never writes a
// quantity with an exponent.
var hugeExponentPattern = regexp.MustCompile(`^[+-]?[0-9.]+[eE][+-]?[0-9]{3,}$`)

// decodeAnnotation decodes a JSON annotation that Quorate wrote. The text is untrusted, because any user who can edit
// the object can change it.
func decodeAnnotation(text string, into any) error {
	var untyped any
	if err := json.Unmarshal([]byte(text), &untyped); err != nil {
		return err
	}
	if hasHugeQuantity(untyped) {
		return errors.New("it has a quantity that nobody means")
	}
	normalized, err := json.Marshal(untyped) // Encoding again drops duplicate keys, which the check above has not seen.
	if err != nil {
		return err
	}
	return json.Unmarshal(normalized, into)
}

func hasHugeQuantity(value any) bool {
	switch value := value.(type) {
	case string:
		return hugeExponentPattern.MatchString(strings.TrimSpace(value)) // Quantity.UnmarshalJSON trims spaces too.
	case []any:
		return slices.ContainsFunc(value, hasHugeQuantity)
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Values(value)), hasHugeQuantity)
	}
	return false
}
