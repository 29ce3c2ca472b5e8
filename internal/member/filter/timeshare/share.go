// Package timeshare divides the time of etcd's apply loop. etcd applies one proposal at a time, so all writes wait for a slow one.
// A Share splits the time between the user that causes this and the others. It only delays, so that it never causes an error of its
// own. See docs/decisions/0076-request-filter.md.
package timeshare

import (
	"context"
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"golang.org/x/sync/semaphore"
	"golang.org/x/sys/unix"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

const (
	// shareWindow is the blocking time that one user may have in flight, and the debt that it may have without a pause.
	shareWindow = 50 * time.Millisecond
	// maxSharePause is the longest time for which a request pauses in favor of other users.
	maxSharePause = 10 * time.Second
)

// Share is the account of one user's blocking time: the time for which it makes all writes wait.
type Share struct {
	// turn is held while a request waits, so that parallel requests are charged one after another. It guards paidAt and appliedIndex.
	turn *semaphore.Weighted
	// paidAt is when the debt ends.
	paidAt time.Time
	// appliedIndex is that of the member at the last charge. Later entries of the log have waited for the charged request.
	appliedIndex uint64

	window          *semaphore.Weighted // nanoseconds
	rehearsals      rehearsalCache
	blockingSeconds prometheus.Counter
}

// NewShare returns a Share without debt, which adds each charge to a counter.
func NewShare(blockingSeconds prometheus.Counter) *Share {
	return &Share{turn: semaphore.NewWeighted(1), window: semaphore.NewWeighted(int64(shareWindow)), blockingSeconds: blockingSeconds}
}

// payDebt waits until the debt ends. It forgives the rest once no other user writes, or at giveUp. The caller must hold the turn.
func (s *Share) payDebt(ctx context.Context, giveUp time.Time, hasVictim func() bool) error {
	const recheckInterval = 250 * time.Millisecond
	for time.Until(s.paidAt) > shareWindow {
		if !time.Now().Before(giveUp) || !hasVictim() {
			s.paidAt = time.Time{}
		} else if err := pace.Sleep(ctx, min(time.Until(s.paidAt)-shareWindow, recheckInterval, time.Until(giveUp))); err != nil {
			return err
		}
	}
	return nil
}

// charge leaves the other users as much time as a request takes. The caller must hold the turn.
func (s *Share) charge(blocking time.Duration) {
	s.blockingSeconds.Add(blocking.Seconds())
	s.paidAt = time.Now().Add(max(0, time.Until(s.paidAt)) + 2*blocking)
}

// hasWriteOfOthers reports whether the raft log has a proposal of another user after an index. It may come from any member.
func hasWriteOfOthers(server *etcdserver.EtcdServer, user string, index uint64) (found bool) {
	const headerField, usernameField = 100, 2 // in etcd's raft_internal.proto
	etcdline.VisitLogBackward(server, index, func(entry []byte) bool {
		name := findField(findField(entry, headerField), usernameField)
		found = len(name) > 0 && string(name) != user
		return !found
	})
	return found
}

// findField returns a length-delimited field of an encoded message, or nil.
func findField(encoded []byte, wanted protowire.Number) (found []byte) {
	_ = etcdrpc.ScanFields(encoded, func(number protowire.Number, value []byte) error { // Some entries are not requests.
		if number == wanted {
			found = value
		}
		return nil
	})
	return found
}

// measureCPU returns the processor time of work. Unlike the wall clock, it does not charge a user for a slow disk, a
// defragmentation or a busy node.
func measureCPU(work func()) time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var before, after unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &before) // fails only for an unknown clock
	work()
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &after)
	return time.Duration(after.Nano() - before.Nano())
}
