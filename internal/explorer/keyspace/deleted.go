package keyspace

import (
	"context"
	"errors"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// maxLookbackRevisions limits the search for a deleted key, and with it the number of etcd requests to about 40.
const maxLookbackRevisions = 1 << 20

// FindLastRevision returns the last revision at which key existed. The key must be missing at the given revision; 0
// means the current one. It returns ErrNoKey if it finds none. Because etcd cannot list a key's revisions, it probes
// some of them, and may miss a key that existed briefly long ago.
func (c *Client) FindLastRevision(ctx context.Context, key string, revision int64) (int64, error) {
	start := &view{Client: c, revision: revision}
	if _, err := start.get(ctx, key, clientv3.WithCountOnly()); err != nil {
		return 0, err
	}
	s := revisionSearch{Client: c, key: key, high: start.revision}
	for distance := int64(1); s.low == 0 && distance < start.revision; distance *= 2 {
		if distance > maxLookbackRevisions {
			return 0, ErrNoKey
		}
		if err := s.probe(ctx, start.revision-distance); err != nil {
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
