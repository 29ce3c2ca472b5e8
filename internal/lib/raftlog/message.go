package raftlog

import (
	"iter"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// message is an encoded protobuf message. Its methods take field numbers, and ignore all that follows malformed input.
type message []byte

// field is a varint or a length-delimited field. Only the latter has non-nil content, which refers to the input.
type field struct {
	number  protowire.Number
	varint  uint64
	content message
}

func (m message) fields() iter.Seq[field] {
	return func(yield func(field) bool) {
		for rest := m; len(rest) > 0; {
			number, wireType, tagSize := protowire.ConsumeTag(rest)
			if tagSize < 0 {
				return
			}
			f, size := field{number: number}, -1
			switch wireType { // etcd uses no other types.
			case protowire.VarintType:
				f.varint, size = protowire.ConsumeVarint(rest[tagSize:])
			case protowire.BytesType:
				f.content, size = protowire.ConsumeBytes(rest[tagSize:])
			}
			if size < 0 || !yield(f) {
				return
			}
			rest = rest[tagSize+size:]
		}
	}
}

func (m message) find(number protowire.Number) field {
	for f := range m.fields() {
		if f.number == number {
			return f
		}
	}
	return field{}
}

func (m message) varint(number protowire.Number) uint64 { return m.find(number).varint }

func (m message) content(number protowire.Number) message { return m.find(number).content }

func (m message) text(number protowire.Number) string { return limitText(string(m.content(number))) }

// enum returns the name of an enum field's value.
func (m message) enum(number protowire.Number, names ...string) string {
	if value := m.varint(number); value < uint64(len(names)) {
		return names[value]
	}
	return "unknown"
}

func limitText(text string) string { return bounds.SanitizeText(bounds.Truncate(text, maxTextBytes)) }
