package server

import (
	"cmp"
	"context"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/peerstatus"
	"github.com/quorate/quorate/internal/member/volume"
)

// A volume may be older than it looks, so etcd starts behind a gate that keeps clients from the data. A member that finds
// its peers serving opens the gate at once. Otherwise the start is cold: the operator compares the data with what it and
// the store know, and then admits clients. Members must also restart alone, so the gate opens by itself after a wait.

const (
	// ordinaryWait leaves ten of the promised 30 seconds for etcd's start and the election.
	ordinaryWait = 20 * time.Second
	// failoverWait applies if another site may have recovered the cluster from its store. The promise is three minutes.
	failoverWait = 170 * time.Second
	// maxStartDelay is how long etcd's start waits for the operator's check of the volume. It is a part of the waits above.
	maxStartDelay = 15 * time.Second
	// minFailoverOutage is the outage after which a failover is possible.
	minFailoverOutage = 5 * time.Minute

	gatePollInterval = 25 * time.Millisecond
	// peerQueryInterval is the time between two rounds of questions to the peers.
	peerQueryInterval = 250 * time.Millisecond
	// servingMarkInterval is the precision with which a member knows how long it was down.
	servingMarkInterval = 5 * time.Second
)

// ColdStartConfig says how etcd's start is checked.
type ColdStartConfig struct {
	// IsGated is false for the first start of a member on its timeline, whose data the operator has just chosen.
	IsGated bool
	// Waited is for how long the member has waited before it started etcd.
	Waited time.Duration
	// Provenance returns the current record of the volume. It may be nil.
	Provenance func() memberapi.Provenance `json:"-"`
	// OrdinaryWait, FailoverWait, StartDelay and FailoverOutage override the times above. Only tests set them.
	OrdinaryWait, FailoverWait, StartDelay, FailoverOutage time.Duration
}

// MaxStartDelay returns how long a start of etcd may be pending.
func (c ColdStartConfig) MaxStartDelay() time.Duration { return cmp.Or(c.StartDelay, maxStartDelay) }

func (c ColdStartConfig) provenance() memberapi.Provenance {
	if c.Provenance == nil {
		return memberapi.Provenance{}
	}
	return c.Provenance()
}

// chooseWait returns how long a member with a leader waits for the operator's check.
// The wait before etcd's start counts towards it, but less the longer ago that was: the operator may be back.
func (c ColdStartConfig) chooseWait(outage, uptime time.Duration) time.Duration {
	credit := max(0, c.Waited-uptime)
	if c.isFailoverPossible(outage) {
		return cmp.Or(c.FailoverWait, failoverWait) - credit
	}
	return cmp.Or(c.OrdinaryWait, ordinaryWait) - credit
}

func (c ColdStartConfig) isFailoverPossible(outage time.Duration) bool {
	return outage > cmp.Or(c.FailoverOutage, minFailoverOutage) && c.provenance().HasStore
}

// watchService opens the gate, and then records on the volume that the member serves. A member that keeps running without
// a leader is as much down as a stopped one, so it closes the gate again once a failover is possible.
func (s *Server) watchService(log *zap.Logger) {
	layout := volume.Layout(s.config.Dir)
	startedAt := time.Now()
	lastServed, waitedBeforeStart := startedAt, s.config.ColdStart.Waited
	interval := min(servingMarkInterval, cmp.Or(s.config.ColdStart.FailoverOutage, minFailoverOutage)/4)
	markWrites := s.newWriteMarker(layout)

	for {
		if gate := s.startGate.Load(); !gate.isOpen() {
			if !s.guardGate(gate, startedAt, layout.LastServed(), log) {
				return
			}
			log.Info("clients are admitted", zap.Duration("waited", waitedBeforeStart+gate.waited()))
			lastServed, waitedBeforeStart = time.Now(), 0
		}

		switch now := time.Now(); {
		case s.leader() != 0:
			lastServed = now
			_ = layout.MarkServing(now) // A missing mark only prolongs the wait for an operator or a store that is down.
			markWrites(now)
		case s.config.ColdStart.isFailoverPossible(now.Sub(lastServed)):
			log.Info("the member has had no leader for long, and serves again after the check of a cold start")
			s.startGate.Store(newStartGate())
			continue
		}

		if !s.sleep(s.Clients.ctx, interval) {
			return
		}
	}
}

