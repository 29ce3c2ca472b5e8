package job

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// upload streams a member's snapshot into the store and describes it.
func upload(ctx context.Context, source Source, st Store, o SaveOptions) (backupformat.Manifest, error) {
	begun := time.Now().UTC()
	read, by, err := chooseConfirmed(ctx, source, o)
	if err != nil {
		return backupformat.Manifest{}, err
	}
	member, hash := read.member, read.hash
	m := backupformat.Manifest{
		FormatVersion: backupformat.FormatVersion, Name: o.Name, Cluster: o.Cluster, EtcdVersion: member.Version,
		Member:   backupformat.Member{Name: string(member.Name), ID: member.ID.String()},
		Revision: hash.Revision, RaftIndex: member.Applied, RaftTerm: member.Term,
		HashKV:      backupformat.HashKV{Revision: hash.Revision, CompactRevision: hash.CompactRevision, Hash: hash.Hash},
		Compression: o.Stream.Compression, CreatedAt: begun, ToolVersion: o.ToolVersion, Verification: backupformat.VerificationNone,
	}
	m.Cluster.ID = member.ClusterID.String()
	if by != nil {
		m.ConfirmedBy = string(by.member.Name)
	}
	if o.Stream.Encrypted() {
		m.Encryption = &backupformat.Encryption{Type: backupformat.EncryptionAge, Recipients: o.Stream.Recipients.Names()}
	}
	o.Log.Info("streams the snapshot", "member", member.ID.String(), "name", member.Name, "revision", m.Revision, "confirmedBy", m.ConfirmedBy, "to", st.Where(m.Data()),
		"hashedIn", time.Since(begun).String())
	// Only what is not there yet is written: another Job of this name, on a
	// node that was thought lost, must not replace what this one reads back.
	saving := time.Now()
	err = st.Put(ctx, m.Data(), true, func(w io.Writer) error {
		from, err := open(ctx, source, member.Endpoint, o.Stall)
		if err != nil {
			return backupformat.SnapshotFailed.Errorf("snapshot of member %s: %w", member.ID, err)
		}
		defer func() { _ = from.Close() }()
		sums, err := stream.Encode(w, o.Pace.Of(ctx, from), o.Stream)
		m.Plain, m.Stored = sums.Plain, sums.Stored
		return err
	})
	if err != nil {
		return backupformat.Manifest{}, fmt.Errorf("save %s: %w", o.Name, err)
	}
	m.SavedMillis, m.DurationMillis = time.Since(saving).Milliseconds(), time.Since(begun).Milliseconds()
	return m, nil
}

var errStalled = errors.New("the member has sent nothing for too long")

// watched ends a stream on which nothing comes.
type watched struct {
	io.ReadCloser
	timer   *time.Timer
	stall   time.Duration
	stalled atomic.Bool
	cancel  context.CancelFunc
}

func open(ctx context.Context, source Source, endpoint string, stall time.Duration) (io.ReadCloser, error) {
	ctx, cancel := context.WithCancel(ctx)
	w := &watched{stall: stall, cancel: cancel}
	w.timer = time.AfterFunc(stall, func() {
		w.stalled.Store(true)
		cancel()
	})
	from, err := source.Snapshot(ctx, endpoint)
	if err != nil {
		w.end()
		return nil, w.told(err)
	}
	w.timer.Stop()
	w.ReadCloser = from
	return stream.Ahead(w), nil
}

// Read implements io.Reader. Only reading counts as waiting: the store may be slow.
func (w *watched) Read(p []byte) (int, error) {
	w.timer.Reset(w.stall)
	n, err := w.ReadCloser.Read(p)
	w.timer.Stop()
	return n, w.told(err)
}

func (w *watched) told(err error) error {
	if err != nil && w.stalled.Load() {
		return errStalled
	}
	return err
}

func (w *watched) end() {
	w.timer.Stop()
	w.cancel()
}

// Close implements io.Closer.
func (w *watched) Close() error {
	w.end()
	return w.ReadCloser.Close()
}
