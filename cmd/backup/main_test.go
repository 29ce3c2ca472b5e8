package main

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/version"
)

// TestResults verifies that each operation writes a result, both on success and on failure.
func TestResults(t *testing.T) {
	volume := t.TempDir()
	database := bytes.Repeat([]byte("etcd"), 512)
	copy(database[16:], "\xed\xda\x0c\xed") // the magic number of bbolt
	sum := sha256.Sum256(database)
	must(t, os.WriteFile(filepath.Join(volume, "by-hand.db"), append(database, sum[:]...), 0o600))
	must(t, os.WriteFile(filepath.Join(volume, "cut.db"), database, 0o600))
	st := volumeStore(volume)
	for name, c := range map[string]struct {
		request request
		code    int
		reason  backupformat.Reason
	}{
		"an empty check":      {request{Store: st, Check: &backupformat.Check{}}, 0, ""},
		"read a valid file":   {readRequest(st, selection{File: "by-hand.db"}), 0, ""},
		"read a damaged file": {readRequest(st, selection{File: "cut.db"}), backupformat.ExitRefused, backupformat.Damaged},
		"no such backup":      {readRequest(st, selection{Name: "prod/demo/none"}), backupformat.ExitRefused, backupformat.NoBackup},
		"delete nothing":      {deleteRequest(st, "prod/demo/none.u1"), 0, ""},
		"no such volume":      {request{Store: volumeStore("/no-volume/etcd"), Probe: &backupformat.Probe{}}, backupformat.ExitRefused, backupformat.WrongBucket},
		"save without a name": {request{Store: st, Save: &backupformat.Save{}}, 1, backupformat.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			result := runRequest(t, c.code, c.request)
			// Any Go process uses a few MiB, and no test here uses more than 1 GiB.
			if result.PeakBytes < 1<<20 || result.PeakBytes > 1<<30 {
				t.Errorf("implausible peak memory: %d bytes", result.PeakBytes)
			}
			if result.Reason != c.reason || (result.Message == "") != (c.code == 0) {
				t.Errorf("the result is %+v", result)
			}
		})
	}
}

// TestInvalidRequest verifies that the Job refuses a request that it does not fully understand, and changes nothing.
func TestInvalidRequest(t *testing.T) {
	volume, resultPath := t.TempDir(), filepath.Join(t.TempDir(), "result")
	storeBackup(t, volume, "prod/demo/manual.u1", 0xa)
	valid := deleteRequest(volumeStore(volume), "prod/demo/manual.u1")
	valid.Version, valid.Paths.Result = "v9.9.9", resultPath
	for _, c := range []struct{ from, to, want string }{
		{`"delete":`, `"unless":"locked","delete":`, `unknown field "unless"`},
		{`"ownerUID":`, `"dryRun":true,"ownerUID":`, `unknown field "dryRun"`},
		{`"delete":`, `"shred":`, `unknown field "shred"`},
		{`"delete":`, `"read":{},"delete":`, "exactly one operation"},
		{`"name":"prod/demo/manual.u1"`, `"allowUnprotected":true`, "needs a name or a file"},
	} {
		code := run(t.Context(), []string{strings.Replace(valid.Encode(), c.from, c.to, 1)}, io.Discard)
		result := readResult(t, resultPath)
		for _, want := range []string{c.want, version.Version, valid.Version} {
			if code != backupformat.ExitRefused || result.Reason != backupformat.BadRequest || !strings.Contains(result.Message, want) {
				t.Errorf("exit code %d with %+v, want %q", code, result, want)
			}
		}
	}
	if _, err := os.Stat(filepath.Join(volume, "prod/demo/manual.u1.json")); err != nil {
		t.Error(err)
	}
	var stderr bytes.Buffer
	if code := run(t.Context(), []string{"list", "--store=file:///x"}, &stderr); code != 2 || !strings.Contains(stderr.String(), "usage: backup") {
		t.Errorf("exit code %d with output %q", code, stderr.String())
	}
}

// TestCheckExpects verifies that the result of a store check has the indexes of the missing backups and the number of
// removed objects.
func TestCheckExpects(t *testing.T) {
	volume := t.TempDir()
	dir := filepath.Join(volume, "etcd/prod/demo")
	must(t, os.MkdirAll(dir, 0o700))
	orphan, unrelatedFile := filepath.Join(dir, "nightly-202611270300.0a1b2c3d-0000-4000-8000-000000000009.db.zst"), filepath.Join(dir, "snapshot.db")
	for _, file := range []string{orphan, unrelatedFile} {
		must(t, os.WriteFile(file, []byte("x"), 0o600))
		old := time.Now().Add(-25 * time.Hour)
		must(t, os.Chtimes(file, old, old))
	}
	result := runRequest(t, 0, request{Store: volumeStore(volume + "/etcd"), Check: &backupformat.Check{
		Series: "prod/demo/nightly-", CleanOlderThan: 24 * time.Hour,
		Expected: []backupformat.Name{"prod/demo/nightly-202611280300", "prod/demo/nightly-202611270300"},
	}})
	if result.Check.Cleaned != 1 || !slices.Equal(result.Check.Missing, []int{0, 1}) {
		t.Errorf("the result is %+v", result)
	}
	if _, err := os.Stat(orphan); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the orphan still exists: %v", err)
	}
	if _, err := os.Stat(unrelatedFile); err != nil {
		t.Errorf("an unrelated file was deleted: %v", err)
	}
}

