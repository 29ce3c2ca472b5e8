package volume

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// WriteFounder writes the data of a founding member: the log and the database that
// etcd has once it was started `new` and has completed its first save.
//
// etcd itself would first ask every peer, one after the other and for a second
// each, whether this member was bootstrapped before; founding members that start
// together cannot answer each other, and so wait for N-1 seconds. The volume's
// authorization answers that question, at once and reliably.
func (l Layout) WriteFounder(authorized memberapi.Authorization, log *zap.Logger) error {
	cluster, err := FoundingCluster(authorized, log)
	if err != nil {
		return err
	}
	additions, err := FoundingAdditions(cluster)
	if err != nil {
		return err
	}
	return l.WriteFirstData(authorized, cluster, additions, log)
}

// WriteLearner writes the data of a member that was added and has never run: its
// identity, a hard state, and nothing else. Its members and its keys come with
// the leader's log or its snapshot, as for any follower that lags behind. The
// members must not be in the database beforehand: the log adds them again, and
// etcd would refuse those entries as adding what is there.
//
// etcd itself would first ask the peers for all this, one after the other.
func (l Layout) WriteLearner(authorized memberapi.Authorization, log *zap.Logger) error {
	return l.WriteFirstData(authorized, membership.NewCluster(log), nil, log)
}

// WriteFirstData makes a member's data aside and puts it in place in one step, so
// there is data with a hard state, or none.
func (l Layout) WriteFirstData(authorized memberapi.Authorization, cluster *membership.RaftCluster, additions [][]byte, log *zap.Logger) error {
	aside, err := l.NewDataAside()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(aside.SnapDir(), 0o700); err != nil {
		return fmt.Errorf("create data directory: %w", err)
	}
	etcdline.WriteDatabase(aside.Database(), cluster, uint64(len(additions)), log)
	if err := writeFirstWAL(aside.WALDir(), authorized, additions, log); err != nil {
		return err
	}
	return l.PutDataInPlace(aside)
}

// FoundingAdditions adds every member in the order of IDs, as raft's Bootstrap
// does: all founding members must invent the same entries.
func FoundingAdditions(cluster *membership.RaftCluster) ([][]byte, error) {
	var additions [][]byte
	for _, id := range cluster.MemberIDs() {
		context, err := json.Marshal(cluster.Member(id))
		if err != nil {
			return nil, fmt.Errorf("encode member: %w", err)
		}
		addition, err := etcdline.EncodeAddition(uint64(id), context)
		if err != nil {
			return nil, fmt.Errorf("encode membership change: %w", err)
		}
		additions = append(additions, addition)
	}
	return additions, nil
}

func writeFirstWAL(dir string, authorized memberapi.Authorization, additions [][]byte, log *zap.Logger) error {
	metadata, err := etcdline.EncodeMetadata(uint64(authorized.ClusterID), uint64(authorized.MemberID))
	if err != nil {
		return fmt.Errorf("encode metadata: %w", err)
	}
	w, err := etcdline.CreateWAL(log, dir, metadata)
	if err != nil {
		return fmt.Errorf("create log: %w", err)
	}
	if err := etcdline.SaveFirst(w, additions); err != nil {
		_ = w.Close()
		return fmt.Errorf("write log: %w", err)
	}
	if err := w.Close(); err != nil {
		return fmt.Errorf("close log: %w", err)
	}
	return nil
}

// NewDataAside is an empty directory in which a member's data is made.
func (l Layout) NewDataAside() (Layout, error) {
	aside := Layout(l.AsideDir())
	if err := os.RemoveAll(aside.Root()); err != nil {
		return "", fmt.Errorf("remove what an earlier attempt left: %w", err)
	}
	if err := os.Mkdir(aside.Root(), 0o700); err != nil {
		return "", fmt.Errorf("create directory: %w", err)
	}
	return aside, nil
}

// PutDataInPlace syncs the directories from the leaves up and renames last.
func (l Layout) PutDataInPlace(aside Layout) error {
	member := filepath.Join(aside.EtcdDir(), "member")
	for _, dir := range []string{aside.SnapDir(), aside.WALDir(), member, aside.EtcdDir()} {
		if err := syncDir(dir); err != nil {
			return err
		}
	}
	if err := os.Rename(aside.EtcdDir(), l.EtcdDir()); err != nil {
		return fmt.Errorf("put data in place: %w", err)
	}
	if err := os.Remove(aside.Root()); err != nil {
		return fmt.Errorf("remove empty directory: %w", err)
	}
	return syncDir(l.Root())
}
