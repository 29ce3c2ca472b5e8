package member

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/volume"
)

// What a restore makes of a snapshot is, entry by entry and in the log byte by byte,
// what etcd's own restore makes of it, but for what RemoveOldCluster takes out. It is that too
// where it goes on after it was cut short behind the change of the database.
func TestRewrittenMembershipIsEtcdsRestore(t *testing.T) {
	t.Parallel()
	l := live(t)
	for name, edit := range map[string]func(*bbolt.Tx, memberapi.Authorization) error{
		"lived": func(*bbolt.Tx, memberapi.Authorization) error { return nil },
		"no keys": func(tx *bbolt.Tx, _ memberapi.Authorization) error {
			if err := tx.DeleteBucket(volume.KeyBucket); err != nil {
				return err
			}
			_, err := tx.CreateBucket(volume.KeyBucket)
			return err
		},
		"no bucket":        func(tx *bbolt.Tx, _ memberapi.Authorization) error { return tx.DeleteBucket([]byte("members_removed")) },
		"as many entries":  applied,
		"the same members": theSame,
	} {
		for _, n := range []int{1, 3} {
			for _, by := range []int64{0, bump} {
				authorized := founding(t, n, memberapi.Restore{BumpRevisions: by, MarkCompacted: by > 0})
				s := l.edited(t, func(tx *bbolt.Tx) error { return edit(tx, authorized) })
				t.Run(fmt.Sprintf("%s, into %d, bumped by %d", name, n, by), func(t *testing.T) {
					t.Parallel()
					checkRewritten(t, s, authorized)
				})
			}
		}
	}
}

// applied makes a database say that it has applied one entry for each member.
func applied(tx *bbolt.Tx, authorized memberapi.Authorization) error {
	return tx.Bucket(volume.MetaBucket).Put(volume.AppliedKey, binary.BigEndian.AppendUint64(nil, uint64(len(authorized.Members))))
}

// theSame makes a database list the members of a bootstrap, and no others.
func theSame(tx *bbolt.Tx, authorized memberapi.Authorization) error {
	cluster, err := volume.FoundingCluster(authorized, zap.NewNop())
	if err != nil {
		return err
	}
	err = restore.Drop(tx.Bucket(volume.MembersBucket), func([]byte) bool { return true })
	for _, id := range cluster.MemberIDs() {
		member, bad := json.Marshal(cluster.Member(id))
		err = errors.Join(err, bad, tx.Bucket(volume.MembersBucket).Put([]byte(id.String()), member))
	}
	return err
}

func founding(t *testing.T, n int, how memberapi.Restore) memberapi.Authorization {
	t.Helper()
	var members []memberapi.Peer
	for i := range n {
		members = append(members, memberapi.Peer{Name: etcd.MemberName(fmt.Sprintf("demo-%d", i)), PeerURL: fmt.Sprintf("http://127.0.0.1:%d", 1000+i)})
	}
	authorized, err := volume.Identity(members[0].Name, "token", members)
	must(t, err)
	authorized.Restored = &memberapi.Restored{Restore: how}
	return authorized
}

func checkRewritten(t *testing.T, s snapshotOf, authorized memberapi.Authorization) {
	t.Helper()
	peer, log := volume.Layout(t.TempDir()), zap.NewNop()
	file := s.file(t)
	urls, err := volume.PeerURLs(authorized.Members)
	must(t, err)
	name := string(authorized.Members[0].Name)
	must(t, snapshot.NewV3(log).Restore(snapshot.RestoreConfig{
		SnapshotPath: file, Name: name, OutputDataDir: peer.EtcdDir(), PeerURLs: urls[name].StringSlice(),
		InitialCluster: urls.String(), InitialClusterToken: authorized.Token,
		RevisionBump: uint64(authorized.Restored.BumpRevisions), MarkCompacted: authorized.Restored.MarkCompacted,
	}))
	members, err := volume.FoundingIDs(authorized)
	must(t, err)
	update(t, peer.Database(), func(tx *bbolt.Tx) error { return restore.RemoveOldCluster(tx, members) })
	want := everything(t, peer, len(members))
	for _, turn := range []string{"at once", "after it was cut short"} {
		l := volume.Layout(t.TempDir())
		must(t, restore.FromSnapshot(l, file, authorized.Members[0].Name, authorized, log))
		if got := everything(t, l, len(members)); !maps.Equal(got, want) {
			for key := range got {
				if got[key] != want[key] {
					t.Errorf("%s: %s is %q, and etcd makes it %q", turn, key, got[key], want[key])
				}
			}
			for key := range want {
				if _, ok := got[key]; !ok {
					t.Errorf("%s: there is no %s, and etcd has %q", turn, key, want[key])
				}
			}
		}
	}
}

// everything is each entry of a member's database, and each other file.
func everything(t *testing.T, l volume.Layout, members int) map[string]string {
	t.Helper()
	all := map[string]string{}
	must(t, volume.ViewFile(l.Database(), func(tx *bbolt.Tx) error {
		return tx.ForEach(func(name []byte, bucket *bbolt.Bucket) error {
			all[string(name)] = ""
			return bucket.ForEach(func(key, value []byte) error {
				all[fmt.Sprintf("%s/%x", name, key)] = string(value)
				return nil
			})
		})
	}))
	for _, dir := range []string{l.WALDir(), l.SnapDir(), l.Root()} {
		entries, err := os.ReadDir(dir)
		must(t, err)
		for _, e := range entries {
			if path := filepath.Join(dir, e.Name()); !e.IsDir() && path != l.Database() && filepath.Ext(path) != ".tmp" {
				content, err := os.ReadFile(path)
				must(t, err)
				if filepath.Ext(path) == ".snap" && members > 1 { // etcd lists them in the order of a map
					content = nil
				}
				all[e.Name()] = string(content)
			}
		}
	}
	return all
}
