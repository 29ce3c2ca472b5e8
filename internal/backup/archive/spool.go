package archive

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/records"
)

// SegmentError reports a segment that cannot be used. Err has a backupformat.Reason.
type SegmentError struct {
	Name backupformat.SegmentName
	Err  error
}

// Error implements error.
func (e *SegmentError) Error() string {
	return fmt.Sprintf("the archive's segment of %s cannot be used: %v", backupformat.FormatMoment(e.Name.Time), e.Err)
}

// Unwrap returns Err.
func (e *SegmentError) Unwrap() error { return e.Err }

// Spool keeps the decoded content of segments in a temporary file, because a merge reads it twice.
type Spool struct {
	file    *os.File
	size    int64
	entries []spoolEntry
	// reached is the highest revision of entries.
	reached int64
}

type spoolEntry struct {
	name         backupformat.SegmentName
	offset, size int64
}

// NewSpool creates an empty spool in dir. The caller must close it.
func NewSpool(dir string) (*Spool, error) {
	file, err := os.CreateTemp(dir, "segments-")
	return &Spool{file: file}, wrapDiskError(err)
}

// Close deletes the file.
func (s *Spool) Close() error { return errors.Join(s.file.Close(), os.Remove(s.file.Name())) }

// Add appends a segment, in the order of an Index. It returns a *SegmentError if an earlier segment has other records for a revision.
func (s *Spool) Add(segment Segment) error {
	if len(segment.Content) == 0 {
		return nil
	}
	if err := s.compareOverlap(segment); err != nil {
		return err
	}
	s.entries = append(s.entries, spoolEntry{segment.Name, s.size, int64(len(segment.Content))})
	s.size, s.reached = s.size+int64(len(segment.Content)), max(s.reached, segment.Name.Last)
	_, err := s.file.Write(segment.Content)
	return wrapDiskError(err)
}

// compareOverlap needs only the segment that reaches furthest, because no earlier segment begins after the new one.
func (s *Spool) compareOverlap(segment Segment) error {
	after, last := segment.Name.After, min(segment.Name.Last, s.reached)
	if after >= last {
		return nil
	}
	i := slices.IndexFunc(s.entries, func(e spoolEntry) bool { return e.name.Last == s.reached })
	earlier, err := s.read(s.entries[i], nil)
	if err == nil && hashRecords(earlier, after, last) != hashRecords(segment, after, last) {
		return &SegmentError{segment.Name, newConflictError(errors.New("another segment"), after)}
	}
	return err
}

func hashRecords(segment Segment, after, last int64) string {
	hash := sha256.New()
	for batch := range segment.Batches() {
		for r := range batch.All() {
			if after < r.Revision() && r.Revision() <= last {
				hash.Write(r.Key)
				hash.Write(r.Value)
			}
		}
	}
	return string(hash.Sum(nil))
}

func (s *Spool) read(e spoolEntry, buffer []byte) (Segment, error) {
	content := slices.Grow(buffer[:0], int(e.size))[:e.size]
	_, err := s.file.ReadAt(content, e.offset)
	return Segment{Name: e.name, Content: content}, wrapDiskError(err)
}

// visitBatches visits all batches in order. A batch is valid only during its visit.
func (s *Spool) visitBatches(visit func(backupformat.SegmentName, records.Batch) error) (err error) {
	var segment Segment
	for _, e := range s.entries {
		if segment, err = s.read(e, segment.Content); err != nil {
			return err
		}
		for batch := range segment.Batches() {
			if err := visit(e.name, batch); err != nil {
				return err
			}
		}
	}
	return nil
}

func newConflictError(other error, after int64) error {
	return backupformat.Damaged.Errorf("its changes after revision %d contradict %w, as happens after volumes were copied or reverted", after, other)
}

func wrapDiskError(err error) error {
	if err == nil {
		return nil
	}
	return backupformat.DiskFailed.Errorf("merge the archive: %w", err)
}
