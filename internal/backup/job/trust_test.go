package job

import (
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// Whoever can write to the store puts a backup of their own there, newer or in the place of the one
// that is meant. It is restored only where nobody has said what it has to be.
func TestTrust(t *testing.T) {
	t.Parallel()
	st, source := newStore(t), threeMembers()
	public, private, err := ed25519.GenerateKey(nil)
	must(t, err)
	recipients, ids := ageKey(t)
	own := saving("good")
	own.Signer, own.Identities, own.Stream = private, ids, stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients}
	made := save(t, source, st, own)
	source.content = taken(9, 512*20)
	forged := saving("newer")
	forged.Cluster = own.Cluster
	theirs := save(t, source, st, forged)
	for name, c := range map[string]struct {
		which Which
		want  string // of whom the backup is; empty: refused
	}{
		"by name, as recorded":              {Which{Name: "good", Trust: Trust{SHA256: made.Manifest.Plain.SHA256}}, "good"},
		"by name, replaced":                 {Which{Name: "newer", Trust: Trust{SHA256: made.Manifest.Plain.SHA256}}, ""},
		"the newest":                        {Which{}, "newer"},
		"the newest that is signed":         {Which{Trust: Trust{SignedBy: public}}, "good"},
		"the newest that is encrypted":      {Which{Trust: Trust{Encrypted: true}}, "good"},
		"by name, and not signed":           {Which{Name: "newer", Trust: Trust{SignedBy: public}}, ""},
		"by name, and not encrypted":        {Which{Name: "newer", Trust: Trust{Encrypted: true}}, ""},
		"none that is old enough is signed": {Which{At: theirs.Manifest.CreatedAt.Add(-time.Hour), Trust: Trust{SignedBy: public}}, ""},
	} {
		fetched, err := Read(t.Context(), st, c.which, ids)
		if (err == nil) != (c.want != "") || err == nil && fetched.Manifest.Name != c.want {
			t.Errorf("%s: %+v, %v", name, fetched.Manifest, err)
		}
	}

	// The pods of a Job without a key recognize what one of them has written, and nothing else.
	job := saving("unsigned")
	job.Signer = backupformat.JobKey("j1")
	save(t, source, st, job)
	if again, err := Save(t.Context(), source, st, job); err != nil || !again.Existing {
		t.Errorf("another pod of it: %+v, %v", again, err)
	}
	job.Signer = backupformat.JobKey("j2")
	if _, err := Save(t.Context(), source, st, job); ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("what was there before it counts as its own: %v", err)
	}

	// A Job that is tried again does not take what somebody else has put in its place.
	own.Name = "newer"
	if _, err := Save(t.Context(), source, st, own); ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("what others have written counts as its own: %v", err)
	}
}

// With verification Restore the manifest is written by another container, after the data was verified.
// Nor does the first one prove what somebody else has put there.
func TestTrustOfWhatIsKept(t *testing.T) {
	t.Parallel()
	st, source := newStore(t), threeMembers()
	_, private, err := ed25519.GenerateKey(nil)
	must(t, err)
	save(t, source, st, saving("good")) // by whoever can write there
	own := saving("good")
	own.Signer, own.Keep = private, t.TempDir()+"/snapshot.db"
	if _, err := Save(t.Context(), source, st, own); ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("it is kept and would be signed: %v", err)
	}
	own.Signer, own.Identities = nil, stream.Identities{}
	recipients, ids := ageKey(t)
	own.Stream, own.Identities = stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients}, ids
	if _, err := Save(t.Context(), source, st, own); ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("a plain one counts as encrypted: %v", err)
	}
}
