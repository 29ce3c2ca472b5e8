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

// Name is the path of a backup relative to the store's prefix, which its manifest records. The backup of an EtcdBackup is
// named NAMESPACE/CLUSTER/NAME.UID. A name that comes from a user, a store or an annotation can have any form; see Validate.
type Name string

// NewName returns the name under which an EtcdBackup's backup is stored. The name ends with the EtcdBackup's UID, so it
// cannot collide with that of an earlier EtcdBackup of the same name, or of one in another Kubernetes cluster.
func NewName(namespace, cluster, backup, uid string) Name {
	return Name(namespace + "/" + cluster + "/" + backup + "." + uid)
}

// Validate returns an error if the name is not valid. A valid name has at most 600 characters, in slash-separated
// segments of at most 215. Each segment starts and ends with a letter or digit, and contains only letters, digits,
// '-', '.' and '_'.
func (n Name) Validate() error {
	if n == "" {
		return fmt.Errorf("name of the backup is missing")
	}
	if len(n) > maxNameLength {
		return fmt.Errorf("name of the backup has %d characters: at most %d", len(n), maxNameLength)
	}

	for part := range strings.SplitSeq(string(n), "/") {
		if len(part) > maxSegmentLength {
			return fmt.Errorf("name of the backup %q has a part of %d characters: at most %d", n, len(part), maxSegmentLength)
		}
		if !segmentPattern.MatchString(part) {
			return fmt.Errorf("name of the backup %q: between slashes it begins and ends with a letter or digit, and holds only those, '-', '.' and '_'", n)
		}
	}
	return nil
}

// Base returns NAME.UID, which is the backup's name in exclude and storedName. It returns "" for the empty name.
func (n Name) Base() string {
	_, base := path.Split(string(n))
	return base
}

// Owner returns the name of the EtcdBackup that made the backup.
func (n Name) Owner() string {
	owner, _, _ := strings.Cut(n.Base(), ".")
	return owner
}

// OwnerUID returns the UID of the EtcdBackup that made the backup. It returns "" if the name has no UID, for example
// because a user chose it.
func (n Name) OwnerUID() string {
	_, uid, _ := strings.Cut(n.Base(), ".")
	return uid
}

// Dir returns the backup's directory with a final slash, or "" for the root of the store.
func (n Name) Dir() string {
	if dir := n.ClusterPath(); dir != "." {
		return dir + "/"
	}
	return ""
}

// ClusterPath returns NAMESPACE/CLUSTER, as messages show it and --from accepts it. It returns "." for the root of the store.
func (n Name) ClusterPath() string { return path.Dir(string(n)) }

// Namespace returns the part of ClusterPath before the first slash.
func (n Name) Namespace() string {
	namespace, _, _ := strings.Cut(n.ClusterPath(), "/")
	return namespace
}

// Cluster returns the part of ClusterPath after the first slash, or "" if it has none.
func (n Name) Cluster() string {
	_, cluster, _ := strings.Cut(n.ClusterPath(), "/")
	return cluster
}

// ManifestKey returns the key of the backup's manifest, relative to the store's prefix.
func (n Name) ManifestKey() string { return string(n) + manifestSuffix }

// DataKey returns the key of the backup's data, relative to the store's prefix.
func (n Name) DataKey(compression Compression, encrypted bool) string {
	key := string(n) + dataSuffix
	if compression == CompressionZstd {
		key += zstdSuffix
	}
	if encrypted {
		key += ageSuffix
	}
	return key
}

// DataKeys returns every key that the backup's data can have.
func (n Name) DataKeys() []string {
	return []string{
		n.DataKey(CompressionNone, false), n.DataKey(CompressionNone, true),
		n.DataKey(CompressionZstd, false), n.DataKey(CompressionZstd, true),
	}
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
	Name Name
	// Compression and Encrypted are set only for KindData.
	Compression Compression
	Encrypted   bool
}

// ParseObject parses an object key. An object that is not part of a backup has KindOther and must never be deleted.
func ParseObject(key string) Object {
	if name, ok := strings.CutSuffix(key, manifestSuffix); ok {
		if Name(name).Validate() != nil {
			return Object{}
		}
		return Object{Kind: KindManifest, Name: Name(name)}
	}
	rest, encrypted := strings.CutSuffix(key, ageSuffix)
	rest, compressed := strings.CutSuffix(rest, zstdSuffix)
	name, ok := strings.CutSuffix(rest, dataSuffix)
	if !ok || Name(name).Validate() != nil {
		return Object{}
	}
	o := Object{Kind: KindData, Name: Name(name), Compression: CompressionNone, Encrypted: encrypted}
	if compressed {
		o.Compression = CompressionZstd
	}
	return o
}

// exemptionSuffix ends the key of the object that exempts a backup from retention. Only its existence counts.
const exemptionSuffix = ".keep"

// ExemptionKey returns the key of the backup's exemption, relative to the store's prefix.
func (n Name) ExemptionKey() string { return string(n) + exemptionSuffix }

// ParseExemptionKey is the inverse of Name.ExemptionKey. It returns false for any other object.
func ParseExemptionKey(key string) (Name, bool) {
	name, ok := strings.CutSuffix(key, exemptionSuffix)
	return Name(name), ok
}
