package main

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestResults verifies that each subcommand writes a result, both on success and on failure.
func TestResults(t *testing.T) {
	volume := t.TempDir()
	database := bytes.Repeat([]byte("etcd"), 512)
	copy(database[16:], "\xed\xda\x0c\xed") // the magic number of bbolt
	sum := sha256.Sum256(database)
	must(t, os.WriteFile(filepath.Join(volume, "by-hand.db"), append(database, sum[:]...), 0o600))
	must(t, os.WriteFile(filepath.Join(volume, "cut.db"), database, 0o600))
	storeFlag := "--store=file://" + volume
	toFlag := func() string { return "--to=" + filepath.Join(t.TempDir(), "db") }
	for name, c := range map[string]struct {
		args   []string
		code   int
		reason backupformat.Reason
	}{
		"an empty list":           {[]string{"list", storeFlag}, 0, ""},
		"read a valid file":       {[]string{"read", storeFlag, "--key=by-hand.db"}, 0, ""},
		"read a damaged file":     {[]string{"read", storeFlag, "--key=cut.db"}, backupformat.ExitRefused, backupformat.Damaged},
		"a plain file":            {[]string{"fetch", storeFlag, "--key=by-hand.db", toFlag()}, 0, ""},
		"a damaged file":          {[]string{"fetch", storeFlag, "--key=cut.db", toFlag()}, backupformat.ExitRefused, backupformat.Damaged},
		"no such backup":          {[]string{"fetch", storeFlag, "--name=prod/demo/none", toFlag()}, backupformat.ExitRefused, backupformat.NoBackup},
		"delete a missing backup": {[]string{"delete", storeFlag, "--name=prod/demo/none.u1", "--uid=u1"}, 0, ""},
		"cleanup": {
			[]string{"list", storeFlag, "--series=prod/demo/nightly-", "--expect=prod/demo/nightly-202611280300", "--clean-older-than=24h0m0s"}, 0, "",
		},
		"no such volume": {[]string{"list", "--store=file:///no-such-volume/etcd"}, backupformat.ExitRefused, backupformat.WrongBucket},
	} {
		t.Run(name, func(t *testing.T) {
			result := runCommand(t, c.code, c.args...)
			// Any Go process uses a few MiB, and no test here uses more than 1 GiB.
			if result.PeakBytes < 1<<20 || result.PeakBytes > 1<<30 {
				t.Errorf("implausible peak memory: %d bytes", result.PeakBytes)
			}
			if result.Command != c.args[0] || result.Reason != c.reason || (result.Message == "") != (c.code == 0) {
				t.Errorf("the result is %+v", result)
			}
		})
	}
}

// TestFlags verifies that a usage error exits with code 2 and names the flag, before the command connects to anything.
func TestFlags(t *testing.T) {
	for name, c := range map[string]struct {
		args        []string
		wantMessage string
	}{
		"nothing":              {nil, "usage: backup"},
		"an unknown command":   {[]string{"restore"}, "usage: backup"},
		"no store":             {[]string{"list"}, "--store"},
		"save without a name":  {[]string{"save", "--store=file:///x", "--endpoints=https://a:2379", "--namespace=n", "--cluster=c"}, "--name"},
		"send without volumes": {[]string{"send", "--store=file:///x", "--control-tls=/x"}, "--volumes"},
		"send to a wrong port": {[]string{"send", "--store=file:///x", "--control-tls=/x", "--volumes=demo-0:80=v"}, "HOST:2382=VOLUME"},
		"unknown compression":  {[]string{"save", "--store=file:///x", "--compression=gzip"}, "zstd or none"},
		"keep without draft":   {[]string{"save", "--store=file:///x", "--name=n", "--endpoints=a", "--namespace=n", "--cluster=c", "--keep=/x"}, "--keep-manifest"},
		"save without TLS":     {[]string{"save", "--store=file:///x", "--name=n", "--endpoints=a", "--namespace=n", "--cluster=c"}, "--etcd-tls"},
		"delete without UID":   {[]string{"delete", "--store=file:///x", "--name=n"}, "--uid"},
		"arguments":            {[]string{"list", "--store=file:///x", "more"}, "unexpected arguments: more"},
	} {
		t.Run(name, func(t *testing.T) {
			var stderr bytes.Buffer
			if code := run(t.Context(), c.args, &stderr); code != 2 || !strings.Contains(stderr.String(), c.wantMessage) {
				t.Errorf("exit code %d with output %q, want %q", code, stderr.String(), c.wantMessage)
			}
		})
	}
}

// TestListExpects verifies that the result of a store check has the indexes of the missing backups and the number of
// removed objects.
func TestListExpects(t *testing.T) {
	volume := t.TempDir()
	dir := filepath.Join(volume, "etcd/prod/demo")
	must(t, os.MkdirAll(dir, 0o700))
	orphan, unrelatedFile := filepath.Join(dir, "nightly-202611270300.0a1b2c3d-0000-4000-8000-000000000009.db.zst"), filepath.Join(dir, "snapshot.db")
	for _, file := range []string{orphan, unrelatedFile} {
		must(t, os.WriteFile(file, []byte("x"), 0o600))
		old := time.Now().Add(-25 * time.Hour)
		must(t, os.Chtimes(file, old, old))
	}
	result := runCommand(t, 0, "list", "--store=file://"+volume+"/etcd", "--series=prod/demo/nightly-", "--clean-older-than=24h0m0s",
		"--expect=prod/demo/nightly-202611280300,prod/demo/nightly-202611270300")
	if result.Cleaned != 1 || !slices.Equal(result.Missing, []int{0, 1}) {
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
	args := []string{"read", "--store=file://" + volume, "--name=prod/demo/nightly", "--sha256=" + strings.Repeat("0f", 32), "--result="}
	code := run(t.Context(), args, &stderr)
	if code != backupformat.ExitRefused || !strings.Contains(stderr.String(), string(backupformat.NotTrusted)) {
		t.Errorf("exit code %d: %s", code, stderr.String())
	}
}

// TestUnknownFormatResult verifies the results that the operator reads for a backup in an unknown format: a restore or
// deletion fails permanently, and the store check succeeds without reporting the backup as missing or broken.
func TestUnknownFormatResult(t *testing.T) {
	volume := t.TempDir()
	must(t, os.WriteFile(filepath.Join(volume, "future.u1.json"), []byte(`{"formatVersion": 2, "revision": "5"}`), 0o600))
	storeFlag := "--store=file://" + volume
	for _, args := range [][]string{{"read", storeFlag}, {"delete", storeFlag, "--name=future.u1", "--uid=u1"}} {
		if result := runCommand(t, backupformat.ExitRefused, args...); result.Reason != backupformat.UnknownFormat {
			t.Errorf("the result is %+v", result)
		}
	}
	result := runCommand(t, 0, "list", storeFlag, "--expect=future.u1")
	if result.UnknownFormat != 1 || result.Broken != 0 || len(result.Missing) != 0 {
		t.Errorf("the result is %+v", result)
	}
}

// runCommand runs a subcommand, checks its exit code and returns its decoded termination message.
func runCommand(t *testing.T, wantCode int, args ...string) backupformat.Result {
	t.Helper()
	file := filepath.Join(t.TempDir(), "termination-log")
	var stderr bytes.Buffer
	if got := run(t.Context(), append(args, "--result="+file), &stderr); got != wantCode {
		t.Errorf("exit code %d, want %d: %s", got, wantCode, stderr.String())
	}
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
