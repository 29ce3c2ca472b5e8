package main

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// withSource connects to the etcd to back up, calls fn and disconnects.
func (o *operation) withSource(ctx context.Context, fn func(job.Source) error) error {
	if o.Source.SecretName != "" {
		return o.withExternalSource(ctx, fn)
	}
	target, err := o.etcdTarget()
	if err != nil {
		return err
	}
	reader, err := etcdclient.NewReader(target)
	if err != nil {
		return err
	}
	defer func() { _ = reader.Close() }()
	return fn(reader)
}

func (o *operation) withExternalSource(ctx context.Context, fn func(job.Source) error) error {
	target, err := o.externalTarget()
	if err != nil {
		return backupformat.SourceRefused.Errorf("the Secret of spec.external.secretName cannot be used: %w", err)
	}
	reader, err := etcdclient.NewReader(target)
	if err == nil {
		defer func() { _ = reader.Close() }()
		err = fn(job.ExternalSource{Source: reader, VerifyWith: o.Source.VerifyWith})
	}
	switch {
	case etcdclient.IsUnauthorized(err):
		return backupformat.SourceRefused.Errorf("etcd rejects the user in the Secret of spec.external.secretName: %w. Give it a user with the role root", err)
	case reader == nil, errors.Is(err, job.ErrNoAnswer):
		return backupformat.NoMember.Errorf("no member can be read: %w. Check that pods can reach spec.external.endpoints, that etcd's certificate has "+
			"these addresses, and that the certificates in the Secret are valid", cmp.Or(external.Diagnose(ctx, target), err))
	}
	return err
}

// externalTarget reads the mounted Secret, which may have changed since the operator checked it.
func (o *operation) externalTarget() (etcdclient.Target, error) {
	secret := external.Secret{}
	for _, key := range external.Keys {
		value, err := os.ReadFile(filepath.Join(o.Paths.Source, key))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return etcdclient.Target{}, err
		}
		secret[key] = value
	}
	return secret.Target(o.Source.Endpoints)
}
