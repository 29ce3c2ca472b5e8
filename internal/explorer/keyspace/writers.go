package keyspace

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/history"
)

// Writers is what all members know about the writers of some revisions.
type Writers struct {
	// IsRecorded is false for a snapshot, and for an etcd that Quorate does not run.
	IsRecorded bool `json:"recorded"`
	// ByRevision lacks the revisions whose writer is unknown. An EtcdUser has the name of its object, unless that is too long to tell.
	ByRevision map[int64]*history.Writer `json:"byRevision"`
	// Problems has the endpoint and the error of each member that has not answered.
	Problems []string `json:"problems,omitempty"`
}

// FindPrefixWriters asks all members for the writers of revisions that have changed keys under prefix. The etcd user must be allowed to read the
// whole prefix.
func (c *Client) FindPrefixWriters(ctx context.Context, prefix string, revisions []int64) Writers {
	return c.findWriters(ctx, prefixRange(prefix), revisions)
}

// FindKeyWriters is FindPrefixWriters for one key.
func (c *Client) FindKeyWriters(ctx context.Context, key string, revisions []int64) Writers {
	return c.findWriters(ctx, keyRange{from: key}, revisions)
}

func (c *Client) findWriters(ctx context.Context, keys keyRange, revisions []int64) Writers {
	answers, errs := make([][]*history.Writer, len(c.members)), make([]error, len(c.members))
	var wg sync.WaitGroup
	for i, m := range c.members {
		wg.Go(func() { answers[i], errs[i] = m.listWriters(ctx, keys, revisions) })
	}
	wg.Wait()
	isPlain := func(err error) bool { return status.Code(err) == codes.Unimplemented }
	writers := Writers{IsRecorded: slices.Contains(errs, nil) || !slices.ContainsFunc(errs, isPlain), ByRevision: map[int64]*history.Writer{}}
	for i, err := range errs {
		// A learner has served no write.
		if err != nil && writers.IsRecorded && !errors.Is(rpctypes.Error(err), rpctypes.Error(rpctypes.ErrGRPCNotSupportedForLearner)) {
			writers.Problems = append(writers.Problems, c.members[i].endpoint+": "+DescribeConnectionError(rpctypes.Error(err)))
		}
		for j, w := range answers[i] {
			// A revocation can claim a revision in which another client has deleted the keys of its lease.
			if w != nil && (!w.RevokedLease || writers.ByRevision[revisions[j]] == nil) {
				if len(w.User) < history.MaxUserBytes { // Otherwise it may include only a part of the object's name.
					w.User = cmp.Or(v1alpha1.EtcdUserName(w.User), w.User)
				}
				writers.ByRevision[revisions[j]] = w
			}
		}
	}
	return writers
}

// listWriters returns the answers until the first error.
func (m *member) listWriters(ctx context.Context, keys keyRange, revisions []int64) (writers []*history.Writer, _ error) {
	for chunk := range slices.Chunk(revisions, history.MaxWriterRevisions) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		answer, err := history.ListWriters(ctx, m.ActiveConnection(), history.WritersQuery{Key: []byte(keys.from), End: []byte(keys.end), Revisions: chunk})
		if cancel(); err != nil {
			return writers, err
		}
		writers = append(writers, answer...)
	}
	return writers, nil
}
