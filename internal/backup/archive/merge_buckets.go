package archive

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"

	bolt "go.etcd.io/bbolt"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/lib/records"
)

// endedLeaseTTL is the TTL, in seconds, of a lease that ended before the archiver could read it.
const endedLeaseTTL = 60

// selectAuth keeps the users and roles of the last poll until the target, unless the base has later ones.
func (m *merger) selectAuth(batch records.Batch) {
	if !batch.HasAuth() || batch.Last > m.target.Revision || !m.target.Time.IsZero() && batch.Mark.UnixMilli > m.target.Time.UnixMilli() {
		return
	}
	current := findAuthRevision(m.auth)
	if !m.auth.HasAuth() && !m.target.AfterFork {
		current = m.baseRow(records.AuthBuckets[0], []byte(rowAuthRevision))
	}
	// Enabling authentication does not raise its revision.
	if order := bytes.Compare(findAuthRevision(batch), current); order > 0 || order == 0 && batch.Last >= m.baseRevision {
		for i, rows := range batch.Auth {
			m.auth.Auth[i] = slices.Clone(rows)
		}
	}
}

// findAuthRevision returns the revision of a batch's users and roles, in big endian.
func findAuthRevision(batch records.Batch) []byte {
	for key, value := range batch.Auth[0].All() {
		if string(key) == rowAuthRevision {
			return value
		}
	}
	return nil
}

func (m *merger) collectLeases(batch records.Batch) {
	for key, row := range batch.Leases.All() {
		if len(key) != 8 || batch.After >= m.target.Revision {
			continue
		}
		if _, isUsed := m.leases[binary.BigEndian.Uint64(key)]; isUsed {
			m.leases[binary.BigEndian.Uint64(key)] = slices.Clone(row)
		}
	}
}

func (m *merger) buildLeaseRows() (rows records.Rows) {
	const fieldID, fieldTTL = 1, 2 // of leasepb.Lease
	for _, id := range slices.Sorted(maps.Keys(m.leases)) {
		key, row := binary.BigEndian.AppendUint64(nil, id), m.leases[id]
		if row == nil {
			row = m.baseRow(bucketLease, key)
		}
		if row == nil {
			row = protowire.AppendVarint(protowire.AppendTag(row, fieldID, protowire.VarintType), id)
			row = protowire.AppendVarint(protowire.AppendTag(row, fieldTTL, protowire.VarintType), endedLeaseTTL)
		}
		rows.Add(key, row)
	}
	return rows
}

// buildRows returns the rows of the result for a bucket other than "key". A later row replaces an earlier one with its key.
func (m *merger) buildRows(name string, inBase *bolt.Bucket) (rows records.Rows) {
	if i := slices.Index(records.AuthBuckets[:], name); i >= 0 && m.auth.HasAuth() {
		return m.auth.Auth[i]
	}
	if name == bucketLease {
		return m.buildLeaseRows()
	}
	_ = inBase.ForEach(func(key, value []byte) error {
		rows.Add(key, value)
		return nil
	})
	if compact := max(m.compact, m.target.FirstRevision); name == bucketMeta && compact > 0 {
		rows.Add([]byte(records.MetaScheduledCompaction), records.RevisionKey(compact))
		rows.Add([]byte(records.MetaFinishedCompaction), records.RevisionKey(compact))
	}
	return rows
}

func (m *merger) writeOtherBuckets(out *snapshotWriter) error {
	return m.base.ForEach(func(name []byte, bucket *bolt.Bucket) error {
		if string(name) == bucketKey {
			return nil
		}
		for key, value := range m.buildRows(string(name), bucket).All() {
			if err := out.put(string(name), key, value); err != nil {
				return err
			}
		}
		return out.flush(string(name))
	})
}
