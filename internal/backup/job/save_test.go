package job

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/handoff"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/timeline"
)

func TestSaveAndFetch(t *testing.T) {
	recipients, ids := newAgeKeyPair(t)
	for name, c := range map[string]struct {
		stream  stream.Options
		ids     stream.Identities
		objects []string
	}{
		"plain": {stream.Options{Compression: backupformat.CompressionNone}, stream.Identities{}, []string{"prod/demo/b1.db", "prod/demo/b1.json"}},
		"zstd":  {stream.Options{Compression: backupformat.CompressionZstd}, stream.Identities{}, []string{"prod/demo/b1.db.zst", "prod/demo/b1.json"}},
		"age": {
			stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients}, ids, []string{"prod/demo/b1.db.zst.age", "prod/demo/b1.json"},
		},
		"age write only": {
			stream.Options{Compression: backupformat.CompressionNone, Recipients: recipients}, stream.Identities{}, []string{"prod/demo/b1.db.age", "prod/demo/b1.json"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			source, st := newThreeMemberCluster(), newStore(t)
			o := newSaveOptions("prod/demo/b1")
			o.Stream, o.Identities = c.stream, c.ids
			saved := mustSave(t, source, st, o)
			for _, key := range c.objects {
				if listObjectSizes(t, st)[key] == 0 {
					t.Errorf("no %s among %v", key, listObjectSizes(t, st))
				}
			}
			want := backupformat.Manifest{
				FormatVersion: 1, Name: "prod/demo/b1", Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo", UID: "u1", ID: "c1"},
				EtcdVersion: "3.7.3", Member: backupformat.Member{Name: "demo-2", ID: "2"}, Revision: 92, RaftIndex: 9999, RaftTerm: 4,
				HashKV: backupformat.HashKV{Revision: 92, CompactRevision: 3, Hash: 77}, ConfirmedBy: "demo-1", Compression: c.stream.Compression,
				Verification: backupformat.VerificationHash, ToolVersion: "v9",
			}
			if c.stream.Encrypted() {
				want.Encryption = &backupformat.Encryption{Type: "age", Recipients: recipients.PublicKeys()}
			}
			got, err := ReadManifest(t.Context(), st, "prod/demo/b1")
			must(t, err)
			ignoreVarying := cmpopts.IgnoreFields(backupformat.Manifest{}, "CreatedAt", "DurationMillis", "SavedMillis", "ReadBackMillis", "Plain", "Stored")
			if diff := cmp.Diff(want, got, ignoreVarying); diff != "" {
				t.Error(diff)
			}
			if diff := cmp.Diff(saved.Manifest, got, cmpopts.EquateApproxTime(0)); diff != "" {
				t.Error(diff)
			}
			if age := time.Since(got.CreatedAt); age < 0 || age > time.Hour || got.CreatedAt.Location() != time.UTC {
				t.Errorf("created at %v", got.CreatedAt)
			}
			fetched, path, err := fetchToTempFile(t, st, byName("prod/demo/b1"), ids)
			must(t, err)
			assertFileContent(t, path, source.content)
			if fetched.Plain != got.Plain || fetched.Key != c.objects[0] || fetched.Manifest.Name != got.Name {
				t.Errorf("%+v", fetched)
			}
		})
	}
}

func TestSaveIsRepeatable(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	first := mustSave(t, source, st, newSaveOptions("b1"))
	source.content = newSnapshot(2, 512*100)
	second, err := Save(t.Context(), source, st, newSaveOptions("b1"))
	if err != nil || !second.Existing || second.Manifest.Stored != first.Manifest.Stored || len(source.snapshotEndpoints) != 1 {
		t.Errorf("%+v: %v; read %v", second, err, source.snapshotEndpoints)
	}
	otherCluster := newSaveOptions("b1")
	otherCluster.Cluster.UID = "u2"
	_, err = Save(t.Context(), source, st, otherCluster)
	assertReason(t, err, backupformat.NameTaken)
	// A manifest whose data was deleted externally is not a usable backup.
	must(t, st.Delete(t.Context(), "b1.db.zst"))
	_, err = Save(t.Context(), source, st, newSaveOptions("b1"))
	assertReason(t, err, backupformat.NotFound)
	_, _, err = fetchToTempFile(t, st, byName("b1"), stream.Identities{})
	assertReason(t, err, backupformat.NoBackup)
}

