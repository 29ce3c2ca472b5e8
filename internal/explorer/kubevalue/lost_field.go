package kubevalue

import (
	"bytes"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

// findLostField returns the path of the first field that differs between the stored message and its re-encoded form,
// or "" if none does. The re-encoded message may have additional zero fields, because the Go encoder also writes
// fields that an older Kubernetes did not have.
func findLostField(stored, reencoded []byte) string { return findLostFieldAt("", stored, reencoded, 0) }

func findLostFieldAt(path string, stored, reencoded []byte, depth int) string {
	if bytes.Equal(stored, reencoded) {
		return ""
	}
	before, beforeOK := parseFields(stored)
	after, afterOK := parseFields(reencoded)
	if !beforeOK || !afterOK || depth > maxDepth {
		return path
	}
	for len(before) > 0 && len(after) > 0 {
		b, a := before[0], after[0]
		if b.number != a.number || b.typ != a.typ {
			if !a.isZero(depth) {
				break
			}
			after = after[1:]
			continue
		}
		fieldPath := fmt.Sprintf("%s/%d", path, b.number)
		switch {
		case bytes.Equal(b.raw, a.raw):
		case b.typ != protowire.BytesType:
			return fieldPath
		default:
			if lostPath := findLostFieldAt(fieldPath, b.raw, a.raw, depth+1); lostPath != "" {
				return lostPath
			}
		}
		before, after = before[1:], after[1:]
	}
	if len(before) > 0 {
		return fmt.Sprintf("%s/%d", path, before[0].number)
	}
	for _, a := range after {
		if !a.isZero(depth) {
			return fmt.Sprintf("%s/%d", path, a.number)
		}
	}
	return ""
}

// isZero reports whether f is zero, empty, or a message that has only such fields.
func (f field) isZero(depth int) bool {
	if f.typ != protowire.BytesType {
		return bytes.Count(f.raw, []byte{0}) == len(f.raw)
	}
	children, ok := parseFields(f.raw)
	if !ok || depth > maxDepth {
		return false
	}
	for _, child := range children {
		if !child.isZero(depth + 1) {
			return false
		}
	}
	return true
}
