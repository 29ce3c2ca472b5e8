package kubevalue

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

func readJSON(stored []byte, sight Sight) Value {
	v := Value{Format: JSON}
	err := v.show(stored, sight)
	if err == nil {
		err = staysAsItIs(stored)
	}
	if err != nil {
		v.ReadOnly = sentence(err)
	}
	return v
}

func readCBOR(stored []byte, sight Sight) Value {
	var object any
	if err := direct.Unmarshal(stored, &object); err != nil {
		return Value{Format: Binary, ReadOnly: fmt.Sprintf("It has a CBOR prefix, but is damaged: %v.", err)}
	}
	v := Value{Format: CBOR, ReadOnly: "It is stored as CBOR, which is read-only here."}
	plain, err := json.Marshal(object)
	if err == nil {
		err = v.show(plain, sight)
	}
	if err != nil {
		v.ReadOnly = sentence(err)
	}
	return v
}

// staysAsItIs proves that JSON survives an edit that changes nothing: not all numbers do.
func staysAsItIs(stored []byte) error {
	var shown Value
	if err := shown.show(stored, Revealed); err != nil {
		return err
	}
	if err := checkYAML(shown.YAML); err != nil {
		return err
	}
	again, err := editJSON(stored, shown.YAML)
	if err != nil {
		return err
	}
	before, err := numbered(stored)
	if err != nil {
		return err
	}
	after, err := numbered(again)
	if err != nil {
		return err
	}
	if !reflect.DeepEqual(normal(before), normal(after)) {
		return errors.New("converting it to YAML and back would change it: a number in it is too long")
	}
	if tokens(again) != tokens(stored) {
		return errors.New("it has a duplicate field, and an edit would lose one of the two")
	}
	if replaced(again) > replaced(stored) {
		return errors.New("it contains bytes that are not valid UTF-8, and an edit would lose them")
	}
	return nil
}

// tokens counts what JSON consists of: decoding keeps only the last of two fields with the same name.
func tokens(plain []byte) (n int) {
	from := json.NewDecoder(bytes.NewReader(plain))
	for {
		if _, err := from.Token(); err != nil {
			return n
		}
		n++
	}
}

// replaced counts the character that decoding puts in place of what is no text, also where somebody has written it.
func replaced(plain []byte) int {
	return bytes.Count(plain, []byte("\ufffd")) + bytes.Count(bytes.ToLower(plain), []byte(`\ufffd`))
}

// numbered decodes JSON with all digits of its numbers.
func numbered(plain []byte) (any, error) {
	var out any
	from := json.NewDecoder(bytes.NewReader(plain))
	from.UseNumber()
	return out, from.Decode(&out)
}

// exact is up to where each whole number is a float64.
const exact = 1 << 53

// normal writes the same number in the same way: 1.0 is 1, and 1e3 is 1000.
func normal(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for k := range v {
			v[k] = normal(v[k])
		}
	case []any:
		for i := range v {
			v[i] = normal(v[i])
		}
	case json.Number:
		if f, err := strconv.ParseFloat(v.String(), 64); err == nil && f < exact && f > -exact {
			return f
		}
	}
	return v
}