// TestSaveTimeline verifies that the stored manifest has the timeline, and never that of another cluster.
func TestSaveTimeline(t *testing.T) {
	source, st, o := newThreeMemberCluster(), newStore(t), newSaveOptions("b1")
	o.Cluster.ID, o.Timeline = "c1", timeline.Origin{}.Begin(0xc2, 0)
	_, err := Save(t.Context(), source, st, o)
	assertReason(t, err, backupformat.BadRequest)
	o.Timeline.ID = 0xc1
	mustSave(t, source, st, o)
	if stored, err := Save(t.Context(), source, st, o); err != nil || !stored.Existing || !reflect.DeepEqual(stored.Manifest.Timeline, o.Timeline) {
		t.Errorf("%+v: %v", stored, err)
	}
}

// TestSaveReplacesUncommittedData verifies that Save removes the data of an attempt that was killed after its upload,
// even if that attempt used another compression.
func TestSaveReplacesUncommittedData(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	for _, key := range []string{"b1.db.zst", "b1.db.age", "b10.db"} {
		must(t, st.PutBytes(t.Context(), key, true, []byte("half")))
	}
	saved := mustSave(t, source, st, newSaveOptions("b1"))
	found := listObjectSizes(t, st)
	if len(found) != 3 || found["b10.db"] != 4 || found["b1.db.zst"] != saved.Manifest.Stored.Size || found["b1.json"] == 0 {
		t.Errorf("%v", found)
	}
}

func TestSaveTriesAgain(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	source.failingSnapshots = 2
	if _, err := Save(t.Context(), source, st, newSaveOptions("b1")); err != nil || len(source.snapshotEndpoints) != 3 {
		t.Errorf("%d attempts: %v", len(source.snapshotEndpoints), err)
	}
	source.failingSnapshots, source.snapshotEndpoints = 100, nil
	_, err := Save(t.Context(), source, st, newSaveOptions("b2"))
	assertReason(t, err, backupformat.SnapshotFailed)
	if len(source.snapshotEndpoints) != 5 {
		t.Errorf("%d attempts", len(source.snapshotEndpoints))
	}
	if found := listObjectSizes(t, st); len(found) != 2 {
		t.Errorf("the failed backup left objects behind: %v", found)
	}
	// A permanent error is not retried.
	source.failingSnapshots, source.snapshotEndpoints = 0, nil
	deniedStore := &faultyStore{Store: st, beforeWrite: func(string, string) error { return &store.Error{Reason: backupformat.AccessDenied} }}
	_, err = Save(t.Context(), source, deniedStore, newSaveOptions("b3"))
	assertReason(t, err, backupformat.AccessDenied)
	if len(source.snapshotEndpoints) != 0 {
		t.Errorf("%d snapshots", len(source.snapshotEndpoints))
	}
}

