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
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/member/volume"
)

// snapshotOf is a snapshot as `etcdctl snapshot save` writes it.
type snapshotOf struct {
	content []byte
	sha256  string
}

func sealed(content []byte) snapshotOf {
	sum := sha256.Sum256(content)
	return snapshotOf{content, hex.EncodeToString(sum[:])}
}

// take takes a snapshot of a member that runs.
func take(t *testing.T, p *pod) snapshotOf {
	t.Helper()
	reader, err := p.etcd().Snapshot(t.Context())
	must(t, err)
	content, err := io.ReadAll(reader)
	must(t, err)
	must(t, reader.Close())
	return sealed(content)
}

// file writes the snapshot into a directory of its own.
func (s snapshotOf) file(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	must(t, os.WriteFile(path, s.content, 0o600))
	return path
}

// edited is the snapshot with another database, sealed anew as etcd does it.
func (s snapshotOf) edited(t *testing.T, edit func(*bbolt.Tx) error) snapshotOf {
	t.Helper()
	path := filepath.Join(t.TempDir(), "db")
	must(t, os.WriteFile(path, s.content[:len(s.content)-sha256.Size], 0o600))
	update(t, path, edit)
	content, err := os.ReadFile(path)
	must(t, err)
	return resealed(content)
}

// update changes a database that nobody has open.
func update(t *testing.T, path string, edit func(*bbolt.Tx) error) {
	t.Helper()
	db, err := bbolt.Open(path, 0o600, nil)
	must(t, err)
	must(t, db.Update(edit))
	must(t, db.Close())
}

// putting is the change that writes one entry.
func putting(bucket []byte, key, value string) func(*bbolt.Tx) error {
	return func(tx *bbolt.Tx) error { return tx.Bucket(bucket).Put([]byte(key), []byte(value)) }
}

func resealed(content []byte) snapshotOf {
	own := sha256.Sum256(content)
	return sealed(append(content, own[:]...))
}

func (s snapshotOf) request(volume string) memberapi.SnapshotRequest {
	return memberapi.SnapshotRequest{VolumeID: volume, Size: int64(len(s.content)), SHA256: s.sha256}
}

func (p *pod) stage(s snapshotOf) error {
	_, err := p.control().PutSnapshot(p.t.Context(), s.request(p.report().Volume.ID), bytes.NewReader(s.content))
	return err
}

// snapshotFiles are those of the volume that have to do with snapshots.
func (p *pod) snapshotFiles() []string {
	p.t.Helper()
	var all []string
	for _, pattern := range []string{"snapshot*", "restoring-*"} {
		files, err := filepath.Glob(filepath.Join(p.config.Dir, pattern))
		must(p.t, err)
		all = append(all, files...)
	}
	return all
}

// source returns a snapshot of a cluster of one that holds keys.
func source(t *testing.T) snapshotOf {
	t.Helper()
	p := formedOne(t, plain)
	fill(t, p, 50, 100)
	s := take(t, p)
	must(t, p.stop())
	return s
}

// unread is a body that nobody may ask for.
type unread struct{ t *testing.T }

func (u unread) Read([]byte) (int, error) {
	u.t.Error("the body was read")
	return 0, io.ErrUnexpectedEOF
}

