package bounds

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
)

// Decode reads an answer in JSON, within all bounds.
func Decode(from io.Reader, into any) error {
	body, err := io.ReadAll(io.LimitReader(from, MaxAnswer+1))
	switch {
	case err != nil:
		return fmt.Errorf("read it: %w", err)
	case len(body) > MaxAnswer:
		return fmt.Errorf("it is longer than %d bytes", MaxAnswer)
	}
	if err := Parts(bytes.Count(body, []byte{','})); err != nil {
		return err
	}
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("decode it: %w", err)
	}
	return Answer(into)
}

// Parts refuses an answer that has too many values to be decoded.
func Parts(n int) error {
	if n > MaxParts {
		return fmt.Errorf("it has more than %d parts", MaxParts)
	}
	return nil
}

// Answer makes what was decoded fit to be kept and shown: each text in it becomes
// Text. A list that is too long is an error: without its end it would say something
// else.
func Answer(decoded any) error { return bound(reflect.ValueOf(decoded)) }

func bound(v reflect.Value) error {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			return bound(v.Elem())
		}
	case reflect.String:
		v.SetString(Text(v.String()))
	case reflect.Struct:
		for i := range v.NumField() {
			if err := bound(v.Field(i)); err != nil {
				return err
			}
		}
	case reflect.Slice:
		if v.Len() > MaxItems {
			return fmt.Errorf("it has a list of %d items", v.Len())
		}
		for i := range v.Len() {
			if err := bound(v.Index(i)); err != nil {
				return err
			}
		}
	}
	return nil
}
