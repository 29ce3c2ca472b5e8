package member

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/member/volume"
)

// testSnapshot is a snapshot as `etcdctl snapshot save` writes it.
type testSnapshot struct {
	content []byte
	sha256  string
}

func snapshotFromBytes(content []byte) testSnapshot {
	sum := sha256.Sum256(content)
	return testSnapshot{content, hex.EncodeToString(sum[:])}
}

// takeSnapshot downloads a snapshot from a running member.
func takeSnapshot(t *testing.T, p *pod) testSnapshot {
	t.Helper()
	reader, err := p.etcd().Snapshot(t.Context())
	must(t, err)
	content, err := io.ReadAll(reader)
	must(t, err)
	must(t, reader.Close())
	return snapshotFromBytes(content)
}

// writeFile writes the snapshot into a new temporary directory and returns its path.
func (s testSnapshot) writeFile(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	must(t, os.WriteFile(path, s.content, 0o600))
	return path
}

// withEdit returns a copy of the snapshot with an edited database and a matching trailing checksum.
func (s testSnapshot) withEdit(t *testing.T, edit func(*bbolt.Tx) error) testSnapshot {
	t.Helper()
	path := filepath.Join(t.TempDir(), "db")
	must(t, os.WriteFile(path, s.content[:len(s.content)-sha256.Size], 0o600))
	updateDatabase(t, path, edit)
	content, err := os.ReadFile(path)
	must(t, err)
	return snapshotWithTrailer(content)
}

// updateDatabase edits a database that no process has open.
func updateDatabase(t *testing.T, path string, edit func(*bbolt.Tx) error) {
	t.Helper()
	db, err := bbolt.Open(path, 0o600, nil)
	must(t, err)
	must(t, db.Update(edit))
	must(t, db.Close())
}

// putEntry returns an edit that writes one entry.
func putEntry(bucket []byte, key, value string) func(*bbolt.Tx) error {
	return func(tx *bbolt.Tx) error { return tx.Bucket(bucket).Put([]byte(key), []byte(value)) }
}

func snapshotWithTrailer(content []byte) testSnapshot {
	trailer := sha256.Sum256(content)
	return snapshotFromBytes(append(content, trailer[:]...))
}

func (s testSnapshot) request(volumeID string) memberapi.SnapshotRequest {
	return memberapi.SnapshotRequest{VolumeID: volumeID, Size: int64(len(s.content)), SHA256: s.sha256}
}

func (p *pod) stage(s testSnapshot) error {
	_, err := p.control().PutSnapshot(p.t.Context(), s.request(p.report().Volume.ID), bytes.NewReader(s.content))
	return err
}

// snapshotFiles lists the partial, staged and restoring snapshots on the volume.
func (p *pod) snapshotFiles() []string {
	p.t.Helper()
	var paths []string
	for _, pattern := range []string{"snapshot*", "restoring-*"} {
		files, err := filepath.Glob(filepath.Join(p.config.Dir, pattern))
		must(p.t, err)
		paths = append(paths, files...)
	}
	return paths
}

// newSnapshot returns a snapshot of a single-member cluster with 50 keys.
func newSnapshot(t *testing.T) testSnapshot {
	t.Helper()
	p := newSingleMember(t)
	putKeys(t, p, 50, 100)
	s := takeSnapshot(t, p)
	must(t, p.stop())
	return s
}

// forbiddenBody is a request body that fails the test if it is read.
type forbiddenBody struct{ t *testing.T }

func (b forbiddenBody) Read([]byte) (int, error) {
	b.t.Error("the body was read")
	return 0, io.ErrUnexpectedEOF
}

