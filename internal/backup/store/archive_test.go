//go:build stores

package store

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/realmember"
)

// testArchive archives a real member with the program of the Jobs, restores to a revision and to the end, and expires segments.
func testArchive(t *testing.T, fixture storeFixture) {
	t.Run("archive", func(t *testing.T) {
		a := newArchiveFixture(t, fixture.options)
		stop := a.startArchiver()
		a.waitForSegment(a.put("before the base"))
		a.save("prod/demo/nightly-202701010300.0a1b2c3d-0000-4000-8000-000000000001")
		wanted := a.put("wanted")
		a.waitForSegment(wanted)
		stop()

		a.put("without an archiver") // The next archiver must find the end of the archive in the store.
		stop = a.startArchiver()
		a.waitForSegment(a.put("last"))
		a.assertRestores("wanted", wanted)
		a.assertRestores("last", 0)

		a.save("prod/demo/nightly-202701020300.0a1b2c3d-0000-4000-8000-000000000002")
		a.waitForSegment(a.put("after the second base"))
		stop()
		check := &backupformat.Check{Series: "prod/demo/nightly-", ExpireArchiveOf: "u1", KeepArchiveFor: time.Nanosecond}
		result := a.run(backupformat.Request{Timeline: a.Timeline, Check: check})
		if result.Check.ExpiredSegments == 0 {
			t.Errorf("no segment has expired: %+v", result)
		}
		a.assertRestores("after the second base", 0)
	})
}

// archiveFixture is one member, and an encrypted and signed store.
type archiveFixture struct {
	*realmember.Cluster
	t       *testing.T
	program string
	// url is that of the store. secrets has its credentials and keys.
	url, secrets string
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
	if o.Credentials != "" {
		must(t, os.CopyFS(keys, os.DirFS(o.Credentials)))
	}
	if o.Endpoint != "" {
		must(t, os.WriteFile(filepath.Join(keys, fileEndpoint), []byte(o.Endpoint), 0o600))
	}
	return &archiveFixture{Cluster: cluster, t: t, program: program, url: o.URL + "/archived", secrets: keys}
}

func (a *archiveFixture) command(ctx context.Context, r backupformat.Request) *exec.Cmd {
	r.Store.URL, r.Paths.Credentials, r.Paths.Age, r.Paths.Signing = a.url, a.secrets, a.secrets, a.secrets
	command := exec.CommandContext(ctx, a.program, r.Encode())
	command.Stderr = a.t.Output()
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	return command
}

func (a *archiveFixture) save(name string) {
	a.t.Helper()
	r := a.NewSaveRequest()
	r.Selection.Name = backupformat.Name(name)
	a.run(r)
}

func (a *archiveFixture) run(r backupformat.Request) backupformat.Result {
	a.t.Helper()
	r.Paths.Result = filepath.Join(a.t.TempDir(), "result")
	must(a.t, a.command(a.t.Context(), r).Run())
	text, err := os.ReadFile(r.Paths.Result)
	must(a.t, err)
	result, err := backupformat.DecodeResult(text)
	must(a.t, err)
	return result
}

func (a *archiveFixture) startArchiver() (stop func()) {
	ctx, cancel := context.WithCancel(a.t.Context())
	command := a.command(ctx, a.NewArchiveRequest("", 100*time.Millisecond))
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

// assertRestores checks that a restore merges and verifies the archive up to a revision. If that is 0, it must reach the current one.
func (a *archiveFixture) assertRestores(value string, revision int64) {
	a.t.Helper()
	r := a.NewReadRequest()
	r.Selection.Revision = revision
	point := a.run(r).Fetch.Point
	if point == nil {
		a.t.Fatalf("the restore to revision %d did not use the archive", revision)
	}
	then, err := a.Etcd.Get(a.t.Context(), "key", clientv3.WithRev(point.Revision))
	must(a.t, err)
	if got := string(then.Kvs[0].Value); got != value {
		a.t.Errorf("the restore to revision %d reached the value %q, want %q", revision, got, value)
	}
}