func TestSaveFindsAHangingMember(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	source.hangs = true
	o := newSaveOptions("b1")
	o.Attempts, o.StallTimeout = 2, 20*time.Millisecond
	_, err := Save(t.Context(), source, st, o)
	assertReason(t, err, backupformat.SnapshotFailed)
	if err != nil && !strings.Contains(err.Error(), errStalled.Error()) {
		t.Error(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	o.StallTimeout = time.Hour
	_, err = Save(ctx, source, st, o)
	assertReason(t, err, backupformat.TimedOut)
}

func TestSaveKeepsAndCommits(t *testing.T) {
	recipients, ids := newAgeKeyPair(t)
	source, st := newThreeMemberCluster(), newStore(t)
	dir := t.TempDir()
	o := newSaveOptions("b1")
	o.Stream.Recipients, o.SnapshotPath = recipients, filepath.Join(dir, "snapshot.db")
	_, err := Save(t.Context(), source, st, o)
	assertReason(t, err, backupformat.BadRequest)
	o.Identities = ids
	saved := mustSave(t, source, st, o)
	assertFileContent(t, o.SnapshotPath, source.content)
	_, err = ReadManifest(t.Context(), st, "b1")
	assertReason(t, err, backupformat.NoBackup)
	draft := filepath.Join(dir, "manifest.json")
	unapproved, stop := context.WithCancel(t.Context())
	go func() { _ = handoff.WaitForDraft(unapproved, draft); stop() }()
	_, err = CommitWhenApproved(unapproved, st, saved, draft)
	assertReason(t, err, backupformat.Interrupted)
	_, err = ReadManifest(t.Context(), st, "b1")
	assertReason(t, err, backupformat.NoBackup)
	must(t, handoff.Approve(draft))
	committed, err := CommitWhenApproved(t.Context(), st, saved, draft)
	if err != nil || committed.Manifest.Verification != backupformat.VerificationRestore || committed.Existing {
		t.Fatalf("%+v: %v", committed, err)
	}
	repeated, err := Commit(t.Context(), st, saved, backupformat.VerificationRestore)
	if err != nil || !repeated.Existing {
		t.Errorf("%+v: %v", repeated, err)
	}
	// The pod is recreated on another node: its volume is empty, but the backup exists.
	must(t, os.Remove(o.SnapshotPath))
	if saved, err = Save(t.Context(), source, st, o); err != nil || !saved.Existing {
		t.Errorf("%+v: %v", saved, err)
	}
	assertFileContent(t, o.SnapshotPath, source.content)
	if found, err := filepath.Glob(filepath.Join(dir, ".*")); err != nil || len(found) != 0 {
		t.Errorf("left: %v", found)
	}
}

// TestCommitFindsReplacedData verifies that Commit fails if another Job for the same name replaces the data after it
// was read back.
func TestCommitFindsReplacedData(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	o := newSaveOptions("b1")
	o.SnapshotPath = filepath.Join(t.TempDir(), "snapshot.db")
	saved := mustSave(t, source, st, o)
	replacingStore := &faultyStore{Store: st, beforeWrite: func(call, _ string) error {
		if call != "put" {
			return nil
		}
		data, err := st.GetBytes(t.Context(), "b1.db.zst", 1<<20)
		return errors.Join(err, st.PutBytes(t.Context(), "b1.db.zst", false, data))
	}}
	_, err := Commit(t.Context(), replacingStore, saved, backupformat.VerificationRestore)
	assertReason(t, err, backupformat.ObjectExists)
	_, err = Commit(t.Context(), st, saved, backupformat.VerificationRestore)
	assertReason(t, err, backupformat.ObjectExists)
	if _, err := ReadManifest(t.Context(), st, "b1"); ReasonOf(err) != backupformat.NoBackup {
		t.Errorf("a manifest of other data is left: %v", err)
	}
}

func TestSelectCandidates(t *testing.T) {
	for name, c := range map[string]struct {
		change        func(*fakeCluster)
		allowNoQuorum bool
		want          string
		reason        backupformat.Reason
	}{
		"a follower":                   {func(*fakeCluster) {}, false, "2", ""},
		"none that is behind":          {func(c *fakeCluster) { c.statuses[1].Applied = 8000; c.statuses[0].Applied = 9500 }, false, "1", ""},
		"none of a lost history":       {func(c *fakeCluster) { c.statuses[1].Term, c.statuses[1].Applied = 3, 20_000 }, false, "1", ""},
		"only the leader":              {func(c *fakeCluster) { c.statuses = c.statuses[2:] }, false, "3", ""},
		"the leader before one behind": {func(c *fakeCluster) { c.statuses = c.statuses[1:]; c.statuses[0].Applied = 10 }, false, "3", ""},
		"no learner":                   {func(c *fakeCluster) { c.statuses[1].IsLearner = true }, false, "1", ""},
		"no learner of the list":       {func(c *fakeCluster) { c.list.Members[1].IsLearner = true }, false, "1", ""},
		"none that was removed":        {func(c *fakeCluster) { c.list.Members = slices.Delete(c.list.Members, 1, 2) }, false, "1", ""},
		"none without a leader":        {func(c *fakeCluster) { c.statuses[1].Leader = 0 }, false, "1", ""},
		"none that is corrupt":         {func(c *fakeCluster) { c.statuses[1].Problems = []string{"memberID:2 alarm:CORRUPT "} }, false, "1", ""},
		"one that is full":             {func(c *fakeCluster) { c.statuses[1].Problems = []string{"memberID:2 alarm:NOSPACE "} }, false, "2", ""},
		"nobody answers":               {func(c *fakeCluster) { c.statuses = nil }, false, "", backupformat.NoMember},
		"only learners":                {func(c *fakeCluster) { c.statuses = c.statuses[:1]; c.statuses[0].IsLearner = true }, false, "", backupformat.NoMember},
		"another cluster":              {func(c *fakeCluster) { c.statuses[0].ClusterID = 0xbad }, false, "", backupformat.WrongCluster},
		"no quorum":                    {func(c *fakeCluster) { c.listErr = errors.New("no leader") }, false, "", backupformat.NoQuorum},
		"a survivor": {func(c *fakeCluster) {
			c.listErr = errors.New("no leader")
			for i := range c.statuses {
				c.statuses[i].Leader = 0
			}
			c.statuses[0].Term, c.statuses[0].Index = 5, 9000
		}, true, "1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			source := newThreeMemberCluster()
			c.change(source)
			chosen, err := selectCandidates(t.Context(), source, "c1", c.allowNoQuorum)
			if c.reason != "" {
				assertReason(t, err, c.reason)
			} else if err != nil || chosen[0].ID.String() != c.want {
				t.Errorf("chosen %v: %v, want %s", chosen, err, c.want)
			}
		})
	}
}
