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

// MaxHashes is how many hashes of a kind are remembered: as many as etcd does of compactions.
const MaxHashes = 10

// maxComparisons bounds what is read of the file: twice what the hashes take.
const maxComparisons = 8 << 10

// Comparisons is what a member has hashed of its keys, beyond a restart. Only who was the
// same as the others before is replaced when its disk has changed a byte.
type Comparisons struct {
	// ClusterID and MemberID say whose keys these are. Data that was put in place of others
	// has other ones.
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// Line is the release line that has computed the hashes.
	Line string `json:"line"`
	// Database is the file that they are of: see DatabaseID.
	Database uint64 `json:"database,omitempty"`
	// Since and Round are told as memberapi.Comparing.
	Since time.Time `json:"since"`
	Round int64     `json:"round,omitempty"`
	// Compactions are the hashes that compactions have brought, Asked those that the operator has
	// asked for; the oldest first.
	Compactions []memberapi.KeysHash `json:"compactions,omitempty"`
	Asked       []memberapi.KeysHash `json:"asked,omitempty"`
}

// ReadComparisons is what is remembered of a member, as of now. What is damaged, or is of other data,
// counts as nothing: found is false.
func ReadComparisons(l Layout, cluster etcd.ClusterID, member etcd.MemberID, line string) (c Comparisons, found bool) {
	now := time.Now()
	none := Comparisons{ClusterID: cluster, MemberID: member, Line: line, Since: now}
	f, err := os.Open(l.ComparisonsFile())
	if err != nil {
		return none, false
	}
	defer func() { _ = f.Close() }() // only read from
	content, err := io.ReadAll(io.LimitReader(f, maxComparisons))
	if err != nil {
		return none, false
	}
	// The disk may be the one that changes bytes.
	sum, encoded, _ := bytes.Cut(bytes.TrimSuffix(content, []byte("\n")), []byte(" "))
	if string(sum) != sumOfComparisons(encoded) || json.Unmarshal(encoded, &c) != nil || c.ClusterID != cluster || c.MemberID != member {
		return none, false
	}
	if c.Since.After(now) { // the clock was wrong, then or now
		c.Since = now
	}
	if c.Line != line || c.Database != 0 && c.Database != l.DatabaseID() {
		c.Line, c.Compactions, c.Asked = line, nil, nil
	}
	return c, true
}

// DatabaseID changes when another file takes the place of etcd's database; 0 where there is none.
func (l Layout) DatabaseID() uint64 {
	info, err := os.Stat(l.Database())
	if err != nil {
		return 0
	}
	return info.Sys().(*syscall.Stat_t).Ino
}

// Write replaces what is remembered.
func (c Comparisons) Write(l Layout) error {
	encoded, err := json.Marshal(c)
	if err != nil {
		return fmt.Errorf("encode comparisons: %w", err)
	}
	return writeDurable(l.ComparisonsFile(), fmt.Appendf(nil, "%s %s\n", sumOfComparisons(encoded), encoded))
}

func sumOfComparisons(encoded []byte) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(encoded))
}
