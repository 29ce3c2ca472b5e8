package keyspace

import (
	"context"
	"errors"
	"iter"
)

// Compare reads a prefix of two clusters, each at one revision, and calls visit for every key in order. The KeyValue of
// the side that lacks the key is zero. It returns the revision of after.
func Compare(ctx context.Context, before, after *Client, prefix string, visit func(before, after KeyValue) error) (revision int64, err error) {
	options := ScanOptions{Prefix: prefix, Values: true}
	next, stop := iter.Pull2(before.scanEach(ctx, options))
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
	revision, err = after.Scan(ctx, options, func(batch []KeyValue, _ int64) error {
		for _, kv := range batch {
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
		return nil
	})
	if err != nil {
		return revision, err
	}
	return revision, visitDeleted(func() bool { return true })
}

var errScanStopped = errors.New("the scan was stopped")

// scanEach yields the keys of a Scan, and then its error, if any.
func (c *Client) scanEach(ctx context.Context, options ScanOptions) iter.Seq2[KeyValue, error] {
	return func(yield func(KeyValue, error) bool) {
		_, err := c.Scan(ctx, options, func(batch []KeyValue, _ int64) error {
			for _, kv := range batch {
				if !yield(kv, nil) {
					return errScanStopped
				}
			}
			return nil
		})
		if err != nil && !errors.Is(err, errScanStopped) {
			yield(KeyValue{}, err)
		}
	}
}
