package job

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
)

// SaveOptions say what is saved, under which name, and how.
type SaveOptions struct {
	// Name is the backup's name in the store.
	Name string
	// Cluster is whose backup it is. Its ID is that of whoever answers, where
	// it is empty; otherwise another one is refused.
	Cluster backupformat.Cluster
	Stream  stream.Options
	// Identities, where there are any, have what was encrypted opened again.
	Identities stream.Identities
	// Verification is Hash, or None: then nothing is read back.
	Verification backupformat.Verification
	// Keep is a file that gets the plain snapshot as it is read back. The
	// manifest is then not written: Commit does, when the file was verified.
	Keep string
	// Pace bounds how fast the member is read, and what was stored after it.
	Pace stream.Pace
	// Survivor allows to read a member of a cluster without quorum.
	Survivor bool
	// Attempts is how often a save is begun at most, 5 by default, and Backoff
	// how long it waits before the second, 1 s by default, twice as long each
	// time. The context bounds it all.
	Attempts int
	Backoff  time.Duration
	// Stall is how long the member may send nothing; one minute by default.
	Stall time.Duration
	// Signer signs the manifest; nil signs nothing.
	Signer ed25519.PrivateKey
	// ToolVersion is written into the manifest.
	ToolVersion string
	Log         *slog.Logger
}

func (o *SaveOptions) check() error {
	if err := backupformat.CheckName(o.Name); err != nil {
		return backupformat.BadRequest.Errorf("save: %w", err)
	}
	if o.Keep != "" && o.Stream.Encrypted() && o.Identities.Empty() {
		return backupformat.BadRequest.Errorf("save %s: to prove an encrypted backup by restoring it, the Secret must have identities as well as recipients", o.Name)
	}
	if o.Verification == "" || o.Keep != "" {
		o.Verification = backupformat.VerificationHash
	}
	o.Attempts = cmp.Or(o.Attempts, 5)
	o.Backoff = cmp.Or(o.Backoff, time.Second)
	o.Stall = cmp.Or(o.Stall, time.Minute)
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	return nil
}

// Saved is what Save has done.
type Saved struct {
	Manifest backupformat.Manifest
	// Tag is the store's own for the data that was read back.
	Tag string
	// Existing is true where an earlier attempt had done it all.
	Existing bool
	// Signer signs the manifest as it is committed; nil signs nothing.
	Signer ed25519.PrivateKey
}

// Save takes a snapshot into a store, reads it back, compares, and writes the
// manifest. What a killed attempt of the same name has left is used if it is
// complete, and replaced if it is not. With Keep the manifest is left to
// Commit.
func Save(ctx context.Context, source Source, st Store, o SaveOptions) (Saved, error) {
	if err := o.check(); err != nil {
		return Saved{}, err
	}
	if err := st.Check(ctx); err != nil && !passing(err) {
		return Saved{}, err
	}
	wait := o.Backoff
	for attempt := 1; ; attempt++ {
		saved, err := saveOnce(ctx, source, st, o)
		if err == nil {
			return saved, nil
		}
		if ctx.Err() != nil {
			return Saved{}, ended(ctx, err)
		}
		if attempt == o.Attempts || !passing(err) {
			return Saved{}, err
		}
		o.Log.Warn("attempt failed, another follows", "attempt", attempt, "wait", wait.String(), "reason", ReasonOf(err), "error", err.Error())
		select {
		case <-ctx.Done():
			return Saved{}, ended(ctx, err)
		case <-time.After(wait):
		}
		wait = min(2*wait, time.Minute)
	}
}

// ended tells the time that is over from what happened in it last.
func ended(ctx context.Context, last error) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return backupformat.TimedOut.Errorf("the time for the Job is over: %w", last)
	}
	return last
}

// saveOnce is one attempt, from the start.
func saveOnce(ctx context.Context, source Source, st Store, o SaveOptions) (Saved, error) {
	existing, err := earlier(ctx, st, o)
	if err != nil || existing.Existing {
		return existing, err
	}
	if err := clean(ctx, st, o.Name); err != nil {
		return Saved{}, err
	}
	m, err := upload(ctx, source, st, o)
	if err != nil {
		return Saved{}, err
	}
	reading := time.Now()
	tag, err := verify(ctx, st, m, o)
	if err != nil {
		return Saved{}, err
	}
	if o.Verification != backupformat.VerificationNone {
		m.ReadBackMillis = time.Since(reading).Milliseconds()
	}
	m.Verification = o.Verification
	saved := Saved{Manifest: m, Tag: tag, Signer: o.Signer}
	if o.Keep != "" {
		return saved, nil
	}
	return Commit(ctx, st, saved, o.Verification)
}

// earlier finds what an earlier attempt has completed.
func earlier(ctx context.Context, st Store, o SaveOptions) (Saved, error) {
	m, err := Manifest(ctx, st, o.Name)
	if ReasonOf(err) == backupformat.NoBackup {
		return Saved{}, nil
	}
	if err != nil {
		return Saved{}, err
	}
	if m.Cluster.UID != o.Cluster.UID || m.Cluster.Namespace != o.Cluster.Namespace || m.Cluster.Name != o.Cluster.Name {
		return Saved{}, backupformat.NameTaken.Errorf("%s is a backup of cluster %s/%s with UID %s: choose another name or prefix", st.Where(o.Name), m.Cluster.Namespace, m.Cluster.Name, m.Cluster.UID)
	}
	if err := signedBy(st, m, o.Signer); err != nil {
		return Saved{}, err
	}
	if o.Stream.Encrypted() && m.Encryption == nil {
		return Saved{}, backupformat.NotTrusted.Errorf("%s has a manifest of a backup that is not encrypted, and this one shall be: somebody else has written it; look who may write to the store", st.Where(o.Name))
	}
	tag, err := verify(ctx, st, m, o) // another attempt may have written its own data since
	if err != nil {
		return Saved{}, err
	}
	return Saved{Manifest: m, Tag: tag, Existing: true}, nil
}

// clean removes data that has no manifest.
func clean(ctx context.Context, st Store, name string) error {
	for _, key := range backupformat.DataNames(name) {
		_, err := st.Stat(ctx, key)
		if store.ReasonOf(err) == backupformat.NotFound {
			continue
		}
		if err != nil {
			return err
		}
		// Another Job of this name may have become complete in between.
		if _, err := Manifest(ctx, st, name); err == nil {
			return backupformat.Exists.Errorf("another Job has written %s meanwhile", st.Where(name))
		} else if ReasonOf(err) != backupformat.NoBackup {
			return backupformat.Exists.Errorf("another Job has written %s meanwhile: %w", st.Where(name), err)
		}
		if err := st.Delete(ctx, key); err != nil {
			return fmt.Errorf("remove what an earlier attempt has left: %w", err)
		}
	}
	return nil
}
