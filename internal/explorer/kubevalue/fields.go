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

// maxDepth limits the recursion into nested messages, because each level is parsed again. Kubernetes' own messages
// have fewer than twenty levels.
const maxDepth = 64

// maxRawOutputBytes is the approximate size at which formatRawFields truncates its output.
const maxRawOutputBytes = 1 << 20

// field is a field of a protobuf message with an unknown schema.
type field struct {
	number protowire.Number
	typ    protowire.Type
	raw    []byte // raw is the encoded value, without the length prefix of BytesType.
}

// parseFields splits a message into its fields, and reports whether it is valid protobuf.
func parseFields(message []byte) ([]field, bool) {
	var parsed []field
	for len(message) > 0 {
		number, typ, n := protowire.ConsumeTag(message)
		if n < 0 || typ == protowire.StartGroupType || typ == protowire.EndGroupType {
			return nil, false // Groups were deprecated before Kubernetes existed.
		}
		message = message[n:]
		if n = protowire.ConsumeFieldValue(number, typ, message); n < 0 {
			return nil, false
		}
		raw := message[:n]
		if typ == protowire.BytesType {
			raw, _ = protowire.ConsumeBytes(raw)
		}
		parsed = append(parsed, field{number, typ, raw})
		message = message[n:]
	}
	return parsed, true
}

// formatRawFields formats a message like `protoc --decode_raw`.
func formatRawFields(message []byte) string {
	var out strings.Builder
	writeRawFields(&out, message, 0)
	return out.String()
}

func writeRawFields(out *strings.Builder, message []byte, depth int) {
	parsed, _ := parseFields(message)
	for _, f := range parsed {
		if out.Len() > maxRawOutputBytes {
			return // Indentation can turn a small input into a large output.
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
			writeRawFields(out, f.raw, depth+1)
			fmt.Fprintf(out, "%s}\n", strings.Repeat("  ", depth))
		}
	}
}

// isMessage guesses whether f is a nested message, because the wire format does not distinguish strings, bytes and
// messages. Printable text counts as a string, unless it starts with a line feed, as most messages do.
func (f field) isMessage() bool {
	if len(f.raw) == 0 || f.raw[0] != '\n' && isText(f.raw) {
		return false
	}
	_, ok := parseFields(f.raw)
	return ok
}

func isText(raw []byte) bool {
	return utf8.Valid(raw) && !strings.ContainsFunc(string(raw), func(r rune) bool { return !unicode.IsPrint(r) && r != '\n' && r != '\t' })
}
