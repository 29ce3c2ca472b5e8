package health

import (
	"bufio"
	"bytes"
	"io"
	"regexp"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Metrics holds values from a member's /metrics. It is zero if the member does not serve them on its client URL.
type Metrics struct {
	// Fsync measures the write-ahead log, and Commit measures the database.
	Fsync, Commit Timing
	// Quota is in bytes, and negative if it is disabled.
	Quota int64
	// ActivePeers is true for the members to which this member has a Raft connection.
	ActivePeers map[etcd.MemberID]bool
	// Users is the load by user name. Only Quorate's members report it.
	Users map[string]UserLoad
	// ArchiveEnd is zero unless an archiver has reported to this member.
	ArchiveEnd ArchiveEnd
}

// ArchiveEnd is the moment up to which an archiver has stored the writes.
type ArchiveEnd struct {
	Time     time.Time
	Revision int64
}

// Timing is the number and the total duration of an operation since the member started.
type Timing struct {
	Count   float64 `json:"count"`
	Seconds float64 `json:"seconds"`
}

// maxMetricsBytes limits the decompressed metrics of one member.
const maxMetricsBytes = 4 << 20

// maxUnixSeconds is the end of the year 9999. JSON has no later time.
const maxUnixSeconds = 253402300799

const archiveMetricPrefix = "quorate_member_archive_"

// samplePattern matches a metric's name, its label Remote if it has one, and a finite value. JSON has no NaN or Inf.
var samplePattern = regexp.MustCompile(`^(\w+)(?:\{Local="\w+",Remote="(\w+)"\})? ([-+.\de]+)$`)

// ParseMetrics reads Prometheus' text format. Unlike expfmt, it keeps only one line in memory, because the text is
// untrusted. It returns zero if the text is incomplete or not from an etcd server.
func ParseMetrics(text io.Reader) Metrics {
	m := Metrics{ActivePeers: map[etcd.MemberID]bool{}}
	limited := &io.LimitedReader{R: text, N: maxMetricsBytes}
	lines := bufio.NewScanner(limited)
	for lines.Scan() {
		if bytes.HasPrefix(lines.Bytes(), []byte(userMetricPrefix)) {
			m.addUserSample(lines.Bytes())
		}
		if !bytes.HasPrefix(lines.Bytes(), []byte("etcd_")) && !bytes.HasPrefix(lines.Bytes(), []byte(archiveMetricPrefix)) {
			continue
		}
		if match := samplePattern.FindStringSubmatch(lines.Text()); match != nil {
			if value, err := strconv.ParseFloat(match[3], 64); err == nil {
				m.setSample(match[1], match[2], value)
			}
		}
	}
	if lines.Err() != nil || limited.N == 0 || m.Quota == 0 {
		return Metrics{}
	}
	return m
}

func (m *Metrics) setSample(name, remote string, value float64) {
	switch name {
	case "etcd_disk_wal_fsync_duration_seconds_count":
		m.Fsync.Count = value
	case "etcd_disk_wal_fsync_duration_seconds_sum":
		m.Fsync.Seconds = value
	case "etcd_disk_backend_commit_duration_seconds_count":
		m.Commit.Count = value
	case "etcd_disk_backend_commit_duration_seconds_sum":
		m.Commit.Seconds = value
	case "etcd_server_quota_backend_bytes":
		m.Quota = int64(value)
	case archiveMetricPrefix + "end_revision":
		m.ArchiveEnd.Revision = int64(value)
	case archiveMetricPrefix + "end_timestamp_seconds":
		if value > 0 && value <= maxUnixSeconds {
			m.ArchiveEnd.Time = time.Unix(int64(value), 0).UTC()
		}
	case "etcd_network_active_peers":
		var id etcd.MemberID
		if value > 0 && id.UnmarshalText([]byte(remote)) == nil && len(m.ActivePeers) < bounds.MaxItems {
			m.ActivePeers[id] = true
		}
	}
}
