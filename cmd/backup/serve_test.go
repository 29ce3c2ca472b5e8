package main

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/realetcd"
)

// TestServe verifies that an encrypted backup arrives as its plain snapshot, and only for the holder of the token.
func TestServe(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	must(t, err)
	keys := t.TempDir()
	must(t, os.WriteFile(filepath.Join(keys, "recipients"), []byte(key.Recipient().String()), 0o600))
	must(t, os.WriteFile(filepath.Join(keys, "identities"), []byte(key.String()), 0o600))
	url := realetcd.StartCluster(t, "a")[0].ClientURL
	r := saveExternal(t, t.TempDir(), "first", url, map[string]string{"endpoints": url})
	r.Paths.Age = keys
	plain := runRequest(t, 0, r).Manifest.Plain

	token, address, exitCode := transfer.NewToken(), freeport.Address(t), make(chan int, 1)
	r.Save, r.Serve, r.Listen, r.Selection.SHA256 = nil, &backupformat.Query{TokenHash: token.Hash()}, address, plain.SHA256
	go func() { exitCode <- run(t.Context(), []string{r.Encode()}, io.Discard) }()
	stranger, err := net.Dial("tcp", address)
	for ; err != nil && len(exitCode) == 0; stranger, err = net.Dial("tcp", address) {
		time.Sleep(10 * time.Millisecond)
	}
	must(t, err)
	defer stranger.Close()
	if err := transfer.Request(stranger, transfer.NewToken()); err == nil {
		t.Fatal("a wrong token was accepted")
	}
	conn, err := net.Dial("tcp", address)
	must(t, err)
	must(t, transfer.Request(conn, token))
	if announced, err := transfer.AwaitSnapshot(conn, func() {}); err != nil || announced != plain {
		t.Fatalf("the Job announces %v, %v, want %v", announced, err, plain)
	}
	must(t, transfer.Receive(io.Discard, conn, plain))
	must(t, conn.Close())
	if code := <-exitCode; code != 0 {
		t.Errorf("exit code %d", code)
	}
}
