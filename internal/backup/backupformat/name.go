package backupformat

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

// The suffixes of a backup's object keys.
const (
	manifestSuffix = ".json"
	dataSuffix     = ".db"
	zstdSuffix     = ".zst"
	ageSuffix      = ".age"
)

// These limits leave room for the prefix and the suffixes within the 1024 bytes of an object key and the 255 bytes of
// a file name.
const (
	maxNameLength    = 600
	maxSegmentLength = 215
)

var segmentPattern = regexp.MustCompile(`^[A-Za-z0-9]([-A-Za-z0-9._]*[A-Za-z0-9])?$`)

// CheckName returns an error if name is not a valid backup name. A valid name has at most 600 characters, in
// slash-separated segments of at most 215. Each segment starts and ends with a letter or digit, and contains only
// letters, digits, '-', '.' and '_'.
func CheckName(name string) error {
	if name == "" {
		return fmt.Errorf("name of the backup is missing")
	}
	if len(name) > maxNameLength {
		return fmt.Errorf("name of the backup has %d characters: at most %d", len(name), maxNameLength)
	}
	for part := range strings.SplitSeq(name, "/") {
		if len(part) > maxSegmentLength {
			return fmt.Errorf("name of the backup %q has a part of %d characters: at most %d", name, len(part), maxSegmentLength)
		}
		if !segmentPattern.MatchString(part) {
			return fmt.Errorf("name of the backup %q: between slashes it begins and ends with a letter or digit, and holds only those, '-', '.' and '_'", name)
		}
	}
	return nil
}

// OwnedName returns the name under which an EtcdBackup's backup is stored, and which its manifest records. The name
// ends with the EtcdBackup's UID, so it cannot collide with that of an earlier EtcdBackup of the same name, or of one
// in another Kubernetes cluster.
func OwnedName(namespace, cluster, backup, uid string) string {
	return namespace + "/" + cluster + "/" + backup + "." + uid
}

// OwnerUID returns the UID of the EtcdBackup that owns the named backup. It returns "" if the name has no UID, for
// example because a user chose it.
func OwnerUID(name string) string {
	_, uid, _ := strings.Cut(path.Base(name), ".")
	return uid
}

// Kind is the type of an object in a store.
type Kind int

// The kinds of objects.
const (
	KindOther Kind = iota
	KindManifest
	KindData
)

// Object is a parsed object key.
type Object struct {
	Kind Kind
	// Name is the name of the backup that the object belongs to.
	Name string
	// Compression and Encrypted are set only for KindData.
	Compression Compression
	Encrypted   bool
}

// ManifestName returns the key of a backup's manifest, relative to the store's prefix.
func ManifestName(name string) string { return name + manifestSuffix }

// DataName returns the key of a backup's data, relative to the store's prefix.
func DataName(name string, compression Compression, encrypted bool) string {
	data := name + dataSuffix
	if compression == CompressionZstd {
		data += zstdSuffix
	}
	if encrypted {
		data += ageSuffix
	}
	return data
}

// DataNames returns every key that a backup's data can have.
func DataNames(name string) []string {
	return []string{
		DataName(name, CompressionNone, false), DataName(name, CompressionNone, true),
		DataName(name, CompressionZstd, false), DataName(name, CompressionZstd, true),
	}
}

// ParseObject parses an object key. An object that is not part of a backup has KindOther and must never be deleted.
func ParseObject(key string) Object {
	if name, ok := strings.CutSuffix(key, manifestSuffix); ok {
		if CheckName(name) != nil {
			return Object{}
		}
		return Object{Kind: KindManifest, Name: name}
	}
	rest, encrypted := strings.CutSuffix(key, ageSuffix)
	rest, compressed := strings.CutSuffix(rest, zstdSuffix)
	name, ok := strings.CutSuffix(rest, dataSuffix)
	if !ok || CheckName(name) != nil {
		return Object{}
	}
	o := Object{Kind: KindData, Name: name, Compression: CompressionNone, Encrypted: encrypted}
	if compressed {
		o.Compression = CompressionZstd
	}
	return o
}
