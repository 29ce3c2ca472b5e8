package main

import (
	"context"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
)

// witness answers the question of a cold start. It loads no age key, because it decrypts nothing.
func (o *operation) witness(ctx context.Context, st job.Store) error {
	trusted, err := o.loadTrustedKeys()
	if err != nil {
		return err
	}

	reader := job.Reader{Store: st, Trust: job.Trust{Encrypted: o.Paths.Age != "", SignedBy: trusted}}
	dir := backupformat.Selection{Namespace: o.Cluster.Namespace, Cluster: o.Cluster.Name}.Dir()
	answer, err := reader.Witness(ctx, dir, *o.Witness)
	if err != nil {
		reason := job.ReasonOf(err)
		o.result.Witness.IsDenied = reason == backupformat.BadCredentials || reason == backupformat.AccessDenied
		return err
	}

	o.result.Witness.Testimony = &answer
	return nil
}
