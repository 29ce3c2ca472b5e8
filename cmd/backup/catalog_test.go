package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

var storedSum = strings.Repeat("5e", 32)

// storeBackup writes a backup of one byte to a volume.
func storeBackup(t *testing.T, volume string, name backupformat.Name, lineage etcd.ClusterID) {
	t.Helper()
	content := backupformat.Content{Size: 1, SHA256: storedSum}
	manifest, err := backupformat.Encode(backupformat.Manifest{
		FormatVersion: backupformat.FormatVersion, Name: name, EtcdVersion: "3.7.3", CreatedAt: time.Now(), Plain: content, Stored: content,
		Cluster: backupformat.Cluster{ID: lineage.String()}, Member: backupformat.Member{ID: "2"}, Revision: 5, HashKV: backupformat.HashKV{Revision: 5},
		Compression: backupformat.CompressionNone, Verification: backupformat.VerificationHash, Timeline: timeline.Origin{}.Begin(lineage, 0),
	})
	must(t, err)
	file := filepath.Join(volume, string(name))
	must(t, os.MkdirAll(filepath.Dir(file), 0o700))
	must(t, os.WriteFile(file+".json", manifest, 0o600))
	must(t, os.WriteFile(file+".db", []byte("x"), 0o600))
}

// TestCheckAndFind verifies that a store check covers all backups of one cluster, and no others.
func TestCheckAndFind(t *testing.T) {
	volume := t.TempDir()
	st := volumeStore(volume)
	storeBackup(t, volume, "prod/demo/manual.u1", 0xa)
	storeBackup(t, volume, "prod/demo/manual.u2", 0xa)
	storeBackup(t, volume, "prod/demo-two/manual.u3", 0xb)
	must(t, os.WriteFile(filepath.Join(volume, "prod/demo/cut.u4.json"), []byte("{"), 0o600))
	check := request{Store: st, Check: &backupformat.Check{Series: "prod/demo/nightly-"}}
	if r := runRequest(t, 0, check); len(r.Check.Lineages) != 1 || r.Check.Lineages[0].ID != 0xa {
		t.Errorf("the lineages are %+v", r.Check.Lineages)
	}
	find := request{Store: st, Selection: selection{Name: "prod/demo/manual.u1", SHA256: storedSum}, Find: &backupformat.Find{}}
	if r := runRequest(t, 0, find); r.Find.Manifest == nil {
		t.Errorf("the result is %+v", r)
	}
}

// TestCopiedJobChangesNothing verifies that a pod deletes nothing if it is restored into another namespace, or later.
func TestCopiedJobChangesNothing(t *testing.T) {
	for _, c := range []struct {
		namespace string
		expiresIn time.Duration
		code      int
	}{{"copy", time.Hour, 1}, {"prod", -time.Minute, 1}, {"prod", time.Hour, 0}} {
		volume := t.TempDir()
		storeBackup(t, volume, "prod/demo/manual.u1", 0xa)
		t.Setenv(backupformat.EnvJobNamespace, "prod")
		t.Setenv(backupformat.EnvPodNamespace, c.namespace)
		t.Setenv(backupformat.EnvJobExpires, time.Now().Add(c.expiresIn).Format(time.RFC3339))
		runRequest(t, c.code, deleteRequest(volumeStore(volume), "prod/demo/manual.u1"))
		if _, err := os.Stat(filepath.Join(volume, "prod/demo/manual.u1.json")); (err != nil) != (c.code == 0) {
			t.Errorf("%+v: the manifest: %v", c, err)
		}
	}
}
