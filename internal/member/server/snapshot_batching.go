package server

import (
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// flushThresholdBytes leaves room for one more of etcd's messages below the maximum size.
const flushThresholdBytes = etcd.MaxChunkBytes - 64<<10

// batchIfRequested wraps a snapshot stream so that it sends large messages, if the client has asked for them.
func batchIfRequested(stream grpc.ServerStream) grpc.ServerStream {
	if len(metadata.ValueFromIncomingContext(stream.Context(), etcd.LargeChunksMetadataKey)) == 0 {
		return stream
	}
	return &batchingStream{ServerStream: stream}
}

// batchingStream combines several of etcd's snapshot messages into one. The trailing SHA-256 remains a separate message.
type batchingStream struct {
	grpc.ServerStream
	buffer []byte
}

func (b *batchingStream) SendMsg(m any) error {
	chunk, ok := m.(*etcdserverpb.SnapshotResponse)
	if !ok {
		return b.ServerStream.SendMsg(m)
	}
	b.buffer = append(b.buffer, chunk.Blob...)
	// After a read error, etcd sends empty chunks until the client disconnects.
	if len(b.buffer) < flushThresholdBytes && chunk.RemainingBytes > 0 && len(chunk.Blob) > 0 {
		return nil
	}
	chunk.Blob, b.buffer = b.buffer, b.buffer[:0] // the buffer can be reused because SendMsg copies it
	return b.ServerStream.SendMsg(chunk)
}
