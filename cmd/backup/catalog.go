package main

import (
	"context"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
)

// catalog lists the backups even without the store's keys.
func (o *operation) catalog(ctx context.Context, reader job.Reader, keysErr error) error {
	reader.Inventories = new(job.Inventories)
	entries, err := reader.Catalog(ctx, o.Catalog.Dir)
	for _, entry := range entries {
		o.log.Info("found", backupformat.CatalogLogKey, entry)
		o.result.Logged++
	}
	switch {
	case err != nil || o.Selection.IsEmpty():
	case keysErr != nil:
		o.result.Recovery = &backupformat.Recovery{Problem: keysErr.Error()}
	default:
		o.result.Recovery = new(backupformat.Recovery)
		*o.result.Recovery, err = reader.CheckRecovery(ctx, o.Selection, nil)
	}
	return err
}
