package restore

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/url"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// etcd's force-new-cluster drops the entries after the commit index in the WAL's last hard state, and that index lags
// behind the acknowledged writes. Any entry in the WAL may have been acknowledged, so the commit index is raised
// first. Only a crashed follower can have acknowledged entries that are not in its WAL, because it applies committed
// entries before it has written them.
//
// The forced start accepts no clients and no peers. It completes, and is recorded, before a member can be added; a
// later forced start would remove that member. If the process is killed earlier, the forced start is repeated, which
// is idempotent.

// forcedStartTimeout is how long etcd may take to start with force-new-cluster.
const forcedStartTimeout = 2 * time.Minute

// BecomeSurvivor turns a stopped member into a single-member cluster. It can be repeated after an interruption at any
// point. It returns an error if the WAL ends before minEnd, the position in the operator's request.
func BecomeSurvivor(config server.Config, minEnd memberapi.LogPosition, log, etcdLog *zap.Logger) error {
	if err := RaiseCommit(volume.Layout(config.Dir), minEnd, log); err != nil {
		return err
	}
	return forceNewCluster(config, etcdLog)
}

// forceNewCluster starts an unreachable etcd with force-new-cluster, and stops it once it is the leader.
func forceNewCluster(c server.Config, log *zap.Logger) error {
	config, err := server.EmbedConfig(c)
	if err != nil {
		return fmt.Errorf("configure etcd: %w", err)
	}
	config.ForceNewCluster = true
	config.ListenPeerUrls, config.PeerTLSInfo = []url.URL{loopback}, transport.TLSInfo{}
	e, err := server.StartAlone(context.Background(), config, forcedStartTimeout, log)
	if err != nil {
		return err
	}
	e.Close()
	return nil
}

// RaiseCommit marks all entries in the WAL as committed. A repeated call also commits the entries that were appended
// in the meantime.
func RaiseCommit(l volume.Layout, minEnd memberapi.LogPosition, log *zap.Logger) error {
	w, state, end, err := etcdline.OpenWAL(log, l.WALDir())
	if errors.Is(err, io.ErrUnexpectedEOF) && etcdline.RepairWAL(log, l.WALDir()) { // a crash left a torn write
		w, state, end, err = etcdline.OpenWAL(log, l.WALDir())
	}
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	if end.Term < minEnd.Term || end.Index < minEnd.Index {
		return errors.Join(fmt.Errorf("the log ends at %+v, before %+v that was granted", end, minEnd), w.Close())
	}
	if state.Commit < end.Index {
		log.Info("what the log holds counts as committed", zap.Uint64("committed", state.Commit), zap.Any("last", end))
		state.Commit, state.Term = end.Index, max(state.Term, end.Term)
		err = etcdline.SaveState(w, state)
	}
	if err := errors.Join(err, w.Close()); err != nil {
		return fmt.Errorf("write log: %w", err)
	}
	return rewindAppliedIndex(l, end)
}

// rewindAppliedIndex lowers the applied index of a database that is ahead of its WAL. No leader will resend the
// missing entries, so new entries reuse their indexes, and etcd would skip them as already applied. The keys are not
// changed.
func rewindAppliedIndex(l volume.Layout, end memberapi.LogPosition) error {
	var current volume.Database
	if err := volume.ViewFile(l.Database(), current.ReadMeta); err != nil || current.Applied <= end.Index {
		return err
	}
	db, err := bbolt.Open(l.Database(), 0o600, &bbolt.Options{Timeout: volume.LockTimeout})
	if err != nil {
		return fmt.Errorf("open the database: %w", err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		meta := tx.Bucket(volume.MetaBucket)
		return errors.Join(meta.Put(volume.AppliedKey, binary.BigEndian.AppendUint64(nil, end.Index)),
			meta.Put(volume.AppliedTermKey, binary.BigEndian.AppendUint64(nil, end.Term)))
	})
	if err := errors.Join(err, db.Close()); err != nil {
		return fmt.Errorf("rewind the database: %w", err)
	}
	return nil
}
