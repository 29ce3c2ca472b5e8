package server

import (
	"sync"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// Defragmentations are those of one life of the pod, whatever becomes of its etcd.
type Defragmentations struct {
	mu   sync.Mutex
	runs bool
	done int
	last *memberapi.Defragmentation
}

// Look tells whether one runs, and the last that is done.
func (d *Defragmentations) Look() (runs bool, last *memberapi.Defragmentation) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.runs, d.last
}

// begin reports whether one is to begin: none is under way, and none has come
// after the one that is named.
func (d *Defragmentations) begin(after int) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	begins := !d.runs && d.done == after
	d.runs = d.runs || begins
	return begins
}

func (d *Defragmentations) end(last memberapi.Defragmentation, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		last.Error = err.Error()
	}
	d.done++
	last.Number = d.done
	d.runs, d.last = false, &last
}

// Start begins one, unless another came after the one that is named. It runs beside the
// tasks: probes and reports go on.
func (d *Defragmentations) Start(s *Server, after int, log *zap.Logger) {
	if !d.begin(after) {
		return
	}
	go func() {
		err := s.Clients.reads.wait(s.Ended)
		db, compacted := s.Server.Backend(), s.facts().compacted
		before, began := db.Size(), time.Now()
		if err == nil {
			err = volume.Layout(s.config.Dir).RoomFor(db.SizeInUse())
		}
		if err == nil {
			// Not the database's own: a snapshot from the leader may come meanwhile, and etcd keeps the two apart.
			err = s.Server.Defragment()
		}
		took := time.Since(began)
		db = s.Server.Backend()
		log.Info("defragmented", zap.Duration("took", took), zap.Int64("bytes", db.Size()), zap.Int64("before", before), zap.Error(err))
		s.database.refresh(s.facts, s.Ended) // with the former size, the member would seem to need another one
		d.end(memberapi.Defragmentation{Seconds: took.Seconds(), Bytes: db.Size(), Compacted: compacted}, err)
	}()
}
