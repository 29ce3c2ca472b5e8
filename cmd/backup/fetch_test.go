//go:build envtest || lines

package main

import (
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/test/realarchive"
)

// fetchSnapshot writes the plain snapshot of a backup on a volume to a new file. identity may be empty.
func fetchSnapshot(t *testing.T, volume, identity string, s selection) (path string) {
	st, err := store.Open(t.Context(), store.Options{URL: "file://" + volume})
	must(t, err)
	defer func() { _ = st.Close() }()
	reader := job.Reader{Store: st}
	if identity != "" {
		reader.Identities, err = stream.ParseIdentities([]byte(identity))
		must(t, err)
	}
	path = filepath.Join(t.TempDir(), "snapshot.db")
	must(t, realarchive.Fetch(t.Context(), reader, s, path))
	return path
}
