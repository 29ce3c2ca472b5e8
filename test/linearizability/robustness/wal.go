package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// readPersistedRequests merges the WALs of running members. The suite gets copies below copyDir, because it truncates
// a WAL that ends in a partial record.
func readPersistedRequests(dataDirs []string, copyDir string) ([]model.EtcdRequest, error) {
	copies := make([]string, len(dataDirs))
	for i, dir := range dataDirs {
		copies[i] = filepath.Join(copyDir, strconv.Itoa(i))
		if err := copyWAL(datadir.ToWALDir(dir), datadir.ToWALDir(copies[i])); err != nil {
			return nil, fmt.Errorf("copy the WAL of %s: %w", dir, err)
		}
	}
	return report.PersistedRequests(errorLog, copies)
}

func copyWAL(from, to string) error {
	var state *raftpb.HardState
	var entries []*raftpb.Entry
	// A read fails while the member appends a record.
	if err := retryOnError(func() (err error) {
		state, entries, err = report.ReadAllWALEntries(errorLog, from)
		return err
	}); err != nil {
		return err
	}
	for _, entry := range entries {
		if isOutsideModel(entry) {
			entry.Data = nil
		}
	}
	w, err := wal.Create(errorLog, to, nil)
	if err != nil {
		return err
	}
	return errors.Join(w.Save(state, entries), w.Close())
}

// isOutsideModel reports whether the entry is a request that the suite does not model. Its parser panics on most of
// them, such as the alarm request that the operator commits as a no-op.
func isOutsideModel(entry *raftpb.Entry) bool {
	var r etcdserverpb.InternalRaftRequest
	if entry.GetType() != raftpb.EntryNormal || proto.Unmarshal(entry.Data, &r) != nil {
		return false
	}
	return r.Put == nil && r.DeleteRange == nil && r.Txn == nil && r.Compaction == nil && r.LeaseGrant == nil && r.LeaseRevoke == nil
}
