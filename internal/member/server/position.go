package server

import (
	"sync"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// termSampleInterval limits how late the start of a term is noticed. etcd does not expose its raft log.
const termSampleInterval = 100 * time.Millisecond

// termStart is the first sample of the latest term.
type termStart struct {
	mu          sync.Mutex
	term, index uint64
}

// sampleTerm returns the term of the last applied entry, and the lowest index that was seen in it.
func (s *Server) sampleTerm() (term, index uint64) {
	start := &s.termStart
	start.mu.Lock()
	defer start.mu.Unlock()
	if current := s.Server.Term(); current != start.term {
		start.term, start.index = current, s.Server.AppliedIndex() // etcd sets the index first, so it is not from an earlier term
	}
	return start.term, start.index
}

// readPosition returns nil until etcd has applied an entry. The order of the reads matters: no value may be older than
// Joined, and Term must not be older than Index.
func (s *Server) readPosition() *memberapi.Position {
	p := &memberapi.Position{Joined: s.HasJoined(), Revision: s.Server.KV().Rev(), Index: s.Server.AppliedIndex()}
	if p.Term, p.TermStart = s.sampleTerm(); p.Term == 0 {
		return nil
	}
	return p
}
