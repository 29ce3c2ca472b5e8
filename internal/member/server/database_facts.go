package server

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// inDatabase is what only the database knows. While that is copied nobody gets
// an answer from it; then what it said last is told.
type inDatabase struct {
	mu      sync.Mutex
	asking  chan struct{} // closed with the answer; nil while nobody asks
	closed  bool
	said    databaseFacts
	hasSaid bool
}

type databaseFacts struct {
	revision, compacted int64
	storage             string // release line that the data has the form of
	hashes              []memberapi.KeysHash
	size, inUse         int64
}

// databasePatience is how long a report waits for the database.
const databasePatience = 200 * time.Millisecond

// ask returns what the database says, or has said last. Until it has said
// anything the caller waits: nothing is made up.
func (d *inDatabase) ask(read func() databaseFacts) databaseFacts {
	d.mu.Lock()
	if d.closed || d.asking != nil && d.hasSaid {
		defer d.mu.Unlock()
		return d.said
	}
	if d.asking == nil {
		d.asking = make(chan struct{})
		go d.read(read, d.asking)
	}
	answered, patience := d.asking, databasePatience
	if !d.hasSaid {
		patience = forGood
	}
	d.mu.Unlock()
	waitAtMost(answered, patience)
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.said
}

func (d *inDatabase) read(read func() databaseFacts, answered chan struct{}) {
	said, ok := tolerant(read)
	d.mu.Lock()
	defer d.mu.Unlock()
	if ok {
		d.said, d.hasSaid = said, true
	}
	d.asking = nil
	close(answered)
}

// refresh returns once no later answer can be older than this call, or once etcd has ended.
func (d *inDatabase) refresh(ask func() databaseFacts, ended <-chan struct{}) {
	d.awaitAnswer(ended) // it may have been read before
	ask()
	d.awaitAnswer(ended)
}

func (d *inDatabase) awaitAnswer(ended <-chan struct{}) {
	d.mu.Lock()
	answered := d.asking
	d.mu.Unlock()
	if answered != nil {
		select {
		case <-answered:
		case <-ended:
		}
	}
}

// refuse lets nobody ask any more. It returns what ends when whoever has asked is answered.
func (d *inDatabase) refuse() (answered <-chan struct{}) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	return d.asking
}

// close lets nobody ask any more, and waits for who has: etcd takes the database
// away while it is being read.
func (d *inDatabase) close() {
	if answered := d.refuse(); answered != nil {
		waitAtMost(answered, closeGrace)
	}
}

const forGood = time.Hour

func waitAtMost(done <-chan struct{}, atMost time.Duration) {
	select {
	case <-done:
	case <-time.After(atMost):
	}
}

// tolerant reads from a database that may be closing, where etcd has ended by
// itself: it then follows a pointer that it has just taken away.
func tolerant(read func() databaseFacts) (said databaseFacts, ok bool) {
	defer func() {
		if recover() != nil {
			said, ok = databaseFacts{}, false
		}
	}()
	return read(), true
}

// facts asks the database, unless etcd has ended by itself: who reads what it has closed
// may keep a lock there, on which the next one would wait for ever.
func (s *Server) facts() databaseFacts {
	select {
	case <-s.Server.StoppingNotify():
		s.database.refuse()
	default:
	}
	return s.database.ask(func() databaseFacts {
		kv := s.Server.KV()
		said := databaseFacts{revision: kv.Rev(), compacted: kv.FirstRev(), storage: etcdline.StorageVersion(s.Server), hashes: s.hashes()}
		if s.Self() != nil { // until then another database may be put in its place, unguarded
			db := s.Server.Backend()
			said.size, said.inUse = db.Size(), db.SizeInUse()
		}
		return said
	})
}

func (s *Server) hashes() []memberapi.KeysHash {
	var all []memberapi.KeysHash
	for _, h := range s.Server.KV().HashStorage().Hashes() {
		all = append(all, memberapi.KeysHash{Revision: h.Revision, CompactRevision: h.CompactRevision, Hash: h.Hash})
	}
	slices.SortFunc(all, func(a, b memberapi.KeysHash) int { return cmp.Compare(a.Revision, b.Revision) })
	return all // etcd keeps ten
}
