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

// A command tells what it found as its result, whether it goes well or not.
func TestResults(t *testing.T) {
	volume := t.TempDir()
	database := bytes.Repeat([]byte("etcd"), 512)
	sum := sha256.Sum256(database)
	must(t, os.WriteFile(filepath.Join(volume, "by-hand.db"), append(database, sum[:]...), 0o600))
	must(t, os.WriteFile(filepath.Join(volume, "cut.db"), database, 0o600))
	at := "--store=file://" + volume
	for name, c := range map[string]struct {
		args   []string
		code   int
		reason backupformat.Reason
	}{
		"an empty list":          {[]string{"list", at}, 0, ""},
		"read through":           {[]string{"read", at, "--key=by-hand.db"}, 0, ""},
		"read to the damage":     {[]string{"read", at, "--key=cut.db"}, 1, backupformat.Damaged},
		"a plain file":           {[]string{"fetch", at, "--key=by-hand.db", "--to=" + filepath.Join(t.TempDir(), "db")}, 0, ""},
		"a damaged file":         {[]string{"fetch", at, "--key=cut.db", "--to=" + filepath.Join(t.TempDir(), "db")}, 1, backupformat.Damaged},
		"no such backup":         {[]string{"fetch", at, "--name=prod/demo/none", "--to=" + filepath.Join(t.TempDir(), "db")}, 1, backupformat.NoBackup},
		"deleting what is gone":  {[]string{"delete", at, "--name=prod/demo/none.u1", "--uid=u1"}, 0, ""},
		"a manifest that is not": {[]string{"commit", at, "--name=prod/demo/none", "--manifest=" + filepath.Join(volume, "none")}, 1, backupformat.DiskFailed},
		"tidying":                {[]string{"list", at, "--series=prod/demo/nightly-", "--expect=prod/demo/nightly-202611280300", "--clean-older-than=24h0m0s"}, 0, ""},
		"no such volume":         {[]string{"list", "--store=file:///no-such-volume/etcd"}, 1, backupformat.WrongBucket},
	} {
		t.Run(name, func(t *testing.T) {
			result := resultOf(t, c.code, c.args...)
			// A Go program holds a few MiB, and no test here more than a gigabyte.
			if result.PeakBytes < 1<<20 || result.PeakBytes > 1<<30 {
				t.Errorf("the most memory that it held is told as %d bytes", result.PeakBytes)
			}
			if result.Command != c.args[0] || result.Reason != c.reason || (result.Message == "") != (c.code == 0) {
				t.Errorf("the result is %+v", result)
			}
		})
	}
}

// What is asked wrongly ends with 2 and says which flag, before anything is reached.
func TestFlags(t *testing.T) {
	for name, c := range map[string]struct {
		args []string
		says string
	}{
		"nothing":             {nil, "usage: backup"},
		"an unknown command":  {[]string{"restore"}, "usage: backup"},
		"no store":            {[]string{"list"}, "--store"},
		"save without a name": {[]string{"save", "--store=file:///x", "--endpoints=https://a:2379", "--namespace=n", "--cluster=c"}, "--name"},
		"send to nobody":      {[]string{"send", "--store=file:///x", "--control-tls=/x"}, "--volumes"},
		"send elsewhere":      {[]string{"send", "--store=file:///x", "--control-tls=/x", "--volumes=demo-0:80=v"}, "HOST:2382=VOLUME"},
		"a compression":       {[]string{"save", "--store=file:///x", "--compression=gzip"}, "zstd or none"},
		"keep without draft":  {[]string{"save", "--store=file:///x", "--name=n", "--endpoints=a", "--namespace=n", "--cluster=c", "--keep=/x"}, "--keep-manifest"},
		"delete whose":        {[]string{"delete", "--store=file:///x", "--name=n"}, "--uid"},
		"arguments":           {[]string{"list", "--store=file:///x", "more"}, "unexpected arguments: more"},
	} {
		t.Run(name, func(t *testing.T) {
			var stderr bytes.Buffer
			if code := run(t.Context(), c.args, &stderr); code != 2 || !strings.Contains(stderr.String(), c.says) {
				t.Errorf("it ends with %d and says %q, want %q", code, stderr.String(), c.says)
			}
		})
	}
}

// The result of a look through the store has the places of what is missing, and says
// what was removed.
func TestListExpects(t *testing.T) {
	volume := t.TempDir()
	folder := filepath.Join(volume, "etcd/prod/demo")
	must(t, os.MkdirAll(folder, 0o700))
	left, own := filepath.Join(folder, "nightly-202611270300.db.zst"), filepath.Join(folder, "snapshot.db")
	for _, file := range []string{left, own} {
		must(t, os.WriteFile(file, []byte("x"), 0o600))
		old := time.Now().Add(-25 * time.Hour)
		must(t, os.Chtimes(file, old, old))
	}
	result := resultOf(t, 0, "list", "--store=file://"+volume+"/etcd", "--series=prod/demo/nightly-", "--clean-older-than=24h0m0s",
		"--expect=prod/demo/nightly-202611280300,prod/demo/nightly-202611270300")
	if result.Cleaned != 1 || !slices.Equal(result.Missing, []int{0, 1}) {
		t.Errorf("the result is %+v", result)
	}
	if _, err := os.Stat(left); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("what was left behind is there: %v", err)
	}
	if _, err := os.Stat(own); err != nil {
		t.Errorf("a file of somebody else's is gone: %v", err)
	}
}

// What another attempt would refuse again ends with a code of its own, by which the Job tries no more.
func TestRefusedForGood(t *testing.T) {
	volume, sum := t.TempDir(), strings.Repeat("5e", 32)
	manifest, err := backupformat.Encode(backupformat.Manifest{
		FormatVersion: backupformat.FormatVersion, Name: "prod/demo/nightly", EtcdVersion: "3.7.3", Cluster: backupformat.Cluster{ID: "1"}, Member: backupformat.Member{ID: "2"},
		Revision: 5, HashKV: backupformat.HashKV{Revision: 5}, Plain: backupformat.Content{Size: 1, SHA256: sum}, Stored: backupformat.Content{Size: 1, SHA256: sum},
		Compression: backupformat.CompressionNone, Verification: backupformat.VerificationHash, CreatedAt: time.Now(),
	})
	must(t, err)
	must(t, os.MkdirAll(filepath.Join(volume, "prod/demo"), 0o700))
	must(t, os.WriteFile(filepath.Join(volume, "prod/demo/nightly.json"), manifest, 0o600))
	var stderr bytes.Buffer
	code := run(t.Context(), []string{"read", "--store=file://" + volume, "--name=prod/demo/nightly", "--sha256=" + strings.Repeat("0f", 32), "--result="}, &stderr)
	if code != backupformat.ExitRefused || !strings.Contains(stderr.String(), string(backupformat.NotTrusted)) {
		t.Errorf("it ends with %d: %s", code, stderr.String())
	}
}

// resultOf runs a command that must end with a code, and reads its termination message.
func resultOf(t *testing.T, code int, args ...string) backupformat.Result {
	t.Helper()
	file := filepath.Join(t.TempDir(), "termination-log")
	var stderr bytes.Buffer
	if got := run(t.Context(), append(args, "--result="+file), &stderr); got != code {
		t.Errorf("it ends with %d, want %d: %s", got, code, stderr.String())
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
