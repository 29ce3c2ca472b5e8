// Package crosscheck lets the members compare their data without the operator, because etcd serves a value that its disk has damaged.
//
// A round has all voters hash their keys at one revision. One follows each start, and each hour without another hash. After a
// crash, the member serves only once its round has ended. A member that is outvoted serves no client, and keeps voting.
// See docs/decisions/0033-corruption-detection.md.
package crosscheck

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/dbscan"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// maxCrashWait is how long a member compares after a crash, before it serves without a result.
	maxCrashWait = 30 * time.Second
	// startDelay lets a rollout or a bootstrap go on before the round after a start. Up to half of it is added, so that one member is first.
	startDelay = 10 * time.Second
	// routineInterval is the time without any new hash after which the leader starts a round.
	routineInterval = time.Hour

	// idleInterval is the time between two looks at the member's own hashes. They cause no traffic.
	idleInterval = time.Second
	// crashInterval replaces idleInterval while clients wait.
	crashInterval = 25 * time.Millisecond
	// disconnectInterval is how often an outvoted member sends its clients away. Some return until the Service has dropped it.
	disconnectInterval = 5 * time.Second
)

// Member is the running etcd whose data is compared. Its methods are called concurrently.
type Member interface {
	ID() etcd.MemberID
	// Members returns the member list.
	Members() etcd.Members
	// IsLeader reports whether this member leads.
	IsLeader() bool
	// CanCompare reports whether etcd has joined its cluster, and has passed the check of a cold start.
	CanCompare() bool
	// HasQuorumWithoutSelf reports whether a quorum of other voters serves clients.
	HasQuorumWithoutSelf(ctx context.Context) bool
	// DescribeKeys returns an Answer without HashTime and Digests.
	DescribeKeys() Answer
	// Sign returns a signature that only the members of this cluster can compute.
	Sign(text string) string
	// ProbeAddress returns HOST:PORT of another member's probe port.
	ProbeAddress(peer etcd.Member) (address string, isKnown bool)
	// DisconnectClients makes all clients connect again.
	DisconnectClients()
}

// Checker compares one member with its peers. Withheld, Differences and ServeHTTP are safe for concurrent use.
type Checker struct {
	member  Member
	scanner *dbscan.Scanner
	log     *zap.Logger

	isAfterCrash, isOutvoted atomic.Bool
	differences              atomic.Pointer[[]string]

	// The other fields are used only by Run.

	// startRound is the last round before this start, and digestRound the last after which the digests were compared.
	startRound, digestRound int64
	// startRoundAt is when the round after this start is due.
	startRoundAt time.Time
	// hashes are this member's at the last look. unsettledSince is when they changed, or zero if the peers have confirmed them.
	hashes                               []memberapi.KeysHash
	unsettledSince, polledAt, sentAwayAt time.Time
}

// New returns a Checker that already withholds the keys, if it has to. isAfterCrash asks for a comparison before the member serves.
func New(member Member, scanner *dbscan.Scanner, isAfterCrash bool, log *zap.Logger) *Checker {
	c := &Checker{member: member, scanner: scanner, log: log, startRound: scanner.LastRound()}
	c.digestRound = c.startRound
	c.isAfterCrash.Store(isAfterCrash)
	c.isOutvoted.Store(scanner.IsOutvoted())
	return c
}

// Withheld returns why the member must serve no client, or "". It takes no lock.
func (c *Checker) Withheld() memberapi.Withheld {
	switch {
	case c.isOutvoted.Load():
		return memberapi.WithheldOutvoted
	case c.isAfterCrash.Load():
		return memberapi.WithheldAfterCrash
	}
	return ""
}

// Differences returns memberapi.Etcd.Differences.
func (c *Checker) Differences() []string {
	if names := c.differences.Load(); names != nil {
		return *names
	}
	return nil
}

