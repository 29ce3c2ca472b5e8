package filter

import (
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

// etcd limits its log only by entries, and appends every proposal to it, even one that it then rejects for a NOSPACE alarm.
// See docs/decisions/0017-maintenance.md#raft-log.

const (
	// maxInFlightBytes limits the large writes that have passed the checks and are not in the log yet. Others wait.
	maxInFlightBytes = 8 << 20

	// maxLogWait is long enough for a member to compact its log, unless it keeps the log for a follower.
	maxLogWait      = 5 * time.Second
	logPollInterval = 20 * time.Millisecond
)

// awaitLogMemory lets a large write wait for its turn, and for room in the log in memory.
func (f *Filter) awaitLogMemory(r *request) error {
	if !r.proposal.isLarge() {
		return nil
	}
	deadline, weight := time.Now().Add(pace.WaitBudget(r.ctx, maxLogWait)), min(r.proposal.bytes, maxInFlightBytes)
	if err := f.inFlight.Acquire(r.ctx, weight); err != nil {
		return status.FromContextError(err).Err()
	}
	for name, full := f.member.FindFullLog(); full; name, full = f.member.FindFullLog() {
		if !time.Now().Before(deadline) || pace.Sleep(r.ctx, logPollInterval) != nil {
			f.inFlight.Release(weight)
			return status.Errorf(codes.ResourceExhausted, "etcdserver: the raft log of member %s is near its share of the memory limit, "+
				"so large writes are rejected; retry later, or raise spec.podTemplate.resources.limits.memory", name)
		}
	}
	r.releases = append(r.releases, func() { f.inFlight.Release(weight) })
	return nil
}

// checkVolumeSpace refuses a write for which a volume has no room. A small write needs no system call.
func (f *Filter) checkVolumeSpace(r *request) error {
	if name, full := f.member.FindFullVolume(); full && r.proposal.storesKey {
		return newVolumeError(name, "all puts")
	}
	if !r.proposal.isLarge() {
		return nil
	}
	if name, nearlyFull := f.member.FindNearlyFullVolume(max(0, r.proposal.bytes-maxInFlightBytes)); nearlyFull {
		return newVolumeError(name, "large writes")
	}
	f.member.RecordLargeWrite(r.proposal.bytes)
	return nil
}

// newVolumeError has the code of etcd's "database space exceeded". Its text differs, because a compaction does not help.
func newVolumeError(member etcd.MemberName, rejected string) error {
	return status.Errorf(codes.ResourceExhausted,
		"etcdserver: the volume of member %s is nearly full, so %s are rejected; retry later, or raise spec.storage.size", member, rejected)
}
