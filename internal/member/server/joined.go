package server

import "time"

// A starting member publishes its attributes through raft, and serves clients once it applies that entry. A learner
// that receives a snapshot from the leader (every learner, once the cluster has more than 100 entries) gets the entry
// inside the snapshot instead, and etcd publishes again only after seven seconds. Restarting etcd on the received data
// can be faster: it takes about as long as loading the data did.

const (
	// serveGrace is how long etcd may take from being listed to serving.
	serveGrace = 250 * time.Millisecond
	// QuickRestartBytes is the database size up to which a restart is always faster than waiting.
	QuickRestartBytes = 64 << 20
)

// listedPollInterval is how often a new member checks whether it is listed as started.
const listedPollInterval = 10 * time.Millisecond

// AwaitJoined waits until the member has joined its cluster. It returns false if etcd stops first. A new member counts
// as joined once it is listed as started, even if it does not serve yet.
func (s *Server) AwaitJoined() bool {
	var poll, grace <-chan time.Time
	loadStart := time.Now()
	if !s.isListedAsStarted() {
		poll = time.Tick(listedPollInterval)
	}
	for {
		select {
		case <-s.Server.ReadyNotify():
			return true
		case <-s.Server.StopNotify():
			return false
		case <-s.Stopped:
			return false
		case <-grace:
			return true
		case <-poll:
			if s.Server.CommittedIndex() == 0 {
				loadStart = time.Now() // no data has arrived from the leader yet
			}
			if s.isListedAsStarted() {
				s.loadTime, poll, grace = time.Since(loadStart), nil, time.After(serveGrace)
			}
		}
	}
}

// isListedAsStarted reports whether the local member list shows this member as started.
func (s *Server) isListedAsStarted() bool {
	self := s.Self()
	return self != nil && self.Started()
}

// IsRestartFaster reports whether a member that has joined but does not serve yet would serve sooner after a restart.
// Call it after AwaitJoined.
func (s *Server) IsRestartFaster() bool {
	return !s.HasJoined() && (s.Server.Backend().SizeInUse() <= QuickRestartBytes ||
		startsBeforeRetry(s.loadTime, time.Since(s.startTime), s.Server.Cfg.ReqTimeout()))
}

// startsBeforeRetry reports whether a restart would complete before etcd publishes again. It counts the load time
// twice, because a restart also closes the database and reads the WAL.
func startsBeforeRetry(loadTime, uptime, retryInterval time.Duration) bool {
	return 2*loadTime < retryInterval-uptime%retryInterval
}
