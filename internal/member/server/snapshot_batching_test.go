package server

import (
	"context"
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// sizeRecorder records the sizes of the messages on a snapshot stream.
type sizeRecorder struct {
	grpc.ServerStream
	requestMetadata metadata.MD
	sent            []int
}

func (s *sizeRecorder) Context() context.Context {
	return metadata.NewIncomingContext(context.Background(), s.requestMetadata)
}

func (s *sizeRecorder) SendMsg(m any) error {
	s.sent = append(s.sent, len(m.(*pb.SnapshotResponse).Blob))
	return nil
}

// TestSnapshotBatching verifies that only a client that asks for large messages gets them. Other clients may reject
// messages above etcd's usual size.
func TestSnapshotBatching(t *testing.T) {
	t.Parallel()
	const small, sum = 32 << 10, 32
	large := metadata.Pairs(etcd.LargeChunksMetadataKey, "true")
	for name, c := range map[string]struct {
		requestMetadata metadata.MD
		size            int
		input, want     []int
	}{
		"not asked":          {nil, 2 * small, []int{small, small, sum}, []int{small, small, sum}},
		"asked":              {large, 8 * small, append(slices.Repeat([]int{small}, 8), sum), []int{6 * small, 2 * small, sum}},
		"read error in etcd": {large, 3 * small, []int{small, 0, 0}, []int{small, 0}},
	} {
		client := &sizeRecorder{requestMetadata: c.requestMetadata}
		stream, remaining := batchIfRequested(client), c.size
		for _, n := range c.input {
			remaining = max(0, remaining-n)
			must(t, stream.SendMsg(&pb.SnapshotResponse{Blob: make([]byte, n), RemainingBytes: uint64(remaining)}))
		}
		if !slices.Equal(client.sent, c.want) {
			t.Errorf("%s: messages of %v bytes, want %v", name, client.sent, c.want)
		}
	}
}
