package explorer

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// RevertOptions selects the keys that a revert writes.
type RevertOptions struct {
	Prefix string
	// Prune deletes the keys that were created since.
	Prune bool
	// IncludeExpired also writes the keys whose lease has ended. A deleted one comes back without a lease.
	IncludeExpired bool
	// AllowRegistryWrites also writes the keys that a Kubernetes API server manages.
	AllowRegistryWrites bool
	// StopAtFirstWrite ends the plan soon after it has a write. It then only tells whether there is one.
	StopAtFirstWrite bool
}

// RevertEffect is what a revert does with a key that differs, or why it leaves the key.
type RevertEffect int

// These are the values of RevertEffect. The first three write.
const (
	RevertCreate RevertEffect = iota
	RevertUpdate
	RevertDelete
	RevertKeepNewer
	// RevertKeepRewritten is for a key that was written again after the changes to undo.
	RevertKeepRewritten
	RevertSkipExpired
	RevertSkipManaged
)

// RevertPlan holds the old values in memory, so that a compaction after the preview does no harm.
type RevertPlan struct {
	// Keys lists the keys for each effect, in order.
	Keys map[RevertEffect][]string
	// Unchanged is the number of keys that are the same on both sides.
	Unchanged int
	// Writes has the writes of all effects, in the order of their keys.
	Writes []keyspace.Write
}

// PlanRevert returns the writes that undo the changes from past to changed. Both should be pinned to a revision, and may be snapshots.
// cluster is the one to write to. It calls onProgress with the number of keys read.
func PlanRevert(ctx context.Context, past, changed, cluster *keyspace.Client, options RevertOptions, onProgress func(keys int)) (*RevertPlan, error) {
	p := revertPlanner{RevertPlan: RevertPlan{Keys: map[RevertEffect][]string{}}, RevertOptions: options, etcd: cluster, leases: map[int64]bool{0: true}}
	var pending []keyPair
	keys := 0
	_, err := keyspace.Compare(ctx, past, changed, options.Prefix, func(before, after keyspace.KeyValue) (err error) {
		keys++
		onProgress(keys)
		if before.Key == after.Key && before.Value == after.Value && before.Lease == after.Lease {
			p.Unchanged++
		} else if pending = append(pending, keyPair{before, after}); len(pending) == maxBatchWrites {
			err, pending = p.planBatch(ctx, pending), nil
		}
		if err == nil && options.StopAtFirstWrite && len(p.Writes) > 0 {
			return errHasWrite
		}
		return err
	})
	switch {
	case errors.Is(err, errHasWrite):
		err = nil
	case err == nil && len(pending) > 0:
		err = p.planBatch(ctx, pending)
	}
	return &p.RevertPlan, err
}

var errHasWrite = errors.New("the plan has a write")

// keyPair is a key at two revisions. The side that lacks the key is zero.
type keyPair struct{ before, after keyspace.KeyValue }

type revertPlanner struct {
	RevertPlan
	RevertOptions
	etcd *keyspace.Client
	// leases caches whether a lease exists.
	leases map[int64]bool
}

func (p *revertPlanner) isProtected(key string, values ...string) (bool, error) {
	return !p.AllowRegistryWrites && isManaged(key, values...), nil
}

func (p *revertPlanner) planBatch(ctx context.Context, batch []keyPair) error {
	keys := make([]string, len(batch))
	for i, pair := range batch {
		keys[i] = cmp.Or(pair.before.Key, pair.after.Key)
	}
	hosted, err := findHostedPrefixes(ctx, p.etcd, p.isProtected, keys...)
	if err != nil {
		return err
	}
	return p.etcd.GetEach(ctx, keys, func(current keyspace.KeyValue) (err error) {
		pair := batch[0]
		batch = batch[1:]
		lease := pair.before.Lease
		if _, known := p.leases[lease]; !known {
			if p.leases[lease], err = p.etcd.HasLease(ctx, lease); err != nil {
				return err
			}
		}
		// Any lease is as good as one that has ended: the key's owner has registered it again.
		if (current.Modified == 0) == (pair.before.Key == "") && current.Value == pair.before.Value && (current.Lease == lease || !p.leases[lease]) {
			p.Unchanged++
			return nil
		}
		effect := p.chooseEffect(pair, current, hosted)
		if p.Keys[effect] = append(p.Keys[effect], current.Key); effect > RevertDelete {
			return nil
		}
		write := keyspace.Write{Key: current.Key, Value: pair.before.Value, Modified: current.Modified, Delete: effect == RevertDelete}
		if p.leases[lease] {
			write.Lease = &lease
		}
		p.Writes = append(p.Writes, write)
		return nil
	})
}