// TestSnapshotIsStaged verifies that a staged snapshot survives a restart and a repeated upload, is replaced by a
// different snapshot, and is deleted by a bootstrap that does not use it.
func TestSnapshotIsStaged(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	other := s.withEdit(t, putEntry([]byte("alarm"), "k", "v"))
	p := newCluster(t, 1)[0]
	check := func(want testSnapshot) {
		t.Helper()
		got := p.report().Snapshot
		if got == nil || got.SHA256 != want.sha256 || got.Size != int64(len(want.content)) || got.State != memberapi.SnapshotStaged ||
			got.Received != got.Size || got.Revision != 51 || !strings.HasPrefix(etcdline.BinaryVersion().String(), got.Etcd+".") {
			t.Errorf("reported %+v", got)
		}
		if files := p.snapshotFiles(); len(files) != 1 || !strings.Contains(files[0], want.sha256) {
			t.Errorf("files %v", files)
		}
	}
	if r := p.report(); r.Snapshot != nil {
		t.Errorf("before: %+v", r.Snapshot)
	}
	got, err := p.control().PutSnapshot(t.Context(), s.request(p.report().Volume.ID), bytes.NewReader(s.content))
	must(t, err)
	if !reflect.DeepEqual(got, *p.report().Snapshot) {
		t.Errorf("answered %+v", got)
	}
	check(s)
	_, err = p.control().PutSnapshot(t.Context(), s.request(p.report().Volume.ID), forbiddenBody{t})
	must(t, err)
	check(s)
	must(t, p.stop())
	must(t, os.WriteFile(p.layout().PartialSnapshotFile(), []byte("half"), 0o600))
	must(t, os.MkdirAll(volume.Layout(p.layout().TempDir()).WALDir(), 0o700)) // leftover of an interrupted bootstrap
	p.start()
	check(s)
	if _, err := os.Stat(p.layout().TempDir()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the leftover of an earlier bootstrap still exists: %v", err)
	}
	must(t, p.stage(other))
	check(other)
	formCluster(t, []*pod{p})
	if r := p.report(); r.Snapshot != nil || r.Etcd.Revision != 1 || len(p.snapshotFiles()) != 0 {
		t.Errorf("after a bootstrap without it: %+v, files %v", r.Snapshot, p.snapshotFiles())
	}
	requireRefusal(t, p.stage(s), "waits empty")
}

// blockingReader has no content. Read blocks until it receives an error to return, or nil for io.EOF.
type blockingReader chan error

func (r blockingReader) Read([]byte) (int, error) { return 0, cmp.Or(<-r, io.EOF) }

// stageHalf uploads half of a snapshot and waits until the agent is receiving it. finish sends the rest, or aborts
// with a non-nil failure, and returns the result of the upload.
func (p *pod) stageHalf(s testSnapshot) (finish func(failure error) error) {
	p.t.Helper()
	req, c := s.request(p.report().Volume.ID), p.control()
	half, blocker, result := len(s.content)/2, make(blockingReader, 1), make(chan error, 1)
	go func() {
		_, err := c.PutSnapshot(context.Background(), req, io.MultiReader(bytes.NewReader(s.content[:half]), blocker, bytes.NewReader(s.content[half:])))
		result <- err
	}()
	waitFor(p.t, "half of the snapshot", func() bool {
		r, err := p.control().Report(p.t.Context())
		return err == nil && r.Snapshot != nil && r.Snapshot.State == memberapi.SnapshotReceiving && r.Snapshot.Received > 4096
	})
	return func(failure error) error {
		blocker <- failure
		return <-result
	}
}

// TestSnapshotUploadInterrupted verifies that an upload blocks other requests, and leaves no file if the client or the
// agent interrupts it.
func TestSnapshotUploadInterrupted(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	p := newCluster(t, 1)[0]
	waitForCleanup := func() {
		t.Helper()
		waitFor(t, "nothing to be left", func() bool { return p.report().Snapshot == nil && len(p.snapshotFiles()) == 0 })
	}
	finish := p.stageHalf(s)
	requireRefusal(t, p.stage(s), "arriving already")
	requireRefusal(t, p.authorize("token", p), "A snapshot is arriving")
	requireRefusal(t, p.join(memberapi.JoinRequest{ClusterID: 1, MemberID: 1, Members: peersOf([]*pod{p})}), "A snapshot is arriving")
	if err := finish(errors.New("the store is gone")); err == nil {
		t.Error("an aborted upload succeeded")
	}
	waitForCleanup()

	finish = p.stageHalf(s)
	must(t, p.stop())
	if err := finish(nil); err == nil {
		t.Error("the upload to a stopped member succeeded")
	}
	p.start()
	waitForCleanup()

	must(t, p.stop())
	member := p.spawnUntil(memberapi.StateWaiting)
	finish = p.stageHalf(s)
	member.kill(t)
	if err := finish(nil); err == nil {
		t.Error("the upload to a killed member succeeded")
	}
	if len(p.snapshotFiles()) != 1 {
		t.Errorf("a kill left %v", p.snapshotFiles())
	}
	p.start()
	waitForCleanup()
	must(t, p.stage(s))
}

