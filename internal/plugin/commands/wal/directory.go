package wal

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/lib/raftlog"
)

// readDirectory reads the log below dir, which is a member's volume, etcd's data-dir, or its member or wal directory.
func readDirectory(ctx context.Context, dir string, query raftlog.Query) (raftlog.Page, error) {
	if stat, err := os.Stat(dir); err != nil {
		return raftlog.Page{}, err
	} else if !stat.IsDir() {
		return raftlog.Page{}, fmt.Errorf("%s is a file. Specify etcd's data directory, which contains member/wal. A snapshot has no log", dir)
	}
	for _, below := range []string{".", "member/wal", "wal", "data/member/wal"} {
		walDir := filepath.Join(dir, below)
		page, err := raftlog.Read(ctx, walDir, query, func() raftlog.Position { return readApplied(filepath.Join(walDir, "..", "snap", "db")) })
		if !errors.Is(err, raftlog.ErrNoLog) {
			return page, err
		}
	}
	return raftlog.Page{}, fmt.Errorf("%s has no write-ahead log. Specify etcd's data directory, which contains member/wal", dir)
}

// readApplied returns the last entry that a database has applied. It returns zero if the database is missing, in use,
// damaged, or from before etcd 3.5, which stored no term.
func readApplied(path string) (applied raftlog.Position) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { _ = recover() }() // bbolt panics on damaged pages.
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: time.Millisecond})
	if err != nil {
		return applied
	}
	defer db.Close()
	_ = db.View(func(tx *bbolt.Tx) error {
		if meta := tx.Bucket([]byte("meta")); meta != nil {
			if index, term := meta.Get([]byte("consistent_index")), meta.Get([]byte("term")); len(index) == 8 && len(term) == 8 {
				applied = raftlog.Position{Index: binary.BigEndian.Uint64(index), Term: binary.BigEndian.Uint64(term)}
			}
		}
		return nil
	})
	return applied
}
