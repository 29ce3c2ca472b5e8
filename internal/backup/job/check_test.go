package job

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

func TestList(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	for _, name := range []backupformat.Name{"prod/demo/b1", "prod/demo/b2", "x"} {
		mustSave(t, source, st, newSaveOptions(name))
	}
	validManifest, err := st.GetBytes(t.Context(), "x.json", 1<<20)
	must(t, err)
	for key, text := range map[string]string{
		"orphan.db.zst": "half", "b.json": "{}", "b.db": "whose?", "copy.json": string(validManifest),
		"later.json": strings.Replace(string(validManifest), `"formatVersion": 1`, `"formatVersion": 7`, 1),
		"readme.txt": "not ours", "snapshots/plain.db": "not ours, or an orphan",
		"x.db": "a second form of x",
	} {
		must(t, st.PutBytes(t.Context(), key, true, []byte(text)))
	}
	inv, err := Reader{Store: st}.ReadInventory(t.Context(), "")
	must(t, err)
	if young := inv.findOrphans("", time.Now().Add(-time.Hour)); len(young) != 0 {
		t.Errorf("young orphans: %v", young)
	}
	entries, err := Reader{Store: st}.Catalog(t.Context(), "")
	must(t, err)
	var names []string
	for _, e := range entries {
		names = append(names, string(e.Name)+":"+string(e.Problem))
	}
	slices.Sort(names[3:])
	if got := strings.Join(names, " "); got != "x: prod/demo/b2: prod/demo/b1: b:BrokenManifest copy:BrokenManifest later:UnknownFormat" {
		t.Errorf("listed %s", got)
	}
	if got := strings.Join(inv.findOrphans("", time.Now().Add(time.Hour)), " "); got != "orphan.db.zst snapshots/plain.db x.db" {
		t.Errorf("orphans %s", got)
	}
	if n, err := inv.clean(t.Context(), st, "", time.Now().Add(time.Hour)); err != nil || n != 3 {
		t.Errorf("cleaned %d: %v", n, err)
	}
	found := listObjectSizes(t, st)
	for _, key := range []string{"b.db", "readme.txt", "x.db.zst", "x.json", "prod/demo/b1.db.zst"} {
		if found[key] == 0 {
			t.Errorf("%s was removed", key)
		}
	}
	if len(found) != 11 {
		t.Errorf("%d objects are left: %v", len(found), found)
	}
}

// TestCleanSeries verifies that a check removes only the orphans of the given series. A user's files and the orphans of other
// schedules are kept.
func TestCleanSeries(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	const uidSuffix = ".0a1b2c3d-0000-4000-8000-000000000009"
	const series = backupformat.Series("prod/demo/nightly-")
	for _, name := range []backupformat.Name{"prod/demo/nightly-202611280300" + uidSuffix, "prod/demo/by-hand", "prod/other/nightly-202611280300" + uidSuffix} {
		mustSave(t, source, st, newSaveOptions(name))
	}
	for _, key := range []string{
		"prod/demo/nightly-202611270300" + uidSuffix + ".db.zst", // the only orphan of this series
		"prod/demo/nightly-two-202611270300" + uidSuffix + ".db.zst", "prod/demo/nightly-20261127" + uidSuffix + ".db",
		"prod/demo/nightly-202611270300" + uidSuffix + "/x.db", "prod/demo/snapshot.db",
		"prod/other/nightly-202611270300" + uidSuffix + ".db.zst", "nightly-202611270300" + uidSuffix + ".db",
		"prod/demo/nightly-202611260300" + uidSuffix + ".json",
		"prod/demo/nightly-202611260300" + uidSuffix + ".db", // its manifest cannot be read
	} {
		must(t, st.PutBytes(t.Context(), key, true, []byte("{}")))
	}
	before := listObjectSizes(t, st)
	for _, c := range []struct {
		age  time.Duration
		want int
	}{{24 * time.Hour, 0}, {time.Nanosecond, 1}} {
		if n := runCheck(t, st, backupformat.Request{Check: &backupformat.Check{Series: series, CleanOlderThan: c.age}}).Check.Cleaned; n != c.want {
			t.Errorf("cleaned %d objects that are older than %s", n, c.age)
		}
	}
	after := listObjectSizes(t, st)
	if len(after) != len(before)-1 || after["prod/demo/nightly-202611270300"+uidSuffix+".db.zst"] != 0 {
		t.Errorf("objects before: %v, after: %v", before, after)
	}
}

