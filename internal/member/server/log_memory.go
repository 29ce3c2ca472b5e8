package server

import (
	"context"
	"runtime/debug"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/cgroup"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// logCompactionInterval is the time between two attempts to compact a log that is too large. They have no effect while the
// leader sends a snapshot, and for 30 seconds afterwards.
const logCompactionInterval = time.Second

// maxLogBytes returns how much of a memory limit the raft log may take. The garbage collector needs as much again, and
// the constant keeps the result above the normal size of the log at small limits.
func maxLogBytes(memoryLimit int64) int64 { return memoryLimit/4 + snapshotBytes/2 }

// checkLogMemory records whether the raft log in memory is too large, and then has etcd compact it. etcd would do that only
// after many more entries, which do not arrive while large writes wait. The next call of limitLog restores the limits.
func (s *Server) checkLogMemory(ctx context.Context, configured logLimits) (isFull bool) {
	var total int64
	var catchUpEntries uint64
	memoryLimit := debug.SetMemoryLimit(-1)
	if memoryLimit != cgroup.Unlimited {
		total, catchUpEntries = etcdline.MeasureLog(s.Server, catchUpBytes(memoryLimit))
	}
	isFull = total > maxLogBytes(memoryLimit)
	s.monitor.logFull.Store(isFull)
	if isFull && time.Since(s.monitor.lastLogCompaction) > logCompactionInterval {
		s.monitor.lastLogCompaction = time.Now()
		etcdline.SetLogLimits(s.Server, 0, min(configured.catchUpEntries, max(1, catchUpEntries)))
		ctx, cancel := context.WithTimeout(ctx, logCompactionInterval/2)
		defer cancel()
		_, _ = s.Server.Alarm(ctx, &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_GET}) // an entry without effect
	}
	return isFull
}
