package server

import (
	"errors"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
)

// snapshotReads are the snapshots that are being read from this member, as a backup does.
type snapshotReads struct {
	running atomic.Int32
	moved   atomic.Int64 // when one of them last went on, in nanoseconds
}

// stalledRead is how long a reader may take nothing before nobody waits for it.
const stalledRead = time.Minute

// counts notes them. A stream without a request is none yet: only after it etcd asks whether the client may read.
func (r *snapshotReads) counts() grpc.ServerOption {
	return grpc.ChainStreamInterceptor(func(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
		if info.FullMethod != "/etcdserverpb.Maintenance/Snapshot" {
			return next(srv, stream)
		}
		counted := &countedRead{ServerStream: stream, of: r}
		defer counted.end()
		return next(srv, inPieces(counted))
	})
}

// wait returns once no snapshot is read: a database is not exchanged before, and answers nobody while it waits for that.
func (r *snapshotReads) wait(ended <-chan struct{}) error {
	for r.running.Load() > 0 {
		if time.Since(time.Unix(0, r.moved.Load())) > stalledRead {
			return errors.New("a client reads a snapshot from this member and has stalled. End that client first")
		}
		select {
		case <-time.After(time.Second):
		case <-ended:
			return nil
		}
	}
	return nil
}

type countedRead struct {
	grpc.ServerStream
	of    *snapshotReads
	began bool
}

func (c *countedRead) RecvMsg(m any) error {
	err := c.ServerStream.RecvMsg(m)
	if err == nil && !c.began {
		c.began = true
		c.of.moved.Store(time.Now().UnixNano())
		c.of.running.Add(1)
	}
	return err
}

func (c *countedRead) SendMsg(m any) error {
	err := c.ServerStream.SendMsg(m)
	c.of.moved.Store(time.Now().UnixNano())
	return err
}

func (c *countedRead) end() {
	if c.began {
		c.of.running.Add(-1)
	}
}
