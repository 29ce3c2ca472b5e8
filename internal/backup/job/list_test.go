package job

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

func TestList(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	for _, name := range []string{"prod/demo/b1", "prod/demo/b2", "x"} {
		save(t, source, st, saving(name))
	}
	good, err := st.GetBytes(t.Context(), "x.json", 1<<20)
	must(t, err)
	for key, text := range map[string]string{
		"orphan.db.zst": "half", "b.json": "{}", "b.db": "whose?", "copy.json": string(good), "later.json": strings.Replace(string(good), `"formatVersion": 1`, `"formatVersion": 7`, 1),
		"readme.txt": "not ours", "snapshots/plain.db": "not ours, or an orphan",
		"x.db": "a second form of x",
	} {
		must(t, st.PutBytes(t.Context(), key, true, []byte(text)))
	}
	young, err := List(t.Context(), st, "", time.Now().Add(-time.Hour))
	if err != nil || len(young.Orphans) != 0 {
		t.Errorf("young orphans: %v, %v", young.Orphans, err)
	}
	listing, err := List(t.Context(), st, "", time.Now().Add(time.Hour))
	must(t, err)
	var names []string
	for _, b := range listing.Backups {
		names = append(names, b.Name)
	}
	if got := strings.Join(names, " "); got != "x prod/demo/b2 prod/demo/b1" {
		t.Errorf("listed %s", got)
	}
	if got := strings.Join(listing.Orphans, " "); got != "orphan.db.zst snapshots/plain.db x.db" {
		t.Errorf("orphans %s", got)
	}
	if got := strings.Join(listing.Broken, " "); got != "b copy later" {
		t.Errorf("broken %s", got)
	}
	if n, err := Clean(t.Context(), st, "", time.Now().Add(time.Hour)); err != nil || n != 3 {
		t.Errorf("cleaned %d: %v", n, err)
	}
	found := everything(t, st)
	for _, key := range []string{"b.db", "readme.txt", "x.db.zst", "x.json", "prod/demo/b1.db.zst"} {
		if found[key] == 0 {
			t.Errorf("%s was removed", key)
		}
	}
	if len(found) != 11 {
		t.Errorf("%d objects are left: %v", len(found), found)
	}
}

// Of one schedule's series nothing else is listed or removed: not a file that a person
// has put there, nor what another schedule has left behind.
func TestCleanSeries(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	const series = backupformat.Series("prod/demo/nightly-")
	for _, name := range []string{"prod/demo/nightly-202611280300", "prod/demo/by-hand", "prod/other/nightly-202611280300"} {
		save(t, source, st, saving(name))
	}
	for _, key := range []string{
		"prod/demo/nightly-202611270300.db.zst", // the only one that is left behind
		"prod/demo/nightly-two-202611270300.db.zst", "prod/demo/nightly-20261127.db", "prod/demo/nightly-202611270300/x.db", "prod/demo/snapshot.db",
		"prod/other/nightly-202611270300.db.zst", "nightly-202611270300.db", "prod/demo/nightly-202611260300.json",
		"prod/demo/nightly-202611260300.db", // its manifest cannot be read
	} {
		must(t, st.PutBytes(t.Context(), key, true, []byte("{}")))
	}
	before := everything(t, st)
	if n, err := Clean(t.Context(), st, series, time.Now().Add(-24*time.Hour)); n != 0 || err != nil {
		t.Errorf("of what is young it cleaned %d: %v", n, err)
	}
	if n, err := Clean(t.Context(), st, series, time.Now().Add(time.Hour)); n != 1 || err != nil {
		t.Errorf("it cleaned %d: %v", n, err)
	}
	after := everything(t, st)
	if len(after) != len(before)-1 || after["prod/demo/nightly-202611270300.db.zst"] != 0 {
		t.Errorf("of %v are left %v", before, after)
	}
	listing, err := List(t.Context(), st, series, time.Now())
	if err != nil || len(listing.Backups) != 1 || len(listing.Broken) != 1 {
		t.Errorf("listed %+v, %v", listing, err)
	}
}

