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
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestRewrittenMembershipIsEtcdsRestore verifies that a restore produces the same database entries and WAL bytes as
// etcd's own restore followed by RemoveOldCluster. This also holds if the restore is repeated after the database was
// changed.
func TestRewrittenMembershipIsEtcdsRestore(t *testing.T) {
	t.Parallel()
	source := newSourceCluster(t)
	for name, edit := range map[string]func(*bbolt.Tx, memberapi.Authorization) error{
		"unchanged": func(*bbolt.Tx, memberapi.Authorization) error { return nil },
		"no keys": func(tx *bbolt.Tx, _ memberapi.Authorization) error {
			if err := tx.DeleteBucket(volume.KeyBucket); err != nil {
				return err
			}
			_, err := tx.CreateBucket(volume.KeyBucket)
			return err
		},
		"no bucket":        func(tx *bbolt.Tx, _ memberapi.Authorization) error { return tx.DeleteBucket([]byte("members_removed")) },
		"as many entries":  setAppliedToMemberCount,
		"the same members": setInitialMembers,
	} {
		for _, n := range []int{1, 3} {
			for _, first := range []int64{0, minRevision} {
				authorization := newRestoreAuthorization(t, n, first)
				s := source.withEdit(t, func(tx *bbolt.Tx) error { return edit(tx, authorization) })
				t.Run(fmt.Sprintf("%s, into %d, raised to %d", name, n, first), func(t *testing.T) {
					t.Parallel()
					checkRewritten(t, s, authorization)
				})
			}
		}
	}
}

// setAppliedToMemberCount sets the database's applied index to the number of members.
func setAppliedToMemberCount(tx *bbolt.Tx, authorization memberapi.Authorization) error {
	return tx.Bucket(volume.MetaBucket).Put(volume.AppliedKey, binary.BigEndian.AppendUint64(nil, uint64(len(authorization.Members))))
}

// setInitialMembers replaces the database's members with those of the bootstrap.
func setInitialMembers(tx *bbolt.Tx, authorization memberapi.Authorization) error {
	cluster, err := volume.InitialCluster(authorization, zap.NewNop())
	if err != nil {
		return err
	}
	err = restore.DeleteEntries(tx.Bucket(volume.MembersBucket), func([]byte) bool { return true })
	for _, id := range cluster.MemberIDs() {
		member, marshalErr := json.Marshal(cluster.Member(id))
		err = errors.Join(err, marshalErr, tx.Bucket(volume.MembersBucket).Put([]byte(id.String()), member))
	}
	return err
}

func newRestoreAuthorization(t *testing.T, n int, firstRevision int64) memberapi.Authorization {
	t.Helper()
	var members []memberapi.Peer
	for i := range n {
		members = append(members, memberapi.Peer{Name: etcd.MemberName(fmt.Sprintf("demo-%d", i)), PeerURL: fmt.Sprintf("http://127.0.0.1:%d", 1000+i)})
	}
	authorization, err := volume.DeriveIdentity(members[0].Name, "token", members)
	must(t, err)
	authorization.Timeline = timeline.Record{FirstRevision: firstRevision}
	return authorization
}

func checkRewritten(t *testing.T, s testSnapshot, authorization memberapi.Authorization) {
	t.Helper()
	reference, log := volume.Layout(t.TempDir()), zap.NewNop()
	file := s.writeFile(t)
	urls, err := volume.PeerURLs(authorization.Members)
	must(t, err)
	name := string(authorization.Members[0].Name)
	facts, err := restore.ReadSnapshot(file)
	must(t, err)
	bump := max(0, authorization.Timeline.FirstRevision-facts.LastKeyRevision)
	must(t, snapshot.NewV3(log).Restore(snapshot.RestoreConfig{
		SnapshotPath: file, Name: name, OutputDataDir: reference.EtcdDir(), PeerURLs: urls[name].StringSlice(),
		InitialCluster: urls.String(), InitialClusterToken: authorization.Token,
		RevisionBump: uint64(bump), MarkCompacted: bump > 0,
	}))
	members, err := volume.InitialMemberIDs(authorization)
	must(t, err)
	updateDatabase(t, reference.Database(), func(tx *bbolt.Tx) error { return restore.RemoveOldCluster(tx, members, authorization.Timeline) })
	want := dumpData(t, reference, len(members))
	for _, attempt := range []string{"first attempt", "repeated attempt"} {
		l := volume.Layout(t.TempDir())
		must(t, restore.FromSnapshot(l, file, authorization.Members[0].Name, authorization, log))
		if got := dumpData(t, l, len(members)); !maps.Equal(got, want) {
			for key := range got {
				if got[key] != want[key] {
					t.Errorf("%s: %s is %q, and etcd makes it %q", attempt, key, got[key], want[key])
				}
			}
			for key := range want {
				if _, ok := got[key]; !ok {
					t.Errorf("%s: there is no %s, and etcd has %q", attempt, key, want[key])
				}
			}
		}
	}
}

// dumpData returns every entry of a member's database and the content of its other files.
func dumpData(t *testing.T, l volume.Layout, members int) map[string]string {
	t.Helper()
	dump := map[string]string{}
	must(t, volume.ViewFile(l.Database(), func(tx *bbolt.Tx) error {
		return tx.ForEach(func(name []byte, bucket *bbolt.Bucket) error {
			dump[string(name)] = ""
			return bucket.ForEach(func(key, value []byte) error {
				dump[fmt.Sprintf("%s/%x", name, key)] = string(value)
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
				if filepath.Ext(path) == ".snap" && members > 1 { // etcd writes the members in random map order
					content = nil
				}
				dump[e.Name()] = string(content)
			}
		}
	}
	return dump
}
