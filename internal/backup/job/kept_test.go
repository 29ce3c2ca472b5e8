package job

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/handoff"
	"github.com/quorate/quorate/internal/backup/stream"
)

// TestOnlySmallBackupsAreKept verifies that a verification needs no scratch space for a large backup, which its pod has not requested.
func TestOnlySmallBackupsAreKept(t *testing.T) {
	for size, wantKept := range map[int]bool{4096: true, maxKeptBackupBytes: false} { // The checksum adds to the size.
		st, source := newStore(t), newThreeMemberCluster()
		source.content, _ = io.ReadAll(stream.AppendChecksum(bytes.NewReader(make([]byte, size))))
		saved := mustSave(t, source, st, newSaveOptions("prod/demo/a.u1"))

		reader := Reader{Store: st, ScratchDir: t.TempDir()}
		fetched, err := reader.ReadAndKeep(t.Context(), backupformat.Selection{Name: saved.Manifest.Name})
		must(t, err)

		_, err = os.Stat(filepath.Join(reader.ScratchDir, handoff.SnapshotFile))
		if hasFile := err == nil; fetched.Kept != wantKept || hasFile != wantKept || fetched.Plain != saved.Manifest.Plain {
			t.Errorf("a database of %d bytes gives %+v, and its file %v", size, fetched, err)
		}
	}
}
