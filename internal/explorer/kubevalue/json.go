package kubevalue

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

var errLongNumber = errors.New("converting it to YAML and back would change it: a number in it is too long")

func readJSON(stored []byte, visibility SecretVisibility) Value {
	v := Value{Format: JSON}
	err := v.render(stored, visibility)
	if err == nil {
		err = checkJSONRoundTrip(stored)
	}
	if errors.Is(err, errLongNumber) {
		v.Incomplete = "The YAML rounds a long number. Look at the bytes for all its digits."
	}
	if err != nil {
		v.ReadOnly = toSentence(err)
	}
	return v
}

func readCBOR(stored []byte, visibility SecretVisibility) Value {
	var object any
	if err := direct.Unmarshal(stored, &object); err != nil {
		return Value{Format: Binary, ReadOnly: fmt.Sprintf("It has a CBOR prefix, but is damaged: %v.", err)}
	}
	v := Value{Format: CBOR, ReadOnly: "It is stored as CBOR, which is read-only here."}
	jsonBytes, err := json.Marshal(object)
	if err == nil {
		err = v.render(jsonBytes, visibility)
	}
	if err != nil {
		v.ReadOnly = toSentence(err)
	}
	return v
}

// checkJSONRoundTrip verifies that stored survives an edit that changes nothing. Long numbers, duplicate fields and
// invalid UTF-8 do not.
func checkJSONRoundTrip(stored []byte) error {
	var rendered Value
	if err := rendered.render(stored, Revealed); err != nil {
		return err
	}
	if err := checkYAML(rendered.YAML); err != nil {
		return err
	}
	reencoded, err := editJSON(stored, rendered.YAML)
	if err != nil {
		return err
	}
	before, err := decodeWithExactNumbers(stored)
	if err != nil {
		return err
	}
	after, err := decodeWithExactNumbers(reencoded)
	if err != nil {
		return err
	}
	if !reflect.DeepEqual(normalizeNumbers(before), normalizeNumbers(after)) {
		return errLongNumber
	}
	if countTokens(reencoded) != countTokens(stored) {
		return errors.New("it has a duplicate field, and an edit would lose one of the two")
	}
	if !utf8.Valid(stored) || countReplacementChars(reencoded) > countReplacementChars(stored) {
		return errors.New("it contains bytes that are not valid UTF-8, and an edit would lose them")
	}
	return nil
}

// countTokens counts JSON tokens. The count exposes duplicate fields, of which decoding keeps only the last.
func countTokens(jsonBytes []byte) (n int) {
	decoder := json.NewDecoder(bytes.NewReader(jsonBytes))
	for {
		if _, err := decoder.Token(); err != nil {
			return n
		}
		n++
	}
}

// hasDuplicateFields reports whether decoding has dropped a field of jsonBytes. It is much faster than countTokens.
func hasDuplicateFields(jsonBytes []byte, decoded any) bool {
	return countJSONElements(jsonBytes) != countDecodedElements(decoded)
}

// countDecodedElements counts like countJSONElements, for which an empty object or list has one element.
func countDecodedElements(value any) (n int) {
	switch value := value.(type) {
	case map[string]any:
		n = max(1, len(value))
		for _, child := range value {
			n += countDecodedElements(child)
		}
	case []any:
		n = max(1, len(value))
		for _, child := range value {
			n += countDecodedElements(child)
		}
	}
	return n
}

// isMaskable reports whether masking the decoded JSON finds all its Secrets. A duplicate field can replace a Secret's kind.
func isMaskable(jsonBytes []byte) bool {
	var decoded any
	return json.Unmarshal(jsonBytes, &decoded) == nil && !hasDuplicateFields(jsonBytes, decoded)
}

// countReplacementChars counts U+FFFD, literal or escaped. Decoding substitutes this character for invalid UTF-8.
func countReplacementChars(jsonBytes []byte) int {
	return bytes.Count(jsonBytes, []byte("\ufffd")) + bytes.Count(bytes.ToLower(jsonBytes), []byte(`\ufffd`))
}

// decodeWithExactNumbers decodes JSON and keeps all digits of its numbers.
func decodeWithExactNumbers(jsonBytes []byte) (any, error) {
	var out any
	decoder := json.NewDecoder(bytes.NewReader(jsonBytes))
	decoder.UseNumber()
	return out, decoder.Decode(&out)
}

// maxExactInteger is the limit up to which a float64 represents every integer exactly.
const maxExactInteger = 1 << 53

// normalizeNumbers gives equal numbers the same representation: 1.0 becomes 1, and 1e3 becomes 1000.
func normalizeNumbers(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for k := range v {
			v[k] = normalizeNumbers(v[k])
		}
	case []any:
		for i := range v {
			v[i] = normalizeNumbers(v[i])
		}
	case json.Number:
		if f, err := strconv.ParseFloat(v.String(), 64); err == nil && f < maxExactInteger && f > -maxExactInteger {
			return f
		}
	}
	return v
}
