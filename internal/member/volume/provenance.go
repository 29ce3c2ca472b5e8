package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// storedProvenance is the content of provenance.json. The file is optional in Format 4, so a build that does not know it
// may have forked the volume. It therefore names its timeline, and does not apply to any other.
type storedProvenance struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	memberapi.Provenance
}

// ReadProvenance returns what the operator has recorded for the authorized timeline, which is zero if there is nothing.
func (l Layout) ReadProvenance(authorization *memberapi.Authorization) (memberapi.Provenance, error) {
	if authorization == nil {
		return memberapi.Provenance{}, nil
	}

	content, err := os.ReadFile(l.ProvenanceFile())
	if errors.Is(err, fs.ErrNotExist) {
		return memberapi.Provenance{}, nil
	}
	if err != nil {
		return memberapi.Provenance{}, fmt.Errorf("read provenance.json: %w", err)
	}

	var stored storedProvenance
	if err := json.Unmarshal(content, &stored); err != nil {
		return memberapi.Provenance{}, fmt.Errorf("provenance.json is damaged: %w", err)
	}
	if stored.ClusterID != authorization.ClusterID {
		return memberapi.Provenance{}, nil
	}
	return stored.Provenance, nil
}

// WriteProvenance replaces provenance.json durably.
func (l Layout) WriteProvenance(timeline etcd.ClusterID, provenance memberapi.Provenance) error {
	content, err := json.MarshalIndent(storedProvenance{timeline, provenance}, "", "  ")
	if err != nil {
		return fmt.Errorf("encode provenance.json: %w", err)
	}
	return writeDurable(l.ProvenanceFile(), append(content, '\n'))
}

// MarkServing records that the member serves clients now. It changes only the time of an empty file, and does not sync:
// after a power cut, the member seems to have been down a little longer.
func (l Layout) MarkServing(now time.Time) error { return touch(l.servedFile(), now) }

// LastServed returns the time of the last MarkServing, or the zero time if it is unknown.
func (l Layout) LastServed() time.Time { return modificationTime(l.servedFile()) }

// MarkWritten is like MarkServing, and records that the revision has just risen.
func (l Layout) MarkWritten(now time.Time) error { return touch(l.writtenFile(), now) }

// LastWritten returns the time of the last MarkWritten, or the zero time if it is unknown.
func (l Layout) LastWritten() time.Time { return modificationTime(l.writtenFile()) }

func touch(path string, now time.Time) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(file.Close(), os.Chtimes(path, now, now))
}

func modificationTime(path string) time.Time {
	stat, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return stat.ModTime()
}
