package volume

import "google.golang.org/protobuf/encoding/protowire"

// fields are the first fields of one of the messages in the log, by their numbers. Those messages
// are the same on every disk, but every release line has other Go types for them.
type fields [5]struct {
	number uint64
	bytes  []byte // not copied; nil when they are not there
}

// fieldsOf reads a message. With an error it returns the fields before the damage.
func fieldsOf(message []byte) (f fields, _ error) {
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
