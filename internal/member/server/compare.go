package server

import (
	"context"
	"slices"
	"sync"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// comparingTime bounds the hash over all keys. The planner tells it: see awaitedHashes.
const comparingTime = 2 * time.Hour

// comparing is what the member knows of the hashes of its keys. It is kept on the volume: a restart
// neither forgets that the member was the same as the others, nor puts off the next comparison.
type comparing struct {
	mu    sync.Mutex
	runs  bool
	known volume.Comparisons
	// of is the database that etcd has had open when it was last looked at, and former the last revision that
	// hashes of another one may have.
	of     any
	former int64

	on      volume.Layout
	log     *zap.Logger
	changed bool          // since it was written last
	writes  chan struct{} // closed when nothing is left to be written; nil while nobody writes
	closed  bool
}

// recall begins with what an earlier etcd has left on the volume.
func (c *comparing) recall(on volume.Layout, cluster etcd.ClusterID, member etcd.MemberID, log *zap.Logger) {
	known, found := volume.ReadComparisons(on, cluster, member, etcdline.BinaryVersion().Line())
	c.mu.Lock()
	defer c.mu.Unlock()
	c.on, c.log, c.known, c.changed = on, log, known, !found
}

// look adds the hashes that the operator has asked for to those of compactions, which etcd forgets when it ends.
func (c *comparing) look(database any, revision int64, compactions []memberapi.KeysHash) ([]memberapi.KeysHash, *memberapi.Comparing) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forget(database, revision)
	for _, h := range compactions {
		if h.Revision <= c.former {
			continue
		}
		if n := len(c.known.Compactions); n == 0 || h.Revision > c.known.Compactions[n-1].Revision {
			c.known.Compactions = latest(append(c.known.Compactions, h))
			c.known.Since, c.changed = time.Now(), true
		}
	}
	c.write()
	told := &memberapi.Comparing{Runs: c.runs, Round: c.known.Round, Seconds: int64(time.Since(c.known.Since).Seconds())}
	return slices.Concat(c.known.Compactions, c.known.Asked), told
}

// forget drops the hashes of a former database. A leader sends its own to a member that is far behind: that member then has the
// leader's keys, wrong ones too, and what it had before says nothing of them.
func (c *comparing) forget(database any, revision int64) {
	if c.of != nil && c.of != database {
		c.known.Compactions, c.known.Asked, c.former, c.changed = nil, nil, revision, true
	}
	c.of = database
}

func latest(hashes []memberapi.KeysHash) []memberapi.KeysHash {
	return hashes[max(0, len(hashes)-volume.MaxHashes):]
}

// begin reports whether a round is to begin.
func (c *comparing) begin(round int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.runs || c.closed || round <= c.known.Round {
		return false
	}
	c.runs, c.known.Round = true, round
	return true
}

func (c *comparing) end(h memberapi.KeysHash, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs = false
	if c.closed {
		return // what was cut short is due still
	}
	c.known.Since, c.changed = time.Now(), true
	if err == nil {
		h.Round = c.known.Round
		c.known.Asked = latest(append(c.known.Asked, h))
	}
	c.write()
}

// write has what has changed written to the volume, and waits for no disk.
func (c *comparing) write() {
	if c.writes != nil || c.closed || !c.changed {
		return
	}
	c.writes = make(chan struct{})
	go func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		for c.changed {
			c.changed = false
			known := c.known
			known.Compactions, known.Asked = slices.Clone(known.Compactions), slices.Clone(known.Asked)
			c.mu.Unlock()
			known.Database = c.on.DatabaseID()
			err := known.Write(c.on)
			c.mu.Lock()
			if err != nil {
				c.log.Warn("the hashes of the keys are not kept beyond a restart", zap.Error(err))
			}
		}
		close(c.writes)
		c.writes = nil
	}()
}

// close changes the volume no more, once what is being written is there.
func (c *comparing) close() {
	c.mu.Lock()
	c.closed = true
	written := c.writes
	c.mu.Unlock()
	if written != nil {
		waitAtMost(written, closeGrace)
	}
}

// Compare hashes all keys at a revision, unless that round has begun. It runs beside the
// tasks: probes and reports go on.
func (s *Server) Compare(round, revision int64, log *zap.Logger) {
	if !s.comparing.begin(round) {
		return
	}
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), comparingTime)
		defer cancel()
		began, database := time.Now(), s.Server.Backend()
		h, err := s.HashKV(ctx, revision)
		if err == nil && s.Server.Backend() != database {
			err = errMoving
		}
		log.Info("hashed all keys", zap.Int64("revision", revision), zap.Uint32("hash", h.Hash), zap.Duration("took", time.Since(began)), zap.Error(err))
		s.comparing.end(h, err)
	}()
}