// A snapshot waits on the volume through restarts, the same again changes
// nothing, another one replaces it, and it goes when the bootstrap begins without it.
func TestSnapshotIsStaged(t *testing.T) {
	t.Parallel()
	s := source(t)
	other := s.edited(t, putting([]byte("alarm"), "k", "v"))
	p := newCluster(t, 1, plain)[0]
	check := func(want snapshotOf) {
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
	if got != *p.report().Snapshot {
		t.Errorf("answered %+v", got)
	}
	check(s)
	_, err = p.control().PutSnapshot(t.Context(), s.request(p.report().Volume.ID), unread{t})
	must(t, err)
	check(s)
	must(t, p.stop())
	must(t, os.WriteFile(p.layout().ArrivingSnapshot(), []byte("half"), 0o600))
	must(t, os.MkdirAll(volume.Layout(p.layout().AsideDir()).WALDir(), 0o700)) // of a bootstrap that was cut short
	p.start()
	check(s)
	if _, err := os.Stat(p.layout().AsideDir()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("what an earlier bootstrap has left takes room: %v", err)
	}
	must(t, p.stage(other))
	check(other)
	form(t, []*pod{p})
	if r := p.report(); r.Snapshot != nil || r.Etcd.Revision != 1 || len(p.snapshotFiles()) != 0 {
		t.Errorf("after a bootstrap without it: %+v, files %v", r.Snapshot, p.snapshotFiles())
	}
	refusedWith(t, p.stage(s), "waits empty")
}

// gate is an empty piece of a body. It waits until it is told whether the body fails there.
type gate chan error

func (g gate) Read([]byte) (int, error) { return 0, cmp.Or(<-g, io.EOF) }

// stageHalf sends half of a snapshot, and waits until that arrives. finish sends the rest, or
// fails to read it, and returns what came of the request.
func (p *pod) stageHalf(s snapshotOf) (finish func(failure error) error) {
	p.t.Helper()
	req, c := s.request(p.report().Volume.ID), p.control()
	half, halfway, ended := len(s.content)/2, make(gate, 1), make(chan error, 1)
	go func() {
		_, err := c.PutSnapshot(context.Background(), req, io.MultiReader(bytes.NewReader(s.content[:half]), halfway, bytes.NewReader(s.content[half:])))
		ended <- err
	}()
	waitFor(p.t, "half of the snapshot", func() bool {
		r, err := p.control().Report(p.t.Context())
		return err == nil && r.Snapshot != nil && r.Snapshot.State == memberapi.SnapshotReceiving && r.Snapshot.Received > 4096
	})
	return func(failure error) error {
		halfway <- failure
		return <-ended
	}
}

// While a snapshot arrives nothing else is begun; cut short, by either side, it
// leaves nothing.
func TestSnapshotCutShort(t *testing.T) {
	t.Parallel()
	s := source(t)
	p := newCluster(t, 1, plain)[0]
	nothing := func() {
		t.Helper()
		waitFor(t, "nothing to be left", func() bool { return p.report().Snapshot == nil && len(p.snapshotFiles()) == 0 })
	}
	finish := p.stageHalf(s)
	refusedWith(t, p.stage(s), "arriving already")
	refusedWith(t, p.authorize("token", p), "A snapshot is arriving")
	refusedWith(t, p.join(memberapi.JoinRequest{ClusterID: 1, MemberID: 1, Members: peersOf([]*pod{p})}), "A snapshot is arriving")
	if err := finish(errors.New("the store is gone")); err == nil {
		t.Error("a cut was no failure")
	}
	nothing()

	finish = p.stageHalf(s)
	must(t, p.stop())
	if err := finish(nil); err == nil {
		t.Error("the end of the member was no failure")
	}
	p.start()
	nothing()

	must(t, p.stop())
	member := p.spawnUntil(memberapi.StateWaiting)
	finish = p.stageHalf(s)
	member.kill(t)
	if err := finish(nil); err == nil {
		t.Error("a kill was no failure")
	}
	if len(p.snapshotFiles()) != 1 {
		t.Errorf("a kill left %v", p.snapshotFiles())
	}
	p.start()
	nothing()
	must(t, p.stage(s))
}

func TestSnapshotRefused(t *testing.T) {
	t.Parallel()
	s := source(t)
	spoilt := bytes.Clone(s.content)
	spoilt[len(spoilt)/2] ^= 1
	garbage := bytes.Repeat([]byte("garbage!"), 4096)
	p := newCluster(t, 1, plain)[0]
	for name, c := range map[string]struct {
		s      snapshotOf
		change func(*memberapi.SnapshotRequest)
		reason memberapi.Reason
		says   string
	}{
		"another volume":          {s, func(r *memberapi.SnapshotRequest) { r.VolumeID = "other" }, "", "This volume is"},
		"another SHA-256":         {s, func(r *memberapi.SnapshotRequest) { r.SHA256 = strings.Repeat("0", 64) }, memberapi.ReasonCorruptSnapshot, "and not 000"},
		"a bit in transit":        {snapshotOf{spoilt, s.sha256}, nil, memberapi.ReasonCorruptSnapshot, "What arrived has the SHA-256"},
		"a bit before the backup": {sealed(spoilt), nil, memberapi.ReasonCorruptSnapshot, "at its end"},
		"no SHA-256 at the end":   {sealed(s.content[:len(s.content)-sha256.Size]), nil, memberapi.ReasonCorruptSnapshot, "is no snapshot"},
		"garbage":                 {resealed(garbage), nil, memberapi.ReasonCorruptSnapshot, "cannot be read"},
		"cut short and sealed":    {resealed(bytes.Clone(s.content[:8192])), nil, memberapi.ReasonCorruptSnapshot, "cannot be read"},
		"no keys": {s.edited(t, func(tx *bbolt.Tx) error { return tx.DeleteBucket(volume.KeyBucket) }), nil,
			memberapi.ReasonCorruptSnapshot, "it has no keys"},
		"a newer storage version": {s.edited(t, putting(volume.MetaBucket, "storageVersion", "3.8.0")), nil, memberapi.ReasonNewerData, "written by etcd 3.8"},
		"a newer cluster version": {s.edited(t, putting(volume.ClusterBucket, "clusterVersion", "3.8.0")), nil, memberapi.ReasonNewerData, "written by etcd 3.8"},
		"a much older one":        {s.edited(t, putting(volume.ClusterBucket, "clusterVersion", "3.3.0")), nil, memberapi.ReasonOlderData, "written by etcd 3.3"},
		"no room":                 {s, func(r *memberapi.SnapshotRequest) { r.Size = 1<<40 + sha256.Size }, memberapi.ReasonNoRoom, "it takes 1048576 MiB"},
	} {
		req := c.s.request(p.report().Volume.ID)
		if c.change != nil {
			c.change(&req)
		}
		_, err := p.control().PutSnapshot(t.Context(), req, bytes.NewReader(c.s.content))
		if !refusedFor(err, c.reason) || !strings.Contains(err.Error(), c.says) {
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
		if _, err := p.control().PutSnapshot(t.Context(), req, unread{t}); err == nil || !strings.Contains(err.Error(), "cannot be read") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// What a restore's certificate is good for: one request.
func TestRestoreMayOnlyStage(t *testing.T) {
	t.Parallel()
	s := source(t)
	p := newCluster(t, 1, plain)[0]
	volume := p.report().Volume.ID
	c := memberclient.New(p.host, p.host, p.as.control.client(memberapi.RestoreCommonName), 5*time.Second)
	defer c.Close()
	_, err := c.Report(t.Context())
	refusedWith(t, err, "not for quorate-restore")
	_, err = c.Authorize(t.Context(), memberapi.AuthorizeRequest{VolumeID: volume, Token: "token", Members: peersOf([]*pod{p})})
	refusedWith(t, err, "not for quorate-restore")
	_, err = c.PutSnapshot(t.Context(), s.request(volume), bytes.NewReader(s.content))
	must(t, err)
	must(t, p.stage(s)) // and the operator may as well
}
