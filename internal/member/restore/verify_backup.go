package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"syscall"
	"time"
	"uuid"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// Verifier restores a snapshot into a subdirectory of Dir, starts etcd on it, compares the data, and deletes the
// subdirectory. This etcd serves no clients: it has no client port, and its peer port is on the loopback interface.
type Verifier struct {
	Snapshot     string // path of the plain file
	SHA256       string // checksum of the entire file, in lowercase hex
	Dir          string // an existing directory with space for the database
	Expected     ExpectedHash
	StartTimeout time.Duration // how long etcd may take to start; zero means two minutes
}

// isWriteError reports whether the target directory, and not the snapshot, caused an error.
func isWriteError(err error) bool {
	for _, errno := range []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.EACCES, syscall.EPERM} {
		if errors.Is(err, errno) {
			return true
		}
	}
	return false
}

// Run verifies the snapshot. It reports a bad snapshot in the result, and returns an error only if the verification
// could not run.
func (v Verifier) Run(ctx context.Context, log *zap.Logger) (VerifyResult, error) {
	startTime := time.Now()
	result := VerifyResult{Etcd: etcdline.BinaryVersion().String()}
	err := v.run(ctx, &result, log)
	result.Seconds.Total = time.Since(startTime).Seconds()
	switch refusal, ok := errors.AsType[*memberapi.Refusal](err); {
	case ok:
		result.Reason, result.Message = refusal.Reason, volume.TruncateMessage(refusal.Message)
	case err != nil:
		return VerifyResult{}, err
	default:
		result.Verified = true
	}
	return result, nil
}

// run returns a *memberapi.Refusal if the snapshot is bad, and any other error if the verification could not run.
func (v Verifier) run(ctx context.Context, result *VerifyResult, log *zap.Logger) (err error) {
	l := volume.Layout(filepath.Join(v.Dir, "prove"))
	if err := os.RemoveAll(l.Root()); err != nil { // left by a run that was killed
		return fmt.Errorf("clear the directory to restore into: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(l.Root())) }()
	if err := v.checkFile(result); err != nil {
		return err
	}
	facts, err := readUsable(v.Snapshot)
	if err != nil {
		return err
	}
	result.Revision = facts.Revision
	if err := os.Mkdir(l.Root(), 0o700); err != nil {
		return fmt.Errorf("make a directory to restore into: %w", err)
	}
	if err := volume.CheckFreeSpace(l.Root(), facts.size); err != nil {
		return fmt.Errorf("restore into %s: %w", v.Dir, err)
	}
	startTime := time.Now()
	err = v.restore(l, log)
	result.Seconds.Restore = time.Since(startTime).Seconds()
	if err != nil {
		return err
	}
	return v.compareData(ctx, l, facts, result, log)
}

func (v Verifier) checkFile(result *VerifyResult) error {
	sum, size, err := volume.HashFile(v.Snapshot)
	if err != nil {
		return err
	}
	result.Size = size
	switch {
	case sum != v.SHA256:
		return memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The file has the SHA-256 %s and not %s.", sum, v.SHA256)
	case !IsSnapshotSize(size):
		return memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "A file of %d bytes is no snapshot of etcd.", size)
	}
	result.Compared = ComparedSHA256
	return nil
}

// loopback is the peer URL of an etcd that has no peers.
var loopback = url.URL{Scheme: "http", Host: "127.0.0.1:0"}

// verifyPeer is the only member of the restored cluster.
var verifyPeer = memberapi.Peer{Name: "prove", PeerURL: loopback.String()}

func (v Verifier) restore(l volume.Layout, log *zap.Logger) error {
	authorization, err := volume.DeriveIdentity(verifyPeer.Name, uuid.New().String(), []memberapi.Peer{verifyPeer})
	if err != nil {
		return err
	}
	workingCopy := filepath.Join(l.Root(), "snapshot.db") // the restore modifies its input, so it needs a copy
	if err := volume.CopyFile(v.Snapshot, workingCopy); err != nil {
		return err
	}
	if err := FromSnapshot(l, workingCopy, verifyPeer.Name, authorization, log); err != nil {
		if isWriteError(err) {
			return err
		}
		return memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The snapshot cannot be restored: %v.", err)
	}
	return nil
}

// compareData starts etcd on the restored data and compares its revision and hash with the expected values.
func (v Verifier) compareData(ctx context.Context, l volume.Layout, facts snapshotFacts, result *VerifyResult, log *zap.Logger) error {
	s, err := v.startEtcd(ctx, l, log)
	if err != nil {
		return memberapi.Refuse(memberapi.ReasonDoesNotStart, "etcd does not start on the restored data: %v.", err)
	}
	defer s.Close()
	if result.TotalKeys, err = etcdline.CountKeys(ctx, s, facts.Revision); err != nil {
		return memberapi.Refuse(memberapi.ReasonDifferent, "The keys at revision %d cannot be counted: %v.", facts.Revision, err)
	}
	want := v.Expected
	if want.Revision > facts.Revision {
		return memberapi.Refuse(memberapi.ReasonDifferent, "The snapshot ends at revision %d, before revision %d.", facts.Revision, want.Revision)
	}
	result.Compared = ComparedRevision
	revision := want.Revision
	if revision == 0 {
		revision = facts.Revision // hashing reads the entire history, which is a useful check even without an expected hash
	}
	got, _, err := s.Server.KV().HashStorage().HashByRev(revision)
	result.HashRevision, result.CompactRevision, result.Hash = revision, got.CompactRevision, got.Hash
	switch {
	case want.Revision == 0 && err == nil:
		return nil
	case errors.Is(err, etcdline.ErrCompacted) || err == nil && got.CompactRevision > want.CompactRevision:
		// The compaction deleted history that the expected hash covers.
		result.Reason = memberapi.ReasonNotComparable
		result.Message = fmt.Sprintf("The history was compacted beyond revision %d after the hash was taken, "+
			"so the hash is another; the revision and the keys are there.",
			want.CompactRevision)
		return nil
	case err != nil:
		return memberapi.Refuse(memberapi.ReasonDifferent, "HashKV at revision %d: %v.", revision, err)
	case got.CompactRevision < want.CompactRevision:
		return memberapi.Refuse(memberapi.ReasonDifferent, "The history begins at revision %d, and in the cluster it began at %d.",
			got.CompactRevision, want.CompactRevision)
	case got.Hash != want.Hash:
		return memberapi.Refuse(memberapi.ReasonDifferent, "HashKV at revision %d is %d and not %d.", revision, got.Hash, want.Hash)
	}
	result.Compared = ComparedHashKV
	return nil
}

// startEtcd starts etcd and waits until it is ready.
func (v Verifier) startEtcd(ctx context.Context, l volume.Layout, log *zap.Logger) (*embed.Etcd, error) {
	config := embed.NewConfig()
	config.Name, config.Dir = string(verifyPeer.Name), l.EtcdDir()
	config.ListenPeerUrls, config.AdvertisePeerUrls = []url.URL{loopback}, []url.URL{loopback}
	config.InitialCluster, config.ClusterState = "", embed.ClusterStateFlagExisting
	config.EnableGRPCGateway = false
	config.QuotaBackendBytes = -1 // the database may exceed the quota, and no key is written
	return server.StartAlone(ctx, config, cmp.Or(v.StartTimeout, 2*time.Minute), log.Named("etcd"))
}
