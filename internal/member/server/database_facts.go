package server

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// factsCache caches the values that must be read from the database. A defragmentation blocks all reads, and reports
// then use the cached values.
type factsCache struct {
	mu        sync.Mutex
	readDone  chan struct{} // closed when the read in progress completes; nil if there is none
	closed    bool
	cached    databaseFacts
	hasCached bool
}

type databaseFacts struct {
	backend             any // identifies the open database, which a snapshot from the leader replaces
	revision, compacted int64
	storage             string // storage version as a release line
	hashes              []memberapi.KeysHash
	size, inUse         int64
	position            *memberapi.Position
	auth                etcd.AuthVersion
	alarms              []*etcdserverpb.AlarmMember // without the fences
	fences              []etcd.Fence
}

// databaseReadTimeout is how long a report waits for the database.
const databaseReadTimeout = 200 * time.Millisecond

// get returns fresh values, or the cached values if the read is slow. Before the first successful read it waits
// instead of returning zero values.
func (c *factsCache) get(read func() databaseFacts) databaseFacts {
	c.mu.Lock()
	if c.closed || c.readDone != nil && c.hasCached {
		defer c.mu.Unlock()
		return c.cached
	}
	if c.readDone == nil {
		c.readDone = make(chan struct{})
		go c.read(read, c.readDone)
	}
	done, timeout := c.readDone, databaseReadTimeout
	if !c.hasCached {
		timeout = firstReadTimeout
	}
	c.mu.Unlock()
	waitAtMost(done, timeout)
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cached
}

func (c *factsCache) read(read func() databaseFacts, done chan struct{}) {
	facts, ok := tryRead(read)
	c.mu.Lock()
	defer c.mu.Unlock()
	if ok {
		c.cached, c.hasCached = facts, true
	}
	c.readDone = nil
	close(done)
}

// refresh returns once the cache is at least as new as this call, or once etcd has stopped.
func (c *factsCache) refresh(get func() databaseFacts, stopped <-chan struct{}) {
	c.waitForRead(stopped) // a read in progress may have started before this call
	get()
	c.waitForRead(stopped)
}

func (c *factsCache) waitForRead(stopped <-chan struct{}) {
	c.mu.Lock()
	done := c.readDone
	c.mu.Unlock()
	if done != nil {
		select {
		case <-done:
		case <-stopped:
		}
	}
}

// stopReads prevents further reads. It returns a channel that is closed when the read in progress completes, or nil if
// there is none.
func (c *factsCache) stopReads() (done <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	return c.readDone
}

// close prevents further reads and waits for a read in progress, because etcd would close the database during that read.
func (c *factsCache) close() {
	if done := c.stopReads(); done != nil {
		waitAtMost(done, closeGrace)
	}
}

const firstReadTimeout = time.Hour

func waitAtMost(done <-chan struct{}, timeout time.Duration) {
	select {
	case <-done:
	case <-time.After(timeout):
	}
}

// tryRead recovers from a panic in read. If etcd has stopped by itself, reading its closing database dereferences a
// nil pointer.
func tryRead(read func() databaseFacts) (facts databaseFacts, ok bool) {
	defer func() {
		if recover() != nil {
			facts, ok = databaseFacts{}, false
		}
	}()
	return read(), true
}

// readFacts reads from the database, unless etcd has stopped by itself. A read of a closed database may leave a lock
// held, and the next read would block forever.
func (s *Server) readFacts() databaseFacts {
	select {
	case <-s.Server.StoppingNotify():
		s.database.stopReads()
	default:
	}
	return s.database.get(func() databaseFacts {
		db, kv := s.Server.Backend(), s.Server.KV()
		defer func() {
			if cause := recover(); cause != nil {
				_ = etcdline.ReportReadPanic(s.Server, db, cause, nil) // This logs the panic, unless etcd has closed db.
				panic(cause)                                           // The cache keeps its values.
			}
		}()
		facts := databaseFacts{backend: db, revision: kv.Rev(), compacted: kv.FirstRev(), hashes: s.compactionHashes()}
		facts.position, facts.auth = s.readPosition(), s.filter.Auth.AuthVersion()
		if s.Self() != nil { // until the member is listed, etcd may replace the database without locking
			facts.storage = etcdline.StorageVersion(s.Server) // For the empty database of a waiting learner, each call logs a warning.
			facts.size, facts.inUse = db.Size(), db.SizeInUse()
			facts.alarms, facts.fences = s.readAlarms()
			s.fence.isAbsent.Store(len(facts.fences) == 0)
		}
		return facts
	})
}

func (s *Server) compactionHashes() []memberapi.KeysHash {
	var hashes []memberapi.KeysHash
	for _, h := range s.Server.KV().HashStorage().Hashes() {
		hashes = append(hashes, memberapi.KeysHash{Revision: h.Revision, CompactRevision: h.CompactRevision, Hash: h.Hash})
	}
	slices.SortFunc(hashes, func(a, b memberapi.KeysHash) int { return cmp.Compare(a.Revision, b.Revision) })
	return hashes // etcd keeps ten
}
