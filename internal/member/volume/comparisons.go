package volume

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// MaxHashes is the number of hashes kept in each list. etcd keeps the same number of compaction hashes.
const MaxHashes = 10

// maxComparisonsBytes limits how much of the file is read. It is twice the size of full hash lists.
const maxComparisonsBytes = 8 << 10

// Comparisons stores a member's key hashes across restarts. The operator replaces a member with silent disk corruption
// only if its earlier hashes matched those of the other members.
type Comparisons struct {
	// ClusterID and MemberID identify the member whose keys were hashed. An in-place restore changes both.
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// ReleaseLine is the etcd release line that computed the hashes.
	ReleaseLine string `json:"releaseLine"`
	// Database identifies the database file that was hashed. See DatabaseID.
	Database uint64 `json:"database,omitempty"`
	// Since and Round are reported in memberapi.ComparisonStatus.
	Since time.Time `json:"since"`
	Round int64     `json:"round,omitempty"`
	// Compactions holds the hashes that compactions produced, and Requested the hashes that the operator or a member requested.
	// Both are ordered oldest first.
	Compactions []memberapi.KeysHash `json:"compactions,omitempty"`
	Requested   []memberapi.KeysHash `json:"requested,omitempty"`
	// Outvoted is true while the member serves no client because of these hashes.
	Outvoted bool `json:"outvoted,omitempty"`
	// StoppedCleanly is false while etcd runs, and therefore after a crash.
	StoppedCleanly bool `json:"stoppedCleanly,omitempty"`
}

// ReadComparisons returns the stored hashes of a member. If the file is missing, is damaged or belongs to another
// member, it returns an empty history that starts now, and found is false.
func ReadComparisons(l Layout, cluster etcd.ClusterID, member etcd.MemberID, releaseLine string) (c Comparisons, found bool) {
	now := time.Now()
	empty := Comparisons{ClusterID: cluster, MemberID: member, ReleaseLine: releaseLine, Since: now}
	f, err := os.Open(l.ComparisonsFile())
	if err != nil {
		return empty, false
	}
	defer func() { _ = f.Close() }() // only read from
	content, err := io.ReadAll(io.LimitReader(f, maxComparisonsBytes))
	if err != nil {
		return empty, false
	}
	// The file has a checksum because it is stored on the disk whose corruption it helps to detect.
	sum, encoded, _ := bytes.Cut(bytes.TrimSuffix(content, []byte("\n")), []byte(" "))
	if string(sum) != comparisonsChecksum(encoded) || json.Unmarshal(encoded, &c) != nil || c.ClusterID != cluster || c.MemberID != member {
		return empty, false
	}
	if c.Since.After(now) { // the clock was wrong at the time of writing, or is wrong now
		c.Since = now
	}
	if c.ReleaseLine != releaseLine || c.Database != l.DatabaseID() {
		c.ReleaseLine, c.Compactions, c.Requested, c.Outvoted = releaseLine, nil, nil, false
	}
	return c, true
}

// DatabaseID returns the inode number of etcd's database, which changes when the file is replaced. It returns 0 if
// there is no database.
func (l Layout) DatabaseID() uint64 {
	info, err := os.Stat(l.Database())
	if err != nil {
		return 0
	}
	return info.Sys().(*syscall.Stat_t).Ino
}

// Write atomically replaces the stored hashes.
func (c Comparisons) Write(l Layout) error {
	encoded, err := json.Marshal(c)
	if err != nil {
		return fmt.Errorf("encode comparisons: %w", err)
	}
	return writeDurable(l.ComparisonsFile(), fmt.Appendf(nil, "%s %s\n", comparisonsChecksum(encoded), encoded))
}

func comparisonsChecksum(encoded []byte) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(encoded))
}
