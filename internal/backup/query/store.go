package query

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// maxProblemBytes is more than other texts may have, because a problem ends with the user's choices.
const maxProblemBytes = 4096

// ReadCatalog lists a directory, which is empty or ends with a slash. Anyone who can write to the store can forge an entry that is not signed.
func (c *Client) ReadCatalog(ctx context.Context, dir string) ([]backupformat.CatalogEntry, error) {
	entries, err := call[[]backupformat.CatalogEntry](ctx, c, PathCatalog, dir, nil)
	for i := range entries {
		e := &entries[i]
		for _, text := range []*string{(*string)(&e.Problem), (*string)(&e.Verification), &e.EtcdVersion, &e.SHA256} {
			*text = bounds.SanitizeText(*text)
		}
	}
	if slices.ContainsFunc(entries, func(e backupformat.CatalogEntry) bool { return e.Name.Validate() != nil }) {
		return nil, errInvalid
	}
	return entries, err
}

// Select returns what a recovery with the selection would restore.
func (c *Client) Select(ctx context.Context, selection backupformat.Selection) (backupformat.Recovery, error) {
	r, err := call[backupformat.Recovery](ctx, c, PathSelect, selection, nil)
	words := strings.FieldsFunc(bounds.Truncate(r.Problem, maxProblemBytes), func(r rune) bool { return !strconv.IsPrint(r) })
	r.Backup, r.Problem = backupformat.Name(bounds.SanitizeText(string(r.Backup))), strings.Join(words, " ")
	if r.Point != nil {
		r.Point.OtherHistory = bounds.SanitizeText(r.Point.OtherHistory)
	}
	return r, err
}

// FindLookAlikes returns what the store has under the selected name in other namespaces. Package orphans validates the names.
func (c *Client) FindLookAlikes(ctx context.Context, selection backupformat.Selection) (backupformat.LookAlikes, error) {
	return call[backupformat.LookAlikes](ctx, c, PathLookAlikes, selection, nil)
}

// SaveSnapshot writes a plain snapshot to a new file that only the user can read, and returns its path. dir and pattern are those
// of os.CreateTemp. The file remains only if it has the selection's SHA256, or else the Job's: only the Job knows that of a merge.
func (c *Client) SaveSnapshot(ctx context.Context, selection backupformat.Selection, dir, pattern string, onProgress func(percent int)) (string, error) {
	file, err := os.CreateTemp(dir, pattern)
	if err != nil {
		return "", err
	}
	_, err = call(ctx, c, PathSnapshot, selection, func(want backupformat.Content, rest io.Reader) error {
		want.SHA256 = cmp.Or(selection.SHA256, bounds.SanitizeText(want.SHA256))
		return receive(file, rest, want, onProgress)
	})
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		_ = os.Remove(file.Name())
		return "", err
	}
	return file.Name(), nil
}

func receive(dst io.Writer, src io.Reader, want backupformat.Content, onProgress func(percent int)) error {
	if want.Size <= 0 {
		return errInvalid
	}
	decoder, err := zstd.NewReader(src, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(WindowBytes))
	if err != nil {
		return err
	}
	defer decoder.Close()
	hash := sha256.New()
	for written := int64(0); written < want.Size; {
		onProgress(int(100 * written / want.Size))
		n, err := io.CopyN(io.MultiWriter(dst, hash), decoder, min(want.Size-written, WindowBytes))
		if _, isLocal := errors.AsType[*fs.PathError](err); isLocal {
			return err
		}
		if written += n; err != nil {
			return fmt.Errorf("%w after %d of %d bytes: %w", ErrDisconnected, written, want.Size, err)
		}
	}
	_, _ = decoder.Read(make([]byte, 1)) // This reaches the trailer.
	if got := fmt.Sprintf("%x", hash.Sum(nil)); got != want.SHA256 {
		return fmt.Errorf("the download has SHA-256 %s, but %s was recorded", got, want.SHA256)
	}
	return nil
}
