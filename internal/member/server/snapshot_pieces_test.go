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

// sizes notes how large the messages of a snapshot are.
type sizes struct {
	grpc.ServerStream
	asked metadata.MD
	sent  []int
}

func (s *sizes) Context() context.Context {
	return metadata.NewIncomingContext(context.Background(), s.asked)
}

func (s *sizes) SendMsg(m any) error {
	s.sent = append(s.sent, len(m.(*pb.SnapshotResponse).Blob))
	return nil
}

// TestSnapshotPieces: only a client that asks gets large messages. Others may take none beyond etcd's own size.
func TestSnapshotPieces(t *testing.T) {
	t.Parallel()
	const small, sum = 32 << 10, 32
	large := metadata.Pairs(etcd.LargePieces, "true")
	for name, c := range map[string]struct {
		asked      metadata.MD
		size       int
		read, want []int
	}{
		"not asked":           {nil, 2 * small, []int{small, small, sum}, []int{small, small, sum}},
		"asked":               {large, 8 * small, append(slices.Repeat([]int{small}, 8), sum), []int{6 * small, 2 * small, sum}},
		"etcd cannot read on": {large, 3 * small, []int{small, 0, 0}, []int{small, 0}},
	} {
		client := &sizes{asked: c.asked}
		stream, remaining := inPieces(client), c.size
		for _, n := range c.read {
			remaining = max(0, remaining-n)
			must(t, stream.SendMsg(&pb.SnapshotResponse{Blob: make([]byte, n), RemainingBytes: uint64(remaining)}))
		}
		if !slices.Equal(client.sent, c.want) {
			t.Errorf("%s: messages of %v bytes, want %v", name, client.sent, c.want)
		}
	}
}
