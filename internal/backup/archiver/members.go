package archiver

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

const (
	// avoidFor is how long the other members are preferred to one that has failed.
	avoidFor = 30 * time.Second
	// reportAfter is how long polls must fail until the status says so. An election is shorter.
	reportAfter = 5 * time.Second
	// pollTimeout is doubled after each round in which all members have failed, at most maxTimeoutDoublings times. So a dead
	// node is given up quickly, and a huge revision still arrives.
	pollTimeout         = 2 * time.Second
	maxTimeoutDoublings = 4
)

type member struct {
	host   string
	source memberapi.ArchiveSource
	// failure and failedAt are zero unless the last poll of this member has failed.
	failure  backupformat.Reason
	failedAt time.Time
	log      failureLog
}

// members chooses the member to poll, and judges whether polling works.
type members struct {
	all []*member
	// failures counts the polls that have failed in a row, since failingSince.
	failures     int
	failingSince time.Time
}

func newMembers(hosts []string) (ms members) {
	for _, host := range hosts {
		ms.all = append(ms.all, &member{host: host})
	}
	return ms
}

// choose prefers a ready follower. It never returns a member that has diverged, because new writes hide the evidence.
// It returns nil if most members have.
func (ms *members) choose(now time.Time) *member {
	candidates := slices.DeleteFunc(slices.Clone(ms.all), func(m *member) bool { return m.failure == backupformat.ArchiveDiverged })
	if 2*len(candidates) < len(ms.all) {
		return nil
	}
	// A member that does not answer would cost a timeout in each round.
	if slices.ContainsFunc(candidates, func(m *member) bool { return m.source.Ready }) {
		candidates = slices.DeleteFunc(candidates, func(m *member) bool { return !m.source.Ready && m.failure == backupformat.NoMember })
	}
	sinceFailure := func(m *member) time.Duration { return min(now.Sub(m.failedAt), avoidFor) }
	return slices.MaxFunc(candidates, func(a, b *member) int {
		return cmp.Or(cmp.Compare(sinceFailure(a), sinceFailure(b)), cmp.Compare(a.preference(), b.preference()), b.failedAt.Compare(a.failedAt))
	})
}

// haveStoppedWrites reports whether the members are about to stop, and wait for the last segment.
func (ms *members) haveStoppedWrites() bool {
	return slices.ContainsFunc(ms.all, func(m *member) bool { return m.source.WritesStopped })
}

func (m *member) preference() int {
	switch {
	case !m.source.Ready:
		return 0
	case m.source.Leader:
		return 1
	}
	return 2
}

// timeout stays short for a member that is not ready, so that a dead node does not delay the end of an outage.
func (ms *members) timeout(m *member) time.Duration {
	if !m.source.Ready {
		return pollTimeout
	}
	return pollTimeout << min(ms.failures/len(ms.all), maxTimeoutDoublings)
}

func (ms *members) recordSuccess(m *member) { ms.failures, m.failure, m.failedAt = 0, "", time.Time{} }

func (ms *members) recordFailure(m *member, reason backupformat.Reason, now time.Time) {
	if ms.failures++; ms.failures == 1 {
		ms.failingSince = now
	}
	m.failure, m.failedAt = reason, now
}

// reason returns the most specific cause for which no member can be polled, or "".
func (ms *members) reason(now time.Time) backupformat.Reason {
	if ms.choose(now) != nil && (ms.failures == 0 || now.Sub(ms.failingSince) < reportAfter) {
		return ""
	}
	for _, reason := range []backupformat.Reason{
		backupformat.ArchiveDiverged, backupformat.WrongCluster, backupformat.ClockSkew, backupformat.ArchiveRefused, backupformat.NoQuorum,
	} {
		if slices.ContainsFunc(ms.all, func(m *member) bool { return m.failure == reason }) {
			return reason
		}
	}
	return backupformat.NoMember
}

// isShutOut reports whether the members that run refuse the certificate.
func (ms *members) isShutOut(now time.Time) bool {
	return ms.reason(now) == backupformat.ArchiveRefused && !slices.ContainsFunc(ms.all, func(m *member) bool {
		return m.source.Ready || m.failure != backupformat.ArchiveRefused && m.failure != backupformat.NoMember
	})
}

// classify returns the reason for an error of an Agent.
func classify(err error) backupformat.Reason {
	switch refusal, isRefusal := errors.AsType[*memberapi.Refusal](err); {
	case memberclient.IsCertificateRefused(err):
		return backupformat.ArchiveRefused
	case !isRefusal:
		return backupformat.NoMember
	case refusal.Reason == memberapi.RecordsDiverged:
		return backupformat.ArchiveDiverged
	case refusal.Reason == memberapi.RecordsOfOtherCluster:
		return backupformat.WrongCluster
	}
	return backupformat.NoQuorum
}

// connection keeps one Agent. It connects again after an error, which loads renewed certificates.
type connection struct {
	host  string
	agent Agent
}

func (c *connection) call(
	ctx context.Context, connect func(string) (Agent, error), host string, timeout time.Duration, request func(context.Context, Agent) error,
) error {
	if c.host != host {
		c.close()
		agent, err := connect(host)
		if err != nil {
			return err
		}
		c.host, c.agent = host, agent
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := request(ctx, c.agent)
	if err != nil {
		c.close()
	}
	return err
}

func (c *connection) close() {
	if c.agent != nil {
		c.agent.Close()
	}
	*c = connection{}
}
