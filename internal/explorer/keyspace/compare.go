package keyspace

import (
	"context"
	"errors"
	"iter"
)

// Compare reads a prefix of two clusters, each at one revision, and calls visit for every key in order. The KeyValue of
// the side that lacks the key is zero. It returns the revision of after.
func Compare(ctx context.Context, before, after *Client, prefix string, visit func(before, after KeyValue) error) (revision int64, err error) {
	scan := func(c *Client, revision *int64) keyReader {
		return func(visit func([]KeyValue, int64) error) (err error) {
			*revision, err = c.Scan(ctx, ScanOptions{Prefix: prefix, Values: true}, visit)
			return err
		}
	}

	err = joinKeys(scan(before, new(int64)), scan(after, &revision), visit)
	return revision, err
}

// CompareChanges is like Compare, but skips the keys that the history shows to be unchanged, and returns their number. It uses the
// history if both Clients are revisions of one cluster, and if that is cheaper than reading the prefix.
func CompareChanges(
	ctx context.Context, before, after *Client, prefix string, visit func(before, after KeyValue) error,
) (revision int64, skipped int, err error) {
	changed, err := findChangedKeys(ctx, before, after, prefix)
	if err != nil {
		return after.pinnedRevision, 0, err
	}
	if changed == nil {
		revision, err = Compare(ctx, before, after, prefix, visit)
		return revision, 0, err
	}

	skipped = changed.keysBefore
	err = joinKeys(changed.newReader(ctx, before), changed.newReader(ctx, after), func(before, after KeyValue) error {
		if before.Key != "" {
			skipped--
		}
		return visit(before, after)
	})
	return after.pinnedRevision, skipped, err
}

// keyReader calls visit with sorted batches of keys, as Scan does.
type keyReader func(visit func(batch []KeyValue, revision int64) error) error

// joinKeys calls visit for each key of either side, in order.
func joinKeys(before, after keyReader, visit func(before, after KeyValue) error) error {
	next, stop := iter.Pull2(before.all)
	defer stop()
	pending, pendingErr, _ := next()

	// visitDeleted consumes the keys of before while they precede the next key of after.
	visitDeleted := func(precedes func() bool) error {
		for ; pending.Key != "" && precedes(); pending, pendingErr, _ = next() {
			if err := visit(pending, KeyValue{}); err != nil {
				return err
			}
		}
		return pendingErr
	}

	for kv, err := range after.all {
		if err != nil {
			return err
		}
		if err := visitDeleted(func() bool { return pending.Key < kv.Key }); err != nil {
			return err
		}

		var old KeyValue
		if pending.Key == kv.Key {
			old = pending
			pending, pendingErr, _ = next()
		}
		if err := visit(old, kv); err != nil {
			return err
		}
	}
	return visitDeleted(func() bool { return true })
}

var errReadStopped = errors.New("the read was stopped")

// all yields the keys, and then the error, if any.
func (read keyReader) all(yield func(KeyValue, error) bool) {
	err := read(func(batch []KeyValue, _ int64) error {
		for _, kv := range batch {
			if !yield(kv, nil) {
				return errReadStopped
			}
		}
		return nil
	})
	if err != nil && !errors.Is(err, errReadStopped) {
		yield(KeyValue{}, err)
	}
}
