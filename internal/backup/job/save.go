package job

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// SaveOptions configures Save.
type SaveOptions struct {
	// OnDifference, unless it is nil, is called for a member whose keys differ from those that two others have.
	OnDifference func(etcd.MemberName)

	// Name is the backup's name in the store.
	Name backupformat.Name
	// Cluster identifies the cluster to back up. If its ID is set, a cluster with another ID is rejected. Otherwise
	// the ID is taken from the source member.
	Cluster backupformat.Cluster
	// Timeline is written into the manifest. If it is set, its ID must be that of Cluster.
	Timeline timeline.Record
	Stream   stream.Options
	// Identities, if set, are used to decrypt the backup when it is read back.
	Identities stream.Identities
	// SnapshotPath, if set, is the file that receives the plain snapshot as it is read back. Save then does not write
	// the manifest: the caller verifies the file and calls Commit.
	SnapshotPath string
	// RateLimit limits how fast the snapshot is read from the member, and then from the store. While the cluster is busy,
	// Save may be slower.
	RateLimit stream.RateLimit
	// AllowNoQuorum allows a snapshot from a cluster without quorum, or from a member whose key hash matches that of
	// no other member.
	AllowNoQuorum bool
	// Attempts is the maximum number of attempts, 5 by default. Backoff is the delay before the second attempt, 1 s by
	// default. It doubles after each attempt, up to one minute. The context limits the total time.
	Attempts int
	Backoff  time.Duration
	// StallTimeout is how long the member may send no data. The default is one minute.
	StallTimeout time.Duration
	// Signer signs the manifest. If it is nil, the manifest is not signed.
	Signer ed25519.PrivateKey
	// ToolVersion is written into the manifest.
	ToolVersion string
	Log         *slog.Logger

	pacer *pacer
}

func (o *SaveOptions) validateAndDefault() error {
	if err := o.Name.Validate(); err != nil {
		return backupformat.BadRequest.Errorf("save: %w", err)
	}
	if id := o.Timeline.ID; id != 0 && id.String() != o.Cluster.ID {
		return backupformat.BadRequest.Errorf("save %s: timeline %s is not that of cluster %q", o.Name, id, o.Cluster.ID)
	}
	if o.SnapshotPath != "" && o.Stream.Encrypted() && o.Identities.Empty() {
		return backupformat.Advise(backupformat.BadRequest.Errorf("a trial restore cannot verify %s, because the Secret has no identities", o.Name),
			advice.AddAgeIdentity)
	}
	o.Attempts = cmp.Or(o.Attempts, 5)
	o.Backoff = cmp.Or(o.Backoff, time.Second)
	o.StallTimeout = cmp.Or(o.StallTimeout, time.Minute)
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	return nil
}

// SaveResult is the result of Save or Commit.
type SaveResult struct {
	Manifest backupformat.Manifest
	// Tag is the store's version identifier, such as an ETag, of the data object that was read back.
	Tag string
	// Existing is true if an earlier attempt had already completed the backup.
	Existing bool
	// Signer signs the manifest in Commit. If it is nil, the manifest is not signed.
	Signer ed25519.PrivateKey
}

// Save streams a snapshot into a store, reads it back to verify it, and writes the manifest. It reuses a complete
// backup that a killed attempt left under the same name, and replaces an incomplete one. If o.SnapshotPath is set, the
// caller writes the manifest with Commit.
func Save(ctx context.Context, source Source, st Store, o SaveOptions) (SaveResult, error) {
	if err := o.validateAndDefault(); err != nil {
		return SaveResult{}, err
	}
	if err := st.Check(ctx); err != nil && !isTransient(err) {
		return SaveResult{}, err
	}
	o.pacer = &pacer{}
	defer o.pacer.start(ctx, source, o.Log)()
	wait := o.Backoff
	for attempt := 1; ; attempt++ {
		saved, err := saveOnce(ctx, source, st, o)
		if err == nil {
			return saved, nil
		}
		if ctx.Err() != nil {
			return SaveResult{}, wrapIfTimedOut(ctx, err)
		}
		if attempt == o.Attempts || !isTransient(err) {
			return SaveResult{}, err
		}
		o.Log.Warn("attempt failed, another follows", "attempt", attempt, "wait", wait.String(), "reason", ReasonOf(err), "error", err.Error())
		select {
		case <-ctx.Done():
			return SaveResult{}, wrapIfTimedOut(ctx, err)
		case <-time.After(wait):
		}
		wait = min(2*wait, time.Minute)
	}
}

