package observe

import (
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxSegmentNameLength is the API server's limit for the names in a RestorePoint.
const maxSegmentNameLength = 215

// newRestorePoint returns the state that a Job has read. The result must have a manifest.
func newRestorePoint(r *backupformat.FetchResult) *v1alpha1.RestorePoint {
	if p := r.Point; p != nil {
		return &v1alpha1.RestorePoint{
			Time: metav1.NewMicroTime(p.Time.Truncate(time.Millisecond)), Revision: p.Revision,
			FromArchive: true, LastSegment: bounds.Truncate(p.LastSegment, maxSegmentNameLength),
			OtherHistory: bounds.Truncate(bounds.SanitizeText(p.OtherHistory), maxSegmentNameLength),
		}
	}
	return &v1alpha1.RestorePoint{Time: metav1.NewMicroTime(r.Manifest.CreatedAt.Truncate(time.Second)), Revision: r.Manifest.Revision}
}

// toMergePoint returns the point with which another Job repeats the merge, or nil if there was none. reached may be nil.
func toMergePoint(reached *v1alpha1.RestorePoint) *backupformat.Point {
	if reached == nil || !reached.FromArchive {
		return nil
	}
	return &backupformat.Point{Revision: reached.Revision, Time: reached.Time.UTC(), LastSegment: reached.LastSegment}
}

// describeSelectedBackup is describeBackupLocation once a Job has selected the backup with this name, and from.Reached is set.
func describeSelectedBackup(from resource.RestoreFrom, name backupformat.Name) string {
	location, p := strings.TrimSuffix(from.Store.URL, "/")+"/"+string(name), from.Reached
	at := backupformat.FormatMoment(p.Time.Time)
	switch {
	case p.FromArchive:
		return fmt.Sprintf("%s with the archive up to %s (revision %d)", location, at, p.Revision)
	case !from.At.IsZero():
		return fmt.Sprintf("%s (from %s, revision %d; no archive has the later writes until %s)", location, at, p.Revision, backupformat.FormatMoment(from.At))
	}
	return fmt.Sprintf("%s (from %s, revision %d)", location, at, p.Revision)
}
