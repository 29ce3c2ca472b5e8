package stream

import (
	"bytes"
	"encoding/binary"
	"io"
)

// fileFormat is the format of a file, as messages name it.
type fileFormat string

const (
	formatDatabase fileFormat = "an etcd database"
	formatGzip     fileFormat = "gzip data"
	formatZstd     fileFormat = "zstd data"
	formatZip      fileFormat = "a zip archive"
	formatAge      fileFormat = "data encrypted with age"
	formatPGP      fileFormat = "data encrypted with PGP"
	formatOpenSSL  fileFormat = "data encrypted with OpenSSL"
	formatUnknown  fileFormat = "data in an unknown format"
)

// headerSize is the number of bytes from which a format is detected.
const headerSize = 512

// The layout of the meta page with which a bbolt database begins.
const (
	boltMagic           = "\xed\xda\x0c\xed"
	boltMagicOffset     = 16
	boltPageSizeOffset  = 24
	boltPageCountOffset = 56
)

// signatures also lists formats that are not supported, so that an error can name them.
var signatures = []struct {
	offset int
	magic  string
	format fileFormat
}{
	{boltMagicOffset, boltMagic, formatDatabase},
	{0, "\x1f\x8b", formatGzip},
	{0, "\x28\xb5\x2f\xfd", formatZstd},
	{1, "\x2a\x4d\x18", formatZstd}, // a skippable frame, as pzstd writes it
	{0, "PK\x03\x04", formatZip},
	{0, "PK\x05\x06", formatZip}, // an empty archive
	{257, "ustar", "a tar archive"},
	{0, "\xfd7zXZ\x00", "xz data"},
	{0, "BZh", "bzip2 data"},
	{0, "\x04\x22\x4d\x18", "lz4 data"},
	{0, "7z\xbc\xaf\x27\x1c", "a 7z archive"},
	{0, "age-encryption.org/", formatAge},
	{0, "-----BEGIN AGE", formatAge},
	{0, "-----BEGIN PGP", formatPGP},
	{0, "Salted__", formatOpenSSL},
	{0, "SQLite format 3", "an SQLite database"},
}

func detectFormat(header []byte) fileFormat {
	for _, s := range signatures {
		if len(header) > s.offset && bytes.HasPrefix(header[s.offset:], []byte(s.magic)) {
			return s.format
		}
	}
	return formatUnknown
}

// isBareDatabase reports whether a database of size bytes has all the pages that its header counts, and no trailer.
// This distinguishes the database file of a member from a truncated snapshot.
func isBareDatabase(header []byte, size int64) bool {
	if len(header) < headerSize {
		return false
	}
	bytesPerPage := uint64(binary.LittleEndian.Uint32(header[boltPageSizeOffset:]))
	return bytesPerPage >= pageSize && uint64(size)%bytesPerPage == 0 && uint64(size)/bytesPerPage >= binary.LittleEndian.Uint64(header[boltPageCountOffset:])
}

// Detection is the format of a file, as far as its header tells.
type Detection struct {
	// Name describes the format in a message, such as "a tar archive".
	Name string
	// IsPlain is true for an uncompressed database, and IsBare if that is complete but has no trailing SHA-256.
	IsPlain, IsBare bool
	// IsCompressed is true for the formats that NewFileReader unpacks.
	IsCompressed bool
	IsEncrypted  bool
}

// Detect reads the header of f.
func Detect(f File) (Detection, error) {
	header, err := io.ReadAll(io.NewSectionReader(f.Content, 0, headerSize))
	format := detectFormat(header)
	return Detection{
		Name: string(format), IsPlain: format == formatDatabase, IsBare: format == formatDatabase && isBareDatabase(header, f.Size),
		IsCompressed: format == formatGzip || format == formatZstd || format == formatZip,
		IsEncrypted:  format == formatAge || format == formatPGP || format == formatOpenSSL,
	}, err
}
