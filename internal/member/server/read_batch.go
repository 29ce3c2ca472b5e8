package server

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// batchBytes is the size after which a batch takes no further revision.
	batchBytes = 2 << 20
	// leasesPerRead limits the lookups during which writes are blocked.
	leasesPerRead = 500
	// slowMark is the duration after which a mark is taken a second time, because the cluster may be far ahead of it.
	slowMark = 500 * time.Millisecond
)

// ReadBatch answers a poll of the archiver. It needs a quorum, so a member that is cut off cannot pass for an idle one.
// An error that would not pass by itself is a *memberapi.Refusal.
func (s *Server) ReadBatch(ctx context.Context, req memberapi.RecordsRequest) (b records.Batch, err error) {
	if id := etcd.ClusterID(s.Server.Cluster().ID()); id != req.ClusterID {
		return b, memberapi.Refuse(memberapi.RecordsOfOtherCluster, "This member belongs to cluster %s, not to %s.", id, req.ClusterID)
	}
	if message := s.NotReadyMessage(); message != "" {
		return b, fmt.Errorf("the member is not ready: %s", message)
	}
	if s.config.ColdStart.provenance().Finding != nil { // This needs no operator, and also refuses the last poll of an archiver that stops.
		return b, errors.New("the member may not have the newest data, so its writes could contradict the archive")
	}

	start := time.Now()
	if b, err = s.takeMark(ctx, req); err == nil && time.Since(start) > slowMark {
		b, err = s.takeMark(ctx, req)
	}
	if err != nil {
		return b, err
	}
	b.After = cmp.Or(req.After, b.Mark.Revision)
	if b.Last = b.After; b.After > b.Mark.Revision {
		return b, memberapi.Refuse(memberapi.RecordsDiverged, "The cluster is at revision %d, but the archive is at %d.", b.Mark.Revision, b.After)
	}
	if !req.MarkOnly {
		if err := s.fillBatch(ctx, &b, int(min(cmp.Or(req.MaxBytes, records.MaxBatchBytes), records.MaxBatchBytes))); err != nil {
			return b, err
		}
	}
	return b, s.checkContinues(b.After, req.Checksum) // checked last, because a compaction may begin during the read
}

// takeMark returns a batch with Mark and Auth. It reads the clock last, so that nothing in the batch is newer than its time.
func (s *Server) takeMark(ctx context.Context, req memberapi.RecordsRequest) (b records.Batch, err error) {
	if err := s.Server.LinearizableReadNotify(ctx); err != nil {
		return b, fmt.Errorf("no quorum confirms the revision: %w", err)
	}
	if !req.MarkOnly {
		if b.Auth, err = s.readChangedAuth(ctx, req.Auth); err != nil {
			return b, err
		}
	}
	err = s.Scanner.WithBackend(func(etcdline.Backend) { b.Mark.Revision = s.Server.KV().Rev() })
	b.Mark.UnixMilli = time.Now().UnixMilli()
	return b, err
}

// fillBatch adds whole revisions up to the mark, and their leases.
func (s *Server) fillBatch(ctx context.Context, b *records.Batch, maxBytes int) error {
	walk, stop := context.WithCancel(ctx)
	defer stop()
	isFull, lastOffset := false, 0
	err := s.Scanner.WalkRecords(walk, b.After+1, b.Mark.Revision, func(r records.Record) {
		isNext := r.Revision() != b.Last
		if isFull = isFull || len(b.Records) > maxBytes || isNext && len(b.Records) >= batchBytes; isFull {
			stop()
			return
		}
		if isNext {
			b.Last, lastOffset = r.Revision(), len(b.Records)
		}
		b.Records.Add(r.Key, r.Value)
	})
	if err != nil && !isFull {
		return err
	}
	if b.Leases, err = s.readLeases(*b); err != nil {
		return err
	}
	if _, size := b.Parts(); size > maxBytes {
		if lastOffset == 0 {
			return memberapi.Refuse(memberapi.RecordsGap, "Revision %d has more than %d bytes.", b.Last, maxBytes)
		}
		b.Last, b.Records = b.Last-1, b.Records[:lastOffset]
	}
	if b.Last != b.Mark.Revision {
		b.Auth = [3]records.Rows{}
	}
	return nil
}

// checkContinues returns a refusal unless the history has all revisions that follow the caller's record of revision after.
func (s *Server) checkContinues(after int64, checksum string) error {
	var differs bool
	var compacted int64
	if checksum != "" {
		first := records.RevisionKey(after)
		end := append(bytes.Clone(first), 0xff) // includes the suffix of a tombstone
		if err := s.Scanner.ReadChunk(first, end, func(r records.Record) { differs = r.Checksum() != checksum }); err != nil {
			return err
		}
	}
	switch err := s.Scanner.WithBackend(func(etcdline.Backend) { compacted = s.Server.KV().FirstRev() }); {
	case err != nil:
		return err
	case compacted > after:
		return memberapi.Refuse(memberapi.RecordsGap, "The history is compacted up to revision %d, but the archive ends at %d.", compacted, after)
	case differs:
		return memberapi.Refuse(memberapi.RecordsDiverged, "The cluster has another write at revision %d than the archive.", after)
	}
	return nil
}

// readLeases returns the leases to which the records refer, except those that have ended.
func (s *Server) readLeases(b records.Batch) (leases records.Rows, _ error) {
	var ids []uint64
	for r := range b.All() {
		if id := r.Lease(); id != 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	for chunk := range slices.Chunk(slices.Compact(ids), leasesPerRead) {
		if err := s.Scanner.WithBackend(func(db etcdline.Backend) {
			tx := db.ReadTx()
			tx.RLock()
			defer tx.RUnlock()
			for _, id := range chunk {
				if keys, values := tx.UnsafeRange(etcdline.LeaseBucket, binary.BigEndian.AppendUint64(nil, id), nil, 0); len(keys) == 1 {
					leases.Add(keys[0], values[0])
				}
			}
		}); err != nil {
			return nil, err
		}
	}
	return leases, nil
}

// readChangedAuth returns the rows of records.AuthBuckets, or none if they have the known checksum.
func (s *Server) readChangedAuth(ctx context.Context, known string) (auth [3]records.Rows, err error) {
	for isConsistent := false; !isConsistent && err == nil; err = cmp.Or(err, ctx.Err()) {
		err = s.Scanner.WithBackend(func(db etcdline.Backend) {
			version := readBuckets(db, etcdline.AuthBucket)[0]
			if isConsistent = records.AuthChecksum(version) == known; isConsistent {
				return
			}
			db.ForceCommit() // Readers see a new auth revision at once, but the deletion of a user only after a commit.
			auth = [3]records.Rows(readBuckets(db, etcdline.AuthBucket, etcdline.UsersBucket, etcdline.RolesBucket))
			isConsistent = bytes.Equal(auth[0], version)
		})
	}
	return auth, err
}

// readBuckets returns the sorted rows of small buckets, from one transaction.
func readBuckets(db etcdline.Backend, buckets ...etcdline.Bucket) []records.Rows {
	tx := db.ReadTx()
	tx.RLock()
	defer tx.RUnlock()
	rows := make([]records.Rows, len(buckets))
	for i, bucket := range buckets {
		values := map[string][]byte{} // etcd visits the rows in its buffer last
		_ = tx.UnsafeForEach(bucket, func(key, value []byte) error { values[string(key)] = value; return nil })
		for _, key := range slices.Sorted(maps.Keys(values)) {
			rows[i].Add([]byte(key), values[key])
		}
	}
	return rows
}
