package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/klauspost/compress/zstd"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/realmember"
	"github.com/quorate/quorate/test/tier"
)

// startFilledMember starts a single member with random keys.
func startFilledMember(t *testing.T, sizeMiB int) *realmember.Cluster {
	c, err := realmember.Start(t.Context(), t.TempDir(), 1)
	t.Cleanup(c.Close)
	must(t, err)
	for i := range sizeMiB {
		value := make([]byte, 1<<20)
		_, _ = rand.Read(value)
		_, err := c.Etcd.Put(t.Context(), fmt.Sprint("filled-", i), string(value))
		must(t, err)
	}
	return c
}

func newStoreKeys(t *testing.T) string {
	dir := t.TempDir()
	_, _, err := realmember.WriteStoreKeys(dir)
	must(t, err)
	return dir
}

// TestDamage sends compressed backups of a member to agents. A damaged one is refused by name, and no volume keeps anything.
func TestDamage(t *testing.T) {
	source, target, volume := startFilledMember(t, 4), newMoveTarget(t, 2), t.TempDir()
	save := func(keys string) (backupformat.Manifest, []byte) {
		r := source.NewSaveRequest()
		r.Store, r.Paths.Age = volumeStore(volume), keys
		text, err := os.ReadFile(filepath.Join(volume, runRequest(t, 0, r).Save.Manifest.Name.ManifestKey())) // A result has no recipients.
		must(t, err)
		m, err := backupformat.Decode(text)
		must(t, err)
		data, err := os.ReadFile(filepath.Join(volume, m.DataKey()))
		must(t, err)
		return m, data
	}
	send := func(code int, m backupformat.Manifest, data []byte, keys string) backupformat.Result {
		text, err := backupformat.Encode(m)
		must(t, err)
		must(t, os.WriteFile(filepath.Join(volume, m.Name.ManifestKey()), text, 0o600))
		must(t, os.WriteFile(filepath.Join(volume, m.DataKey()), data, 0o600))
		r := target.request(nil)
		r.Send.Fence, r.Store, r.Selection.Name, r.Paths.Age = 0, volumeStore(volume), m.Name, keys
		return runRequest(t, code, r)
	}
	requireRefused := func(m backupformat.Manifest, data []byte, keys string, reason backupformat.Reason, text string) {
		t.Helper()
		if got := send(backupformat.ExitRefused, m, data, keys); got.Reason != reason || !strings.Contains(got.Message, text) {
			t.Errorf("got %s: %s, want %s with %q", got.Reason, got.Message, reason, text)
		}
		target.awaitEmpty()
	}
	flip := func(data []byte, offset int) []byte {
		data = bytes.Clone(data)
		data[offset] ^= 1
		return data
	}
	keys := newStoreKeys(t)
	m, data := save("")
	encrypted, encryptedData := save(keys)
	for _, offset := range []int{0, len(data) / 2, len(data) - 1} {
		requireRefused(m, flip(data, offset), "", backupformat.Damaged, "its stored bytes")
	}
	requireRefused(encrypted, flip(encryptedData, len(encryptedData)/2), keys, backupformat.Damaged, "snapshot is damaged")
	requireRefused(encrypted, encryptedData, newStoreKeys(t), backupformat.WrongKey, "none of the identities")
	requireRefused(m, data[:len(data)/2], "", backupformat.Damaged, "its manifest says")
	otherSum := m
	otherSum.Plain.SHA256 = strings.Repeat("0", 64)
	requireRefused(otherSum, data, "", backupformat.Damaged, "What arrived has the SHA-256")

	// The manifests of these forgeries have the right stored hash, so only the members can refuse them.
	zeros := zstd.EncodeTo(nil, make([]byte, 1<<20))
	for text, forged := range map[string][]byte{
		"unexpected EOF":       data[:len(data)/2],
		"unpacks to 1048576":   zeros,
		"unpacks to more than": bytes.Repeat(zeros, 16<<10),
		"window size exceeded": []byte("\x28\xb5\x2f\xfd\x00\xa0\x01\x00\x00"), // an empty frame with a window of 1 GiB
	} {
		forgedManifest, sum := m, sha256.Sum256(forged)
		forgedManifest.Stored = backupformat.Content{Size: int64(len(forged)), SHA256: hex.EncodeToString(sum[:])}
		requireRefused(forgedManifest, forged, "", backupformat.Damaged, text)
	}

	send(0, encrypted, encryptedData, keys)
	for _, member := range target.Members {
		if s := member.Report().Snapshot; s == nil || s.State != memberapi.SnapshotStaged || s.SHA256 != encrypted.Plain.SHA256 {
			t.Errorf("an intact backup has left %+v", s)
		}
	}
}

// TestBackupYields verifies that the Job sees the load on a real member. The test of package job has the rates.
func TestBackupYields(t *testing.T) {
	tier.Declare(t, 12*tier.Seconds)
	source := startFilledMember(t, 4)
	for name, op := range map[string]clientv3.Op{"no load": {}, "writes": clientv3.OpPut("k", "v"), "reads": clientv3.OpGet("filled-0")} {
		ctx, cancel := context.WithCancel(t.Context())
		var clients sync.WaitGroup
		for range 8 {
			clients.Go(func() {
				for name != "no load" && ctx.Err() == nil {
					_, _ = source.Etcd.Do(ctx, op)
				}
			})
		}
		r := source.NewSaveRequest()
		r.Store, r.Save.MaxBytesPerSecond = volumeStore(t.TempDir()), 4<<20 // The backup must outlast a measurement of the load.
		var log bytes.Buffer
		code := run(t.Context(), []string{r.Encode()}, &log)
		cancel()
		if clients.Wait(); code != 0 || strings.Contains(log.String(), "the cluster was busy") != (name != "no load") {
			t.Errorf("%s: exit code %d: %s", name, code, log.String())
		}
	}
}
