package explorer

import (
	"context"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// This file decides what bringing a key back means. The revert command, the page's comparison and its write sets all ask it.

// RevertEffect is what a revert does with a key, or why it leaves the key.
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
	revertUnchanged
)

func (e RevertEffect) writes() bool { return e <= RevertDelete }

// revertFacts describes a key in the past and now. It holds no value.
type revertFacts struct {
	key          string
	existed      bool
	hasSameValue bool
	// modified is the current mod revision, or 0 if the key does not exist.
	modified                int64
	pastLease, currentLease int64
	// isRewritten is true if the key has changed after the changes to undo.
	isRewritten bool
	// isProtected is true if the key must not be written, because Kubernetes manages it.
	isProtected bool
}

// newRevertFacts takes the mod revision that the key had after the changes to undo. A key that does not exist has the mod revision 0.
func newRevertFacts(key string, past, current keyspace.KeyValue, changedAt int64) revertFacts {
	return revertFacts{
		key: key, existed: past.Modified != 0, hasSameValue: past.Value == current.Value, modified: current.Modified,
		pastLease: past.Lease, currentLease: current.Lease, isRewritten: current.Modified != changedAt,
	}
}

// isUnchanged accepts any lease in the place of one that has ended: the key's owner has registered it again.
func (f revertFacts) isUnchanged(ended endedLeases) bool {
	exists := f.modified != 0
	hasSameLease := f.currentLease == f.pastLease || ended[f.pastLease]
	return exists == f.existed && f.hasSameValue && hasSameLease
}

func (f revertFacts) chooseEffect(options RevertOptions, ended endedLeases) RevertEffect {
	switch {
	case f.isUnchanged(ended):
		return revertUnchanged
	case !f.existed && !options.Prune:
		return RevertKeepNewer
	case f.isRewritten:
		return RevertKeepRewritten
	case f.isProtected:
		return RevertSkipManaged
	case !f.existed:
		return RevertDelete
	case ended[f.pastLease] && !options.IncludeExpired:
		return RevertSkipExpired
	case f.modified == 0:
		return RevertCreate
	}
	return RevertUpdate
}

// newWrite gives the key its past value and lease. If that lease has ended, an existing key keeps its own, and a new one has none.
func (f revertFacts) newWrite(pastValue string, ended endedLeases) keyspace.Write {
	write := keyspace.Write{Key: f.key, Value: pastValue, Modified: f.modified, Delete: !f.existed}

	// Naming a lease needs the permission to write all its keys.
	keepsLease := ended[f.pastLease] || f.pastLease != 0 && f.pastLease == f.currentLease
	if !keepsLease {
		write.Lease = new(f.pastLease)
	}
	return write
}

// endedLeases tells for each lease that was checked whether it has ended.
type endedLeases map[int64]bool

const maxConcurrentLeaseChecks = 64

// check adds the leases that are not known yet. It asks for each, because only root may list them.
func (e endedLeases) check(ctx context.Context, etcd *keyspace.Client, leases []int64) error {
	exists := map[int64]*bool{}
	requests := newRequestGroup(ctx, maxConcurrentLeaseChecks)
	for _, id := range leases {
		if _, isKnown := e[id]; isKnown || id == 0 || exists[id] != nil {
			continue
		}

		answer := new(bool)
		exists[id] = answer
		requests.start(0, func() (err error) {
			*answer, err = etcd.HasLease(ctx, id)
			return err
		})
	}
	if err := requests.wait(); err != nil {
		return err
	}

	for id, answer := range exists {
		e[id] = !*answer
	}
	return nil
}

// protects reports whether Kubernetes manages a key, as it is now or with a new value.
func (h hostedPrefixes) protects(isProtected protectionCheck, current keyspace.KeyValue, newValue string) (bool, error) {
	protected, err := isProtected(current.Key, current.Value, newValue)
	return protected || current.Modified == 0 && h.contains(current.Key), err
}
