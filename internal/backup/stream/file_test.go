package stream

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
)

// The pack functions write to memory, which cannot fail.

func packGzip(content []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write(content)
	_ = w.Close()
	return b.Bytes()
}

func packZstd(content []byte) []byte {
	w, _ := zstd.NewWriter(nil)
	return w.EncodeAll(content, nil)
}

func packTar(content []byte) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	_ = w.WriteHeader(&tar.Header{Name: "snapshot.db", Size: int64(len(content))})
	_, _ = w.Write(content)
	_ = w.Close()
	return b.Bytes()
}

func packZip(content []byte, template zip.FileHeader, names ...string) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	w.RegisterCompressor(zstd.ZipMethodWinZip, zstd.ZipCompressor())
	for _, name := range names {
		header := template
		header.Name = name
		file, _ := w.CreateHeader(&header)
		_, _ = file.Write(content)
	}
	_ = w.Close()
	return b.Bytes()
}

func newFile(content []byte) File {
	return File{Content: bytes.NewReader(content), Size: int64(len(content))}
}

func readFile(f File) ([]byte, error) {
	r, err := NewFileReader(f)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}

// failingFile fails every read that includes one offset.
type failingFile struct {
	io.ReaderAt
	offset int64
}

func (f failingFile) ReadAt(p []byte, offset int64) (int, error) {
	if offset <= f.offset && f.offset < offset+int64(len(p)) {
		return 0, io.ErrClosedPipe
	}
	return f.ReaderAt.ReadAt(p, offset)
}

func TestFileFormats(t *testing.T) {
	snapshot, deflate := newSnapshot(1, 3000), zip.FileHeader{Method: zip.Deflate}
	for name, packed := range map[string][]byte{
		"plain":          snapshot,
		"gzip":           packGzip(snapshot),
		"gzip in pieces": slices.Concat(packGzip(snapshot[:100]), packGzip(snapshot[100:])),
		"zstd":           packZstd(snapshot),
		"pzstd":          slices.Concat([]byte("\x50\x2a\x4d\x18\x04\x00\x00\x00size"), packZstd(snapshot)),
		"zip":            packZip(snapshot, deflate, "db"),
		"stored zip":     packZip(snapshot, zip.FileHeader{}, "db"),
		"zip of macOS":   packZip(snapshot, deflate, "dir/", "dir/db", "__MACOSX/dir/._db"),
	} {
		t.Run(name, func(t *testing.T) {
			f := newFile(packed)
			f.MaxUnpackedBytes = int64(len(snapshot))
			if got, err := readFile(f); err != nil || !bytes.Equal(got, snapshot) {
				t.Errorf("read %d of %d bytes: %v", len(got), len(snapshot), err)
			}
			f.MaxUnpackedBytes--
			if got, err := readFile(f); name != "plain" && (reasonOf(err) != backupformat.TooLarge || len(got) >= len(snapshot)) {
				t.Errorf("read %d bytes of a file above the limit: %v", len(got), err)
			}
			flipped := bytes.Clone(packed)
			flipped[len(packed)/3] ^= 1
			for _, damaged := range [][]byte{flipped, packed[:len(packed)/2], packed[:40], {}} {
				if _, err := readFile(newFile(damaged)); reasonOf(err) != backupformat.Damaged {
					t.Errorf("%d damaged bytes: %v", len(damaged), err)
				}
			}
			for _, offset := range []int64{0, f.Size * 2 / 5, f.Size - 1} {
				if _, err := readFile(File{Content: failingFile{f.Content, offset}, Size: f.Size}); !errors.Is(err, io.ErrClosedPipe) {
					t.Errorf("the store fails at %d: %v", offset, err)
				}
			}
		})
	}
}

func TestUnknownFileFormats(t *testing.T) {
	snapshot := newSnapshot(1, 16)
	database := bytes.Clone(snapshot[:8192])
	binary.LittleEndian.PutUint32(database[boltPageSizeOffset:], 4096)
	binary.LittleEndian.PutUint64(database[boltPageCountOffset:], 2)
	for want, content := range map[string][]byte{
		"a tar archive,":             packTar(snapshot),
		"a tar archive inside gzip":  packGzip(packTar(snapshot)),
		"gzip data inside zstd":      packZstd(packGzip(snapshot)),
		"xz":                         []byte("\xfd7zXZ\x00\x00\x04"),
		"age":                        []byte("age-encryption.org/v1\n"),
		"unknown format,":            []byte("text"),
		"unknown format inside gzip": packGzip(make([]byte, 1<<20)),
		"of 0 files":                 packZip(nil, zip.FileHeader{}),
		"of 2 files":                 packZip(snapshot, zip.FileHeader{}, "a", "b"),
		"of many files":              packZip(nil, zip.FileHeader{}, slices.Repeat([]string{"a"}, 30_000)...),
		"encrypted zip":              packZip(snapshot, zip.FileHeader{Flags: 1}, "a"),
		"another compression":        packZip(snapshot, zip.FileHeader{Method: zstd.ZipMethodWinZip}, "a"),
		"128 MiB of memory":          []byte("\x28\xb5\x2f\xfd\x00\xa0\x01\x00\x00"),
		"without the SHA-256":        database,
	} {
		_, err := readFile(newFile(content))
		if text := fmt.Sprint(err); reasonOf(err) != backupformat.UnknownFormat || !strings.Contains(text, want) || strings.Contains(text, "damaged") {
			t.Errorf("want %q: %v", want, err)
		}
	}
	if _, err := readFile(newFile(database[:4096])); reasonOf(err) != backupformat.Damaged {
		t.Errorf("a snapshot that was cut between two pages: %v", err)
	}
	renamed := newFile(packGzip(database))
	renamed.IsDatabase = true
	if got, err := readFile(renamed); err != nil || !bytes.HasPrefix(got, database) {
		t.Errorf("a member's database: %v", err)
	}
}

// TestPackedFileAdvice verifies that the plain snapshot is advised and read where a packed one is refused.
func TestPackedFileAdvice(t *testing.T) {
	snapshot, deflate := newSnapshot(1, 3000), zip.FileHeader{Method: zip.Deflate}
	for i, content := range [][]byte{snapshot, packZip(snapshot, deflate, "db"), packZip(snapshot, deflate, "a", "b")} {
		f := newFile(content)
		f.MaxUnpackedBytes = int64(len(snapshot)) - 1
		if _, err := readFile(f); (err != nil) != (i > 0) || slices.Contains(backupformat.AdviceOf(err), advice.UsePlainSnapshot.Name) != (i > 0) {
			t.Errorf("file %d: %v", i, err)
		}
	}
}
