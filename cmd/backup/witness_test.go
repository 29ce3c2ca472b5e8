package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestWitness verifies that the operation demands the store's protection, needs no identity, and takes no failure for an empty store.
func TestWitness(t *testing.T) {
	volume, missing, badIdentities := t.TempDir(), t.TempDir(), t.TempDir()
	storeBackup(t, volume, "prod/demo/first.u1", 0xa)
	must(t, os.WriteFile(filepath.Join(badIdentities, backupformat.KeyIdentities), []byte("no key"), 0o600))
	trusted := []string{string(backupformat.EncodePublicKey(backupformat.JobKey("signer")))}

	for name, c := range map[string]struct {
		change   func(*request)
		reason   backupformat.Reason
		revision int64
	}{
		"a backup":              {func(*request) {}, "", 5},
		"an empty store":        {func(r *request) { r.Store = volumeStore(missing) }, "", 0},
		"an unsigned backup":    {func(r *request) { r.Store.TrustedPublicKeys = trusted }, "", 0},
		"an unencrypted backup": {func(r *request) { r.Paths.Age = badIdentities }, "", 0},
		"no signing key":        {func(r *request) { r.Paths.Signing = missing }, backupformat.BadKey, 0},
		"no such volume":        {func(r *request) { r.Store = volumeStore("/no-volume/etcd") }, backupformat.WrongBucket, 0},
		"no cluster":            {func(r *request) { r.Cluster.Name = "" }, backupformat.BadRequest, 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := request{Store: volumeStore(volume), Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo"}, Witness: &backupformat.Witness{Timeline: 0xa}}
			c.change(&r)

			if c.reason != "" {
				if got := runRequest(t, backupformat.ExitRefused, r); got.Reason != c.reason || got.Witness.Testimony != nil {
					t.Errorf("the result is %+v", got)
				}
			} else if got := runRequest(t, 0, r).Witness.Testimony; got == nil || got.Revision != c.revision {
				t.Errorf("the answer is %+v, want revision %d", got, c.revision)
			}
		})
	}
}
