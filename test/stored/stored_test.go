package stored

import (
	"crypto/ed25519"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/backup/archiver"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/realarchive"
	"github.com/quorate/quorate/test/realmember"
)

var add = flag.String("add", "", "write testdata/NAME.tar.gz with this build")

// A fixture has the volume of one member, a signed and encrypted store with a backup and segments, the store's keys, and expectations.
const (
	volumeDir, storeDir, expectedFile = "demo-0", "store", "expected.json"
	backupName                        = "prod/demo/nightly-202701010300.0a1b2c3d-0000-4000-8000-000000000001"
)

// expected is the data that the cluster served at three moments.
type expected struct {
	AtBackup, InArchive, AtEnd contents
	// IsSuperseded is true if the volume has storedProvenance. Earlier fixtures have no provenance.
	IsSuperseded bool
}

type contents struct {
	Revision    int64
	Keys, Users []string
}

// TestStoredFixtures starts a member on each stored volume, and on each restore from its store.
func TestStoredFixtures(t *testing.T) {
	if *add != "" {
		writeFixture(t, filepath.Join("testdata", *add+".tar.gz"))
	}
	files, err := filepath.Glob("testdata/*.tar.gz")
	if len(files) == 0 {
		t.Fatal("there is no fixture:", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) { testFixture(t, file) })
	}
}

func testFixture(t *testing.T, file string) {
	dir := t.TempDir()
	_, err := os.Stat(file) // Go's test cache does not see which files tar reads.
	must(t, err)
	runTar(t, "--extract", "--file="+file, "--directory="+dir)
	var want expected
	must(t, json.Unmarshal(readFile(t, dir, expectedFile), &want))
	t.Run("provenance", func(t *testing.T) { assertProvenance(t, dir, want.IsSuperseded) })
	t.Run("volume", func(t *testing.T) { assertServes(t, dir, want.AtEnd) })

	st, keys := openStore(t, dir), loadKeys(t, dir)
	for name, c := range map[string]struct {
		selector backupformat.Selection
		want     contents
	}{
		"backup":             {backupformat.Selection{Name: backupName}, want.AtBackup},
		"archived revision":  {backupformat.Selection{Namespace: "prod", Cluster: "demo", Revision: want.InArchive.Revision}, want.InArchive},
		"end of the archive": {backupformat.Selection{Namespace: "prod", Cluster: "demo"}, want.AtEnd},
	} {
		t.Run(name, func(t *testing.T) {
			snapshot, layout := filepath.Join(t.TempDir(), "snapshot"), volume.Layout(filepath.Join(dir, volumeDir))
			must(t, realarchive.Fetch(t.Context(), job.Reader{Store: st, Trust: keys.Trust, Identities: keys.Identities}, c.selector, snapshot))
			record, err := volume.ReadRecord(layout)
			must(t, err)
			must(t, os.RemoveAll(layout.EtcdDir()))
			must(t, restore.FromSnapshot(layout, snapshot, volumeDir, *record.Authorization, zap.NewNop()))
			assertServes(t, dir, c.want)
		})
	}
}

func assertServes(t *testing.T, dir string, want contents) {
	t.Helper()
	cluster, err := realmember.StartFixed(t.Context(), dir, 1)
	t.Cleanup(cluster.Close)
	must(t, err)
	if got := readContents(t, cluster.Etcd); !reflect.DeepEqual(got, want) {
		t.Errorf("the member serves %+v\nwant %+v", got, want)
	}
	_, err = cluster.Etcd.Put(t.Context(), "/new", "value")
	must(t, err)
}

func readContents(t *testing.T, etcd *clientv3.Client) contents {
	t.Helper()
	keys, err := etcd.Get(t.Context(), "", clientv3.WithPrefix())
	must(t, err)
	users, err := etcd.UserList(t.Context())
	must(t, err)
	c := contents{Revision: keys.Header.Revision, Users: users.Users}
	for _, kv := range keys.Kvs {
		lease, err := etcd.TimeToLive(t.Context(), clientv3.LeaseID(kv.Lease))
		must(t, err)
		c.Keys = append(c.Keys, fmt.Sprintf("%q=%q revision %d version %d ttl %d", kv.Key, kv.Value, kv.ModRevision, kv.Version, lease.GrantedTTL))
	}
	return c
}

func openStore(t *testing.T, dir string) *store.Store {
	t.Helper()
	st, err := store.Open(t.Context(), store.Options{URL: "file://" + filepath.Join(dir, storeDir)})
	must(t, err)
	t.Cleanup(func() { _ = st.Close() })
	return st
}

func loadKeys(t *testing.T, dir string) archiver.Keys {
	t.Helper()
	signer, err := backupformat.ParsePrivateKey(readFile(t, dir, backupformat.KeyPrivateKey))
	must(t, err)
	recipients, err := stream.ParseRecipients(readFile(t, dir, backupformat.KeyRecipients))
	must(t, err)
	identities, err := stream.ParseIdentities(readFile(t, dir, backupformat.KeyIdentities))
	must(t, err)
	return archiver.Keys{
		Signer: signer, Identities: identities, Stream: stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients},
		Trust: job.Trust{Encrypted: true, SignedBy: []ed25519.PublicKey{signer.Public().(ed25519.PublicKey)}},
	}
}

func runTar(t *testing.T, args ...string) {
	t.Helper()
	if output, err := exec.CommandContext(t.Context(), "tar", append([]string{"--gzip"}, args...)...).CombinedOutput(); err != nil {
		t.Fatalf("tar: %v: %s", err, output)
	}
}

func readFile(t *testing.T, dir, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(dir, name))
	must(t, err)
	return content
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
