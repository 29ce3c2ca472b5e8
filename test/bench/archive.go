package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/test/realmember"
	"github.com/quorate/quorate/test/storeserver"
)

// archiveMeasurement is the name of a measurement that can run without Kubernetes.
const archiveMeasurement = "archive"

// storeSecretDir has the files of the Secret of the store.
const storeSecretDir = ".store-secret"

// archiveBench has one member in this process, and an encrypted and signed store in a distant bucket. cmd/backup runs as a process.
type archiveBench struct {
	*realmember.Cluster
	options options
	dir     string
	// reader reads the files of the bucket directly.
	reader job.Reader
	storeKeys
}

func (b *bench) measureArchive(ctx context.Context) error {
	return errors.Join(
		b.withArchiveBench(ctx, (*archiveBench).measureArchiver),
		b.withArchiveBench(ctx, (*archiveBench).measureRestoreOfADay),
		b.withArchiveBench(ctx, (*archiveBench).measureRevert),
	)
}

func (b *bench) withArchiveBench(ctx context.Context, measure func(*archiveBench, context.Context) error) (err error) {
	a := &archiveBench{options: b.options}
	if a.dir, err = os.MkdirTemp("", "bench-archive-"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(a.dir) }()
	a.Cluster, err = realmember.Start(ctx, a.dir, 1)
	defer a.Close()
	if err != nil {
		return err
	}
	if a.storeKeys, err = writeStoreKeys(a.dir); err != nil {
		return err
	}

	secretDir := a.path(storeSecretDir)
	if err := os.Mkdir(secretDir, 0o700); err != nil {
		return err
	}
	server, err := storeserver.ServeDistant(a.dir, secretDir)
	if err != nil {
		return err
	}
	defer server.Close()

	st, err := store.Open(ctx, store.Options{URL: "file://" + a.dir})
	if err != nil {
		return err
	}
	defer func() { _ = st.Close() }()
	a.reader = job.Reader{Store: st, Identities: a.identities}
	return measure(a, ctx)
}

func (a *archiveBench) path(name string) string { return filepath.Join(a.dir, name) }

func (a *archiveBench) newBackupCommand(ctx context.Context, r backupformat.Request) *exec.Cmd {
	r.Store.URL, r.Paths.Credentials, r.Paths.Result = storeserver.DistantURL, a.path(storeSecretDir), a.path(r.Operation()+".json")
	r.Paths.Age, r.Paths.Signing, r.Paths.Scratch = a.dir, a.dir, a.dir
	return exec.CommandContext(ctx, a.options.backup, r.Encode())
}

func (a *archiveBench) runBackupCommand(ctx context.Context, r backupformat.Request) (backupformat.Result, error) {
	if out, err := a.newBackupCommand(ctx, r).CombinedOutput(); err != nil {
		return backupformat.Result{}, fmt.Errorf("backup %s: %w: %s", r.Operation(), err, out)
	}
	text, err := os.ReadFile(a.path(r.Operation() + ".json"))
	if err != nil {
		return backupformat.Result{}, err
	}
	return backupformat.DecodeResult(text)
}

// measureRevert brings 1,000 deleted keys back from etcd's history.
func (a *archiveBench) measureRevert(ctx context.Context) error {
	const keys, prefix = 1000, "/orders/"
	for i := range keys {
		if _, err := a.Etcd.Put(ctx, fmt.Sprint(prefix, i), newArchiveValue()); err != nil {
			return err
		}
	}
	deleted, err := a.Etcd.Delete(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	start := time.Now()
	out, err := exec.CommandContext(ctx, a.options.plugin, "revert", "--endpoints="+a.Endpoints[0], "--prefix="+prefix,
		"--cacert="+a.path("client-ca.crt"), "--cert="+a.path("client.crt"), "--key="+a.path("client.key"),
		fmt.Sprint("--revision=", deleted.Header.Revision-1), "--yes").CombinedOutput()
	took := time.Since(start)
	reverted, getErr := a.Etcd.Get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil || getErr != nil || reverted.Count != keys {
		return errors.Join(fmt.Errorf("revert has not brought all keys back: %s", out), err, getErr)
	}
	printResult("revert.seconds", took.Seconds(), "s", atMost(5))
	return nil
}
