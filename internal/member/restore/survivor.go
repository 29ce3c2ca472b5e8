package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"time"
	"uuid"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// forcedStartTimeout is how long etcd may take to start with force-new-cluster.
const forcedStartTimeout = 2 * time.Minute

// FromSurvivor replaces the data of a stopped member with a fork of it, and returns the authorization of the new
// single-member cluster. The caller commits the fork by persisting that authorization. After an error or an
// interruption, it can be repeated after Layout.RollBackFork. The old data is modified only if no copy of it fits.
func FromSurvivor(config server.Config, record volume.Record, log, etcdLog *zap.Logger) (*memberapi.Authorization, error) {
	l := volume.Layout(config.Dir)
	temp, err := l.NewTempLayout()
	if err != nil {
		return nil, err
	}
	replay := volume.Layout(filepath.Join(temp.Root(), "replay"))
	prepare := prepareCopy
	if record.Survivor.InPlace != nil || !l.HasRoomForCopy() {
		prepare = prepareInPlace
	}
	authorization, err := prepare(config, record, replay, log, etcdLog)
	if err != nil {
		return nil, err
	}
	if err := FromSnapshot(temp, replay.Database(), config.Name, authorization, log); err != nil {
		return nil, err
	}
	if err := os.RemoveAll(replay.Root()); err != nil {
		return nil, fmt.Errorf("remove the copy of the data: %w", err)
	}
	return &authorization, l.SwapData(record.Authorization.ClusterID, temp)
}

// prepareCopy puts a copy of the database into replay, applies the log to it, and returns the identity of its fork.
func prepareCopy(config server.Config, record volume.Record, replay volume.Layout, log, etcdLog *zap.Logger) (memberapi.Authorization, error) {
	if err := volume.Layout(config.Dir).CopyData(replay); err != nil {
		return memberapi.Authorization{}, err
	}
	if err := applyLog(config, replay, record.Survivor.Log, log, etcdLog); err != nil {
		return memberapi.Authorization{}, err
	}
	if err := os.RemoveAll(replay.WALDir()); err != nil { // the new WAL needs the space
		return memberapi.Authorization{}, fmt.Errorf("remove the copy of the log: %w", err)
	}
	return authorizeFork(config, record, replay.Database())
}

// prepareInPlace is prepareCopy with the member's own database. It persists the identity, because the restore resets
// the database's applied index: a later attempt must not apply the log again.
func prepareInPlace(config server.Config, record volume.Record, replay volume.Layout, log, etcdLog *zap.Logger) (memberapi.Authorization, error) {
	l, grant := volume.Layout(config.Dir), *record.Survivor
	if grant.InPlace == nil {
		log.Info("the volume has no room for a copy of the database; converting it in place")
		if err := applyLog(config, l, grant.Log, log, etcdLog); err != nil {
			return memberapi.Authorization{}, err
		}
		authorization, err := authorizeFork(config, record, l.Database())
		if err != nil {
			return memberapi.Authorization{}, err
		}
		grant.InPlace, record.Survivor = &authorization, &grant
		if err := record.Write(l); err != nil {
			return memberapi.Authorization{}, err
		}
	}
	return *grant.InPlace, l.LinkDatabase(replay)
}

// authorizeFork returns the identity of a survivor's new cluster. The token is random, so that two forks never share a
// cluster ID. The cluster is formed from the start, because its data must never be discarded like a failed bootstrap.
func authorizeFork(config server.Config, record volume.Record, database string) (memberapi.Authorization, error) {
	facts, err := ReadSnapshot(database)
	if err != nil {
		return memberapi.Authorization{}, err
	}
	authorization, err := volume.DeriveIdentity(config.Name, uuid.New().String(), []memberapi.Peer{{Name: config.Name, PeerURL: config.PeerURL}})
	if err != nil {
		return memberapi.Authorization{}, err
	}
	origin := record.Survivor.Origin
	origin.Parent, origin.FromSurvivor = &record.Authorization.Timeline, true
	authorization.Timeline, authorization.Formed = origin.Begin(authorization.ClusterID, facts.Revision), true
	authorization.Gate = record.Survivor.Gate
	return authorization, volume.CheckTimeline(authorization)
}

// applyLog applies all entries up to the end of the log to the database, because any of them may have been acknowledged.
// etcd's force-new-cluster alone would drop those after the WAL's commit index, which lags behind.
func applyLog(config server.Config, l volume.Layout, end memberapi.LogPosition, log, etcdLog *zap.Logger) error {
	// The database of a crashed follower can even be ahead, because it applies committed entries before it has written them.
	if volume.ReadDatabase(l).Applied >= end.Index {
		return nil
	}
	if err := RaiseCommit(l, end, log); err != nil {
		return err
	}
	config.Dir = l.Root()
	return forceNewCluster(config, etcdLog)
}

// forceNewCluster starts an unreachable etcd with force-new-cluster, and stops it once it has applied its log.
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

// RaiseCommit marks all entries in the WAL as committed. It returns an error if the WAL ends before minEnd.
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
	return nil
}
