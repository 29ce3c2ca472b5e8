package restore

import (
	"bufio"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/quorate/quorate/internal/lib/writeback"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Receive writes the snapshot to its temporary file, syncs it and validates it. It returns a *memberapi.Refusal for an
// unusable snapshot.
func (s *Staging) Receive(req memberapi.SnapshotRequest, body io.Reader) (memberapi.Snapshot, error) {
	if req.IsCompressed {
		plain, err := newDecompressor(body, req.Size)
		if err != nil {
			return memberapi.Snapshot{}, err
		}
		defer plain.decoder.Close()
		body = plain
	}
	f, err := os.OpenFile(s.Layout.PartialSnapshotFile(), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return memberapi.Snapshot{}, fmt.Errorf("create file for the snapshot: %w", err)
	}
	out := writeback.New(f)
	buffered := bufio.NewWriterSize(out, 1<<20) // TLS delivers 16 KiB at a time
	fileSum, err := copySnapshot(io.MultiWriter(buffered, s), body, req)
	if err == nil {
		err = buffered.Flush()
	}
	if err := errors.Join(err, out.Finish(), f.Close()); err != nil {
		return memberapi.Snapshot{}, fmt.Errorf("take the snapshot: %w", err)
	}
	facts, err := readUsable(s.Layout.PartialSnapshotFile())
	if err != nil {
		return memberapi.Snapshot{}, err
	}
	return facts.describe(fileSum), nil
}

// copySnapshot verifies two checksums while it copies: that of the entire file, and the trailing checksum that etcd
// computes over the preceding bytes. It returns the former, which the request may omit.
func copySnapshot(to io.Writer, from io.Reader, req memberapi.SnapshotRequest) (string, error) {
	hash := sha256.New()
	out := io.MultiWriter(to, hash)
	buffer := make([]byte, 32<<10)
	if _, err := io.CopyBuffer(out, io.LimitReader(from, req.Size-sha256.Size), buffer); err != nil {
		return "", err
	}
	contentSum := hash.Sum(nil)
	var trailer [sha256.Size]byte
	if _, err := io.ReadFull(from, trailer[:]); err != nil {
		return "", fmt.Errorf("the file ends early: %w", err)
	}
	if _, err := out.Write(trailer[:]); err != nil {
		return "", err
	}
	if n, err := from.Read(buffer[:1]); n > 0 || !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("the file is longer than %d bytes, or its end was not seen: %w", req.Size, err)
	}
	fileSum := hex.EncodeToString(hash.Sum(nil))
	switch {
	case req.SHA256 != "" && fileSum != req.SHA256:
		return "", memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "What arrived has the SHA-256 %s and not %s.", fileSum, req.SHA256)
	case string(contentSum) != string(trailer[:]):
		return "", memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The snapshot does not have the SHA-256 that etcd has put at its end.")
	default:
		return fileSum, nil
	}
}
