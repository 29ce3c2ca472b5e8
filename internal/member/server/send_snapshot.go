package server

import (
	"bufio"
	"crypto/sha256"
	"hash"
	"hash/crc32"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// snapshotBlobBytes leaves room for the other fields of a message.
const snapshotBlobBytes = etcd.MaxChunkBytes - 4<<10

func hasMetadata(stream grpc.ServerStream, key string) bool {
	return len(metadata.ValueFromIncomingContext(stream.Context(), key)) > 0
}

// sendSnapshot is etcd's Snapshot with large reads and messages, and with a CRC if the client asks for one. The request filter admits
// only root.
func (s *Server) sendSnapshot(stream grpc.ServerStream) error {
	if err := stream.RecvMsg(&etcdserverpb.SnapshotRequest{}); err != nil {
		return err
	}
	out := &snapshotWriter{stream: stream, checksum: sha256.New()}
	if hasMetadata(stream, etcd.CRCMetadataKey) {
		out.checksum = crc32.New(crc32.MakeTable(crc32.Castagnoli))
		if err := stream.SetHeader(metadata.Pairs(etcd.CRCMetadataKey, "true")); err != nil {
			return err
		}
	}
	snapshot := s.Server.Backend().Snapshot()
	defer func() { _ = snapshot.Close() }()
	out.remaining = snapshot.Size()
	s.Server.Logger().Info("sending database snapshot to client", zap.Int64("total-bytes", out.remaining))
	buffered := bufio.NewWriterSize(out, snapshotBlobBytes) // bbolt reads the file directly into this buffer.
	if _, err := snapshot.WriteTo(buffered); err != nil {
		return err
	}
	if err := buffered.Flush(); err != nil {
		return err
	}
	return stream.SendMsg(&etcdserverpb.SnapshotResponse{Blob: out.checksum.Sum(nil)})
}

// snapshotWriter sends each write as one message.
type snapshotWriter struct {
	stream    grpc.ServerStream
	checksum  hash.Hash
	remaining int64
}

func (w *snapshotWriter) Write(p []byte) (int, error) {
	w.remaining -= int64(len(p))
	_, _ = w.checksum.Write(p)
	return len(p), w.stream.SendMsg(&etcdserverpb.SnapshotResponse{RemainingBytes: uint64(w.remaining), Blob: p}) // SendMsg copies p.
}
