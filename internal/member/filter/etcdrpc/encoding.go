package etcdrpc

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// gogoMessage is a message of etcd before 3.7.
type gogoMessage interface {
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

// Marshal encodes a message of any release of etcd.
func Marshal(message any) ([]byte, error) {
	if m, ok := message.(gogoMessage); ok {
		return m.Marshal()
	}
	return proto.Marshal(message.(proto.Message))
}

// Unmarshal decodes a message of any release of etcd.
func Unmarshal(encoded []byte, message any) error {
	if m, ok := message.(gogoMessage); ok {
		return m.Unmarshal(encoded)
	}
	return proto.Unmarshal(encoded, message.(proto.Message))
}

// EncodedSize returns the length of the result of Marshal, or zero for anything but a message.
func EncodedSize(message any) int64 {
	switch m := message.(type) {
	case proto.Message:
		return int64(proto.Size(m))
	case interface{ Size() int }: // before etcd 3.7
		return int64(m.Size())
	default:
		return 0
	}
}

// ScanFields visits the length-delimited fields of an encoded message.
func ScanFields(encoded []byte, visit func(protowire.Number, []byte) error) error {
	for len(encoded) > 0 {
		number, wireType, length := protowire.ConsumeField(encoded)
		if length < 0 {
			return protowire.ParseError(length)
		}
		if wireType == protowire.BytesType {
			_, _, tagLength := protowire.ConsumeTag(encoded)
			value, _ := protowire.ConsumeBytes(encoded[tagLength:])
			if err := visit(number, value); err != nil {
				return err
			}
		}
		encoded = encoded[length:]
	}
	return nil
}