// TestMissing verifies that a backup is missing if its manifest or its data is absent, but not if its manifest is
// invalid. An unreachable store causes an error instead of missing backups.
func TestMissing(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	names := []backupformat.Name{"a", "b", "c", "d", "e"}
	for _, name := range names[:4] {
		mustSave(t, source, st, newSaveOptions(name))
	}
	for _, key := range []string{"b.json", "c.db.zst", "d.json"} {
		must(t, st.Delete(t.Context(), key))
	}
	must(t, st.PutBytes(t.Context(), "d.json", true, []byte("{}")))
	request := backupformat.Request{Check: &backupformat.Check{Expected: names}}
	if missing := runCheck(t, st, request).Check.Missing; !slices.Equal(missing, []int{1, 2, 4}) {
		t.Errorf("missing are %v", missing)
	}
	if missing, err := new(Inventory).findMissing(t.Context(), st, names[:1]); len(missing) > 0 || err != nil {
		t.Errorf("after an incomplete listing, missing are %v: %v", missing, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := (Reader{Store: st}).Check(ctx, request, nil); err == nil {
		t.Error("no error for an unreachable store")
	}
}

// TestDelete verifies that a manifest never exists without its data, at whichever step Delete is killed.
func TestDelete(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	options := DeleteOptions{Name: "b1.u1", UID: "u1"}
	errKilled := errors.New("killed")
	const objects = 6 // the manifest, four forms of data, and the exemption
	for killAfter := range objects + 1 {
		mustSave(t, source, st, newSaveOptions(options.Name))
		calls := 0
		err := Delete(t.Context(), &faultyStore{Store: st, beforeWrite: func(string, string) error {
			if calls++; calls > killAfter {
				return errKilled
			}
			return nil
		}}, options)
		if killAfter < objects && !errors.Is(err, errKilled) || killAfter == objects && err != nil {
			t.Errorf("killed after %d calls: %v", killAfter, err)
		}
		if _, err := ReadManifest(t.Context(), st, options.Name); err == nil {
			if _, _, err := fetchToTempFile(t, st, byName(options.Name), stream.Identities{}); err != nil {
				t.Errorf("killed after %d calls: a manifest without data: %v", killAfter, err)
			}
		}
		for range 2 {
			must(t, Delete(t.Context(), st, options))
		}
		if remaining := listObjectSizes(t, st); len(remaining) != 0 {
			t.Errorf("left: %v", remaining)
		}
	}
	assertReason(t, Delete(t.Context(), st, DeleteOptions{Name: "../b1.u1", UID: "u1"}), backupformat.BadRequest)
}

// TestDeleteLeavesOthers verifies that an EtcdBackup cannot delete the backup of another one, even if it is given the
// wrong name. The scenario is two Kubernetes clusters with the same resources and a shared store.
func TestDeleteLeavesOthers(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	var names []backupformat.Name
	for _, uid := range []string{"u1", "u2"} {
		o := newSaveOptions(backupformat.NewName("prod", "demo", "nightly-202601010300", uid))
		o.Cluster.UID = "cluster of " + uid
		mustSave(t, source, st, o)
		names = append(names, o.Name)
	}
	before := listObjectSizes(t, st)
	assertReason(t, Delete(t.Context(), st, DeleteOptions{Name: names[0], UID: "u2"}), backupformat.NameTaken)
	if remaining := listObjectSizes(t, st); len(remaining) != len(before) {
		t.Errorf("objects before: %v, after: %v", before, remaining)
	}
	must(t, Delete(t.Context(), st, DeleteOptions{Name: names[1], UID: "u2"}))
	if _, _, err := fetchToTempFile(t, st, byName(names[0]), stream.Identities{}); err != nil || len(listObjectSizes(t, st)) != 2 {
		t.Errorf("the other backup is incomplete: %v", err)
	}
}

// TestDeleteLeavesUnownedBackup verifies that a backup whose name has no UID is never deleted.
func TestDeleteLeavesUnownedBackup(t *testing.T) {
	st := newStore(t)
	mustSave(t, newThreeMemberCluster(), st, newSaveOptions("prod/demo/by-hand"))
	for _, uid := range []string{"", "u1"} {
		assertReason(t, Delete(t.Context(), st, DeleteOptions{Name: "prod/demo/by-hand", UID: uid}), backupformat.NameTaken)
	}
	if remaining := listObjectSizes(t, st); len(remaining) != 2 {
		t.Errorf("remaining objects: %v", remaining)
	}
}

// TestFetchPlainFile verifies that a file from etcdctl snapshot save, which has no manifest, is checked against its
// trailing SHA-256.
func TestFetchPlainFile(t *testing.T) {
	st := newStore(t)
	good := newSnapshot(5, 512*50)
	for key, b := range map[string][]byte{"old backups/monday.db": good, "cut.db": good[:512*20], "flipped.snapshot": append([]byte{good[0] ^ 1}, good[1:]...)} {
		must(t, st.PutBytes(t.Context(), key, true, b))
	}
	_, path, err := fetchToTempFile(t, st, byFile("old backups/monday.db"), stream.Identities{})
	must(t, err)
	fetched, err := Reader{Store: st}.Read(t.Context(), byFile("old backups/monday.db").Selection)
	if err != nil || fetched.Manifest != nil || fetched.Plain.Size != int64(len(good)) || len(fetched.Plain.SHA256) != 64 {
		t.Errorf("%+v: %v", fetched, err)
	}
	assertFileContent(t, path, good)
	for _, key := range []string{"cut.db", "flipped.snapshot"} {
		_, _, err := fetchToTempFile(t, st, byFile(key), stream.Identities{})
		assertReason(t, err, backupformat.Damaged)
	}
	_, err = Reader{Store: st}.Read(t.Context(), byFile("old backups/monday.db").withSHA256("another").Selection)
	assertReason(t, err, backupformat.NotTrusted)
	_, _, err = fetchToTempFile(t, st, byFile("not there"), stream.Identities{})
	assertReason(t, err, backupformat.NotFound)
}

func TestFetchToAFullDisk(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	base := candidate{Manifest: mustSave(t, source, st, newSaveOptions("b1")).Manifest}
	err := Reader{Store: st}.writeBase(t.Context(), base, "/quorate-no-such-folder/x.db")
	assertReason(t, err, backupformat.DiskFailed)
}

// TestCatalogMarksMissingQuorum verifies that the mark depends on the state of the cluster, and not on the permission.
func TestCatalogMarksMissingQuorum(t *testing.T) {
	for _, quorumErr := range []error{nil, errors.New("no leader")} {
		source, o := newThreeMemberCluster(), newSaveOptions("prod/demo/first.u1")
		source.listErr, o.AllowNoQuorum = quorumErr, true
		st := newStore(t)
		mustSave(t, source, st, o)
		entries, err := Reader{Store: st}.Catalog(t.Context(), "")
		must(t, err)
		if got := entries[0].WithoutQuorum; got != (quorumErr != nil) {
			t.Errorf("with the error %v, the mark is %t", quorumErr, got)
		}
	}
}