func (p *revertPlanner) chooseEffect(pair keyPair, current keyspace.KeyValue, hosted hostedPrefixes) RevertEffect {
	isNew, isDeleted := pair.before.Key == "", pair.after.Key == ""
	switch protected, _ := p.isProtected(current.Key, pair.before.Value, current.Value); {
	case isNew && !p.Prune:
		return RevertKeepNewer
	case current.Modified != pair.after.Modified:
		return RevertKeepRewritten
	case protected, isDeleted && hosted.contains(current.Key):
		return RevertSkipManaged
	case isNew:
		return RevertDelete
	case !p.leases[pair.before.Lease] && !p.IncludeExpired:
		return RevertSkipExpired
	case isDeleted:
		return RevertCreate
	}
	return RevertUpdate
}

// RevertOutcome says how far a revert came.
type RevertOutcome struct {
	// Written has the writes that were applied, in the revisions from First to Last.
	Written     []keyspace.Write
	First, Last int64
	// Conflicts lists the keys that were left, because they have changed since the plan, or their lease has ended.
	Conflicts []string
	// Uncertain has the writes of a transaction that got no answer.
	Uncertain []keyspace.Write
}

// maxRevertBatchBytes fits etcd's default for --max-request-bytes.
const maxRevertBatchBytes = 1 << 20

// Apply commits the writes in transactions, each only if its keys have not changed. Canceling ctx takes effect between
// transactions, so that the outcome is known. The outcome is also valid with an error.
func (p *RevertPlan) Apply(ctx context.Context, etcd *keyspace.Client, onProgress func(written int)) (outcome RevertOutcome, err error) {
	err = p.Resume(ctx, etcd, &outcome, onProgress)
	return outcome, err
}

// Resume continues after an error of Apply or Resume, and adds to its outcome.
func (p *RevertPlan) Resume(ctx context.Context, etcd *keyspace.Client, outcome *RevertOutcome, onProgress func(written int)) error {
	err := outcome.resolveUncertain(ctx, etcd)
	isDone := map[string]bool{}
	for _, w := range outcome.Written {
		isDone[w.Key] = true
	}
	for _, key := range outcome.Conflicts {
		isDone[key] = true
	}
	for remaining := slices.DeleteFunc(slices.Clone(p.Writes), func(w keyspace.Write) bool { return isDone[w.Key] }); len(remaining) > 0 && err == nil; {
		count, size := 0, 0
		for ; count < min(len(remaining), maxBatchWrites); count++ {
			if size += 3*len(remaining[count].Key) + len(remaining[count].Value); size > maxRevertBatchBytes && count > 0 {
				break
			}
		}
		err, remaining = outcome.commit(ctx, etcd, remaining[:count]), remaining[count:]
		onProgress(len(outcome.Written))
	}
	return err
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
			o.Written, o.First, o.Last = append(o.Written, w), cmp.Or(o.First, current.Modified), max(o.Last, current.Modified)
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
	conflict, isConflict := errors.AsType[*keyspace.Conflict](err)
	switch {
	case err == nil:
		o.Written, o.First, o.Last = append(o.Written, batch...), cmp.Or(o.First, revision), revision
		return nil
	case isConflict:
		o.Conflicts = append(o.Conflicts, conflict.Key)
		return o.commit(ctx, etcd, slices.DeleteFunc(slices.Clone(batch), func(w keyspace.Write) bool { return w.Key == conflict.Key }))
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
