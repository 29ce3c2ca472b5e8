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

// etcd's force-new-cluster drops what lies above the log's last hard state, and the
// hard state lags behind what was acknowledged. So that is raised first: whatever
// is in the log may have been acknowledged. Of what is not, only a follower that crashed can have
// acknowledged something: it applies what a quorum has before its own log does.
//
// The forced start is done in private, with no client and no peer: it is over, and
// that is recorded, before anybody could add a member. Killed before, it is done
// again, which then changes nothing that was not changed already. A forced start
// after a member was added would remove that.

// forcedPatience is how long etcd may take to start alone.
const forcedPatience = 2 * time.Minute

// BecomeSurvivor makes a member whose etcd does not run a cluster of its own, from
// wherever that was cut short. The log has to go as far as it did when that was granted.
func BecomeSurvivor(config server.Config, least memberapi.LogPosition, log, etcdLog *zap.Logger) error {
	if err := RaiseCommit(volume.Layout(config.Dir), least, log); err != nil {
		return err
	}
	return startAlone(config, etcdLog)
}

// startAlone starts etcd with force-new-cluster, out of everybody's reach, and stops
// it once it leads itself.
func startAlone(c server.Config, log *zap.Logger) error {
	config, err := server.EmbedConfig(c)
	if err != nil {
		return fmt.Errorf("configure etcd: %w", err)
	}
	config.ForceNewCluster = true
	config.ListenPeerUrls, config.PeerTLSInfo = []url.URL{loopback}, transport.TLSInfo{}
	e, err := server.StartAlone(context.Background(), config, forcedPatience, log)
	if err != nil {
		return err
	}
	e.Close()
	return nil
}

// RaiseCommit makes all of the log count as committed. What has been raised, and
// added to since, is raised again.
func RaiseCommit(l volume.Layout, least memberapi.LogPosition, log *zap.Logger) error {
	w, state, end, err := etcdline.OpenWAL(log, l.WALDir())
	if errors.Is(err, io.ErrUnexpectedEOF) && etcdline.RepairWAL(log, l.WALDir()) { // a torn tail, as a crash leaves it
		w, state, end, err = etcdline.OpenWAL(log, l.WALDir())
	}
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	if end.Term < least.Term || end.Index < least.Index {
		return errors.Join(fmt.Errorf("the log ends at %+v, before %+v that was granted", end, least), w.Close())
	}
	if state.Commit < end.Index {
		log.Info("what the log holds counts as committed", zap.Uint64("committed", state.Commit), zap.Any("last", end))
		state.Commit, state.Term = end.Index, max(state.Term, end.Term)
		err = etcdline.SaveState(w, state)
	}
	if err := errors.Join(err, w.Close()); err != nil {
		return fmt.Errorf("write log: %w", err)
	}
	return rewind(l, end)
}

// rewind makes a database that is ahead of its log take the entries that come next.
// Nobody sends again what the log lacks, so they get its indexes, and by those etcd
// skips what it has applied. The keys stay as they are.
func rewind(l volume.Layout, end memberapi.LogPosition) error {
	var found volume.Database
	if err := volume.ViewFile(l.Database(), found.ReadMeta); err != nil || found.Applied <= end.Index {
		return err
	}
	db, err := bbolt.Open(l.Database(), 0o600, &bbolt.Options{Timeout: volume.LockPatience})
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
