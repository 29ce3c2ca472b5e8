package archive

import (
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/records"
)

// maxBackupSkew is how far the clock of a backup's Job may be ahead of the members'. Reverting a volume takes longer.
const maxBackupSkew = 10 * time.Second

// FindDiverged returns the backups that have another history than the archive of their timeline, and so are no bases of it. The
// result has the end of that archive, by the name of the backup. readHeader is called only for the last segment of a run that ends
// before a backup began, and returns zero for an unusable one.
func (x Index) FindDiverged(backups []backupformat.Manifest, readHeader func(backupformat.SegmentName) Header) map[backupformat.Name]*backupformat.Point {
	diverged, runs := map[backupformat.Name]*backupformat.Point{}, x.Runs()
	for i, run := range runs {
		end, last := &backupformat.Point{Revision: run.LastRevision(), Time: run.End()}, run[len(run)-1]
		hasLaterRun := i+1 < len(runs) && runs[i+1][0].Timeline == last.Timeline
		var header *Header
		for _, m := range backups {
			if m.Timeline.ID != last.Timeline || !m.CreatedAt.After(end.Time) || hasLaterRun && m.Revision > end.Revision {
				continue
			}
			if header == nil {
				header = new(readHeader(last))
			}
			if n := len(header.Marks); header.Diverged || n > 0 && wentBack(m, header.Marks[n-1]) {
				diverged[m.Name] = end
			}
		}
	}
	return diverged
}

// wentBack reports whether a backup has a lower revision than the cluster had before it. Without a quorum, its member may only lag.
func wentBack(m backupformat.Manifest, mark records.Mark) bool {
	return m.Revision < mark.Revision && m.Member.Name != "" && m.CreatedAt.After(time.UnixMilli(mark.UnixMilli).Add(maxBackupSkew))
}
