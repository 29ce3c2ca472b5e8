package keyspace

import (
	"context"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/history"
)

// maxChangedRanges bounds the memory of changedKeys, and the single keys that it reads without a pause.
const maxChangedRanges = scanBurstKeys

// changedKeys covers all keys under a prefix that were written or deleted between two revisions. Of a revision with more than two
// keys, the history names only the first and the last, so the keys between them are covered too.
type changedKeys struct {
	prefix string
	// ranges is sorted and disjoint after merge.
	ranges []keyRange
	// keysInRanges is the number of changes in the ranges that are not single keys.
	keysInRanges int
	// keysBefore is the number of keys under the prefix at the earlier revision.
	keysBefore int
}

// findChangedKeys returns nil if the history is incomplete, or if it costs more than a scan of the prefix.
func findChangedKeys(ctx context.Context, before, after *Client, prefix string) (*changedKeys, error) {
	first, last := before.pinnedRevision+1, after.pinnedRevision
	isOneHistory := before.connections == after.connections && before.pinnedRevision != 0 && before.pinnedRevision <= last
	if !isOneHistory || before.noRateLimit { // A snapshot is scanned at full speed.
		return nil, nil
	}

	count, err := before.Count(ctx, prefix)
	if err != nil {
		return nil, err
	}
	// The member reads the records of all keys in these revisions, not only those under the prefix.
	if isScanCheaper := count <= maxBatchKeys || count < last-first; isScanCheaper {
		return nil, nil
	}

	changed := &changedKeys{prefix: prefix, keysBefore: int(count)}
	if isComplete, err := changed.readHistory(ctx, after, first, last); !isComplete {
		return nil, err
	}
	if changed.countRequests() > changed.keysBefore/pageSize {
		return nil, nil
	}
	return changed, nil
}

// readHistory adds the changes in the revisions from first to last, inclusive. Plain etcd counts as incomplete: it lists changes only
// through a watch, and some of its releases report the end of that too early.
func (k *changedKeys) readHistory(ctx context.Context, c *Client, first, last int64) (isComplete bool, err error) {
	keys := prefixRange(k.prefix)
	for last >= first {
		var page history.Page
		err := c.withFailover(ctx, func(ctx context.Context, m *member) (err error) {
			ctx, cancel := context.WithTimeout(ctx, historyTimeout)
			defer cancel()
			page, err = history.List(ctx, m.ActiveConnection(), &pb.RangeRequest{Key: []byte(keys.from), RangeEnd: []byte(keys.end), Revision: last})
			return rpctypes.Error(err)
		})
		switch {
		case status.Code(err) == codes.Unimplemented:
			return false, nil
		case err != nil:
			return false, err
		case page.IsComplete() && page.First > first:
			return false, nil
		}

		for _, change := range page.Changes {
			if change.Revision >= first {
				k.add(change)
			}
		}
		if k.merge(); len(k.ranges) > maxChangedRanges {
			return false, nil
		}
		last = page.First - 1
	}
	return true, nil
}

func (k *changedKeys) add(change history.Change) {
	first := k.findRangeOf(change.FirstKey)
	switch change.Keys {
	case 1:
		k.ranges = append(k.ranges, first)
	case 2:
		k.ranges = append(k.ranges, first, k.findRangeOf(change.LastKey))
	default:
		k.ranges = append(k.ranges, keyRange{from: first.from, end: k.findRangeOf(change.LastKey).end})
		k.keysInRanges += int(change.Keys)
	}
}

// findRangeOf returns the keys under the prefix that a name in the history can stand for. A long name may be truncated.
func (k *changedKeys) findRangeOf(name []byte) keyRange {
	switch key := string(name); {
	case !strings.HasPrefix(key, k.prefix):
		return prefixRange(k.prefix)
	case len(key) >= history.MaxKeyBytes:
		return prefixRange(key)
	default:
		return keyRange{from: key, end: nextKey(key)}
	}
}

// merge sorts the ranges, and joins those that overlap.
func (k *changedKeys) merge() {
	slices.SortFunc(k.ranges, func(a, b keyRange) int { return strings.Compare(a.from, b.from) })

	merged := k.ranges[:0]
	for _, r := range k.ranges {
		if len(merged) == 0 || !isBefore(r.from, merged[len(merged)-1].end) {
			merged = append(merged, r)
			continue
		}
		if previous := &merged[len(merged)-1]; previous.end != unbounded && isBefore(previous.end, r.end) {
			previous.end = r.end
		}
	}
	k.ranges = merged
}

// countSingleKeys returns how many of the first ranges are single keys that fit one request.
func countSingleKeys(ranges []keyRange) (count int) {
	for count < min(len(ranges), pageSize) && ranges[count].end == nextKey(ranges[count].from) {
		count++
	}
	return count
}

// countRequests returns the least number of requests that a reader makes.
func (k *changedKeys) countRequests() (requests int) {
	for rest := k.ranges; len(rest) > 0; requests++ {
		rest = rest[max(1, countSingleKeys(rest)):]
	}
	return requests
}

// newReader reads the keys at the revision of c. It pauses only for keys beyond those that have changed, because writing these back
// costs etcd more than reading them.
func (k *changedKeys) newReader(ctx context.Context, c *Client) keyReader {
	return func(visit func([]KeyValue, int64) error) error {
		s := c.newScanner(ScanOptions{Prefix: k.prefix, Values: true}, visit)
		s.revision, s.unpacedKeys = c.pinnedRevision, k.keysInRanges

		for rest := k.ranges; len(rest) > 0; {
			count := countSingleKeys(rest)
			var err error
			if count == 0 {
				err = s.scanRange(ctx, rest[0])
			} else {
				err = s.getSingleKeys(ctx, rest[:count])
			}
			if err != nil {
				return err
			}
			rest = rest[max(1, count):]
		}
		return nil
	}
}

func (s *scanner) getSingleKeys(ctx context.Context, ranges []keyRange) error {
	keys := make([]string, len(ranges))
	for i, r := range ranges {
		keys[i] = r.from
	}

	return s.GetEach(ctx, keys, func(kv KeyValue) error {
		if kv.Modified == 0 {
			return nil
		}
		return s.visit([]KeyValue{kv}, s.revision)
	})
}
