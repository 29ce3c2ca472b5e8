package stream

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
)

const (
	// defaultMaxUnpackedBytes is twice the largest quota that etcd advises, because a database can have free pages beyond it.
	defaultMaxUnpackedBytes = 16 << 30
	// maxFileWindowBytes is the largest window that the zstd command decompresses by default.
	maxFileWindowBytes = 128 << 20
	// maxZipDirectoryBytes limits the directory of a zip archive, which archive/zip holds in memory.
	maxZipDirectoryBytes = 1 << 20
)

// File is a snapshot without a manifest: the output of etcdctl snapshot save, plain, in gzip or zstd, or as the only
// file of a zip archive. It is read sequentially, except for the directory of a zip archive.
type File struct {
	Content io.ReaderAt
	Size    int64
	// IsDatabase is true for the database file of a member, which has no trailing SHA-256.
	IsDatabase bool
	// MaxUnpackedBytes limits the content of a compressed file. The default is 16 GiB.
	MaxUnpackedBytes int64
}

// NewFileReader returns a Reader that unpacks f and verifies the trailing SHA-256. The format is detected from the
// content. Errors have reason UnknownFormat, TooLarge or Damaged. Errors from f.Content are returned unchanged.
func NewFileReader(f File) (*Reader, error) {
	r := &fileReader{source: &fileSource{ReaderAt: f.Content}, file: f, close: func() {}}
	if err := r.open(); err != nil {
		r.close()
		return nil, r.classifyError(err)
	}
	s := &hashingReader{src: r, hasher: newCountingHasher(), maxBytes: -1, skipHash: true}
	if f.IsDatabase {
		s.src = AppendChecksum(r)
	}
	return &Reader{source: s, decoded: s, plainDigest: newSnapshotDigest(), close: r.close}, nil
}

// fileReader returns the unpacked content of a File.
type fileReader struct {
	file     File
	source   *fileSource
	format   fileFormat
	unpacked io.Reader
	close    func()
	// header is the start of the unpacked content, and size counts the bytes that were returned.
	header []byte
	size   int64
}

func (r *fileReader) open() error {
	if err := r.readHeader(io.NewSectionReader(r.source, 0, r.file.Size)); err != nil {
		return err
	}
	var content io.Reader
	var err error
	switch r.format = detectFormat(r.header); r.format {
	case formatDatabase:
		return nil
	case formatGzip:
		content, err = gzip.NewReader(r.unpacked)
	case formatZstd:
		content, err = r.openZstd()
	case formatZip:
		content, err = r.openZip()
	default:
		return unknownFormatErrorf("%s", r.format)
	}
	if err != nil {
		return err
	}
	if err := r.readHeader(content); err != nil {
		return err
	}
	if inner := detectFormat(r.header); inner != formatDatabase {
		return unknownFormatErrorf("%s inside %s", inner, r.format)
	}
	return nil
}

// readHeader makes src the content, and reads its header without consuming it.
func (r *fileReader) readHeader(src io.Reader) error {
	buffered := bufio.NewReaderSize(src, bufferSize)
	header, err := buffered.Peek(headerSize)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if len(header) == 0 {
		return damagedErrorf("it is empty")
	}
	r.unpacked, r.header = buffered, bytes.Clone(header)
	return nil
}

func (r *fileReader) openZstd() (io.Reader, error) {
	decoder, err := zstd.NewReader(r.unpacked, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
		zstd.WithDecoderMaxWindow(maxFileWindowBytes), zstd.WithDecoderMaxMemory(maxFileWindowBytes))
	if err != nil {
		return nil, err
	}
	r.close = decoder.Close
	return decoder, nil
}

func (r *fileReader) openZip() (io.Reader, error) {
	r.source.inZipDirectory = true
	archive, err := zip.NewReader(r.source, r.file.Size)
	r.source.inZipDirectory = false
	if err != nil {
		return nil, err
	}
	files := slices.DeleteFunc(archive.File, func(f *zip.File) bool {
		return f.Mode().IsDir() || strings.HasPrefix(f.Name, "__MACOSX/") // macOS adds the attributes of each file
	})
	const encryptedFlag = 1
	switch {
	case len(files) != 1:
		return nil, unknownFormatErrorf("a zip archive of %d files", len(files))
	case files[0].Flags&encryptedFlag != 0:
		return nil, unknownFormatErrorf("an encrypted zip archive")
	}
	return files[0].Open()
}

// Read implements io.Reader.
func (r *fileReader) Read(p []byte) (int, error) {
	n, err := r.unpacked.Read(p)
	r.size += int64(n)
	switch limit := cmp.Or(r.file.MaxUnpackedBytes, defaultMaxUnpackedBytes); {
	case r.format != formatDatabase && r.size > limit:
		return 0, backupformat.Advise(backupformat.TooLarge.Errorf("the file unpacks to more than %d MiB", limit>>20), advice.UsePlainSnapshot)
	case err != nil && !errors.Is(err, io.EOF):
		return n, r.classifyError(err)
	case err != nil && !r.file.IsDatabase && isBareDatabase(r.header, r.size):
		return n, unknownFormatErrorf("a database without the SHA-256 that etcdctl snapshot save appends")
	}
	return n, err
}

// classifyError blames the data only if it was read successfully, and uses no feature that the decoder lacks.
func (r *fileReader) classifyError(err error) error {
	_, classified := errors.AsType[*backupformat.Error](err)
	switch {
	case r.source.err != nil:
		return r.source.err
	case classified:
		return err
	case errors.Is(err, zip.ErrAlgorithm):
		return unknownFormatErrorf("a zip archive with another compression than deflate")
	case errors.Is(err, zstd.ErrWindowSizeExceeded), errors.Is(err, zstd.ErrDecoderSizeExceeded), errors.Is(err, zstd.ErrUnknownDictionary):
		return unknownFormatErrorf("zstd data that needs a dictionary or more than %d MiB of memory", maxFileWindowBytes>>20)
	}
	return damagedErrorf("%s cannot be unpacked: %v", r.format, err)
}

// fileSource records the first read error, which a decoder may report as invalid data.
type fileSource struct {
	io.ReaderAt
	err            error
	inZipDirectory bool
	directoryBytes int
}

// ReadAt implements io.ReaderAt.
func (s *fileSource) ReadAt(p []byte, offset int64) (int, error) {
	if s.inZipDirectory {
		if s.directoryBytes += len(p); s.directoryBytes > maxZipDirectoryBytes {
			s.err = unknownFormatErrorf("a zip archive of many files")
		}
	}
	if s.err != nil {
		return 0, s.err
	}
	n, err := s.ReaderAt.ReadAt(p, offset)
	if err != nil && !errors.Is(err, io.EOF) {
		s.err = err
	}
	return n, err
}

func unknownFormatErrorf(format string, args ...any) error {
	err := backupformat.UnknownFormat.Errorf("the file is %s, which Quorate does not read", fmt.Sprintf(format, args...))
	return backupformat.Advise(err, advice.UsePlainSnapshot)
}
