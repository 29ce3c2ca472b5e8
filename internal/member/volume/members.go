package volume

import (
	"encoding/json"
	"fmt"
	"os"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// readMembers returns the member list in a database of any release line. The list may be stale and lack members that
// were added later. Reading stops at an entry that cannot be decoded, so the absence of a member proves nothing.
func readMembers(tx *bbolt.Tx) (list etcd.Members) {
	members := tx.Bucket(MembersBucket)
	if members == nil {
		return nil
	}
	_ = members.ForEach(func(_, raw []byte) error {
		var m membership.Member
		if err := json.Unmarshal(raw, &m); err != nil {
			return err
		}
		list = append(list, ConvertMember(&m))
		return nil
	})
	return list
}

// ConvertMember converts the etcd server's member type to etcd.Member.
func ConvertMember(m *membership.Member) etcd.Member {
	return etcd.Member{
		ID: etcd.MemberID(m.ID), Name: etcd.MemberName(m.Name), PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, IsLearner: m.IsLearner,
	}
}

// LastSnapshotIndex returns the index of the newest raft snapshot file, or 0 if there is none.
func LastSnapshotIndex(l Layout) uint64 {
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
