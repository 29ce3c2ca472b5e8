package keyspace

import (
	"context"
	"errors"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// maxLookBack is how many revisions back a deleted key is looked for: with that, etcd is asked about 40 times at most.
const maxLookBack = 1 << 20

// LastThere finds the last revision at which a key was there that is missing at the given one; 0 is the present one. etcd has
// no list of a key's revisions, so some are tried: a key that was there for a short time, long ago, may not be found.
func (c *Client) LastThere(ctx context.Context, key string, revision int64) (int64, error) {
	now := &view{Client: c, revision: revision}
	if _, err := now.get(ctx, key, clientv3.WithCountOnly()); err != nil {
		return 0, err
	}
	s := past{Client: c, key: key, missing: now.revision}
	for back := int64(1); s.before == 0 && back < now.revision; back *= 2 {
		if back > maxLookBack {
			return 0, ErrNoKey
		}
		if err := s.try(ctx, now.revision-back); err != nil {
			return 0, err
		}
	}
	for s.missing-s.before > 1 {
		if err := s.try(ctx, s.before+(s.missing-s.before)/2); err != nil {
			return 0, err
		}
	}
	if !s.wasThere {
		return 0, ErrNoKey
	}
	return s.before, nil
}

// past is what is known of a key's past. What is looked for lies from before on, and ends before missing.
type past struct {
	*Client
	key             string
	before, missing int64
	// wasThere is true of the revision before; else that was compacted, or is none.
	wasThere bool
}

func (p *past) try(ctx context.Context, revision int64) error {
	answer, err := (&view{Client: p.Client, revision: revision}).get(ctx, p.key, clientv3.WithCountOnly())
	switch {
	case errors.Is(err, ErrCompacted):
		p.before, p.wasThere = revision, false
	case err != nil:
		return err
	case answer.Count > 0:
		p.before, p.wasThere = revision, true
	default:
		p.missing = revision
	}
	return nil
}
