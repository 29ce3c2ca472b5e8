package status

import (
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// minProgressSeconds is how long a copy must advance at its mean rate before the status is written again.
	minProgressSeconds = 2
	// percentWithoutRate replaces that during the first second, and with an agent that reports no rate.
	percentWithoutRate = 10
	// maxRemainingSeconds bounds an estimate from a false or tiny rate.
	maxRemainingSeconds = 100 * 60 * 60
)

// ProgressOf returns the status of a copy, or nil if its size is unknown. To limit the writes, it returns previous, which may be nil,
// until the copy has advanced by a percent and by minProgressSeconds.
func ProgressOf(t memberapi.Transfer, previous *v1alpha1.Progress) *v1alpha1.Progress {
	if t.TotalBytes <= 0 {
		return nil
	}
	copied := min(max(0, t.Bytes), t.TotalBytes)
	p := &v1alpha1.Progress{Percent: int32(100 * float64(copied) / float64(t.TotalBytes)), CopiedBytes: copied, TotalBytes: t.TotalBytes}
	if t.BytesPerSecond > 0 && copied < t.TotalBytes {
		p.RemainingSeconds = int32(min((t.TotalBytes-copied)/t.BytesPerSecond, maxRemainingSeconds) + 1)
	}
	if previous == nil || previous.TotalBytes == 0 || copied < previous.CopiedBytes { // An attempt has begun.
		return p
	}
	isTooEarly := (copied-previous.CopiedBytes)/minProgressSeconds < t.BytesPerSecond
	if t.BytesPerSecond <= 0 {
		isTooEarly = p.Percent < previous.Percent+percentWithoutRate
	}
	if p.Percent == previous.Percent || isTooEarly && p.Percent < 100 {
		return previous
	}
	return p
}

// WithJobProgress adds what a Job reports to the status of its copy, which may be nil. While members send or receive the copy,
// their figures are the exact ones, and only the store's trouble is added. The result is nil if there is nothing to show.
func WithJobProgress(copying *v1alpha1.Progress, job backupformat.Progress) *v1alpha1.Progress {
	p := ptr.Deref(copying, v1alpha1.Progress{})
	if p.TotalBytes > 0 && p.Percent < 100 {
		job = backupformat.Progress{Trouble: job.Trouble}
	}
	if p.TotalBytes == 0 && job.Total > 0 {
		p.Percent = backuppod.Percent(job)
	}

	if p.Activity = backuppod.DescribeProgress(job); copying == nil && p.Activity == "" {
		return nil
	}
	return &p
}
