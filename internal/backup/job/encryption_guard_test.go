package job

import (
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// guardedBucket is a directory that stands for a bucket whose store has not chosen.
type guardedBucket struct {
	t   *testing.T
	dir string
	// count makes each backup newer than the one before.
	count int
}

func (b *guardedBucket) write(key string, content []byte) {
	b.t.Helper()
	file := filepath.Join(b.dir, key)
	must(b.t, os.MkdirAll(filepath.Dir(file), 0o700))
	must(b.t, os.WriteFile(file, content, 0o600))
}

// add stores a backup. Its manifest is the older the newer the backup is, as a copy of the bucket may have it.
func (b *guardedBucket) add(name backupformat.Name, isEncrypted bool) {
	b.t.Helper()
	b.count++
	content := backupformat.Content{Size: 1, SHA256: "2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881"}
	m := backupformat.Manifest{
		FormatVersion: backupformat.FormatVersion, Name: name, EtcdVersion: "3.7.3", CreatedAt: time.Unix(1e9+int64(b.count), 0),
		Cluster: backupformat.Cluster{ID: "c1"}, Member: backupformat.Member{ID: "2"}, Revision: 5, HashKV: backupformat.HashKV{Revision: 5},
		Plain: content, Stored: content, Compression: backupformat.CompressionZstd, Verification: backupformat.VerificationHash,
	}
	if isEncrypted {
		m.Encryption = &backupformat.Encryption{Type: backupformat.EncryptionAge, Recipients: []string{"age1qqqq"}}
	}
	manifest, err := backupformat.Encode(m)
	must(b.t, err)

	b.write(m.DataKey(), []byte("x"))
	b.write(name.ManifestKey(), manifest)
	copiedAt := time.Now().Add(-time.Duration(b.count) * time.Hour)
	must(b.t, os.Chtimes(filepath.Join(b.dir, name.ManifestKey()), copiedAt, copiedAt))
}

// open returns the store of a Job for prod/demo, which recovers from former/demo.
func (b *guardedBucket) open() Store {
	b.t.Helper()
	st, err := store.Open(b.t.Context(), store.Options{URL: "file://" + b.dir})
	must(b.t, err)
	return NewEncryptionGuard(backupformat.Request{
		Store:   backupformat.StoreAccess{NeedsEncryptionChoice: true},
		Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo"}, Predecessor: "former/demo",
	}).Wrap(st)
}

// TestEncryptionGuard verifies which content of a bucket lets a store without a choice write to it.
func TestEncryptionGuard(t *testing.T) {
	const plain, encrypted = false, true
	type backup struct {
		name        backupformat.Name
		isEncrypted bool
	}
	for name, c := range map[string]struct {
		// backups has the oldest first. objects are written afterwards, with invalid content.
		backups   []backup
		objects   []string
		isAllowed bool
	}{
		"an empty bucket":                  {},
		"an unencrypted backup":            {backups: []backup{{"prod/demo/a.u", plain}}, isAllowed: true},
		"the keys were removed":            {backups: []backup{{"prod/demo/a.u", encrypted}}},
		"the keys were added and removed":  {backups: []backup{{"prod/demo/b.u", plain}, {"prod/demo/a.u", encrypted}}},
		"the keys were given up earlier":   {backups: []backup{{"prod/demo/b.u", encrypted}, {"prod/demo/a.u", plain}}, isAllowed: true},
		"another tenant":                   {backups: []backup{{"other/demo/a.u", plain}, {"production/demo/a.u", plain}, {"former/other/a.u", plain}}},
		"a store with a longer prefix":     {backups: []backup{{"prod/demo/cluster/a.u", plain}}},
		"a new cluster in the namespace":   {backups: []backup{{"prod/old/a.u", plain}}, isAllowed: true},
		"a new cluster beside former keys": {backups: []backup{{"prod/old/a.u", plain}, {"prod/other/a.u", encrypted}}},
		"a neighbor with keys":             {backups: []backup{{"prod/demo/a.u", plain}, {"prod/other/a.u", encrypted}}, isAllowed: true},
		"a neighbor without keys":          {backups: []backup{{"prod/demo/a.u", encrypted}, {"prod/other/a.u", plain}}},
		"a recovery in another namespace":  {backups: []backup{{"former/demo/a.u", plain}}, isAllowed: true},
		"keys after that recovery":         {backups: []backup{{"former/demo/a.u", plain}, {"prod/demo/a.u", encrypted}}},
		"data without a manifest":          {objects: []string{"prod/demo/snapshot.db", "prod/demo/a.u.db.zst"}},
		"an unreadable manifest":           {objects: []string{"prod/demo/a.u.db.zst", "prod/demo/a.u.json"}, isAllowed: true},
		"a manifest without data":          {backups: []backup{{"prod/demo/a.u", plain}}, objects: []string{"prod/demo/b.u.json"}, isAllowed: true},
		"an unreadable encrypted backup":   {backups: []backup{{"prod/demo/a.u", plain}}, objects: []string{"prod/demo/b.u.db.age", "prod/demo/b.u.json"}},
	} {
		t.Run(name, func(t *testing.T) {
			bucket := &guardedBucket{t: t, dir: t.TempDir()}
			for _, b := range c.backups {
				bucket.add(b.name, b.isEncrypted)
			}
			for _, key := range c.objects {
				bucket.write(key, []byte("x"))
			}

			st := bucket.open()
			for key, err := range map[string]error{
				"streamed": st.Put(t.Context(), "streamed", false, func(io.Writer) error { return nil }),
				"small":    st.PutBytes(t.Context(), "small", false, nil),
			} {
				_, statErr := st.Stat(t.Context(), key)
				isRefused := ReasonOf(err) == backupformat.EncryptionNotChosen
				if isWritten := statErr == nil; isWritten != c.isAllowed || isRefused == c.isAllowed {
					t.Errorf("%s: written is %t, with the error %v", key, isWritten, err)
				}
			}
		})
	}
}

// TestEncryptionGuardOutlastsDeletions verifies that a Job that has begun to write continues when all backups are deleted.
func TestEncryptionGuardOutlastsDeletions(t *testing.T) {
	bucket := &guardedBucket{t: t, dir: t.TempDir()}
	bucket.add("prod/demo/a.u", false)
	st := bucket.open()
	must(t, st.PutBytes(t.Context(), "first", false, nil))

	must(t, os.RemoveAll(filepath.Join(bucket.dir, "prod")))
	must(t, st.PutBytes(t.Context(), "second", false, nil))
}
