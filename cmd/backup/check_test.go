package main

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestKeysDecideWhatIsAccepted verifies that the mounted keys alone make a command require protection, even if their Secret is missing.
func TestKeysDecideWhatIsAccepted(t *testing.T) {
	volume, missing, rotated, replaced := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	former, manifestPath := backupformat.JobKey("former"), filepath.Join(volume, "prod/demo/first.u1.json")
	storeBackup(t, volume, "prod/demo/first.u1", 0xa)
	text, err := os.ReadFile(manifestPath)
	must(t, err)
	m, err := backupformat.Decode(text)
	must(t, err)
	m.Sign(former)
	text, err = backupformat.Encode(m)
	must(t, err)
	must(t, os.WriteFile(manifestPath, text, 0o600))
	der, err := x509.MarshalPKCS8PrivateKey(backupformat.JobKey("current"))
	must(t, err)
	for _, dir := range []string{rotated, replaced} {
		must(t, os.WriteFile(filepath.Join(dir, "private-key"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600))
	}
	must(t, os.WriteFile(filepath.Join(rotated, "public-keys"), backupformat.EncodePublicKey(former), 0o600))
	type paths = backupformat.Paths
	for _, c := range []struct {
		paths            paths
		trusted          []string
		allowUnprotected bool
		want             string
	}{
		{},
		{paths: paths{Age: missing}, want: "is not encrypted"},
		{paths: paths{Signing: missing}, want: "lacks the key private-key"},
		{paths: paths{Signing: replaced}, want: "is not signed"},
		{paths: paths{Signing: rotated}},
		{paths: paths{Signing: missing}, trusted: []string{string(backupformat.EncodePublicKey(former))}},
		{paths: paths{Signing: replaced, Age: missing}, allowUnprotected: true},
	} {
		r := request{Store: volumeStore(volume), Paths: c.paths, Check: &backupformat.Check{}}
		r.Store.TrustedPublicKeys, r.Selection = c.trusted, selection{Name: m.Name, AllowUnprotected: c.allowUnprotected}
		if got := runRequest(t, 0, r).Check.Recovery; (got.Backup == m.Name) != (c.want == "") || !strings.Contains(got.Problem, c.want) {
			t.Errorf("%s: got %+v, want the problem %q", r.Encode(), got, c.want)
		}
	}
	file := readRequest(volumeStore(volume), selection{File: m.DataKey()})
	file.Paths.Age = missing
	if r := runRequest(t, backupformat.ExitRefused, file); r.Reason != backupformat.NotTrusted {
		t.Errorf("a plain file in an encrypted store: %+v", r)
	}
}
