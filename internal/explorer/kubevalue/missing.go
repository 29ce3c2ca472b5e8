package kubevalue

import (
	"bytes"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

// missing names the first field of a message that another one, written by a program which may know
// fewer fields, does not have as it was; empty where it has all. The other one may have more
// fields that say nothing: Go's encoding writes also those that an older Kubernetes did not know.
func missing(stored, known []byte) string { return missingBelow("", stored, known, 0) }

func missingBelow(path string, stored, known []byte, depth int) string {
	if bytes.Equal(stored, known) {
		return ""
	}
	before, ok := parse(stored)
	after, fine := parse(known)
	if !ok || !fine || depth > maxDepth {
		return path
	}
	for len(before) > 0 && len(after) > 0 {
		b, a := before[0], after[0]
		if b.number != a.number || b.typ != a.typ {
			if !a.saysNothing(depth) {
				break
			}
			after = after[1:]
			continue
		}
		at := fmt.Sprintf("%s/%d", path, b.number)
		switch {
		case bytes.Equal(b.raw, a.raw):
		case b.typ != protowire.BytesType:
			return at
		default:
			if below := missingBelow(at, b.raw, a.raw, depth+1); below != "" {
				return below
			}
		}
		before, after = before[1:], after[1:]
	}
	if len(before) > 0 {
		return fmt.Sprintf("%s/%d", path, before[0].number)
	}
	for _, a := range after {
		if !a.saysNothing(depth) {
			return fmt.Sprintf("%s/%d", path, a.number)
		}
	}
	return ""
}

// saysNothing: zero, no bytes, or a message of such fields.
func (f field) saysNothing(depth int) bool {
	if f.typ != protowire.BytesType {
		return bytes.Count(f.raw, []byte{0}) == len(f.raw)
	}
	below, ok := parse(f.raw)
	if !ok || depth > maxDepth {
		return false
	}
	for _, b := range below {
		if !b.saysNothing(depth + 1) {
			return false
		}
	}
	return true
}
