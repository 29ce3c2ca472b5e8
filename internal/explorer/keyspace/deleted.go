package keyspace

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// SearchIncomplete is the error of a search for a deleted key that has not reached the oldest revision.
type SearchIncomplete struct {
	// First and Last are the revisions that were searched, inclusive. The search can continue at First-1.
	First, Last int64
}

func (s *SearchIncomplete) Error() string {
	return fmt.Sprintf("the key was not deleted in the revisions %d to %d", s.First, s.Last)
}

// FindLastRevision returns the last revision at which key existed. The key must be missing at the given revision; 0 means the
// current one. It returns ErrNoKey if etcd has no deletion of the key, and a *SearchIncomplete if it found none within budget.
func (c *Client) FindLastRevision(ctx context.Context, key string, revision int64, budget time.Duration) (int64, error) {
	start := &view{Client: c, revision: revision}
	if _, err := start.get(ctx, key, clientv3.WithCountOnly()); err != nil {
		return 0, err
	}
	for last, deadline := start.revision, time.Now().Add(budget); ; {
		page, err := c.listChanges(ctx, keyRange{from: key}, last)
		switch {
		case errors.Is(err, ErrHistoryOutOfReach):
			return c.probeLastRevision(ctx, key, last)
		case err != nil:
			return 0, err
		case len(page.Changes) > 0:
			return page.Changes[0].Revision - 1, nil
		case page.IsComplete():
			return 0, ErrNoKey
		case time.Now().After(deadline):
			return 0, &SearchIncomplete{First: page.First, Last: start.revision}
		}
		last = page.First - 1
	}
}

// maxLookbackRevisions limits probeLastRevision to about 40 requests.
const maxLookbackRevisions = 1 << 20

// probeLastRevision is FindLastRevision for the old revisions of plain etcd. It probes only some of them, and may miss a key
// that existed briefly.
func (c *Client) probeLastRevision(ctx context.Context, key string, revision int64) (int64, error) {
	s := revisionSearch{Client: c, key: key, high: revision}
	for distance := int64(1); s.low == 0 && distance < revision; distance *= 2 {
		if distance > maxLookbackRevisions {
			return 0, ErrNoKey
		}
		if err := s.probe(ctx, revision-distance); err != nil {
			return 0, err
		}
	}
	for s.high-s.low > 1 {
		if err := s.probe(ctx, s.low+(s.high-s.low)/2); err != nil {
			return 0, err
		}
	}
	if !s.existsAtLow {
		return 0, ErrNoKey
	}
	return s.low, nil
}

// revisionSearch is the state of a binary search for a key's last revision, which is in the range [low, high).
type revisionSearch struct {
	*Client
	key       string
	low, high int64
	// existsAtLow is true if the key existed at revision low. Otherwise low is compacted or 0.
	existsAtLow bool
}

func (s *revisionSearch) probe(ctx context.Context, revision int64) error {
	resp, err := (&view{Client: s.Client, revision: revision}).get(ctx, s.key, clientv3.WithCountOnly())
	switch {
	case errors.Is(err, ErrCompacted):
		s.low, s.existsAtLow = revision, false
	case err != nil:
		return err
	case resp.Count > 0:
		s.low, s.existsAtLow = revision, true
	default:
		s.high = revision
	}
	return nil
}
