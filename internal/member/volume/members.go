package volume

import (
	"encoding/json"
	"fmt"
	"os"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// membersIn reads whom a database lists, as every release line keeps it. It may be of the
// past: who was added since is known by the others alone.
// It ends at a member that cannot be read: who is missing from it counts for nothing.
func membersIn(tx *bbolt.Tx) (list etcd.Members) {
	members := tx.Bucket(MembersBucket)
	if members == nil {
		return nil
	}
	_ = members.ForEach(func(_, raw []byte) error {
		var m membership.Member
		if err := json.Unmarshal(raw, &m); err != nil {
			return err
		}
		list = append(list, MemberOf(&m))
		return nil
	})
	return list
}

// MemberOf is a member as etcd knows it.
func MemberOf(m *membership.Member) etcd.Member {
	return etcd.Member{
		ID: etcd.MemberID(m.ID), Name: etcd.MemberName(m.Name), PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, IsLearner: m.IsLearner,
	}
}

// LastSnapshot is the index of the newest snapshot beside the database.
func LastSnapshot(l Layout) uint64 {
	entries, err := os.ReadDir(l.SnapDir())
	if err != nil {
		return 0
	}
	var last uint64
	for _, e := range entries {
		var term, index uint64
		if _, err := fmt.Sscanf(e.Name(), "%016x-%016x.snap", &term, &index); err == nil {
			last = max(last, index)
		}
	}
	return last
}
