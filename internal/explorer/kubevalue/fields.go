package kubevalue

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// maxDepth bounds how deep messages are looked into: each level is read again. Kubernetes' own are
// below twenty levels deep.
const maxDepth = 64

// longest is how much of a message is shown, about.
const longest = 1 << 20

// field is one of a protobuf message whose schema is not known.
type field struct {
	number protowire.Number
	typ    protowire.Type
	raw    []byte // its value, of BytesType without the length before it
}

// parse splits a message into its fields, and reports whether it is one.
func parse(message []byte) ([]field, bool) {
	var all []field
	for len(message) > 0 {
		number, typ, n := protowire.ConsumeTag(message)
		if n < 0 || typ == protowire.StartGroupType || typ == protowire.EndGroupType {
			return nil, false // groups: given up before Kubernetes was begun
		}
		message = message[n:]
		if n = protowire.ConsumeFieldValue(number, typ, message); n < 0 {
			return nil, false
		}
		raw := message[:n]
		if typ == protowire.BytesType {
			raw, _ = protowire.ConsumeBytes(raw)
		}
		all = append(all, field{number, typ, raw})
		message = message[n:]
	}
	return all, true
}

// fields writes a message as `protoc --decode_raw` does.
func fields(message []byte) string {
	var out strings.Builder
	write(&out, message, 0)
	return out.String()
}

func write(out *strings.Builder, message []byte, depth int) {
	all, _ := parse(message)
	for _, f := range all {
		if out.Len() > longest {
			return // each level is indented: little can become much
		}
		fmt.Fprintf(out, "%s%d", strings.Repeat("  ", depth), f.number)
		switch f.typ {
		case protowire.VarintType:
			n, _ := protowire.ConsumeVarint(f.raw)
			fmt.Fprintf(out, ": %d\n", n)
		case protowire.Fixed32Type:
			fmt.Fprintf(out, ": 0x%08x\n", binary.LittleEndian.Uint32(f.raw))
		case protowire.Fixed64Type:
			fmt.Fprintf(out, ": 0x%016x\n", binary.LittleEndian.Uint64(f.raw))
		default:
			if !f.isMessage() || depth == maxDepth {
				fmt.Fprintf(out, ": %s\n", strconv.Quote(string(f.raw)))
				continue
			}
			out.WriteString(" {\n")
			write(out, f.raw, depth+1)
			fmt.Fprintf(out, "%s}\n", strings.Repeat("  ", depth))
		}
	}
}

// isMessage guesses: the wire tells texts, bytes and messages not apart. A text that is a message by
// chance is rare, but for one that begins with a line feed, as most messages do.
func (f field) isMessage() bool {
	if len(f.raw) == 0 || f.raw[0] != '\n' && isText(f.raw) {
		return false
	}
	_, ok := parse(f.raw)
	return ok
}

func isText(raw []byte) bool {
	return utf8.Valid(raw) && !strings.ContainsFunc(string(raw), func(r rune) bool { return !unicode.IsPrint(r) && r != '\n' && r != '\t' })
}