// wrapIfTimedOut wraps the error of the last attempt in a TimedOut error if the context's deadline has passed.
func wrapIfTimedOut(ctx context.Context, lastErr error) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return backupformat.TimedOut.Errorf("the time for the Job is over: %w", lastErr)
	}
	return lastErr
}

// saveOnce runs one complete attempt.
func saveOnce(ctx context.Context, source Source, st Store, o SaveOptions) (SaveResult, error) {
	existing, err := findCompletedBackup(ctx, st, o)
	if err != nil || existing.Existing {
		return existing, err
	}
	if err := deleteUncommittedData(ctx, st, o.Name); err != nil {
		return SaveResult{}, err
	}
	m, err := uploadSnapshot(ctx, source, st, o)
	if err != nil {
		return SaveResult{}, err
	}
	readBackStart := time.Now()
	tag, err := verifyUpload(ctx, st, m, o, true)
	if err != nil {
		return SaveResult{}, err
	}
	m.Verification, m.ReadBackMillis = backupformat.VerificationHash, time.Since(readBackStart).Milliseconds()
	saved := SaveResult{Manifest: m, Tag: tag, Signer: o.Signer}
	if o.SnapshotPath != "" {
		return saved, nil
	}
	return Commit(ctx, st, saved, m.Verification)
}

// findCompletedBackup verifies and returns the backup that an earlier attempt completed. It returns the zero value if
// there is no manifest.
func findCompletedBackup(ctx context.Context, st Store, o SaveOptions) (SaveResult, error) {
	m, err := ReadManifest(ctx, st, o.Name)
	if ReasonOf(err) == backupformat.NoBackup {
		return SaveResult{}, nil
	}
	if err != nil {
		return SaveResult{}, err
	}
	if m.Cluster.UID != o.Cluster.UID || m.Cluster.Namespace != o.Cluster.Namespace || m.Cluster.Name != o.Cluster.Name {
		return SaveResult{}, backupformat.NameTaken.Errorf("%s is a backup of cluster %s/%s with UID %s",
			st.URL(string(o.Name)), m.Cluster.Namespace, m.Cluster.Name, m.Cluster.UID)
	}
	if err := checkOwnSignature(st, m, o.Signer); err != nil {
		return SaveResult{}, err
	}
	if o.Stream.Encrypted() && m.Encryption == nil {
		return SaveResult{}, backupformat.NotTrusted.Errorf("%s has a manifest of a backup that is not encrypted, unlike this one, "+
			"so another Job or program has written it", st.URL(string(o.Name)))
	}
	tag, err := verifyUpload(ctx, st, m, o, false) // another attempt may have written its own data since
	if err != nil {
		return SaveResult{}, err
	}
	return SaveResult{Manifest: m, Tag: tag, Existing: true, Signer: o.Signer}, nil
}

// deleteUncommittedData removes the data objects of a backup that has no manifest.
func deleteUncommittedData(ctx context.Context, st Store, name backupformat.Name) error {
	for _, key := range name.DataKeys() {
		_, err := st.Stat(ctx, key)
		if store.ReasonOf(err) == backupformat.NotFound {
			continue
		}
		if err != nil {
			return err
		}
		// Another Job may have committed a backup with this name in the meantime.
		if _, err := ReadManifest(ctx, st, name); err == nil {
			return backupformat.ObjectExists.Errorf("another Job has written %s meanwhile", st.URL(string(name)))
		} else if ReasonOf(err) != backupformat.NoBackup {
			return backupformat.ObjectExists.Errorf("another Job has written %s meanwhile: %w", st.URL(string(name)), err)
		}
		if err := st.Delete(ctx, key); err != nil {
			return addContext(err, "remove what an earlier attempt has left")
		}
	}
	return nil
}
