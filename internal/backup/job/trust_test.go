package job

import (
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// TestTrust verifies that a forged backup is restored only if no trust requirement is set. An attacker with write
// access to the store can add a newer backup, or replace the selected one.
func TestTrust(t *testing.T) {
	t.Parallel()
	st, source := newStore(t), newThreeMemberCluster()
	public, private, err := ed25519.GenerateKey(nil)
	must(t, err)
	recipients, ids := newAgeKeyPair(t)
	ownOptions := newSaveOptions("good")
	ownOptions.Signer, ownOptions.Identities, ownOptions.Stream = private, ids, stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients}
	genuine := mustSave(t, source, st, ownOptions)
	source.content = newSnapshot(9, 512*20)
	forgedOptions := newSaveOptions("newer")
	forgedOptions.Cluster = ownOptions.Cluster
	mustSave(t, source, st, forgedOptions)
	for name, c := range map[string]struct {
		selector testSelection
		want     string // name of the selected backup; empty if it is rejected
	}{
		"by name, as recorded":        {byName("good").withSHA256(genuine.Manifest.Plain.SHA256), "good"},
		"by name, replaced":           {byName("newer").withSHA256(genuine.Manifest.Plain.SHA256), ""},
		"the newest":                  {testSelection{}, "newer"},
		"the newest is not signed":    {testSelection{Trust: Trust{SignedBy: []ed25519.PublicKey{public}}}, ""},
		"the newest is not encrypted": {testSelection{Trust: Trust{Encrypted: true}}, ""},
		"by name, and not signed":     {byName("newer").withTrust(Trust{SignedBy: []ed25519.PublicKey{public}}), ""},
		"by name, and not encrypted":  {byName("newer").withTrust(Trust{Encrypted: true}), ""},
		"none that is old enough is signed": {
			testSelection{Selection: backupformat.Selection{At: time.Now().Add(-time.Hour)}, Trust: Trust{SignedBy: []ed25519.PublicKey{public}}}, "",
		},
	} {
		fetched, err := c.selector.reader(st, ids).Read(t.Context(), c.selector.Selection)
		if (err == nil) != (c.want != "") || err == nil && string(fetched.Manifest.Name) != c.want {
			t.Errorf("%s: %+v, %v", name, fetched.Manifest, err)
		}
	}

	// The pods of a Job without a configured key accept only a manifest that one of them wrote.
	jobOptions := newSaveOptions("unsigned")
	jobOptions.Signer = backupformat.JobKey("j1")
	mustSave(t, source, st, jobOptions)
	if retried, err := Save(t.Context(), source, st, jobOptions); err != nil || !retried.Existing {
		t.Errorf("another pod of the same Job: %+v, %v", retried, err)
	}
	jobOptions.Signer = backupformat.JobKey("j2")
	if _, err := Save(t.Context(), source, st, jobOptions); ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("the Job accepted the manifest of another Job: %v", err)
	}

	// A retried Job rejects a backup that another writer stored under its name.
	ownOptions.Name = "newer"
	if _, err := Save(t.Context(), source, st, ownOptions); ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("the Job accepted a forged manifest: %v", err)
	}
}

// TestTrustWithDeferredCommit verifies that Save rejects a foreign backup also with verification Restore, where
// another container writes the manifest after the data was verified.
func TestTrustWithDeferredCommit(t *testing.T) {
	t.Parallel()
	st, source := newStore(t), newThreeMemberCluster()
	_, private, err := ed25519.GenerateKey(nil)
	must(t, err)
	mustSave(t, source, st, newSaveOptions("good")) // written by an attacker
	options := newSaveOptions("good")
	options.Signer, options.SnapshotPath = private, t.TempDir()+"/snapshot.db"
	if _, err := Save(t.Context(), source, st, options); ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("a foreign backup is accepted and would be signed: %v", err)
	}
	options.Signer, options.Identities = nil, stream.Identities{}
	recipients, ids := newAgeKeyPair(t)
	options.Stream, options.Identities = stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients}, ids
	if _, err := Save(t.Context(), source, st, options); ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("an unencrypted backup is accepted as encrypted: %v", err)
	}
}
