package etcdclient

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Snapshot streams the database of a member. Closing it cancels the transfer.
type Snapshot struct {
	io.ReadCloser
	// DatabaseBytes excludes the SHA-256.
	DatabaseBytes int64
	// LacksSHA256 is true if the database is not followed by its SHA-256. Read then returns io.EOF only after the member's CRC has matched.
	LacksSHA256 bool
}

// Snapshot streams the database of the member at endpoint. A member of Quorate may leave the SHA-256 to the caller.
func (r *Reader) Snapshot(ctx context.Context, endpoint string) (Snapshot, error) {
	return r.openSnapshot(metadata.AppendToOutgoingContext(ctx, etcd.CRCMetadataKey, "true"), endpoint)
}

// SnapshotWithSHA256 is like Snapshot, but the member always appends the SHA-256.
func (r *Reader) SnapshotWithSHA256(ctx context.Context, endpoint string) (Snapshot, error) {
	return r.openSnapshot(ctx, endpoint)
}

func (r *Reader) openSnapshot(ctx context.Context, endpoint string) (Snapshot, error) {
	ctx, cancel := context.WithCancel(metadata.AppendToOutgoingContext(ctx, etcd.LargeChunksMetadataKey, "true"))
	stream, err := etcdserverpb.NewMaintenanceClient(r.members[endpoint].ActiveConnection()).
		Snapshot(ctx, &etcdserverpb.SnapshotRequest{}, grpc.WaitForReady(true), grpc.MaxCallRecvMsgSize(etcd.MaxChunkBytes))
	reader := &snapshotReader{stream: stream, cancel: cancel}
	if err == nil {
		err = reader.receiveChunk() // If the member rejects the request, the error arrives instead of the first chunk.
	}
	if err != nil {
		cancel()
		return Snapshot{}, fmt.Errorf("begin a snapshot on %s: %w", endpoint, rpctypes.Error(err))
	}
	if header, _ := stream.Header(); len(header.Get(etcd.CRCMetadataKey)) > 0 { // It has arrived before the chunk.
		reader.crc = crc32.New(crc32.MakeTable(crc32.Castagnoli))
	}
	return Snapshot{ReadCloser: reader, DatabaseBytes: int64(len(reader.unread)) + reader.remaining, LacksSHA256: reader.crc != nil}, nil
}

// snapshotReader presents the messages of a snapshot as one stream of bytes.
type snapshotReader struct {
	stream etcdserverpb.Maintenance_SnapshotClient
	cancel context.CancelFunc
	unread []byte
	// remaining is the number of bytes of the database after those in unread.
	remaining int64
	// crc covers the bytes that Read has returned. It is nil unless the member's CRC is still to come.
	crc hash.Hash
	err error
}

var errWrongCRC = errors.New("the data does not have the CRC that the member has computed")

func (r *snapshotReader) receiveChunk() error {
	chunk, err := r.stream.Recv()
	switch {
	case r.crc != nil && errors.Is(err, io.EOF):
		return io.ErrUnexpectedEOF
	case err != nil:
		return err
	case r.crc == nil || r.remaining > 0:
		r.unread, r.remaining = chunk.Blob, int64(chunk.RemainingBytes)
	case !bytes.Equal(chunk.Blob, r.crc.Sum(nil)):
		return errWrongCRC
	default:
		r.crc = nil
	}
	return nil
}

// Read implements io.Reader.
func (r *snapshotReader) Read(b []byte) (int, error) {
	for len(r.unread) == 0 {
		if r.err != nil {
			return 0, rpctypes.Error(r.err)
		}
		r.err = r.receiveChunk()
	}
	n := copy(b, r.unread)
	if r.unread = r.unread[n:]; r.crc != nil {
		_, _ = r.crc.Write(b[:n])
	}
	return n, nil
}

// Close implements io.Closer.
func (r *snapshotReader) Close() error {
	r.cancel()
	return nil
}
