package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/google/uuid"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// Prove restores a snapshot into a directory of its own below Dir, starts etcd on
// it, compares, and deletes it again. etcd serves nobody: it has no client port, and
// its peer port is on the loopback.
type Prove struct {
	Snapshot string // path of the plain file
	SHA256   string // of the whole file, in lower-case hexadecimal digits
	Dir      string // an existing directory with room for the database
	Expected Expected
	Patience time.Duration // that etcd has to start; zero: two minutes
}

// unwritable tells a directory that is to blame from a snapshot that is.
func unwritable(err error) bool {
	for _, blame := range []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.EACCES, syscall.EPERM} {
		if errors.Is(err, blame) {
			return true
		}
	}
	return false
}

// Run returns an error where nothing was found out about the snapshot.
func (p Prove) Run(ctx context.Context, log *zap.Logger) (Proof, error) {
	began := time.Now()
	proof := Proof{Etcd: etcdline.BinaryVersion().String()}
	err := p.run(ctx, &proof, log)
	proof.Seconds.Total = time.Since(began).Seconds()
	switch refused, ok := errors.AsType[*memberapi.Refusal](err); {
	case ok:
		proof.Reason, proof.Message = refused.Reason, volume.Clip(refused.Message)
	case err != nil:
		return Proof{}, err
	default:
		proof.Proven = true
	}
	return proof, nil
}

// run says by a refusal why a snapshot is not verified; another error is why that could not be found out.
func (p Prove) run(ctx context.Context, proof *Proof, log *zap.Logger) (err error) {
	l := volume.Layout(filepath.Join(p.Dir, "prove"))
	if err := os.RemoveAll(l.Root()); err != nil { // what one that was killed has left
		return fmt.Errorf("clear the directory to restore into: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(l.Root())) }()
	if err := p.checkFile(proof); err != nil {
		return err
	}
	facts, err := readUsable(p.Snapshot)
	if err != nil {
		return err
	}
	proof.Revision = facts.Revision
	if err := os.Mkdir(l.Root(), 0o700); err != nil {
		return fmt.Errorf("make a directory to restore into: %w", err)
	}
	if err := volume.FreeSpace(l.Root(), facts.size); err != nil {
		return fmt.Errorf("restore into %s: %w", p.Dir, err)
	}
	began := time.Now()
	err = p.restore(l, log)
	proof.Seconds.Restore = time.Since(began).Seconds()
	if err != nil {
		return err
	}
	return p.compare(ctx, l, facts, proof, log)
}

func (p Prove) checkFile(proof *Proof) error {
	sum, size, err := volume.SumOf(p.Snapshot)
	if err != nil {
		return err
	}
	proof.Size = size
	switch {
	case sum != p.SHA256:
		return memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The file has the SHA-256 %s and not %s.", sum, p.SHA256)
	case !IsSnapshotSize(size):
		return memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "A file of %d bytes is no snapshot of etcd.", size)
	}
	proof.Compared = ComparedSHA256
	return nil
}

// loopback is the peer URL of an etcd that nobody ever calls.
var loopback = url.URL{Scheme: "http", Host: "127.0.0.1:0"}

// proving is the one member.
var proving = memberapi.Peer{Name: "prove", PeerURL: loopback.String()}

func (p Prove) restore(l volume.Layout, log *zap.Logger) error {
	authorized, err := volume.Identity(proving.Name, uuid.NewString(), []memberapi.Peer{proving})
	if err != nil {
		return err
	}
	own := filepath.Join(l.Root(), "snapshot.db") // what is restored becomes the database
	if err := copyFile(p.Snapshot, own); err != nil {
		return err
	}
	if err := FromSnapshot(l, own, proving.Name, authorized, log); err != nil {
		if unwritable(err) {
			return err
		}
		return memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The snapshot cannot be restored: %v.", err)
	}
	return nil
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return fmt.Errorf("open snapshot: %w", err)
	}
	defer func() { _ = in.Close() }() // only read from
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("create a copy of the snapshot: %w", err)
	}
	_, err = io.Copy(out, in)
	if err := errors.Join(err, out.Close()); err != nil {
		return fmt.Errorf("copy the snapshot: %w", err)
	}
	return nil
}

// compare starts etcd and asks it.
func (p Prove) compare(ctx context.Context, l volume.Layout, facts snapshotFacts, proof *Proof, log *zap.Logger) error {
	s, err := p.start(ctx, l, log)
	if err != nil {
		return memberapi.Refuse(ReasonDoesNotStart, "etcd does not start on the restored data: %v.", err)
	}
	defer s.Close()
	if proof.TotalKeys, err = etcdline.CountKeys(ctx, s, facts.Revision); err != nil {
		return memberapi.Refuse(ReasonDifferent, "The keys at revision %d cannot be counted: %v.", facts.Revision, err)
	}
	want := p.Expected
	if want.Revision > facts.Revision {
		return memberapi.Refuse(ReasonDifferent, "The snapshot ends at revision %d, before revision %d.", facts.Revision, want.Revision)
	}
	proof.Compared = ComparedRevision
	at := want.Revision
	if at == 0 {
		at = facts.Revision // all of the history is read, though nobody knows what it should be
	}
	got, _, err := s.Server.KV().HashStorage().HashByRev(at)
	proof.HashRevision, proof.CompactRevision, proof.Hash = at, got.CompactRevision, got.Hash
	switch {
	case want.Revision == 0 && err == nil:
		return nil
	case errors.Is(err, etcdline.ErrCompacted) || err == nil && got.CompactRevision > want.CompactRevision:
		// What is gone cannot be compared with what it was.
		proof.Reason = ReasonNotComparable
		proof.Message = fmt.Sprintf("The history was compacted beyond revision %d after the hash was taken, so the hash is another; the revision and the keys are there.",
			want.CompactRevision)
		return nil
	case err != nil:
		return memberapi.Refuse(ReasonDifferent, "HashKV at revision %d: %v.", at, err)
	case got.CompactRevision < want.CompactRevision:
		return memberapi.Refuse(ReasonDifferent, "The history begins at revision %d, and in the cluster it began at %d.", got.CompactRevision, want.CompactRevision)
	case got.Hash != want.Hash:
		return memberapi.Refuse(ReasonDifferent, "HashKV at revision %d is %d and not %d.", at, got.Hash, want.Hash)
	}
	proof.Compared = ComparedHashKV
	return nil
}

// start starts etcd and waits until it would serve.
func (p Prove) start(ctx context.Context, l volume.Layout, log *zap.Logger) (*embed.Etcd, error) {
	config := embed.NewConfig()
	config.Name, config.Dir = string(proving.Name), l.EtcdDir()
	config.ListenPeerUrls, config.AdvertisePeerUrls = []url.URL{loopback}, []url.URL{loopback}
	config.InitialCluster, config.ClusterState = "", embed.ClusterStateFlagExisting
	config.EnableGRPCGateway = false
	config.QuotaBackendBytes = -1 // it was full, perhaps; nothing is written
	return server.StartAlone(ctx, config, cmp.Or(p.Patience, 2*time.Minute), log.Named("etcd"))
}
