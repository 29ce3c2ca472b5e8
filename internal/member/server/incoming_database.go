package server

import (
	"os"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

const (
	incomingSampleInterval = time.Second
	// maxIncomingAge tells the file that etcd is writing from one that a killed process has left.
	maxIncomingAge = 10 * time.Second
)

// incomingDatabase measures the leader's database while a learner receives it. etcd has no counter for that, but writes it to a
// temporary file in its directory of snapshots. The file is read in the background, because a report must not wait for the disk.
type incomingDatabase struct {
	transfer atomic.Pointer[memberapi.Transfer]

	// first is the first sample of the current file, taken at firstTime. Only sample uses them.
	first     os.FileInfo
	firstTime time.Time
}

// measureIncomingDatabase samples the transfer until the member is a voter.
func (s *Server) measureIncomingDatabase() {
	layout := volume.Layout(s.config.Dir)
	defer s.incoming.transfer.Store(nil)
	for tick := time.Tick(incomingSampleInterval); ; s.incoming.sample(layout.IncomingSnapshot(), time.Now()) {
		select {
		case <-tick:
		case <-s.Server.StoppingNotify():
			return
		}
		if self := s.Self(); self != nil && !self.IsLearner {
			return
		}
	}
}

func (d *incomingDatabase) sample(newest os.FileInfo, now time.Time) {
	if newest == nil || now.Sub(newest.ModTime()) > maxIncomingAge {
		d.transfer.Store(nil)
		return
	}
	if d.first == nil || d.first.Name() != newest.Name() {
		d.first, d.firstTime = newest, now
	}
	d.transfer.Store(&memberapi.Transfer{Bytes: newest.Size(), BytesPerSecond: memberapi.Rate(newest.Size()-d.first.Size(), now.Sub(d.firstTime))})
}
