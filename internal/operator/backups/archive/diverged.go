package archive

import (
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// mayHaveDiverged reports whether new backups may be no bases of the archive. An archiver that has stored nothing has not compared yet.
func (o Observation) mayHaveDiverged() bool {
	return o.Report == nil || o.Report.StoredUntil.IsZero() || o.Report.Failure == backupformat.ArchiveDiverged
}

// describeDivergence adds the way to each history to a cause.
func describeDivergence(cause string) message.Message {
	return message.New(cause, advice.RestoreArchivedHistory.Proven(), advice.KeepPresentHistory.Proven())
}
