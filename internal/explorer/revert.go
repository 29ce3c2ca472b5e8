package explorer

import (
	"cmp"
	"context"
	"errors"
	"slices"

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

// RevertPlan holds the old values in memory, so that a compaction after the preview does no harm.
type RevertPlan struct {
	// Keys lists the keys for each effect, in order.
	Keys map[RevertEffect][]string
	// Unchanged is the number of keys that are the same on both sides.
	Unchanged int
	// Writes has the writes of all effects, in the order of their keys.
	Writes []keyspace.Write
}

const (
	// maxConcurrentBatches limits the transactions of a revert that are in flight.
	maxConcurrentBatches = 8
	// planRoundKeys is the number of differing keys whose current state and leases are read together.
	planRoundKeys = 4 * maxConcurrentBatches * maxBatchWrites
)

// PlanRevert returns the writes that undo the changes from past to changed. Both should be pinned to a revision, and may be snapshots.
// cluster is the one to write to. It calls onProgress with the number of keys read.
func PlanRevert(ctx context.Context, past, changed, cluster *keyspace.Client, options RevertOptions, onProgress func(keys int)) (*RevertPlan, error) {
	p := revertPlanner{RevertPlan: RevertPlan{Keys: map[RevertEffect][]string{}}, RevertOptions: options, etcd: cluster, ended: endedLeases{}}
	roundKeys := planRoundKeys
	if options.StopAtFirstWrite {
		roundKeys = maxBatchWrites
	}

	var pending []differingKey
	keys := 0
	_, skipped, err := keyspace.CompareChanges(ctx, past, changed, options.Prefix, func(before, after keyspace.KeyValue) (err error) {
		keys++
		onProgress(keys)
		if before.Key == after.Key && before.Value == after.Value && before.Lease == after.Lease {
			p.Unchanged++
			return nil
		}

		pending = append(pending, differingKey{name: cmp.Or(before.Key, after.Key), past: before, changedAt: after.Modified, changedBytes: len(after.Value)})
		if len(pending) == roundKeys {
			err, pending = p.planRound(ctx, pending), pending[:0]
		}
		if err == nil && options.StopAtFirstWrite && len(p.Writes) > 0 {
			return errHasWrite
		}
		return err
	})

	switch {
	case errors.Is(err, errHasWrite):
		err = nil
	case err == nil:
		p.Unchanged += skipped
		err = p.planRound(ctx, pending)
	}
	return &p.RevertPlan, err
}

var errHasWrite = errors.New("the plan has a write")

// differingKey is a key that the changes to undo have left different.
type differingKey struct {
	name string
	// past is zero if the key did not exist.
	past keyspace.KeyValue
	// changedAt and changedBytes are the mod revision and the size of the value after the changes, or 0 if they have deleted the key.
	changedAt    int64
	changedBytes int
	// facts is set by gatherFacts.
	facts revertFacts
}

type revertPlanner struct {
	RevertPlan
	RevertOptions
	etcd  *keyspace.Client
	ended endedLeases
}

func (p *revertPlanner) isProtected(key string, values ...string) (bool, error) {
	return !p.AllowRegistryWrites && isManaged(key, values...), nil
}

// planRound reads the current state of the keys and of their leases, and adds them to the plan.
func (p *revertPlanner) planRound(ctx context.Context, keys []differingKey) error {
	var leases []int64
	requests := newRequestGroup(ctx, maxConcurrentBatches)
	for batch := range slices.Chunk(keys, maxBatchWrites) {
		bytes := 0
		for _, k := range batch {
			bytes += len(k.name) + k.changedBytes
			leases = append(leases, k.past.Lease)
		}
		requests.start(bytes, func() error { return p.gatherFacts(ctx, batch) })
	}
	if err := requests.wait(); err != nil {
		return err
	}
	if err := p.ended.check(ctx, p.etcd, leases); err != nil {
		return err
	}

	for _, k := range keys {
		effect := k.facts.chooseEffect(p.RevertOptions, p.ended)
		if effect == revertUnchanged {
			p.Unchanged++
			continue
		}

		p.Keys[effect] = append(p.Keys[effect], k.name)
		if effect.writes() {
			p.Writes = append(p.Writes, k.facts.newWrite(k.past.Value, p.ended))
		}
	}
	return nil
}

func (p *revertPlanner) gatherFacts(ctx context.Context, batch []differingKey) error {
	names := make([]string, len(batch))
	for i, k := range batch {
		names[i] = k.name
	}
	hosted, err := findHostedPrefixes(ctx, p.etcd, p.isProtected, names...)
	if err != nil {
		return err
	}

	rest := batch
	return p.readCurrent(ctx, batch, names, func(current keyspace.KeyValue) (err error) {
		k := &rest[0]
		rest = rest[1:]
		k.facts = newRevertFacts(k.name, k.past, current, k.changedAt)
		k.facts.isProtected, err = hosted.protects(p.isProtected, current, k.past.Value)
		return err
	})
}

// readCurrent is GetEach, with a shortcut for a deleted range that is still empty.
func (p *revertPlanner) readCurrent(ctx context.Context, batch []differingKey, names []string, visit func(keyspace.KeyValue) error) (err error) {
	mayExist := slices.ContainsFunc(batch, func(k differingKey) bool { return k.changedAt != 0 })
	if !mayExist {
		if mayExist, err = p.etcd.HasKeysBetween(ctx, names[0], names[len(names)-1]); err != nil {
			return err
		}
	}
	if mayExist {
		return p.etcd.GetEach(ctx, names, visit)
	}

	for _, name := range names {
		if err := visit(keyspace.KeyValue{Key: name}); err != nil {
			return err
		}
	}
	return nil
}
