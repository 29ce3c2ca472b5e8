package server

import (
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// fullPiece leaves room for one more of etcd's messages.
const fullPiece = etcd.MaxPiece - 64<<10

// inPieces is the stream of a snapshot as its client has asked for it.
func inPieces(stream grpc.ServerStream) grpc.ServerStream {
	if len(metadata.ValueFromIncomingContext(stream.Context(), etcd.LargePieces)) == 0 {
		return stream
	}
	return &joinedPieces{ServerStream: stream}
}

// joinedPieces sends several of etcd's messages as one. The SHA-256 at its end stays a message of its own.
type joinedPieces struct {
	grpc.ServerStream
	held []byte
}

func (j *joinedPieces) SendMsg(m any) error {
	piece, ok := m.(*etcdserverpb.SnapshotResponse)
	if !ok {
		return j.ServerStream.SendMsg(m)
	}
	j.held = append(j.held, piece.Blob...)
	// Where etcd cannot read on, it sends empty pieces until the client has gone.
	if len(j.held) < fullPiece && piece.RemainingBytes > 0 && len(piece.Blob) > 0 {
		return nil
	}
	piece.Blob, j.held = j.held, j.held[:0] // gRPC has copied it when it returns
	return j.ServerStream.SendMsg(piece)
}
