package pace

import (
	"sync"
	"time"
)

// burst is how much unused rate a user can save up.
const burst = time.Second

// Bucket is a token bucket that can go into debt, which golang.org/x/time/rate cannot: a write that exceeds the burst
// passes, and later ones wait until it is paid off. The zero value is full.
type Bucket struct {
	mu     sync.Mutex
	rate   int64
	fullAt time.Time
}

// Reserve takes cost tokens at the given rate per second, and returns how long the caller must wait. If that exceeds
// longestWait, it takes nothing and returns false. A change of the rate refills the bucket.
func (b *Bucket) Reserve(rate, cost int64, longestWait time.Duration) (time.Duration, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	if b.rate != rate || b.fullAt.Before(now) {
		b.rate, b.fullAt = rate, now
	}
	refill := time.Duration(float64(cost) / float64(rate) * float64(time.Second))
	wait := b.fullAt.Sub(now) + min(refill, burst) - burst
	if wait > longestWait {
		return 0, false
	}
	b.fullAt = b.fullAt.Add(refill)
	return wait, true
}
