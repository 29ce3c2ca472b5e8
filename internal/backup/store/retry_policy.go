package store

import (
	"context"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v5"
)

// These are variables so that tests can shorten them.
var (
	// defaultPatience is how long a store may fail without any progress.
	defaultPatience = 90 * time.Second
	// firstAnswerTimeout is the limit for a store that has never answered. Its address is probably wrong.
	firstAnswerTimeout = 15 * time.Second
	maxRetryDelay      = 5 * time.Second
)

const (
	firstRetryDelay = 50 * time.Millisecond
	// maxRequestAge ends the retries of one request while others succeed. Its signature is valid for 15 minutes.
	maxRequestAge = 10 * time.Minute
	// maxRetryAfter limits the pause that a store can ask for.
	maxRetryAfter = 4 * time.Minute
	// outageMemory is how long after a failure a new request still belongs to the same outage, and gets only the rest of the patience.
	outageMemory = 10 * time.Second

	// slowAfter is how long a store may be silent until that is reported. troubleMemory is how long a failure is reported.
	slowAfter     = 3 * time.Second
	troubleMemory = 5 * time.Second
)

// retryPolicy decides when a transient failure is repeated. All requests to one server share it, so the progress of any of them keeps
// the others going. It is safe for concurrent use. See decision 0077.
type retryPolicy struct {
	patience time.Duration

	mu sync.Mutex
	// hasAnswered is true once the server has sent any response, even an error.
	hasAnswered bool
	// failingSince is when the first attempt began that has failed since the last progress. It is zero while the server works.
	failingSince, progressedAt time.Time
	// failure is the last one, and is reported until reportUntil.
	failure               fault
	failedAt, reportUntil time.Time
	// waiting counts the calls that wait for the server. None of them has returned since silentSince.
	waiting     int
	silentSince time.Time
}

// retries is the state of one request, or of the reconnects of one download.
type retries struct {
	policy    *retryPolicy
	startedAt time.Time
	isFirst   bool
	delays    backoff.ExponentialBackOff
}

func (p *retryPolicy) begin() *retries {
	return &retries{policy: p, startedAt: time.Now(), isFirst: true, delays: backoff.ExponentialBackOff{
		InitialInterval: min(firstRetryDelay, maxRetryDelay), MaxInterval: maxRetryDelay, Multiplier: 2, RandomizationFactor: 0.5,
	}}
}

// awaitNext records a failed attempt, and waits until the next one is due. It returns false if none may follow, or ctx is done.
func (r *retries) awaitNext(ctx context.Context, failure fault, attemptedAt time.Time) bool {
	left := r.policy.recordFailure(failure, attemptedAt, r.isFirst)
	if r.isFirst = false; left <= 0 || time.Since(r.startedAt) > maxRequestAge {
		return false
	}

	timer := time.NewTimer(max(min(r.delays.NextBackOff(), left), failure.retryAfter))
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// recordFailure returns the rest of the patience.
func (p *retryPolicy) recordFailure(failure fault, attemptedAt time.Time, isFirstAttempt bool) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	isNewOutage := isFirstAttempt && attemptedAt.Sub(p.failedAt) > outageMemory
	if p.failingSince.IsZero() || isNewOutage {
		p.failingSince = attemptedAt
	}
	if p.progressedAt.After(p.failingSince) {
		p.failingSince = p.progressedAt
	}
	p.failure, p.failedAt = failure, time.Now()
	p.reportUntil = p.failedAt.Add(failure.retryAfter + maxRetryDelay + troubleMemory)

	if p.hasAnswered {
		return p.patience - time.Since(p.failingSince)
	}
	return min(p.patience, firstAnswerTimeout) - time.Since(p.failingSince)
}

func (p *retryPolicy) recordAnswer() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hasAnswered = true
}

func (p *retryPolicy) recordProgress() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hasAnswered, p.failingSince, p.progressedAt = true, time.Time{}, time.Now()
}

// limitAttempt returns how long an attempt may take, which is at most longest.
func (p *retryPolicy) limitAttempt(longest time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	switch {
	case p.hasAnswered:
		return longest
	case p.failingSince.IsZero() || time.Since(p.failedAt) > outageMemory:
		return min(longest, firstAnswerTimeout)
	}
	return min(longest, max(firstAnswerTimeout-time.Since(p.failingSince), firstAnswerTimeout/10))
}

// beginWait and endWait enclose each call that waits for the server.
func (p *retryPolicy) beginWait() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waiting++; p.waiting == 1 {
		p.silentSince = time.Now()
	}
}

func (p *retryPolicy) endWait() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waiting, p.silentSince = p.waiting-1, time.Now()
}

// findTrouble returns a recent failure or the zero value, and for how long the server has been silent.
func (p *retryPolicy) findTrouble() (failure fault, silence time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if time.Now().Before(p.reportUntil) {
		failure = p.failure
	}
	if p.waiting > 0 {
		silence = time.Since(p.silentSince)
	}
	return failure, silence
}