// Run compares until ctx is done.
func (c *Checker) Run(ctx context.Context) {
	for !c.member.CanCompare() {
		if !sleep(ctx, crashInterval) {
			return
		}
	}

	if c.isAfterCrash.Load() {
		c.compareAfterCrash(ctx)
		c.isAfterCrash.Store(ctx.Err() != nil)
	}

	c.startRoundAt = time.Now().Add(startDelay + rand.N(startDelay/2))
	for sleep(ctx, idleInterval) {
		c.compareIfDue(ctx)
		if c.isOutvoted.Load() && time.Since(c.sentAwayAt) >= disconnectInterval {
			c.sentAwayAt = time.Now()
			c.member.DisconnectClients()
		}
	}
}

// listPeers returns the other voters. It returns false if this member does not vote.
func (c *Checker) listPeers() (peers []etcd.Member, isVoter bool) {
	voters := c.member.Members().Voters()
	peers = slices.DeleteFunc(slices.Clone(voters), func(m etcd.Member) bool { return m.ID == c.member.ID() })
	return peers, len(peers) < len(voters)
}

// compareAfterCrash returns once a round has a result. It gives up as soon as the cluster needs this member.
func (c *Checker) compareAfterCrash(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, maxCrashWait)
	defer cancel()

	// Each round displaces an old hash, and those prove the earlier agreement. So rounds without a result become rare quickly.
	start := time.Now()
	nextRoundAt, roundPause := start, crashInterval
	for peers, isVoter := c.listPeers(); isVoter && c.member.HasQuorumWithoutSelf(ctx); {
		p := c.pollAndJudge(ctx, peers)
		if p.hasResultAfter(c.startRound) {
			c.log.Info("compared the keys after a crash", zap.Duration("took", time.Since(start)))
			return
		}
		if !p.hasQuorumOfPeers() {
			break
		}

		if q, ok := p.planRound(); ok && !time.Now().Before(nextRoundAt) {
			c.askAll(ctx, peers, q)
			nextRoundAt, roundPause = time.Now().Add(roundPause), 4*roundPause
		}
		sleep(ctx, max(crashInterval, time.Since(start)/20))
	}
	c.log.Info("serving before the keys are compared", zap.Duration("waited", time.Since(start)))
}

// compareIfDue asks the peers if this member has a new hash, or if a round is due. It asks less often the longer that lasts.
func (c *Checker) compareIfDue(ctx context.Context) {
	peers, isVoter := c.listPeers()
	if !isVoter {
		return
	}

	own := c.member.DescribeKeys()
	if !slices.Equal(own.Hashes, c.hashes) {
		c.hashes, c.unsettledSince = own.Hashes, time.Now()
	}

	followsStart := own.Comparing.Round == c.startRound && time.Now().After(c.startRoundAt)
	isRoutine := c.member.IsLeader() && time.Duration(own.Comparing.Seconds)*time.Second >= routineInterval
	wantsRound := (followsStart || isRoutine) && len(peers) > 0 && time.Since(c.polledAt) >= startDelay/2
	awaitsPeers := !c.unsettledSince.IsZero() && time.Since(c.polledAt) >= time.Since(c.unsettledSince)/10
	if !wantsRound && !awaitsPeers {
		return
	}

	p := c.pollAndJudge(ctx, peers)
	if q, ok := p.planRound(); wantsRound && ok && p.allowsRoutineRound() {
		c.askAll(ctx, peers, q)
	}

	if p.isSettled() {
		c.unsettledSince = time.Time{}
	}
	if p.hasResultAfter(c.digestRound) {
		c.digestRound = p.answers[0].Comparing.Round
		c.differences.Store(new(c.compareDigests(ctx, peers)))
	}
}

func (c *Checker) pollAndJudge(ctx context.Context, peers []etcd.Member) poll {
	p := newPoll(c.askAll(ctx, peers, question{}), 1+len(peers))
	c.polledAt = time.Now()

	isOutvoted := len(peers) > 0 && p.isOutvoted(c.scanner.IsOutvoted())
	c.scanner.SetOutvoted(isOutvoted)
	switch wasOutvoted := c.isOutvoted.Swap(isOutvoted); {
	case isOutvoted && !wasOutvoted:
		c.log.Error("the keys differ from those of a majority, so this member serves no client; it keeps voting")
	case wasOutvoted && !isOutvoted:
		c.log.Info("the keys no longer differ, so this member serves clients again")
	}
	return p
}

// sleep returns false if ctx is done first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
