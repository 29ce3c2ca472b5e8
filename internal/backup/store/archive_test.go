//go:build stores

package store

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/realmember"
)

// testArchive archives a real member with the program of the Jobs, restores to a revision and to the end, and expires segments.
func testArchive(t *testing.T, fixture storeFixture) {
	t.Run("archive", func(t *testing.T) {
		a := newArchiveFixture(t, fixture.options)
		stop := a.startArchiver()
		a.waitForSegment(a.put("before the base"))
		a.run(append(a.BackupArgs("save"), "--name=prod/demo/nightly-202701010300.0a1b2c3d-0000-4000-8000-000000000001"))
		wanted := a.put("wanted")
		a.waitForSegment(wanted)
		stop()

		a.put("without an archiver") // The next archiver must find the end of the archive in the store.
		stop = a.startArchiver()
		a.waitForSegment(a.put("last"))
		a.assertRestores("wanted", fmt.Sprint("--revision=", wanted))
		a.assertRestores("last")

		a.run(append(a.BackupArgs("save"), "--name=prod/demo/nightly-202701020300.0a1b2c3d-0000-4000-8000-000000000002"))
		a.waitForSegment(a.put("after the second base"))
		stop()
		record, err := json.Marshal(a.Timeline)
		must(t, err)
		result := a.run([]string{"list", "--series=prod/demo/nightly-", "--expire-archive=u1", "--keep-archive-for=1ns", "--timeline=" + string(record)})
		if result.ExpiredSegments == 0 {
			t.Errorf("no segment has expired: %+v", result)
		}
		a.assertRestores("after the second base")
	})
}

// archiveFixture is one member, and an encrypted and signed store.
type archiveFixture struct {
	*realmember.Cluster
	t       *testing.T
	program string
	access  []string
}

func newArchiveFixture(t *testing.T, o Options) *archiveFixture {
	keys, program := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	if output, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, "../../../cmd/backup").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	cluster, err := realmember.Start(t.Context(), t.TempDir(), 1)
	t.Cleanup(cluster.Close)
	must(t, err)
	_, _, err = realmember.WriteStoreKeys(keys)
	must(t, err)
	return &archiveFixture{Cluster: cluster, t: t, program: program, access: []string{
		"--store=" + o.URL + "/archived", "--endpoint=" + o.Endpoint, "--credentials=" + o.Credentials, "--age=" + keys, "--signing=" + keys,
	}}
}

func (a *archiveFixture) command(ctx context.Context, args []string, more ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, a.program, slices.Concat(args, more, a.access)...)
	command.Stderr = a.t.Output()
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	return command
}

func (a *archiveFixture) run(args []string) backupformat.Result {
	a.t.Helper()
	path := filepath.Join(a.t.TempDir(), "result")
	must(a.t, a.command(a.t.Context(), args, "--result="+path).Run())
	text, err := os.ReadFile(path)
	must(a.t, err)
	result, err := backupformat.DecodeResult(text)
	must(a.t, err)
	return result
}

func (a *archiveFixture) startArchiver() (stop func()) {
	ctx, cancel := context.WithCancel(a.t.Context())
	command := a.command(ctx, a.BackupArgs("archive"), "--interval=100ms", "--result=")
	stop = func() { cancel(); _ = command.Wait() } // An archiver never exits with 0.
	a.t.Cleanup(stop)
	must(a.t, command.Start())
	return stop
}

func (a *archiveFixture) put(value string) (revision int64) {
	response, err := a.Etcd.Put(a.t.Context(), "key", value)
	must(a.t, err)
	return response.Header.Revision
}

func (a *archiveFixture) waitForSegment(revision int64) {
	a.t.Helper()
	must(a.t, a.AwaitArchived(a.t.Context(), revision))
}

// assertRestores compares the last value in a restored snapshot.
func (a *archiveFixture) assertRestores(want string, selection ...string) {
	a.t.Helper()
	path := filepath.Join(a.t.TempDir(), "db")
	a.run(slices.Concat(a.BackupArgs("fetch"), selection, []string{"--to=" + path}))
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true})
	must(a.t, err)
	defer db.Close()
	var kv mvccpb.KeyValue
	must(a.t, db.View(func(tx *bolt.Tx) error {
		_, value := tx.Bucket([]byte("key")).Cursor().Last()
		return proto.Unmarshal(value, &kv)
	}))
	if string(kv.Value) != want {
		a.t.Errorf("the restore %v has %q, want %q", selection, kv.Value, want)
	}
}
