package filter

import (
	"context"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

var errWritesStopped = status.Error(codes.Unavailable,
	"etcdserver: writes are stopped because all members are about to stop; the request had no effect, retry later")

// StopWritesUntil refuses new writes until the deadline, which replaces an earlier one.
func (f *Filter) StopWritesUntil(deadline time.Time) { f.writesResumeAt.Store(&deadline) }

// AwaitWritesInFlight returns once every write that had passed the filter before the call is answered.
func (f *Filter) AwaitWritesInFlight(ctx context.Context) error {
	if err := f.proposals.Acquire(ctx, allProposals); err != nil {
		return err
	}
	f.proposals.Release(allProposals)
	return nil
}

// checkWriteStop must be called after beginProposal, so that AwaitWritesInFlight misses no write.
func (f *Filter) checkWriteStop(r *request) error {
	switch r.message.(type) {
	case *pb.AlarmRequest, *pb.CompactionRequest: // They change no key, and the operator may need them before it stops the members.
		return nil
	}

	if resumeAt := f.writesResumeAt.Load(); resumeAt != nil && time.Now().Before(*resumeAt) {
		return errWritesStopped
	}
	return nil
}
