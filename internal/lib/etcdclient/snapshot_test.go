package etcdclient

import (
	"errors"
	"hash/crc32"
	"io"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// recordedSnapshot is a snapshot stream that ends without an error after its messages.
type recordedSnapshot struct {
	pb.Maintenance_SnapshotClient
	messages []*pb.SnapshotResponse
}

func (s *recordedSnapshot) Recv() (next *pb.SnapshotResponse, _ error) {
	if len(s.messages) == 0 {
		return nil, io.EOF
	}
	next, s.messages = s.messages[0], s.messages[1:]
	return next, nil
}

// TestDamage verifies that a snapshot without a SHA-256 ends only after its CRC has matched.
func TestDamage(t *testing.T) {
	t.Parallel()
	const crcOfDigits = "\xe3\x06\x92\x83" // the check value of CRC-32C
	for name, c := range map[string]struct {
		blobs []string
		want  error
	}{
		"intact":           {[]string{"1234", "56789", crcOfDigits}, nil},
		"a flipped bit":    {[]string{"1234", "56788", crcOfDigits}, errWrongCRC},
		"cut in the data":  {[]string{"1234"}, io.ErrUnexpectedEOF},
		"cut at their end": {[]string{"1234", "56789"}, io.ErrUnexpectedEOF},
	} {
		stream, remaining := &recordedSnapshot{}, 9
		for _, blob := range c.blobs {
			remaining = max(0, remaining-len(blob))
			stream.messages = append(stream.messages, &pb.SnapshotResponse{Blob: []byte(blob), RemainingBytes: uint64(remaining)})
		}
		got, err := io.ReadAll(&snapshotReader{stream: stream, remaining: 9, crc: crc32.New(crc32.MakeTable(crc32.Castagnoli))})
		if !errors.Is(err, c.want) || err == nil && string(got) != "123456789" {
			t.Errorf("%s: got %q and %v, want %v", name, got, err, c.want)
		}
	}
}
