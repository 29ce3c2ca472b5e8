package keyspace

import (
	"cmp"
	"context"
	"strings"
	"time"

	"golang.org/x/time/rate"
)

// Found tells how far a search has come.
type Found struct {
	Keys []string // that contain the text, since it told the last time
	Seen int      // keys, of all that it has read
}

// MaxFound is how many keys a search shows.
const MaxFound = 1000

const (
	// perSecond is how many keys a search reads at most, after the first ones. Each leaves half a KiB of garbage in etcd. To collect
	// that garbage holds up writers in an etcd of a million keys for a sixth of a second, so it has to be needed seldom.
	perSecond = 20_000
	// atOnce is how many keys are read before that: all of them in most etcds.
	atOnce = 50_000
	// resting is how much longer a search rests than it has read: where etcd is slow to answer, others wait for it too.
	resting = 4
)

// Search looks for a text in all keys that begin with a prefix, and ends with the first MaxFound of them.
func (c *Client) Search(ctx context.Context, prefix, text string, see func(Found)) error {
	var found Found
	shown, began, pace := 0, time.Now(), rate.NewLimiter(perSecond, atOnce)
	err := (&view{Client: c}).walk(ctx, prefix, cmp.Or(prefix, first), func(keys []string) string {
		found.Keys = nil
		for _, key := range keys {
			if strings.Contains(key, text) && shown < MaxFound {
				found.Keys = append(found.Keys, key)
				shown++
			}
		}
		found.Seen += len(keys)
		see(found)
		if shown == MaxFound || !rest(ctx, resting*time.Since(began)) || pace.WaitN(ctx, len(keys)) != nil {
			return done
		}
		began = time.Now()
		return next(keys[len(keys)-1])
	})
	return cmp.Or(err, ctx.Err())
}

// rest waits, and reports whether anybody still wants to go on.
func rest(ctx context.Context, long time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(long):
		return true
	}
}
