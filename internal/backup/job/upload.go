package job

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// uploadSnapshot streams a member's snapshot into the store, and returns its draft manifest.
func uploadSnapshot(ctx context.Context, source Source, st Store, o SaveOptions) (backupformat.Manifest, error) {
	start := time.Now().UTC()
	selected, confirmedBy, err := selectConfirmedMember(ctx, source, o)
	if err != nil {
		return backupformat.Manifest{}, err
	}
	member, hash := selected.member, selected.hash
	m := backupformat.Manifest{
		FormatVersion: backupformat.FormatVersion, Name: o.Name, Cluster: o.Cluster, Timeline: o.Timeline, EtcdVersion: member.Version,
		Member:   backupformat.Member{Name: string(member.Name), ID: member.ID.String()},
		Revision: hash.Revision, RaftIndex: member.Applied, RaftTerm: member.Term,
		HashKV:      backupformat.HashKV{Revision: hash.Revision, CompactRevision: hash.CompactRevision, Hash: hash.Hash},
		Compression: o.Stream.Compression, CreatedAt: start, ToolVersion: o.ToolVersion,
	}
	m.Cluster.ID = member.ClusterID.String()
	if confirmedBy != nil {
		m.ConfirmedBy = string(confirmedBy.member.Name)
	}
	if o.Stream.Encrypted() {
		m.Encryption = &backupformat.Encryption{Type: backupformat.EncryptionAge, Recipients: o.Stream.Recipients.PublicKeys()}
	}
	o.Log.Info("streams the snapshot", "member", member.ID.String(), "name", member.Name, "revision", m.Revision,
		"confirmedBy", m.ConfirmedBy, "to", st.URL(m.DataKey()),
		"hashedIn", time.Since(start).String())
	// Write only if the object does not exist. Another Job for the same name, on a node that was presumed lost, must
	// not replace the data that this Job reads back.
	uploadStart := time.Now()
	err = st.Put(ctx, m.DataKey(), true, func(w io.Writer) error {
		src, err := openMemberSnapshot(ctx, source, member.Endpoint, o.StallTimeout)
		if err != nil {
			return backupformat.SnapshotFailed.Errorf("snapshot of member %s: %w", member.ID, err)
		}
		defer func() { _ = src.Close() }()
		encode := stream.Encode
		if src.LacksSHA256 {
			encode = stream.EncodeDatabase
		}
		sums, err := encode(w, o.pacer.wrapReader(ctx, o.RateLimit.WrapReader(ctx, src), busySaveBytesPerSecond), o.Stream)
		m.Plain, m.Stored = sums.Plain, sums.Stored
		return err
	})
	if err != nil {
		return backupformat.Manifest{}, addContext(err, "save %s", o.Name)
	}
	m.SavedMillis, m.DurationMillis = time.Since(uploadStart).Milliseconds(), time.Since(start).Milliseconds()
	return m, nil
}

var errStalled = errors.New("the member has sent nothing for too long")

// stallTimeoutReader cancels a stream that delivers no data within the timeout.
type stallTimeoutReader struct {
	io.ReadCloser
	timer   *time.Timer
	timeout time.Duration
	stalled atomic.Bool
	cancel  context.CancelFunc
}

func openMemberSnapshot(ctx context.Context, source Source, endpoint string, stallTimeout time.Duration) (etcdclient.Snapshot, error) {
	ctx, cancel := context.WithCancel(ctx)
	r := &stallTimeoutReader{timeout: stallTimeout, cancel: cancel}
	r.timer = time.AfterFunc(stallTimeout, func() {
		r.stalled.Store(true)
		cancel()
	})
	src, err := source.Snapshot(ctx, endpoint)
	if err != nil {
		r.stop()
		return src, r.translateError(err)
	}
	r.timer.Stop()
	r.ReadCloser = src.ReadCloser
	src.ReadCloser = stream.ReadAhead(r)
	return src, nil
}

// Read implements io.Reader. Only the time spent in Read counts towards the timeout, because a slow store delays the
// next call.
func (r *stallTimeoutReader) Read(p []byte) (int, error) {
	r.timer.Reset(r.timeout)
	n, err := r.ReadCloser.Read(p)
	r.timer.Stop()
	return n, r.translateError(err)
}

func (r *stallTimeoutReader) translateError(err error) error {
	if err != nil && r.stalled.Load() {
		return errStalled
	}
	return err
}

func (r *stallTimeoutReader) stop() {
	r.timer.Stop()
	r.cancel()
}

// Close implements io.Closer.
func (r *stallTimeoutReader) Close() error {
	r.stop()
	return r.ReadCloser.Close()
}
