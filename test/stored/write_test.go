package stored

import (
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/archiver"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/test/realmember"
)

// TestNewFixture keeps the code behind -add working between two releases.
func TestNewFixture(t *testing.T) {
	if testing.Short() {
		t.Skip("repeats TestStoredFixtures")
	}
	file := filepath.Join(t.TempDir(), "new.tar.gz")
	writeFixture(t, file)
	testFixture(t, file)
}

func writeFixture(t *testing.T, file string) {
	if _, err := os.Stat(file); err == nil {
		t.Fatalf("%s exists, and is never replaced. Choose another name", file)
	}
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, storeDir), 0o755))
	_, _, err := realmember.WriteStoreKeys(dir)
	must(t, err)
	text, err := json.MarshalIndent(writeHistory(t, dir), "", "  ")
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, expectedFile), text, 0o644))
	runTar(t, "--create", "--sparse", "--file="+file, "--directory="+dir,
		volumeDir, storeDir, expectedFile, backupformat.KeyPrivateKey, backupformat.KeyRecipients, backupformat.KeyIdentities)
}

// writeHistory gives the backup and the segments each a put, a deletion, a lease and a user.
func writeHistory(t *testing.T, dir string) (want expected) {
	cluster, err := realmember.StartFixed(t.Context(), dir, 1)
	t.Cleanup(cluster.Close)
	must(t, err)
	defer cluster.Close() // The caller packs the volume.
	defer startArchiver(t, cluster, dir)()
	change := func(name, previous string) contents {
		_, err := cluster.Etcd.UserAdd(t.Context(), name, "password")
		must(t, err)
		lease, err := cluster.Etcd.Grant(t.Context(), 3600)
		must(t, err)
		response, err := cluster.Etcd.Txn(t.Context()).Then(clientv3.OpDelete("/only/"+previous), clientv3.OpPut("/only/"+name, "\x00\xff"),
			clientv3.OpPut("/latest", name), clientv3.OpPut("/leased/"+name, "", clientv3.WithLease(lease.ID))).Commit()
		must(t, err)
		must(t, cluster.AwaitArchived(t.Context(), response.Header.Revision))
		return readContents(t, cluster.Etcd)
	}
	change("a", "")
	want.AtBackup = change("b", "a")

	source, err := etcdclient.NewReader(cluster.Target)
	must(t, err)
	defer source.Close()
	keys := loadKeys(t, dir)
	_, err = job.Save(t.Context(), source, openStore(t, dir), job.SaveOptions{
		Name: backupName, Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo", ID: cluster.Timeline.ID.String()},
		Timeline: cluster.Timeline, Stream: keys.Stream, Signer: keys.Signer,
	})
	must(t, err)
	want.InArchive = change("c", "b")
	want.AtEnd = change("d", "c")
	recordProvenance(t, cluster)
	want.IsSuperseded = true
	return want
}

func startArchiver(t *testing.T, cluster *realmember.Cluster, dir string) (stop func()) {
	st, keys := openStore(t, dir), loadKeys(t, dir)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		err := archiver.Run(ctx, archiver.Options{
			Namespace: "prod", Cluster: "demo", ScheduleUID: "u1", Timeline: cluster.Timeline, Interval: 100 * time.Millisecond, Members: cluster.Hosts,
			Log:       slog.New(slog.NewTextHandler(t.Output(), nil)),
			LoadKeys:  func() (archiver.Keys, error) { return keys, nil },
			OpenStore: func(context.Context) (archiver.Store, error) { return st, nil },
			Connect:   func(host string) (archiver.Agent, error) { return cluster.Connect("archive", host) },
		})
		if err != nil {
			t.Error(err)
		}
	})
	return func() { cancel(); running.Wait() }
}
