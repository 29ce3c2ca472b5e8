package job

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

const futureBackup = "prod/demo/future.u2"

var demoSelector = testSelection{Selection: backupformat.Selection{Namespace: "prod", Cluster: "demo"}}

// TestUnknownFormat verifies that no operation changes a backup in an unknown format, or treats it as absent, orphaned
// or corrupt.
func TestUnknownFormat(t *testing.T) {
	for name, manifest := range map[string]string{
		"later version":         `{"formatVersion": 2, "name": "prod/demo/future.u2"}`,
		"fields of other types": `{"name": 5, "cluster": "demo", "createdAt": 17, "plain": [], "formatVersion": 2}`,
		"version is a string":   `{"formatVersion": "v2"}`,
		"version is a fraction": `{"formatVersion": 1.1}`,
		"version is an object":  `{"formatVersion": {"major": 2}}`,
	} {
		t.Run(name, func(t *testing.T) {
			ctx, source, st := t.Context(), newThreeMemberCluster(), newStore(t)
			options := newSaveOptions(futureBackup)
			options.SnapshotPath = filepath.Join(t.TempDir(), "snapshot.db")
			draft := mustSave(t, source, st, options)
			must(t, st.PutBytes(ctx, backupformat.Name(futureBackup).ManifestKey(), true, []byte(manifest)))
			guarded := &faultyStore{Store: st, beforeWrite: func(call, key string) error {
				t.Errorf("unexpected %s of %s", call, key)
				return nil
			}}

			errs := map[string]error{}
			_, _, errs["fetch"] = fetchToTempFile(t, guarded, byName(futureBackup), stream.Identities{})
			_, errs["send"] = (Reader{Store: guarded}).Send(ctx, byName(futureBackup).Selection, []Target{&fakeVolume{}})
			_, errs["read the newest"] = demoSelector.reader(guarded, stream.Identities{}).Read(ctx, demoSelector.Selection)
			_, errs["save"] = Save(ctx, source, guarded, newSaveOptions(futureBackup))
			_, errs["commit"] = Commit(ctx, guarded, draft, backupformat.VerificationRestore)

			check := &backupformat.Check{Expected: []backupformat.Name{futureBackup}, CleanOlderThan: time.Nanosecond}
			if r := runCheck(t, guarded, backupformat.Request{Check: check}); r.Check.UnknownFormat != 1 || len(r.Check.Missing)+r.Check.Cleaned > 0 {
				t.Errorf("the check returned %+v", r)
			}
			errs["delete"] = Delete(ctx, guarded, DeleteOptions{Name: futureBackup, UID: "u2"})

			for _, op := range slices.Sorted(maps.Keys(errs)) {
				err := errs[op]
				if ReasonOf(err) != backupformat.UnknownFormat || !strings.Contains(fmt.Sprint(err), "format version") {
					t.Errorf("%s: reason %s: %v", op, ReasonOf(err), err)
				}
			}
		})
	}
}

// TestUnknownFormatMayBeNewest verifies that a restore does not fall back to a readable backup while the cluster may
// have a newer one in an unknown format. The backups of other clusters in the same store do not block it.
func TestUnknownFormatMayBeNewest(t *testing.T) {
	const readableBackup = "prod/demo/readable.u1"
	st := newStore(t)
	mustSave(t, newThreeMemberCluster(), st, newSaveOptions(readableBackup))
	for name, wantRejected := range map[string]bool{futureBackup: true, "prod/demo/by-hand": true, "prod/other/future.u2": false, "dev/demo/future.u2": false} {
		key := backupformat.Name(name).ManifestKey()
		must(t, st.PutBytes(t.Context(), key, true, []byte(`{"formatVersion": 2}`)))
		_, err := demoSelector.reader(st, stream.Identities{}).Read(t.Context(), demoSelector.Selection)
		if wantRejected && ReasonOf(err) != backupformat.UnknownFormat || !wantRejected && err != nil {
			t.Errorf("with %s: %v", name, err)
		}
		_, err = (Reader{Store: st}).Read(t.Context(), byName(readableBackup).Selection)
		must(t, err)

		// Moving the backup away unblocks the restore.
		must(t, st.Delete(t.Context(), key))
		_, err = demoSelector.reader(st, stream.Identities{}).Read(t.Context(), demoSelector.Selection)
		must(t, err)
	}
}

func TestUnknownFormatNamesRelease(t *testing.T) {
	for toolVersion, want := range map[string]string{`"v0.9.1"`: "v0.9.1,", `"v0.9.1 from evil.example"`: "an unknown", `{"major": 1}`: "an unknown"} {
		st := newStore(t)
		must(t, st.PutBytes(t.Context(), backupformat.Name(futureBackup).ManifestKey(), true, []byte(`{"formatVersion": 2, "toolVersion": `+toolVersion+`}`)))
		if _, err := (Reader{Store: st}).Read(t.Context(), demoSelector.Selection); !strings.Contains(fmt.Sprint(err), "written by "+want) {
			t.Errorf("%s: %v", toolVersion, err)
		}
	}
}

// TestUnknownFormatSegment verifies that a restore does not pass over a later release's segment at the end of the archive, and
// that the segment never expires, unlike a damaged one.
func TestUnknownFormatSegment(t *testing.T) {
	a := newArchived(t)
	a.saveBase(10, 2, 10)
	a.putSegments(10, 15)
	future := a.newSegment(15, 20, 20).Name
	a.put(1, future.Key(), []byte("quorate segment 2\nanything"))
	a.wantRefusal(a.selector, backupformat.UnknownFormat, 15)

	a.put(1, a.newSegment(20, 25, 25).Name.Key(), nil)
	a.putSegments(25, 30)
	a.saveBase(40, 40, 40)
	check := &backupformat.Check{Series: "prod/demo/", ExpireArchiveOf: "s", KeepArchiveFor: time.Minute}
	if r := runCheck(t, a.st, backupformat.Request{Timeline: a.timeline, Check: check}); r.Check.ExpiredSegments != 3 || r.Check.UnknownSegments != 1 {
		t.Errorf("deleted %d segments and kept %d", r.Check.ExpiredSegments, r.Check.UnknownSegments)
	}
	if left, err := ListSegments(t.Context(), a.st, backupformat.ArchiveRoot); len(left) != 1 || left[0].Key() != future.Key() {
		t.Errorf("%v is left: %v", left, err)
	}
}
