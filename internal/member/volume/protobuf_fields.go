package volume

import "google.golang.org/protobuf/encoding/protowire"

// protoFields holds the first fields of a protobuf message in the WAL, indexed by field number. The encoding is the
// same in all release lines, but their Go types differ.
type protoFields [5]struct {
	number uint64
	bytes  []byte // refers to the input; nil if the field is absent
}

// parseFields decodes a message. On error it returns the fields that precede the damage.
func parseFields(message []byte) (f protoFields, _ error) {
	for len(message) > 0 {
		field, kind, tag := protowire.ConsumeTag(message)
		if tag < 0 {
			return f, protowire.ParseError(tag)
		}
		value := message[tag:]
		size := protowire.ConsumeFieldValue(field, kind, value)
		if size < 0 {
			return f, protowire.ParseError(size)
		}
		switch {
		case int(field) >= len(f):
		case kind == protowire.VarintType:
			f[field].number, _ = protowire.ConsumeVarint(value)
		case kind == protowire.BytesType:
			f[field].bytes, _ = protowire.ConsumeBytes(value)
		}
		message = value[size:]
	}
	return f, nil
}
