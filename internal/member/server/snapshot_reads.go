package server

import (
	"errors"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// snapshotReads tracks the snapshot downloads from this member, such as those of backups.
type snapshotReads struct {
	running      atomic.Int32
	lastProgress atomic.Int64 // Unix time in nanoseconds at which any download last made progress
	// transfer is the state of one running download, or nil.
	transfer atomic.Pointer[memberapi.Transfer]
}

// stalledReadTimeout is how long downloads may make no progress before waitUntilIdle gives up.
const stalledReadTimeout = time.Minute

// interceptor returns an option that counts the downloads. A stream counts only once its request has arrived, because
// etcd checks the client's permission only then. sendLarge serves the clients that ask for large messages; others may reject them.
func (r *snapshotReads) interceptor(sendLarge func(grpc.ServerStream) error) grpc.ServerOption {
	return grpc.ChainStreamInterceptor(func(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
		if info.FullMethod != "/etcdserverpb.Maintenance/Snapshot" {
			return next(srv, stream)
		}
		counted := &countedRead{ServerStream: stream, reads: r}
		defer counted.finish()
		if hasMetadata(stream, etcd.LargeChunksMetadataKey) {
			return sendLarge(counted)
		}
		return next(srv, counted)
	})
}

// waitUntilIdle returns once no download is in progress. A defragmentation cannot replace the database before that,
// and would block all clients while it waits.
func (r *snapshotReads) waitUntilIdle(stopped <-chan struct{}) error {
	for r.running.Load() > 0 {
		if time.Since(time.Unix(0, r.lastProgress.Load())) > stalledReadTimeout {
			return errors.New("a client reads a snapshot from this member and has stalled. End that client first")
		}
		select {
		case <-time.After(time.Second):
		case <-stopped:
			return nil
		}
	}
	return nil
}

type countedRead struct {
	grpc.ServerStream
	reads   *snapshotReads
	started bool

	startTime time.Time
	sent      int64
	reported  *memberapi.Transfer
}

func (c *countedRead) RecvMsg(m any) error {
	err := c.ServerStream.RecvMsg(m)
	if err == nil && !c.started {
		c.started, c.startTime = true, time.Now()
		c.reads.lastProgress.Store(time.Now().UnixNano())
		c.reads.running.Add(1)
	}
	return err
}

func (c *countedRead) SendMsg(m any) error {
	err := c.ServerStream.SendMsg(m)
	c.reads.lastProgress.Store(time.Now().UnixNano())
	if chunk, ok := m.(*etcdserverpb.SnapshotResponse); ok {
		c.report(int64(len(chunk.Blob)), int64(chunk.RemainingBytes))
	}
	return err
}

// report counts a message, and publishes the state unless another download does.
func (c *countedRead) report(sent, remaining int64) {
	c.sent += sent
	next := &memberapi.Transfer{Bytes: c.sent, TotalBytes: c.sent + remaining, BytesPerSecond: memberapi.Rate(c.sent, time.Since(c.startTime))}
	if c.reads.transfer.CompareAndSwap(c.reported, next) {
		c.reported = next
	}
}

func (c *countedRead) finish() {
	if c.started {
		c.reads.running.Add(-1)
		c.reads.transfer.CompareAndSwap(c.reported, nil)
	}
}