func TestSnapshotRefused(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	corrupted := bytes.Clone(s.content)
	corrupted[len(corrupted)/2] ^= 1
	garbage := bytes.Repeat([]byte("garbage!"), 4096)
	p := newCluster(t, 1)[0]
	for name, c := range map[string]struct {
		s           testSnapshot
		change      func(*memberapi.SnapshotRequest)
		reason      memberapi.Reason
		wantMessage string
	}{
		"another volume":          {s, func(r *memberapi.SnapshotRequest) { r.VolumeID = "other" }, "", "This volume is"},
		"another SHA-256":         {s, func(r *memberapi.SnapshotRequest) { r.SHA256 = strings.Repeat("0", 64) }, memberapi.ReasonCorruptSnapshot, "and not 000"},
		"a bit in transit":        {testSnapshot{corrupted, s.sha256}, nil, memberapi.ReasonCorruptSnapshot, "What arrived has the SHA-256"},
		"a bit before the backup": {snapshotFromBytes(corrupted), nil, memberapi.ReasonCorruptSnapshot, "at its end"},
		"no SHA-256 at the end":   {snapshotFromBytes(s.content[:len(s.content)-sha256.Size]), nil, memberapi.ReasonCorruptSnapshot, "is no snapshot"},
		"garbage":                 {snapshotWithTrailer(garbage), nil, memberapi.ReasonCorruptSnapshot, "cannot be read"},
		"truncated database":      {snapshotWithTrailer(bytes.Clone(s.content[:8192])), nil, memberapi.ReasonCorruptSnapshot, "cannot be read"},
		"no keys": {s.withEdit(t, func(tx *bbolt.Tx) error { return tx.DeleteBucket(volume.KeyBucket) }), nil,
			memberapi.ReasonCorruptSnapshot, "it has no keys"},
		"a newer storage version": {s.withEdit(t, putEntry(volume.MetaBucket, "storageVersion", "3.8.0")), nil,
			memberapi.ReasonNewerData, "written by etcd 3.8"},
		"a newer cluster version": {s.withEdit(t, putEntry(volume.ClusterBucket, "clusterVersion", "3.8.0")), nil,
			memberapi.ReasonNewerData, "written by etcd 3.8"},
		"a much older one": {s.withEdit(t, putEntry(volume.ClusterBucket, "clusterVersion", "3.3.0")), nil,
			memberapi.ReasonOlderData, "written by etcd 3.3"},
		"no room": {s, func(r *memberapi.SnapshotRequest) { r.Size = 1<<40 + sha256.Size }, memberapi.ReasonNoRoom, "it takes 1048576 MiB"},
	} {
		req := c.s.request(p.report().Volume.ID)
		if c.change != nil {
			c.change(&req)
		}
		_, err := p.control().PutSnapshot(t.Context(), req, bytes.NewReader(c.s.content))
		if !isRefusal(err, c.reason) || !strings.Contains(err.Error(), c.wantMessage) {
			t.Errorf("%s: %v", name, err)
		}
		if r := p.report(); r.Snapshot != nil || r.State != memberapi.StateWaiting || len(p.snapshotFiles()) != 0 {
			t.Errorf("%s left %+v, files %v", name, r.Snapshot, p.snapshotFiles())
		}
	}
	for name, req := range map[string]memberapi.SnapshotRequest{
		"no size":   {SHA256: s.sha256},
		"no digits": {Size: 8224, SHA256: "../../data"},
	} {
		if _, err := p.control().PutSnapshot(t.Context(), req, forbiddenBody{t}); err == nil || !strings.Contains(err.Error(), "cannot be read") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestRestoreMayOnlyStage verifies that a restore Job's certificate permits only the snapshot upload.
func TestRestoreMayOnlyStage(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	p := newCluster(t, 1)[0]
	volumeID := p.report().Volume.ID
	c := memberclient.New(p.host, p.host, p.cas.control.clientTLS(memberapi.RestoreCommonName), 5*time.Second)
	defer c.Close()
	_, err := c.Report(t.Context())
	requireRefusal(t, err, "not for quorate-restore")
	_, err = c.Authorize(t.Context(), memberapi.AuthorizeRequest{VolumeID: volumeID, Token: "token", Members: peersOf([]*pod{p})})
	requireRefusal(t, err, "not for quorate-restore")
	_, err = c.PutSnapshot(t.Context(), s.request(volumeID), bytes.NewReader(s.content))
	must(t, err)
	must(t, p.stage(s)) // the operator may upload too
}