// newWriteMarker returns a function that marks the volume if the revision has risen since its last call. A leader alone does not show
// that the cluster has clients. A missing mark only changes the order of the choices after a finding.
func (s *Server) newWriteMarker(layout volume.Layout) func(now time.Time) {
	var last int64
	return func(now time.Time) {
		revision := last
		_ = s.Scanner.WithBackend(func(etcdline.Backend) { revision = s.Server.KV().Rev() })
		if last > 0 && revision > last {
			_ = layout.MarkWritten(now)
		}
		last = revision
	}
}

// guardGate returns true when the gate is open, and false if etcd stops first.
func (s *Server) guardGate(gate *startGate, startedAt, lastServed time.Time, log *zap.Logger) bool {
	ctx, cancel := context.WithCancel(s.Clients.ctx)
	defer cancel()
	go s.renewLeasesUntilDone(ctx)

	var deadline time.Time
	var leaderHasWaited bool
	for ; !gate.isOpen(); s.sleep(ctx, gatePollInterval) {
		roundStart := time.Now()
		if ctx.Err() != nil || s.IsRemovedOrStopping() {
			return false
		}
		if s.leader() == 0 {
			deadline = time.Time{} // The operator can check nothing without a quorum, so that time does not count.
			continue
		}

		leader := s.askLeader(ctx)
		leaderHasWaited = leaderHasWaited || leader.AwaitsCheck
		if leader.Serves {
			gate.open(!leaderHasWaited)
			continue
		}
		if deadline.IsZero() {
			deadline = roundStart.Add(s.config.ColdStart.chooseWait(roundStart.Sub(lastServed), roundStart.Sub(startedAt)))
			gate.setDeadline(deadline)
		}
		if !s.confirmRevision(ctx, gate) {
			continue
		}

		serving, withFinding := s.countServingVoters(ctx)
		switch hasFinding := withFinding > 0 || s.config.ColdStart.provenance().ConcernsCluster(); {
		case etcd.HasQuorum(serving, len(s.Members().Voters())):
			gate.open(false)
		case time.Now().After(deadline) && !hasFinding:
			log.Warn("the operator has not completed the check of this cold start in time, so the member serves without it")
			gate.open(false)
		default:
			s.sleep(ctx, peerQueryInterval)
		}
	}
	return true
}

// confirmRevision records the revision after a linearizable read, unless the gate has it already.
func (s *Server) confirmRevision(ctx context.Context, gate *startGate) bool {
	if state := gate.report(); state == nil || state.Revision > 0 {
		return true
	}
	if !s.HasJoined() || !s.isCurrent(ctx) {
		return false
	}
	return s.Scanner.WithBackend(func(etcdline.Backend) { gate.setRevision(s.Server.KV().Rev()) }) == nil
}

// askLeader returns the status of the leader. It is zero if this member leads.
func (s *Server) askLeader(ctx context.Context) peerstatus.Status {
	leader, isListed := s.Members().ByID(s.leader())
	if !isListed || leader.ID == s.ID() {
		return peerstatus.Status{}
	}
	return s.peers().Ask(ctx, leader)
}

// countServingVoters counts the other voters that serve clients, and those that have a finding.
func (s *Server) countServingVoters(ctx context.Context) (serving, withFinding int) {
	for _, status := range s.peers().AskAll(ctx, s.Members().Voters()) {
		if status.Serves {
			serving++
		}
		if status.HasFinding {
			withFinding++
		}
	}
	return serving, withFinding
}

// renewLeasesUntilDone keeps all leases alive while their owners cannot renew them. That also keeps the revision still.
func (s *Server) renewLeasesUntilDone(ctx context.Context) {
	for s.sleep(ctx, renewalInterval) {
		attempt, cancel := context.WithTimeout(ctx, fenceTimeout)
		_, _ = s.renewLeases(attempt) // The next renewal makes up for a failure.
		cancel()
	}
}
