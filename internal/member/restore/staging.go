package restore

import (
	"errors"
	"os"
	"sync"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// Staging is what of a snapshot lies on the volume. It arrives beside the tasks,
// for that may take minutes; its beginning and its end are tasks.
type Staging struct {
	Layout volume.Layout

	mu       sync.Mutex
	snapshot *memberapi.Snapshot // nil: nothing
	received string              // the SHA-256 of the last one that this process has received whole
}

// Look returns what lies there; nil: nothing.
func (s *Staging) Look() *memberapi.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.snapshot == nil {
		return nil
	}
	return new(*s.snapshot)
}

func (s *Staging) settle(snapshot *memberapi.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.snapshot, s.received = snapshot, ""
}

func (s *Staging) receivedHere(sha256 string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.received == sha256
}

// change alters what there is.
func (s *Staging) change(f func(*memberapi.Snapshot)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.snapshot != nil {
		f(s.snapshot)
	}
}

// Write counts what arrives.
func (s *Staging) Write(p []byte) (int, error) {
	s.change(func(snapshot *memberapi.Snapshot) { snapshot.Received += int64(len(p)) })
	return len(p), nil
}

// Begin makes way for a snapshot: it deletes what was staged before, and looks whether
// there is room for this one, which becomes the database.
func (s *Staging) Begin(req memberapi.SnapshotRequest) error {
	err := s.Layout.RemoveSnapshots()
	if err == nil {
		err = os.RemoveAll(s.Layout.AsideDir())
	}
	if err != nil {
		return memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The volume cannot be cleared for a snapshot: %v. Repair the volume.", err)
	}
	if err := s.Layout.RoomFor(req.Size); err != nil {
		return memberapi.Refuse(memberapi.ReasonNoRoom, "There is no room for the snapshot, which becomes the database, and for a log: %v.", err)
	}
	s.settle(&memberapi.Snapshot{SHA256: req.SHA256, Size: req.Size, State: memberapi.SnapshotReceiving})
	return nil
}

// End puts a snapshot that arrived whole in place.
func (s *Staging) End(staged memberapi.Snapshot) error {
	if err := s.Layout.PutSnapshotInPlace(staged.SHA256); err != nil {
		return memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The snapshot cannot be put in place: %v. Repair the volume.", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.snapshot, s.received = &staged, staged.SHA256
	return nil
}

// GiveUp forgets a snapshot that did not arrive.
func (s *Staging) GiveUp() error {
	s.settle(nil)
	return volume.RemoveDurable(s.Layout.ArrivingSnapshot())
}

// Find remembers what the process before has left: a whole snapshot that
// waits, or nothing. Beside data it has served its purpose.
func (s *Staging) Find(contents memberapi.Contents, log *zap.Logger) {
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
	s.settle(found)
	err := volume.RemoveDurable(s.Layout.ArrivingSnapshot())
	if err == nil && found == nil {
		err = s.Layout.RemoveSnapshots()
	}
	if err == nil {
		err = os.RemoveAll(s.Layout.AsideDir()) // of one that was cut short; the next begins anew, and needs the room
	}
	if err != nil {
		log.Warn("what is left of a snapshot cannot be deleted", zap.Error(err))
	}
}

// Remove deletes what was staged and will not be used.
func (s *Staging) Remove(log *zap.Logger) {
	s.settle(nil)
	if err := s.Layout.RemoveSnapshots(); err != nil {
		log.Warn("a staged snapshot cannot be deleted", zap.Error(err))
	}
}

// RemoveTaken deletes what a bootstrap that is discarded has made of a snapshot.
func (s *Staging) RemoveTaken() error {
	have := s.Look()
	if have != nil && s.Layout.StagedFile(have.SHA256) == s.Layout.TakenFile(have.SHA256) {
		s.settle(nil)
	}
	return s.Layout.RemoveTaken()
}

// Restore makes the first data of a founding member from the staged snapshot.
func (s *Staging) Restore(name etcd.MemberName, authorized memberapi.Authorization, log *zap.Logger) error {
	s.change(func(s *memberapi.Snapshot) { s.State = memberapi.SnapshotRestoring })
	// What this process has received it has hashed on the way, and would read from memory.
	var err error
	if !s.receivedHere(authorized.Restored.SHA256) {
		err = s.Layout.CheckStaged(authorized.Restored.SHA256)
	}
	if err == nil {
		err = restore(s.Layout, name, authorized, log)
	}
	if err == nil || errors.Is(err, volume.ErrChanged) {
		s.Remove(log)
	} else {
		s.change(func(s *memberapi.Snapshot) { s.State = memberapi.SnapshotStaged })
	}
	return err
}
