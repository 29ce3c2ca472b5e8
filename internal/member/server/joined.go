package server

import "time"

// A member that starts publishes itself through the cluster, and serves clients
// once it sees that entry go by. A learner that gets the leader's whole database
// (every one, where the cluster has seen more than a hundred entries) finds the
// entry in it instead, and etcd publishes again only after seven seconds. A
// start on the data that came takes about as long as it took to load them.

const (
	// serveGrace is how long etcd may take from being listed to serving.
	serveGrace = 250 * time.Millisecond
	// QuickRestart is the database, in bytes, up to which to start again is
	// always quicker than to wait.
	QuickRestart = 64 << 20
)

// listedPoll is how often a new member looks whether it is listed as started.
const listedPoll = 10 * time.Millisecond

// AwaitJoined returns whether the member has joined; false if it ended first.
// One that was never listed as started has joined once it is.
func (s *Server) AwaitJoined() bool {
	var poll, grace <-chan time.Time
	arrived := time.Now()
	if !s.listed() {
		poll = time.Tick(listedPoll)
	}
	for {
		select {
		case <-s.Server.ReadyNotify():
			return true
		case <-s.Server.StopNotify():
			return false
		case <-s.Ended:
			return false
		case <-grace:
			return true
		case <-poll:
			if s.Server.CommittedIndex() == 0 {
				arrived = time.Now() // nothing has come from the leader yet
			}
			if s.listed() {
				s.loadTime, poll, grace = time.Since(arrived), nil, time.After(serveGrace)
			}
		}
	}
}

// listed reports whether this member's own list has it as started.
func (s *Server) listed() bool {
	self := s.Self()
	return self != nil && self.Started()
}

// StartsQuickly reports whether a member that has joined and does not serve
// yet would do so sooner after another start. It follows AwaitJoined.
func (s *Server) StartsQuickly() bool {
	return !s.Joined() && (s.Server.Backend().SizeInUse() <= QuickRestart ||
		startsBeforeRetry(s.loadTime, time.Since(s.started), s.Server.Cfg.ReqTimeout()))
}

// startsBeforeRetry reports whether a start ends before etcd, which has run for so long, publishes again.
// It counts the database twice: a start also closes it, and reads the log.
func startsBeforeRetry(load, running, retry time.Duration) bool {
	return 2*load < retry-running%retry
}