// A backup is missing without its manifest, and without its data; one whose manifest
// cannot be read is there. A store that does not answer misses nothing.
func TestMissing(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	names := []string{"a", "b", "c", "d", "e"}
	for _, name := range names[:4] {
		save(t, source, st, saving(name))
	}
	for _, key := range []string{"b.json", "c.db.zst", "d.json"} {
		must(t, st.Delete(t.Context(), key))
	}
	must(t, st.PutBytes(t.Context(), "d.json", true, []byte("{}")))
	if missing, err := Missing(t.Context(), st, names); err != nil || !slices.Equal(missing, []int{1, 2, 4}) {
		t.Errorf("missing are %v, %v", missing, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if missing, err := Missing(ctx, st, names); err == nil {
		t.Errorf("of a store that does not answer it says %v", missing)
	}
}

// A backup never exists without its data, whenever Delete dies.
func TestDelete(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	own := Owned{Name: "b1.u1", UID: "u1"}
	died := errors.New("killed")
	for dies := range 6 {
		save(t, source, st, saving(own.Name))
		calls := 0
		err := Delete(t.Context(), &damaging{Store: st, before: func(string, string) error {
			if calls++; calls > dies {
				return died
			}
			return nil
		}}, own)
		if dies < 5 && !errors.Is(err, died) || dies == 5 && err != nil {
			t.Errorf("dies %d: %v", dies, err)
		}
		if _, err := Manifest(t.Context(), st, own.Name); err == nil {
			if _, _, err := fetchTo(t, st, Which{Name: own.Name}, stream.Identities{}); err != nil {
				t.Errorf("dies %d: a manifest without data: %v", dies, err)
			}
		}
		for range 2 {
			must(t, Delete(t.Context(), st, own))
		}
		if left := everything(t, st); len(left) != 0 {
			t.Errorf("left: %v", left)
		}
	}
	wantReason(t, Delete(t.Context(), st, Owned{Name: "../b1.u1", UID: "u1"}), backupformat.BadRequest)
}

// Two Kubernetes clusters have the same manifests and the same store: both back up, and
// who deletes its own, even by a name that it was told wrongly, deletes not the other's.
func TestDeleteLeavesOthers(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	var names []string
	for _, uid := range []string{"u1", "u2"} {
		o := saving(backupformat.OwnedName("prod", "demo", "nightly-202601010300", uid))
		o.Cluster.UID = "cluster of " + uid
		save(t, source, st, o)
		names = append(names, o.Name)
	}
	before := everything(t, st)
	wantReason(t, Delete(t.Context(), st, Owned{Name: names[0], UID: "u2"}), backupformat.NameTaken)
	if left := everything(t, st); len(left) != len(before) {
		t.Errorf("of %v are left %v", before, left)
	}
	must(t, Delete(t.Context(), st, Owned{Name: names[1], UID: "u2"}))
	if _, _, err := fetchTo(t, st, Which{Name: names[0]}, stream.Identities{}); err != nil || len(everything(t, st)) != 2 {
		t.Errorf("the other's is not whole: %v", err)
	}
}

// A backup of a former release has no UID in its name: it is known by what is in it.
func TestDeleteOfFormerRelease(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	saved := save(t, source, st, saving("prod/demo/nightly"))
	for _, sha256 := range []string{"", strings.Repeat("0", 64)} {
		wantReason(t, Delete(t.Context(), st, Owned{Name: "prod/demo/nightly", UID: "u1", SHA256: sha256}), backupformat.NameTaken)
	}
	must(t, Delete(t.Context(), st, Owned{Name: "prod/demo/nightly", UID: "u1", SHA256: saved.Manifest.Plain.SHA256}))
	if left := everything(t, st); len(left) != 0 {
		t.Errorf("left: %v", left)
	}
}

func TestFetchLatest(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	var at []time.Time
	for i, uid := range []string{"u1", "u1", "u2"} { // the last is of another cluster of the same name
		o := saving(fmt.Sprintf("b%d", i))
		o.Cluster.UID = uid
		source.content = taken(int64(i), 512*10)
		saved := save(t, source, st, o)
		at = append(at, saved.Manifest.CreatedAt)
	}
	demo := backupformat.Cluster{Namespace: "prod", Name: "demo"}
	for _, c := range []struct {
		which Which
		want  string
	}{{Which{Of: backupformat.Cluster{UID: "u1"}}, "b1"}, {Which{Of: backupformat.Cluster{Namespace: "prod", Name: "demo", UID: "u2"}}, "b2"}, {Which{Of: demo, At: at[0]}, "b0"}, {Which{At: at[2].Add(-time.Nanosecond)}, "b1"}} {
		fetched, _, err := fetchTo(t, st, c.which, stream.Identities{})
		if err != nil || fetched.Manifest.Name != c.want {
			t.Errorf("%+v: %+v, %v", c.which, fetched.Manifest, err)
		}
	}
	_, _, err := fetchTo(t, st, Which{Of: demo}, stream.Identities{})
	wantReason(t, err, backupformat.SeveralClusters)
	if said := fmt.Sprint(err); !strings.Contains(said, "clusterUID u2 (prod/demo, newest b2 of") || !strings.Contains(said, "clusterUID u1 (prod/demo, newest b1 of") {
		t.Errorf("it does not list them: %s", said)
	}
	_, _, err = fetchTo(t, st, Which{Of: demo, At: at[0].Add(-time.Hour)}, stream.Identities{})
	wantReason(t, err, backupformat.NoBackup)
	_, _, err = fetchTo(t, st, Which{Name: "b9"}, stream.Identities{})
	wantReason(t, err, backupformat.NoBackup)
}

// A file of etcdctl snapshot save has no manifest: its own end is the proof.
func TestFetchPlainFile(t *testing.T) {
	st := newStore(t)
	good := taken(5, 512*50)
	for key, b := range map[string][]byte{"old backups/monday.db": good, "cut.db": good[:512*20], "flipped.snapshot": append([]byte{good[0] ^ 1}, good[1:]...)} {
		must(t, st.PutBytes(t.Context(), key, true, b))
	}
	fetched, to, err := fetchTo(t, st, Which{Key: "old backups/monday.db"}, stream.Identities{})
	if err != nil || fetched.Manifest != nil || fetched.Plain.Size != int64(len(good)) || len(fetched.Plain.SHA256) != 64 {
		t.Errorf("%+v: %v", fetched, err)
	}
	wantFile(t, to, good)
	for _, key := range []string{"cut.db", "flipped.snapshot"} {
		_, _, err := fetchTo(t, st, Which{Key: key}, stream.Identities{})
		wantReason(t, err, backupformat.Damaged)
	}
	_, _, err = fetchTo(t, st, Which{Key: "old backups/monday.db", Trust: Trust{SHA256: "another"}}, stream.Identities{})
	wantReason(t, err, backupformat.NotTrusted)
	_, _, err = fetchTo(t, st, Which{Key: "not there"}, stream.Identities{})
	wantReason(t, err, backupformat.NotFound)
}

func TestFetchToAFullDisk(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	save(t, source, st, saving("b1"))
	_, err := Fetch(t.Context(), st, Which{Name: "b1"}, stream.Identities{}, "/quorate-no-such-folder/x.db")
	wantReason(t, err, backupformat.DiskFailed)
}
