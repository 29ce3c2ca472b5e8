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

// WriteBootstrapData writes the data of an initial member: the WAL and the database that etcd has after a start with
// cluster state `new` and its first save.
//
// etcd itself would first ask each peer in turn, for one second each, whether this member was already bootstrapped.
// Initial members that start together cannot answer each other, so they would wait for N-1 seconds. The volume's
// authorization answers that question immediately and reliably.
func (l Layout) WriteBootstrapData(authorization memberapi.Authorization, log *zap.Logger) error {
	cluster, err := InitialCluster(authorization, log)
	if err != nil {
		return err
	}
	confChanges, err := InitialConfChanges(cluster)
	if err != nil {
		return err
	}
	return l.WriteInitialData(authorization, cluster, confChanges, log)
}

// WriteLearnerData writes the data of a member that was added and has never run: only its identity and a hard state.
// The member list and the keys arrive with the leader's log or snapshot, as for any lagging follower. The database
// must not list the members yet, because the log adds them again and etcd would reject those entries as duplicates.
//
// etcd itself would first request this information from each peer in turn.
func (l Layout) WriteLearnerData(authorization memberapi.Authorization, log *zap.Logger) error {
	return l.WriteInitialData(authorization, membership.NewCluster(log), nil, log)
}

// WriteInitialData builds a member's data in a temporary directory and installs it atomically, so that the volume has
// either data with a hard state or no data.
func (l Layout) WriteInitialData(authorization memberapi.Authorization, cluster *membership.RaftCluster, confChanges [][]byte, log *zap.Logger) error {
	temp, err := l.NewTempLayout()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(temp.SnapDir(), 0o700); err != nil {
		return fmt.Errorf("create data directory: %w", err)
	}
	etcdline.WriteDatabase(temp.Database(), cluster, uint64(len(confChanges)), log)
	if err := writeInitialWAL(temp.WALDir(), authorization, confChanges, log); err != nil {
		return err
	}
	return l.InstallData(temp)
}

// InitialConfChanges returns one encoded ConfChange for each member, ordered by ID as in raft's Bootstrap. All initial
// members must generate the same entries.
func InitialConfChanges(cluster *membership.RaftCluster) ([][]byte, error) {
	var confChanges [][]byte
	for _, id := range cluster.MemberIDs() {
		context, err := json.Marshal(cluster.Member(id))
		if err != nil {
			return nil, fmt.Errorf("encode member: %w", err)
		}
		confChange, err := etcdline.EncodeAddMember(uint64(id), context)
		if err != nil {
			return nil, fmt.Errorf("encode membership change: %w", err)
		}
		confChanges = append(confChanges, confChange)
	}
	return confChanges, nil
}

func writeInitialWAL(dir string, authorization memberapi.Authorization, confChanges [][]byte, log *zap.Logger) error {
	metadata, err := etcdline.EncodeMetadata(uint64(authorization.ClusterID), uint64(authorization.MemberID))
	if err != nil {
		return fmt.Errorf("encode metadata: %w", err)
	}
	w, err := etcdline.CreateWAL(log, dir, metadata)
	if err != nil {
		return fmt.Errorf("create log: %w", err)
	}
	if err := etcdline.SaveInitialEntries(w, confChanges); err != nil {
		_ = w.Close()
		return fmt.Errorf("write log: %w", err)
	}
	if err := w.Close(); err != nil {
		return fmt.Errorf("close log: %w", err)
	}
	return nil
}

// NewTempLayout creates an empty directory in which to build a member's data.
func (l Layout) NewTempLayout() (Layout, error) {
	temp := Layout(l.TempDir())
	if err := os.RemoveAll(temp.Root()); err != nil {
		return "", fmt.Errorf("remove what an earlier attempt left: %w", err)
	}
	if err := os.Mkdir(temp.Root(), 0o700); err != nil {
		return "", fmt.Errorf("create directory: %w", err)
	}
	return temp, nil
}

// InstallData moves the data from temp to its final path. It syncs the directories bottom-up before the rename.
func (l Layout) InstallData(temp Layout) error {
	member := filepath.Join(temp.EtcdDir(), "member")
	for _, dir := range []string{temp.SnapDir(), temp.WALDir(), member, temp.EtcdDir()} {
		if err := syncDir(dir); err != nil {
			return err
		}
	}
	if err := os.Rename(temp.EtcdDir(), l.EtcdDir()); err != nil {
		return fmt.Errorf("put data in place: %w", err)
	}
	if err := os.Remove(temp.Root()); err != nil {
		return fmt.Errorf("remove empty directory: %w", err)
	}
	return syncDir(l.Root())
}
