package volume

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// ScanWAL reads every record once and retains none. It needs constant memory, and time proportional to the WAL (at
// most a few segments of 64 MB).
func ScanWAL(dir string) WAL {
	segments, err := openSegments(dir)
	defer closeSegments(segments)
	switch {
	case errors.Is(err, fs.ErrNotExist) || (err == nil && len(segments) == 0):
		return WAL{Condition: Absent}
	case isIOError(err):
		return WAL{Condition: ReadFailed, Problem: err.Error()}
	case err != nil:
		return WAL{Condition: Corrupt, Problem: err.Error()}
	}
	scan := walScan{decoder: etcdline.NewWALDecoder(segments)}
	err = scan.run()
	torn := errors.Is(err, io.ErrUnexpectedEOF) && scan.segments == len(segments)
	switch {
	case isIOError(err):
		scan.wal.Condition, scan.wal.Problem = ReadFailed, err.Error()
	// A crash can leave a torn write at the end of the last segment. etcd truncates it, so it is not corruption.
	case err != nil && !torn:
		scan.wal.Condition, scan.wal.Problem = Corrupt, err.Error()
	case scan.wal.ClusterID == 0 || scan.wal.MemberID == 0:
		scan.wal.Condition, scan.wal.Problem = Corrupt, "it holds no metadata"
	default:
		scan.wal.Condition = Readable
	}
	return scan.finish()
}

// openSegments opens the log's files in order and checks that none is missing.
func openSegments(dir string) ([]*os.File, error) {
	segments, err := ListSegments(dir)
	if err != nil {
		return nil, err
	}
	var files []*os.File
	for i, segment := range segments {
		if want := segments[0].Sequence + uint64(i); segment.Sequence != want {
			return files, fmt.Errorf("segment %d is missing", want)
		}
		f, err := os.Open(segment.Path)
		if err != nil {
			return files, fmt.Errorf("open segment: %w", err)
		}
		files = append(files, f)
	}
	return files, nil
}

func closeSegments(files []*os.File) {
	for _, f := range files {
		_ = f.Close() // only read from
	}
}

type walScan struct {
	decoder   etcdline.WALDecoder
	wal       WAL
	segments  int // segments seen so far; each starts with one checksum record
	sawEntry  bool
	snapshots []uint64
}

// run returns nil at the end of the log.
func (s *walScan) run() error {
	for {
		r, err := s.decoder.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read record: %w", err)
		}
		if err := s.scanRecord(r); err != nil {
			return err
		}
	}
}

func (s *walScan) scanRecord(r etcdline.WALRecord) error {
	switch r.Kind {
	case etcdline.MetadataRecord:
		return s.scanMetadata(r.Data)
	case etcdline.EntryRecord:
		return s.scanEntry(r.Data)
	case etcdline.StateRecord:
		const commitField = 3
		state, err := parseFields(r.Data)
		if err != nil {
			return fmt.Errorf("read hard state: %w", err)
		}
		s.wal.HardState, s.wal.Commit = true, state[commitField].number
	case etcdline.SnapshotRecord:
		const indexField, termField = 1, 2
		mark, err := parseFields(r.Data)
		if err != nil {
			return fmt.Errorf("read snapshot mark: %w", err)
		}
		index := mark[indexField].number
		s.snapshots = append(s.snapshots, index)
		if index > s.wal.Last { // after a snapshot from the leader, the log continues after a gap
			s.wal.Last, s.wal.LastTerm = index, mark[termField].number
		}
	case etcdline.CRCRecord:
		if crc := s.decoder.LastCRC(); crc != 0 && r.CRC != crc {
			return fmt.Errorf("segment %d does not continue the one before: its checksum is another", s.segments)
		}
		s.decoder.UpdateCRC(r.CRC)
		s.segments++
	default:
		return fmt.Errorf("unknown record type %d", r.Kind)
	}
	return nil
}

func (s *walScan) scanMetadata(raw []byte) error {
	const memberField, clusterField = 1, 2
	metadata, err := parseFields(raw)
	if err != nil {
		return fmt.Errorf("read metadata: %w", err)
	}
	cluster, member := etcd.ClusterID(metadata[clusterField].number), etcd.MemberID(metadata[memberField].number)
	if s.wal.ClusterID != 0 && (cluster != s.wal.ClusterID || member != s.wal.MemberID) {
		return errors.New("it holds the metadata of two members")
	}
	s.wal.ClusterID, s.wal.MemberID = cluster, member
	return nil
}

// scanEntry tracks the last index. An entry replaces all entries from its index onward, and a gap is an error. The
// first entry may have any index, because etcd deletes old segments.
func (s *walScan) scanEntry(raw []byte) error {
	const termField, indexField = 2, 3
	entry, err := parseFields(raw)
	if err != nil {
		return fmt.Errorf("read entry: %w", err)
	}
	index := entry[indexField].number
	if s.sawEntry && index > s.wal.Last+1 {
		return fmt.Errorf("entries %d to %d are missing", s.wal.Last+1, index-1)
	}
	s.sawEntry, s.wal.Last, s.wal.LastTerm = true, index, entry[termField].number
	return nil
}

// finish selects the last committed snapshot record, as etcd will.
func (s *walScan) finish() WAL {
	for _, index := range s.snapshots {
		if index <= s.wal.Commit {
			s.wal.Snapshot = index
		}
	}
	return s.wal
}
