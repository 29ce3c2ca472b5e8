package session

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/quorate/quorate/internal/lib/etcdclient"
)

const (
	// defaultGracePeriod is how long a problem must last before a command gives up. It covers several observations of the
	// operator, each of which may have waited for a slow member.
	defaultGracePeriod = 15 * time.Second
	maxAttempts        = 5
)

func (s *Session) gracePeriod() time.Duration { return cmp.Or(s.GracePeriod, defaultGracePeriod) }

// Retrier repeats requests to etcd after temporary errors. The zero value does that at once, and prints nothing.
type Retrier struct {
	out         io.Writer
	gracePeriod time.Duration
}

// NewRetrier returns a Retrier that announces each repetition on stderr. Its pauses add up to the grace period, and it
// starts no attempt after three times as long.
func (s *Session) NewRetrier() Retrier { return Retrier{s.ErrOut, s.gracePeriod()} }

// Do runs a request that is safe to repeat, at most five times. subject names the etcd. If no attempt gets an answer,
// the error says how many were made.
func (r Retrier) Do(ctx context.Context, subject string, request func() error) error {
	var err error
	start, attempts := time.Now(), 0
	backoff := wait.Backoff{Steps: maxAttempts, Factor: 2, Duration: r.gracePeriod / (1<<(maxAttempts-1) - 1)}
	interruption := wait.ExponentialBackoffWithContext(ctx, backoff, func(context.Context) (done bool, _ error) {
		attempts++
		if err = request(); !etcdclient.IsRetryable(err) || ctx.Err() != nil {
			return true, nil
		}
		if elapsed := time.Since(start); attempts == maxAttempts || r.gracePeriod > 0 && elapsed > 3*r.gracePeriod {
			err = fmt.Errorf("%w (%d attempts in %s)", err, attempts, elapsed.Round(time.Second))
			return true, nil
		}
		if r.out != nil {
			fmt.Fprintf(r.out, "No answer from %s. Trying again (attempt %d of %d).\n", subject, attempts+1, maxAttempts)
		}
		return false, nil
	})
	return cmp.Or(interruption, err)
}
