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
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// withSource connects to the etcd to back up, calls fn and disconnects.
func (o *operation) withSource(ctx context.Context, fn func(job.Source) error) error {
	if o.Source.SecretName != "" {
		return o.withExternalSource(ctx, func(_ *etcdclient.Reader, source job.ExternalSource) error { return fn(source) })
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

func (o *operation) withExternalSource(ctx context.Context, fn func(*etcdclient.Reader, job.ExternalSource) error) error {
	secret := "the Secret of spec.external.secretName"
	if o.isMove() {
		secret = job.MoveSecret
	}
	target, err := o.externalTarget()
	if err != nil {
		return backupformat.SourceRefused.Errorf("%s cannot be used: %w", secret, err)
	}
	reader, err := etcdclient.NewReader(target)
	if err == nil {
		defer func() { _ = reader.Close() }()
		err = fn(reader, job.ExternalSource{Source: reader, VerifyWith: o.Source.VerifyWith})
	}
	switch {
	case etcdclient.IsUnauthorized(err):
		return backupformat.Advise(backupformat.SourceRefused.Errorf("etcd rejects the user in %s (%w)", secret, err), advice.SetSourceUser)
	case reader == nil, errors.Is(err, job.ErrNoAnswer):
		return backupformat.NoMember.Errorf("no member can be read (%w)", cmp.Or(external.Diagnose(ctx, target), err))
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
	if !o.isMove() {
		return secret.Target(o.Source.Endpoints)
	}
	if len(secret.Endpoints()) == 0 {
		return etcdclient.Target{}, errors.New("it lacks the key endpoints, for the client URL of each member")
	}
	return secret.Target(secret.Endpoints())
}
