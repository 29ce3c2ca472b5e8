package dbscan

import (
	"cmp"
	"errors"
	"hash/crc32"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/member/etcdline"
)

// Digests summarizes what a database has besides keys. Members with the same Applied index have the same sums.
type Digests struct {
	// The sums are those of some index from AppliedFrom to AppliedTo.
	AppliedFrom uint64 `json:"appliedFrom"`
	AppliedTo   uint64 `json:"appliedTo"`
	// Sums has "users", "roles" and "leases". The latter leaves out the remaining TTLs.
	Sums map[string]uint64 `json:"sums"`
}

// ReadDigests blocks no write.
func (s *Scanner) ReadDigests() (Digests, error) {
	d := Digests{AppliedFrom: s.etcd.AppliedIndex(), Sums: map[string]uint64{}}
	var readErr error
	err := s.WithBackend(func(db etcdline.Backend) {
		tx := db.ConcurrentReadTx()
		tx.RLock()
		defer tx.RUnlock()

		for name, bucket := range map[string]etcdline.Bucket{"users": etcdline.UsersBucket, "roles": etcdline.RolesBucket, "leases": etcdline.LeaseBucket} {
			d.Sums[name] = 0
			readErr = errors.Join(readErr, tx.UnsafeForEach(bucket, func(key, value []byte) error {
				if name == "leases" {
					value = withoutRemainingTTL(value)
				}
				d.Sums[name] += uint64(crc32.Update(crc32.ChecksumIEEE(key), crc32.IEEETable, value)) // etcd visits the newest records out of order.
				return nil
			}))
		}
	})

	d.AppliedTo = s.etcd.CommittedIndex() // An entry changes the database before it counts as applied.
	return d, cmp.Or(err, readErr)
}

// withoutRemainingTTL returns the ID and the TTL of an encoded lease, which are its first two fields.
func withoutRemainingTTL(lease []byte) []byte {
	const remainingTTLField = 3 // in etcd's lease.proto
	for rest := lease; ; {
		number, _, length := protowire.ConsumeField(rest)
		if length < 0 || number >= remainingTTLField {
			return lease[:len(lease)-len(rest)]
		}
		rest = rest[length:]
	}
}
