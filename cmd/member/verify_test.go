package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/handoff"
	"github.com/quorate/quorate/internal/member/restore"
)

// writeEmptySnapshot writes a snapshot of a real etcd server that has no keys.
func writeEmptySnapshot(t *testing.T) (path, sum string) {
	t.Helper()
	c := embed.NewConfig()
	loopback, err := url.Parse("http://127.0.0.1:0")
	must(t, err)
	c.Dir, c.InitialCluster = t.TempDir(), "default=http://127.0.0.1:0"
	c.ListenPeerUrls, c.AdvertisePeerUrls, c.ListenClientUrls = []url.URL{*loopback}, []url.URL{*loopback}, nil
	c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	e, err := embed.StartEtcd(c)
	must(t, err)
	<-e.Server.ReadyNotify()
	snapshot := e.Server.Backend().Snapshot()
	var content bytes.Buffer
	_, err = snapshot.WriteTo(&content)
	must(t, err)
	must(t, snapshot.Close())
	e.Close()
	contentSum := sha256.Sum256(content.Bytes())
	content.Write(contentSum[:])
	fileSum := sha256.Sum256(content.Bytes())
	path = filepath.Join(t.TempDir(), "snapshot.db")
	must(t, os.WriteFile(path, content.Bytes(), 0o600))
	return path, hex.EncodeToString(fileSum[:])
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestVerifySnapshot(t *testing.T) {
	t.Parallel()
	file, sum := writeEmptySnapshot(t)
	dir := t.TempDir()
	for name, c := range map[string]struct {
		args        []string
		code        int
		wantMessage string // substring of the result or of stderr
	}{
		"good":         {[]string{"--snapshot=" + file, "--sha256=" + sum, "--dir=" + dir}, exitVerified, `"proven":true,"compared":"Revision"`},
		"another file": {[]string{"--snapshot=" + file, "--sha256=" + strings.Repeat("0", 64), "--dir=" + dir}, exitVerifyFailed, `"reason":"CorruptSnapshot"`},
		"another hash": {[]string{"--snapshot=" + file, "--sha256=" + sum, "--dir=" + dir, "--hash-revision=1", "--hash=7"},
			exitVerifyFailed, `"reason":"Different"`},
		"no file":      {[]string{"--snapshot=" + file + "x", "--sha256=" + sum, "--dir=" + dir}, exitCannotRun, "cannot run the snapshot verification"},
		"no directory": {[]string{"--snapshot=" + file, "--sha256=" + sum}, exitUsage, "must be set"},
		"a large hash": {[]string{"--snapshot=" + file, "--sha256=" + sum, "--dir=" + dir, "--hash=4294967296"}, exitUsage, "32 bits"},
		"an argument":  {[]string{"--snapshot=" + file, "--sha256=" + sum, "--dir=" + dir, "more"}, exitUsage, "unexpected"},
		"no such flag": {[]string{"--verbose"}, exitUsage, "verbose"},
	} {
		var out, errOut bytes.Buffer
		result := filepath.Join(t.TempDir(), "result")
		code := verifySnapshot(append([]string{"--result=" + result}, c.args...), &out, &errOut)
		written, err := os.ReadFile(result)
		if code != c.code {
			t.Errorf("%s: exit %d\n%s", name, code, errOut.String())
		}
		if code > exitVerifyFailed {
			if out.Len() > 0 || err == nil || !strings.Contains(errOut.String(), c.wantMessage) {
				t.Errorf("%s: result %q, says %s", name, out.String(), errOut.String())
			}
			continue
		}
		var decoded restore.VerifyResult
		must(t, json.Unmarshal(out.Bytes(), &decoded))
		if !bytes.Equal(written, out.Bytes()) || strings.Count(out.String(), "\n") != 1 || len(written) > 4096 || !strings.Contains(out.String(), c.wantMessage) {
			t.Errorf("%s: result %q, file %q", name, out.String(), written)
		}
	}
	if _, err := parseVerifyFlags([]string{fmt.Sprintf("--hash=%d", uint32(1<<32-1)), "--snapshot=a", "--sha256=b", "--dir=c"}, io.Discard); err != nil {
		t.Error(err)
	}
}

// TestVerifyDraft verifies that "member prove" waits for the draft manifest, and approves it only if the snapshot matches.
func TestVerifyDraft(t *testing.T) {
	t.Parallel()
	file, sum := writeEmptySnapshot(t)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	for draftSum, want := range map[string]int{sum: exitVerified, strings.Repeat("0", 64): exitVerifyFailed} {
		draft := filepath.Join(t.TempDir(), "manifest.json")
		config, err := parseVerifyFlags([]string{"--snapshot=" + file, "--draft=" + draft, "--dir=" + t.TempDir()}, io.Discard)
		must(t, err)
		var out bytes.Buffer
		code := runVerification(canceled, config, &out, io.Discard)
		if r, _ := backupformat.DecodeResult(out.Bytes()); code == exitVerified || r.Reason != backupformat.Interrupted {
			t.Errorf("stopped without a draft: exit %d, result %s", code, &out)
		}
		exited := make(chan int)
		go func() { exited <- runVerification(t.Context(), config, &out, io.Discard) }()
		content := backupformat.Content{Size: 1, SHA256: draftSum}
		text, err := backupformat.Encode(backupformat.Manifest{
			FormatVersion: backupformat.FormatVersion, Name: "b", EtcdVersion: "3.7.3", Cluster: backupformat.Cluster{ID: "1"}, Member: backupformat.Member{ID: "2"},
			Revision: 1, HashKV: backupformat.HashKV{Revision: 1, CompactRevision: -1, Hash: emptyHashKV}, Plain: content, Stored: content,
			Compression: backupformat.CompressionNone, Verification: backupformat.VerificationHash, CreatedAt: time.Now(),
		})
		must(t, err)
		must(t, os.WriteFile(draft+".partial", text, 0o600))
		must(t, os.Rename(draft+".partial", draft))
		code = <-exited
		if approved := handoff.WaitForApproval(canceled, draft) == nil; code != want || approved != (want == exitVerified) {
			t.Errorf("exit %d, want %d; approved: %t; results: %s", code, want, approved, &out)
		}
	}
}

// emptyHashKV is etcd's hash of a database without keys.
const emptyHashKV = 1084519789

// TestDraftOfLaterRelease verifies that a kept member image works beside a newer backup image, but never without the hashes.
func TestDraftOfLaterRelease(t *testing.T) {
	t.Parallel()
	for text, isValid := range map[string]bool{
		`{"formatVersion":99,"new":1,"plain":{"sha256":"ab"},"hashKV":{"revision":7}}`: true,
		`{"formatVersion":99,"plain":{"sha256":"ab"}}`:                                 false,
	} {
		config := verifyOptions{draftFile: filepath.Join(t.TempDir(), "manifest.json")}
		must(t, os.WriteFile(config.draftFile, []byte(text), 0o600))
		if err := config.loadDraft(t.Context()); (err == nil) != isValid {
			t.Errorf("%s: %v", text, err)
		}
	}
}