// TestPermanentFailureExitCode verifies that a failure that a retry cannot fix has its own exit code, which stops the
// Job from retrying.
func TestPermanentFailureExitCode(t *testing.T) {
	volume, sum := t.TempDir(), strings.Repeat("5e", 32)
	manifest, err := backupformat.Encode(backupformat.Manifest{
		FormatVersion: backupformat.FormatVersion, Name: "prod/demo/nightly", EtcdVersion: "3.7.3",
		Cluster: backupformat.Cluster{ID: "1"}, Member: backupformat.Member{ID: "2"},
		Revision: 5, HashKV: backupformat.HashKV{Revision: 5}, Plain: backupformat.Content{Size: 1, SHA256: sum}, Stored: backupformat.Content{Size: 1, SHA256: sum},
		Compression: backupformat.CompressionNone, Verification: backupformat.VerificationHash, CreatedAt: time.Now(),
	})
	must(t, err)
	must(t, os.MkdirAll(filepath.Join(volume, "prod/demo"), 0o700))
	must(t, os.WriteFile(filepath.Join(volume, "prod/demo/nightly.json"), manifest, 0o600))
	var stderr bytes.Buffer
	r := readRequest(volumeStore(volume), selection{Name: "prod/demo/nightly", SHA256: strings.Repeat("0f", 32)})
	code := run(t.Context(), []string{r.Encode()}, &stderr)
	if code != backupformat.ExitRefused || !strings.Contains(stderr.String(), string(backupformat.NotTrusted)) {
		t.Errorf("exit code %d: %s", code, stderr.String())
	}
}

// TestUnknownFormatResult verifies the results that the operator reads for a backup in an unknown format: a restore or
// deletion fails permanently, and the store check succeeds without reporting the backup as missing or broken.
func TestUnknownFormatResult(t *testing.T) {
	volume := t.TempDir()
	must(t, os.WriteFile(filepath.Join(volume, "future.u1.json"), []byte(`{"formatVersion": 2, "revision": "5"}`), 0o600))
	st := volumeStore(volume)
	for _, r := range []request{readRequest(st, selection{}), deleteRequest(st, "future.u1")} {
		if result := runRequest(t, backupformat.ExitRefused, r); result.Reason != backupformat.UnknownFormat {
			t.Errorf("the result is %+v", result)
		}
	}
	result := runRequest(t, 0, request{Store: st, Check: &backupformat.Check{Expected: []backupformat.Name{"future.u1"}}})
	if result.Check.UnknownFormat != 1 || len(result.Check.Missing) != 0 {
		t.Errorf("the result is %+v", result)
	}
}

type (
	request   = backupformat.Request
	selection = backupformat.Selection
)

func volumeStore(dir string) backupformat.StoreAccess {
	return backupformat.StoreAccess{URL: "file://" + dir}
}

func readRequest(st backupformat.StoreAccess, s selection) request {
	return request{Store: st, Selection: s, Read: &backupformat.Read{}}
}

func deleteRequest(st backupformat.StoreAccess, name backupformat.Name) request {
	return request{Store: st, Selection: selection{Name: name}, Delete: &backupformat.Delete{OwnerUID: name.OwnerUID()}}
}

// runRequest carries out a request, checks its exit code and returns its decoded termination message.
func runRequest(t *testing.T, wantCode int, r request) backupformat.Result {
	t.Helper()
	r.Paths.Result = filepath.Join(t.TempDir(), "termination-log")
	var stderr bytes.Buffer
	if got := run(t.Context(), []string{r.Encode()}, &stderr); got != wantCode {
		t.Errorf("exit code %d, want %d: %s", got, wantCode, stderr.String())
	}
	return readResult(t, r.Paths.Result)
}

func readResult(t *testing.T, file string) backupformat.Result {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	result, err := backupformat.DecodeResult(text)
	must(t, err)
	return result
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// explain returns the message that the operator makes of a result.
func explain(r backupformat.Result) message.Message {
	job := backuppod.NewJob(v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", SecretName: "s3"}, backuppod.Settings{}, backupformat.Request{})
	return message.New(r.Message, backuppod.Advisor{Job: job}.Advise(r.Reason, r.Advice)...)
}
