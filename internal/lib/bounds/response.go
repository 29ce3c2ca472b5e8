package bounds

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
)

// Decode decodes a JSON response into the pointer out and applies Sanitize to it. It returns an error if the response
// exceeds MaxResponseBytes, MaxValues or MaxItems.
func Decode(r io.Reader, out any) error {
	body, err := io.ReadAll(io.LimitReader(r, MaxResponseBytes+1))
	switch {
	case err != nil:
		return fmt.Errorf("read it: %w", err)
	case len(body) > MaxResponseBytes:
		return fmt.Errorf("it is longer than %d bytes", MaxResponseBytes)
	}
	if err := CheckValueCount(bytes.Count(body, []byte{','})); err != nil {
		return err
	}
	if err := json.Unmarshal(body, out); err != nil {
		return fmt.Errorf("decode it: %w", err)
	}
	return Sanitize(out)
}

// CheckValueCount returns an error if n, the number of values in a response, exceeds MaxValues.
func CheckValueCount(n int) error {
	if n > MaxValues {
		return fmt.Errorf("it has more than %d parts", MaxValues)
	}
	return nil
}

// Sanitize applies SanitizeText in place to the strings in a decoded response, so that they are safe to store and
// display. It returns an error for a slice longer than MaxItems, because truncating a list would change its meaning.
func Sanitize(decoded any) error { return sanitizeValue(reflect.ValueOf(decoded)) }

func sanitizeValue(v reflect.Value) error {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			return sanitizeValue(v.Elem())
		}
	case reflect.String:
		v.SetString(SanitizeText(v.String()))
	case reflect.Struct:
		for i := range v.NumField() {
			if err := sanitizeValue(v.Field(i)); err != nil {
				return err
			}
		}
	case reflect.Slice:
		if v.Len() > MaxItems {
			return fmt.Errorf("it has a list of %d items", v.Len())
		}
		for i := range v.Len() {
			if err := sanitizeValue(v.Index(i)); err != nil {
				return err
			}
		}
	}
	return nil
}
