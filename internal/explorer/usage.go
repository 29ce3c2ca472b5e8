package explorer

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/usage"
)

// UsageReport describes the keys that a scan has read so far. Each report replaces the previous one. Its names are
// escaped text instead of base64url, because `kubectl quorate usage` prints it.
type UsageReport struct {
	Revision int64 `json:"revision"`
	// TotalKeys is the number of keys under the prefix. Complete is true when all of them are included.
	TotalKeys int64 `json:"totalKeys"`
	Complete  bool  `json:"complete"`
	usage.Summary
	// Databases omits the members that did not report their size.
	Databases []Database `json:"databases,omitempty"`
}

// Database is the size of one member's database file, in bytes. Defragmentation would free about Reclaimable.
type Database struct {
	Endpoint    string `json:"endpoint"`
	Size        int64  `json:"size"`
	InUse       int64  `json:"inUse"`
	Reclaimable int64  `json:"reclaimable"`
}

const (
	// maxUsageScans limits the concurrent scans of one target.
	maxUsageScans       = 2
	usageReportInterval = time.Second
)

// serveUsage streams the reports of a scan. It stops when the browser cancels the request.
func (c *call) serveUsage() error {
	p := c.params()
	prefix := p.decoded("prefix")
	if p.err != nil {
		return p.err
	}
	release, err := c.limits.acquire("usage scans", c.resolved.ID, maxUsageScans)
	if err != nil {
		return err
	}
	defer release()
	c.audit("list", prefix)
	return ScanUsage(c.r.Context(), c.Client, prefix, func(report UsageReport) error { return c.sendLine(report) })
}

// ScanUsage reads the keys under prefix at one revision. It calls onReport after the first keys, then every second, and
// at the end. If the scan fails after some keys, the last report includes them. The error is an *Error.
func ScanUsage(ctx context.Context, etcd *keyspace.Client, prefix string, onReport func(UsageReport) error) error {
	if len(prefix) > usage.MaxPrefixBytes {
		return Errorf(CodeInvalid, "The prefix is longer than %d bytes. Scan a shorter one.", usage.MaxPrefixBytes)
	}
	databases := make(chan []Database, 1)
	go func() { databases <- readDatabases(ctx, etcd) }() // A member that hangs must not delay the first report.
	totalKeys, err := etcd.Count(ctx, prefix)
	if err != nil {
		return explainUsageError(err, UsageReport{})
	}
	report := UsageReport{TotalKeys: totalKeys}
	var reportedAt time.Time
	counter := usage.NewCounter(prefix)
	sendReport := func() error {
		if report.Databases == nil && (report.Complete || len(databases) > 0) {
			report.Databases = <-databases
		}
		report.Summary, reportedAt = counter.Summary(), time.Now()
		if report.Complete || report.Keys > report.TotalKeys { // The count is from an earlier revision.
			report.TotalKeys = report.Keys
		}
		return onReport(report)
	}
	report.Revision, err = etcd.Scan(ctx, keyspace.ScanOptions{Prefix: prefix, Values: true}, func(batch []keyspace.KeyValue, revision int64) error {
		report.Revision = revision
		for _, kv := range batch {
			counter.Add(kv.Key, len(kv.Value), kv.Version)
		}
		if time.Since(reportedAt) < usageReportInterval {
			return nil
		}
		return sendReport()
	})
	if report.Complete = err == nil; report.Complete {
		return explainUsageError(sendReport(), report)
	}
	if report.Keys > 0 {
		_ = sendReport() // The error of the scan is more useful.
	}
	return explainUsageError(err, report)
}

func explainUsageError(err error, report UsageReport) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, keyspace.ErrCompacted):
		return Errorf(CodeCompacted, "etcd compacted revision %d during the scan, so the figures include only %d of %d keys. Nothing was written. "+
			"Scan again, or scan a prefix with fewer keys.", report.Revision, report.Keys, report.TotalKeys)
	case errors.Is(err, rpctypes.ErrPermissionDenied):
		return Errorf(CodeDenied, "This etcd user has no permission to read all of these keys. Nothing was written. "+
			"Scan a prefix that the user can read, including its trailing slash, or sign in with --etcd-user.")
	case errors.Is(err, rpctypes.ErrUserEmpty):
		return Errorf(CodeDenied, "etcd has authentication enabled. Sign in with --etcd-user.")
	}
	return toAPIError(err)
}

// readDatabases never returns nil.
func readDatabases(ctx context.Context, etcd *keyspace.Client) []Database {
	databases := []Database{}
	for _, m := range etcd.Members(ctx) {
		if m.Err == nil && m.SizeInUse > 0 {
			databases = append(databases, Database{Endpoint: m.Endpoint, Size: m.Size, InUse: m.SizeInUse, Reclaimable: max(0, m.Size-m.SizeInUse)})
		}
	}
	return databases
}
