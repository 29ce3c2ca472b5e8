package restore

import (
	"errors"
	"os"
	"sync"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// Staging tracks the snapshot on the volume. An upload may take minutes, so it runs outside the member's task loop;
// only Begin and Commit run as tasks.
type Staging struct {
	Layout volume.Layout

	mu       sync.Mutex
	snapshot *memberapi.Snapshot // nil if there is none
	received string              // SHA-256 of the last snapshot that this process received completely
	begun    time.Time           // of the last upload
}

// Status returns a copy of the snapshot's state, or nil if there is no snapshot.
func (s *Staging) Status() *memberapi.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.snapshot == nil {
		return nil
	}
	return new(*s.snapshot)
}

func (s *Staging) setStatus(snapshot *memberapi.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.snapshot, s.received, s.begun = snapshot, "", time.Now()
}

func (s *Staging) wasReceivedByThisProcess(sha256 string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.received == sha256
}

// updateStatus modifies the snapshot's state, if there is a snapshot.
func (s *Staging) updateStatus(f func(*memberapi.Snapshot)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.snapshot != nil {
		f(s.snapshot)
	}
}

// Write counts the received bytes and discards them.
func (s *Staging) Write(p []byte) (int, error) {
	s.updateStatus(func(snapshot *memberapi.Snapshot) {
		snapshot.Received += int64(len(p))
		snapshot.BytesPerSecond = memberapi.Rate(snapshot.Received, time.Since(s.begun))
	})
	return len(p), nil
}

// Begin prepares for an upload. It deletes any earlier snapshot and checks that there is space for the new one, which
// becomes the database.
func (s *Staging) Begin(req memberapi.SnapshotRequest) error {
	err := s.Layout.RemoveSnapshots()
	if err == nil {
		err = os.RemoveAll(s.Layout.TempDir())
	}
	if err != nil {
		return memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The volume cannot be cleared for a snapshot: %v.", err)
	}
	if err := s.Layout.CheckSpace(req.Size); err != nil {
		s.setStatus(nil)
		return memberapi.Refuse(memberapi.ReasonNoRoom, "There is no room for the snapshot, which becomes the database, and for a log: %v.", err)
	}
	s.setStatus(&memberapi.Snapshot{SHA256: req.SHA256, Size: req.Size, State: memberapi.SnapshotReceiving})
	return nil
}

// Commit stages a completely received snapshot.
func (s *Staging) Commit(staged memberapi.Snapshot) error {
	if err := s.Layout.CommitSnapshot(staged.SHA256); err != nil {
		return memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The snapshot cannot be put in place: %v.", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.snapshot, s.received = &staged, staged.SHA256
	return nil
}

// Abort deletes an incomplete upload.
func (s *Staging) Abort() error {
	s.setStatus(nil)
	return volume.RemoveDurable(s.Layout.PartialSnapshotFile())
}

// Load finds a complete snapshot that an earlier process staged, and deletes all other leftovers. If the volume holds
// data, the snapshot is no longer needed and is deleted too.
func (s *Staging) Load(contents memberapi.Contents, log *zap.Logger) {
	sha256 := s.Layout.StagedSnapshot()
	var found *memberapi.Snapshot
	if sha256 != "" && contents != memberapi.ContentsData {
		facts, err := ReadSnapshot(s.Layout.StagedFile(sha256))
		if err == nil {
			found = new(facts.describe(sha256))
		} else {
			log.Warn("a staged snapshot cannot be read and is deleted", zap.Error(err))
		}
	}
	s.setStatus(found)
	err := volume.RemoveDurable(s.Layout.PartialSnapshotFile())
	if err == nil && found == nil {
		err = s.Layout.RemoveSnapshots()
	}
	if err == nil {
		err = os.RemoveAll(s.Layout.TempDir()) // left by an interrupted restore; the next one starts over and needs the space
	}
	if err != nil {
		log.Warn("what is left of a snapshot cannot be deleted", zap.Error(err))
	}
}

// Remove deletes a staged snapshot that is no longer needed.
func (s *Staging) Remove(log *zap.Logger) {
	s.setStatus(nil)
	if err := s.Layout.RemoveSnapshots(); err != nil {
		log.Warn("a staged snapshot cannot be deleted", zap.Error(err))
	}
}

// RemoveRestoring deletes a snapshot that a discarded bootstrap has started to modify.
func (s *Staging) RemoveRestoring() error {
	staged := s.Status()
	if staged != nil && s.Layout.StagedFile(staged.SHA256) == s.Layout.RestoringFile(staged.SHA256) {
		s.setStatus(nil)
	}
	return s.Layout.RemoveRestoring()
}

// Restore creates the data of an initial member from the staged snapshot.
func (s *Staging) Restore(name etcd.MemberName, authorization memberapi.Authorization, log *zap.Logger) error {
	s.updateStatus(func(s *memberapi.Snapshot) { s.State = memberapi.SnapshotRestoring })
	// A snapshot that this process received was hashed during the upload. A second check would only read the page cache.
	var err error
	if !s.wasReceivedByThisProcess(authorization.Restored.SHA256) {
		err = s.Layout.CheckStaged(authorization.Restored.SHA256)
	}
	if err == nil {
		err = restoreStaged(s.Layout, name, authorization, log)
	}
	if err == nil || errors.Is(err, volume.ErrSnapshotChanged) {
		s.Remove(log)
	} else {
		s.updateStatus(func(s *memberapi.Snapshot) { s.State = memberapi.SnapshotStaged })
	}
	return err
}
