package job

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// archived is a history whose cluster writes revision N at second N, always to the same key. Its databases are made by
// hand; TestMergeIsExact uses those of etcd.
type archived struct {
	*history
	timeline timeline.Record
	// value is what each revision writes. The version of the key is the revision plus versionOffset.
	value         string
	versionOffset int64
}

func newArchived(t *testing.T) archived {
	h := newHistory(t)
	h.selector.Encrypted, h.selector.ScratchDir = true, t.TempDir()
	return archived{history: h, timeline: firstTimeline, value: "genuine"}
}

func atSecond(second int64) time.Time { return atHour(1).Add(time.Duration(second) * time.Second) }

func (a archived) record(revision int64) (key, value []byte) {
	value, err := proto.Marshal(&mvccpb.KeyValue{Key: []byte("k"), Value: []byte(a.value), ModRevision: revision, Version: revision + a.versionOffset})
	must(a.t, err)
	return records.RevisionKey(revision), value
}

// saveBase stores the backup bN, whose manifest has revision N. Its database has the history from compacted to last.
func (a archived) saveBase(revision, compacted, last int64) backupformat.Manifest {
	db, err := bolt.Open(filepath.Join(a.t.TempDir(), "db"), 0o600, &bolt.Options{NoSync: true})
	must(a.t, err)
	defer db.Close()
	must(a.t, db.Update(func(tx *bolt.Tx) error {
		for _, name := range []string{"key", "meta", "auth"} {
			_, err := tx.CreateBucket([]byte(name))
			must(a.t, err)
		}
		for r := compacted; r <= last; r++ {
			must(a.t, tx.Bucket([]byte("key")).Put(a.record(r)))
		}
		return tx.Bucket([]byte("meta")).Put([]byte("scheduledCompactRev"), records.RevisionKey(compacted))
	}))
	var database bytes.Buffer
	must(a.t, db.View(func(tx *bolt.Tx) error { _, err := tx.WriteTo(&database); return err }))
	source, o := newThreeMemberCluster(), newSaveOptions(backupformat.Name(fmt.Sprint("prod/demo/b", revision)))
	source.content, _ = io.ReadAll(stream.AppendChecksum(&database))
	o.Identities, o.Stream.Recipients = a.ids, a.recipients
	m := mustSave(a.t, source, a.st, o).Manifest
	m.CreatedAt, m.Timeline, m.Revision, m.HashKV.Revision, m.DurationMillis = atSecond(revision), a.timeline, revision, revision, 500
	m.Sign(a.signer)
	a.putManifest(1, m)
	return m
}

// newSegment has a mark for each revision, and is idle from then until the second end.
func (a archived) newSegment(after, last, end int64) archive.Segment {
	name := backupformat.SegmentName{Namespace: "prod", Cluster: "demo", Timeline: a.timeline.ID, After: after, Last: last, Time: atSecond(end), ScheduleUID: "s"}
	segment, batch := archive.Segment{Name: name, Timeline: a.timeline}, records.Batch{After: after, Last: last}
	for r := after + 1; r <= last; r++ {
		batch.Records.Add(a.record(r))
		segment.Marks = append(segment.Marks, records.Mark{Revision: r, UnixMilli: atSecond(r).UnixMilli()})
	}
	segment.Marks, segment.Content = append(segment.Marks, records.Mark{Revision: last, UnixMilli: name.Time.UnixMilli()}), batch.AppendTo(nil)
	return segment
}

func (a archived) putSegment(segment archive.Segment) (object []byte) {
	object, err := segment.Encode(stream.Options{Compression: backupformat.CompressionZstd, Recipients: a.recipients}, a.signer)
	must(a.t, err)
	a.put(1, segment.Name.Key(), object)
	return object
}

// putSegments stores a segment between each two consecutive revisions.
func (a archived) putSegments(revisions ...int64) {
	for i, last := range revisions[1:] {
		a.putSegment(a.newSegment(revisions[i], last, last))
	}
}

func (a archived) at(at time.Time) testSelection {
	s := a.selector
	s.At = at
	return s
}

func (a archived) revision(revision int64) testSelection {
	s := a.selector
	s.Revision = revision
	return s
}

// readLastRow restores a selection, and returns the last row of one of its buckets.
func (a archived) readLastRow(s testSelection, bucket string) (row records.Record, _ FetchResult) {
	a.t.Helper()
	fetched, path, err := fetchToTempFile(a.t, a.st, s, a.ids)
	must(a.t, err)
	db, err := bolt.Open(path, 0o400, &bolt.Options{ReadOnly: true})
	must(a.t, err)
	defer db.Close()
	must(a.t, db.View(func(tx *bolt.Tx) error {
		key, value := tx.Bucket([]byte(bucket)).Cursor().Last()
		row = records.Record{Key: bytes.Clone(key), Value: bytes.Clone(value)}
		return nil
	}))
	return row, fetched
}

// wantRevision checks the revision of the restored data, and that the result reports it.
func (a archived) wantRevision(s testSelection, want int64) FetchResult {
	a.t.Helper()
	row, fetched := a.readLastRow(s, "key")
	if row.Revision() != want || fetched.Point != nil && fetched.Point.Revision != want {
		a.t.Errorf("restored revision %d and reported %+v, want %d", row.Revision(), fetched.Point, want)
	}
	if left, _ := os.ReadDir(a.selector.ScratchDir); len(left) > 0 {
		a.t.Errorf("%v is left in the scratch directory", left)
	}
	return fetched
}

// wantRefusal checks that the restore fails, and that following each advice restores the wanted revision.
func (a archived) wantRefusal(s testSelection, reason backupformat.Reason, want ...int64) {
	a.t.Helper()
	_, err := s.reader(a.st, a.ids).Send(a.t.Context(), s.Selection, []Target{&fakeVolume{}})
	a.t.Log(err)
	var choices []testSelection
	for _, advice := range regexp.MustCompile(`exclude: (\[.*?\])`).FindAllStringSubmatch(fmt.Sprint(err), -1) {
		choice := s
		must(a.t, json.Unmarshal([]byte(advice[1]), &choice.Exclude))
		choices = append(choices, choice)
	}
	if len(choices) == 0 {
		for _, advice := range regexp.MustCompile(`(\S+Z) \(revision \d+\)`).FindAllStringSubmatch(fmt.Sprint(err), -1) {
			at, _ := time.Parse(time.RFC3339, advice[1])
			choices = append(choices, a.at(at))
		}
	}
	if ReasonOf(err) != reason || len(choices) != len(want) {
		a.t.Fatalf("want %s with the choices %d, got %s: %v", reason, want, ReasonOf(err), err)
	}
	for i, choice := range choices {
		a.wantRevision(choice, want[i])
	}
}
