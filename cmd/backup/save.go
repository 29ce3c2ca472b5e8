package main

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"path/filepath"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/handoff"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/version"
)

func (o *operation) save(ctx context.Context, st job.Store) (err error) {
	options := job.SaveOptions{
		Name: o.Selection.Name, Cluster: o.Cluster, Timeline: o.Timeline, RateLimit: stream.NewRateLimit(o.Save.MaxBytesPerSecond),
		AllowNoQuorum: o.Save.WithoutQuorum, Attempts: o.Save.Attempts, ToolVersion: version.Version, Log: o.log,
	}
	options.Stream.Compression = cmp.Or(o.Save.Compression, backupformat.CompressionZstd)
	if options.Stream.Recipients, options.Identities, err = o.loadAgeKeys(true); err != nil {
		return err
	}
	if options.Signer, err = o.loadSigningKey(); err != nil {
		return err
	}
	if o.Save.AwaitApproval {
		options.SnapshotPath = filepath.Join(o.Paths.Scratch, handoff.SnapshotFile)
	}

	var differing etcd.MemberName
	options.OnDifference = func(name etcd.MemberName) { differing = name }

	var saved job.SaveResult
	err = o.withSource(ctx, func(source job.Source) (err error) {
		saved, err = job.Save(ctx, source, st, options)
		return err
	})
	if err == nil && o.Save.AwaitApproval {
		saved, err = job.CommitWhenApproved(ctx, st, saved, filepath.Join(o.Paths.Scratch, handoff.DraftFile))
	}
	if err != nil {
		return err
	}
	o.result.Save = backupformat.SaveResult{Manifest: &saved.Manifest, Existing: saved.Existing, Differing: differing}
	o.result.Location = st.URL(saved.Manifest.DataKey())
	if o.result.Save.NameReused, err = job.IsNameReused(ctx, st, options.Name); err != nil { // the backup is complete nevertheless
		o.log.Warn("cannot look for earlier backups of this name", "error", err.Error())
	}
	return nil
}

// find accepts only the protection that save would give a backup with the same keys.
func (o *operation) find(ctx context.Context, st job.Store) error {
	reader := job.Reader{Store: st, Trust: job.Trust{Encrypted: o.Paths.Age != ""}}
	signer, err := o.loadSigningKey()
	if err != nil {
		return err
	}
	if signer != nil {
		reader.Trust.SignedBy = []ed25519.PublicKey{signer.Public().(ed25519.PublicKey)}
	}
	m, err := reader.Find(ctx, o.Selection)
	if err == nil {
		o.result.Find.Manifest = &m
	}
	return err
}
