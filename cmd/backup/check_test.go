package main

import (
	"crypto/x509"
	"encoding/pem"
	"io"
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
	for _, c := range []struct {
		flags []string
		want  string
	}{
		{nil, ""},
		{[]string{"--age=" + missing}, "is not encrypted"},
		{[]string{"--signing=" + missing}, "read the signing key"},
		{[]string{"--signing=" + replaced}, "is not signed"},
		{[]string{"--signing=" + rotated}, ""},
		{[]string{"--signing=" + missing, "--signed-by=" + string(backupformat.EncodePublicKey(former))}, ""},
		{[]string{"--signing=" + replaced, "--age=" + missing, "--allow-unprotected"}, ""},
	} {
		got := runCommand(t, 0, append([]string{"catalog", "--store=file://" + volume, "--name=" + m.Name}, c.flags...)...).Recovery
		if (got.Backup == m.Name) != (c.want == "") || !strings.Contains(got.Problem, c.want) {
			t.Errorf("%q: got %+v, want the problem %q", c.flags, got, c.want)
		}
	}
	r := runCommand(t, backupformat.ExitRefused, "read", "--store=file://"+volume, "--key="+m.DataKey(), "--age="+missing)
	if r.Reason != backupformat.NotTrusted {
		t.Errorf("a plain file in an encrypted store: %+v", r)
	}
	if code := run(t.Context(), []string{"read", "--store=file://" + volume, "--allow-unprotected"}, io.Discard); code != 2 {
		t.Errorf("consent without a name: exit code %d", code)
	}
}
