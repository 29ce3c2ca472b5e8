package explorer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// RevertOutcome says how far a revert came.
type RevertOutcome struct {
	// Written has the writes that were applied, in the revisions from First to Last. Their order is that of the answers.
	Written     []keyspace.Write
	First, Last int64
	// Conflicts lists the keys that were left, because they have changed since the plan, or their lease has ended. It is sorted.
	Conflicts []string
	// Uncertain has the writes of the transactions that got no answer.
	Uncertain []keyspace.Write
}

// maxRevertBatchBytes fits etcd's default for --max-request-bytes.
const maxRevertBatchBytes = 1 << 20

// Apply commits the writes in concurrent transactions, each only if its keys have not changed. Canceling ctx starts no more
// transactions, but ends none, so that the outcome is known. The outcome is also valid with an error. Calls of onProgress do not overlap.
func (p *RevertPlan) Apply(ctx context.Context, etcd *keyspace.Client, onProgress func(written int)) (outcome RevertOutcome, err error) {
	err = p.Resume(ctx, etcd, &outcome, onProgress)
	return outcome, err
}

// Resume continues after an error of Apply or Resume, and adds to its outcome.
func (p *RevertPlan) Resume(ctx context.Context, etcd *keyspace.Client, outcome *RevertOutcome, onProgress func(written int)) error {
	if err := outcome.resolveUncertain(ctx, etcd); err != nil {
		return err
	}

	outcome.Written = slices.Grow(outcome.Written, len(p.Writes)-len(outcome.Written))

	var mu sync.Mutex
	requests := newRequestGroup(ctx, maxConcurrentBatches)
	for remaining := outcome.selectRemaining(p.Writes); len(remaining) > 0; {
		batch, bytes := cutBatch(remaining)
		remaining = remaining[len(batch):]

		requests.start(bytes, func() error {
			var part RevertOutcome
			err := part.commit(ctx, etcd, batch)
			if err != nil {
				batch = part.selectRemaining(batch) // The group may repeat this function.
			}

			mu.Lock()
			defer mu.Unlock()
			outcome.add(part)
			onProgress(len(outcome.Written))
			return err
		})
	}

	err := requests.wait()
	slices.Sort(outcome.Conflicts)
	if isComplete := len(outcome.Written)+len(outcome.Conflicts) == len(p.Writes); isComplete {
		return nil // ctx may have ended during the last transactions.
	}
	return err
}

// cutBatch returns the first writes that fit one transaction, and its size. A transaction contains each key twice.
func cutBatch(writes []keyspace.Write) (batch []keyspace.Write, bytes int) {
	for count, w := range writes {
		size := 2*len(w.Key) + len(w.Value)
		if isFull := count == maxBatchWrites || count > 0 && bytes+size > maxRevertBatchBytes; isFull {
			return writes[:count], bytes
		}
		bytes += size
	}
	return writes, bytes
}

func (o *RevertOutcome) add(part RevertOutcome) {
	o.Written = append(o.Written, part.Written...)
	o.Conflicts = append(o.Conflicts, part.Conflicts...)
	o.Uncertain = append(o.Uncertain, part.Uncertain...)
	if part.First != 0 {
		o.First, o.Last = min(cmp.Or(o.First, part.First), part.First), max(o.Last, part.Last)
	}
}

// selectRemaining returns the writes that were neither applied nor left.
func (o *RevertOutcome) selectRemaining(writes []keyspace.Write) []keyspace.Write {
	isDone := map[string]bool{}
	for _, w := range o.Written {
		isDone[w.Key] = true
	}
	for _, key := range o.Conflicts {
		isDone[key] = true
	}
	return slices.DeleteFunc(slices.Clone(writes), func(w keyspace.Write) bool { return isDone[w.Key] })
}

// resolveUncertain counts an uncertain write as written if its key now has the planned state.
func (o *RevertOutcome) resolveUncertain(ctx context.Context, etcd *keyspace.Client) error {
	var keys []string
	for _, w := range o.Uncertain {
		keys = append(keys, w.Key)
	}

	return etcd.GetEach(ctx, keys, func(current keyspace.KeyValue) error {
		w := o.Uncertain[0]
		o.Uncertain = o.Uncertain[1:]
		if current.Modified != w.Modified && current.Value == w.Value && (current.Modified == 0) == w.Delete {
			o.add(RevertOutcome{Written: []keyspace.Write{w}, First: current.Modified, Last: current.Modified})
		}
		return nil
	})
}

// commit applies a batch, except for its conflicts. It splits a batch that exceeds a limit of this cluster or user.
func (o *RevertOutcome) commit(ctx context.Context, etcd *keyspace.Client, batch []keyspace.Write) error {
	if len(batch) == 0 || ctx.Err() != nil {
		return ctx.Err()
	}
	revision, err := etcd.Commit(context.WithoutCancel(ctx), batch)
	conflicts, isConflict := errors.AsType[keyspace.Conflicts](err)
	switch {
	case err == nil:
		o.add(RevertOutcome{Written: batch, First: revision, Last: revision})
		return nil
	case isConflict:
		for _, conflict := range conflicts {
			o.Conflicts = append(o.Conflicts, conflict.Key)
		}
		return o.commit(ctx, etcd, o.selectRemaining(batch))
	case errors.Is(err, keyspace.ErrOutcomeUnknown), errors.Is(err, rpctypes.ErrNoSpace): // etcd can apply the write that fills it.
		o.Uncertain = batch
	case len(batch) > 1 && mayPassInParts(err):
		if err := o.commit(ctx, etcd, batch[:len(batch)/2]); err != nil {
			return err
		}
		return o.commit(ctx, etcd, batch[len(batch)/2:])
	case errors.Is(err, keyspace.ErrNoLease):
		o.Conflicts = append(o.Conflicts, batch[0].Key)
		return nil
	}
	return err
}

func mayPassInParts(err error) bool {
	return errors.Is(err, keyspace.ErrNoLease) || errors.Is(err, keyspace.ErrTooLarge) || errors.Is(err, rpctypes.ErrTooManyOps) ||
		status.Code(err) == codes.InvalidArgument
}
