package main

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/realmember"
	"github.com/quorate/quorate/test/tier"
)

// TestArchiveReloadsSecrets replaces all keys and certificates of a running archiver, and restores with only the new ones.
func TestArchiveReloadsSecrets(t *testing.T) {
	tier.Declare(t, 7*tier.Seconds)
	cluster, err := realmember.Start(t.Context(), t.TempDir(), 1)
	t.Cleanup(cluster.Close)
	must(t, err)
	member, secret, volume := cluster.Members[0], t.TempDir(), t.TempDir()
	withStore := func(r request) request {
		r.Store, r.Paths.Age, r.Paths.Signing, r.Paths.Credentials = volumeStore(volume), secret, secret, secret
		return r
	}
	await := func(revision int64, reason backupformat.Reason) {
		t.Helper()
		var s *memberapi.ArchiveStatus
		for deadline := time.Now().Add(time.Minute); s == nil || s.Revision != revision || s.Reason != string(reason); time.Sleep(20 * time.Millisecond) {
			if s = member.Report().Archive; time.Now().After(deadline) {
				t.Fatalf("the status is %+v, want revision %d and reason %q", s, revision, reason)
			}
		}
	}
	put := func() int64 {
		response, err := cluster.Etcd.Put(t.Context(), "k", "v")
		must(t, err)
		return response.Header.Revision
	}
	renewKeys := func() {
		_, _, err := realmember.WriteStoreKeys(secret)
		must(t, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	exited := make(chan int)
	go func() {
		exited <- run(ctx, []string{withStore(cluster.NewArchiveRequest("", 100*time.Millisecond)).Encode()}, io.Discard)
	}()
	stop := sync.OnceValue(func() int { cancel(); return <-exited })
	defer stop()

	await(0, backupformat.BadKey) // It never writes without the protection.
	must(t, os.WriteFile(filepath.Join(secret, "access-key-id"), nil, 0o600))
	renewKeys()
	await(0, backupformat.BadCredentials)
	must(t, os.Remove(filepath.Join(secret, "access-key-id")))
	await(put(), "")

	member.Stop()
	renewKeys()
	must(t, cluster.RenewCertificates())
	must(t, member.Start())
	must(t, cluster.AwaitReady(t.Context()))
	put()
	runRequest(t, 0, withStore(cluster.NewSaveRequest()))
	await(put(), "")
	last := put()
	if stop() == 0 {
		t.Error("the archiver has completed its Job")
	}
	if point := runRequest(t, 0, withStore(cluster.NewReadRequest())).Fetch.Point; point == nil || point.Revision != last {
		t.Errorf("a restore reaches %+v, want revision %d", point, last)
	}
}
