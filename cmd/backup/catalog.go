package main

import (
	"context"
	"crypto/ed25519"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
)

func runFind(ctx context.Context, o *options, result *backupformat.Result) error {
	ref := backupformat.ParseReference(o.reference)
	trust := job.Trust{SHA256: ref.SHA256, Encrypted: o.ageDir != ""}
	signer, err := o.loadSigningKey()
	if err != nil {
		return err
	}
	if signer != nil {
		trust.SignedBy = []ed25519.PublicKey{signer.Public().(ed25519.PublicKey)}
	}
	return o.withStore(ctx, result, func(st *store.Store) error {
		m, err := job.Find(ctx, st, ref.Name, trust)
		if err == nil {
			result.Manifest = &m
		}
		return err
	})
}

func runCatalog(ctx context.Context, o *options, result *backupformat.Result) error {
	return o.withStore(ctx, result, func(st *store.Store) error {
		listing, err := job.List(ctx, st, o.series, time.Time{})
		if err != nil {
			return err
		}
		trusted, _ := o.loadTrustedKeys() // Without a key, the backups are still listed, and none as signed.
		periods, err := job.ListPeriods(ctx, st, o.series.Dir(), listing, job.Trust{Encrypted: o.ageDir != "", SignedBy: trusted})
		if err != nil {
			return err
		}
		for _, entry := range listing.Catalog(trusted) {
			if period, ok := periods[entry.Name]; ok {
				entry.Period = &period
			}
			o.log.Info("found", backupformat.CatalogLogKey, entry)
			result.Logged++
		}
		result.Recovery, err = o.checkRecovery(ctx, st, listing)
		return err
	})
}
