package plan

// A watcher gets no more events if revisions go backwards. A restore therefore raises the revision and marks all
// earlier revisions as compacted, which makes clients list again.

// minRevisionBump is the minimum distance between the backup's revision and the first revision of the restored
// cluster. It is larger than the number of revisions that the original cluster can have written since the backup.
const minRevisionBump = 1_000_000_000

// revisionBump returns the number to add to the backup's revision. An in-place restore counts from the last observed
// revision of the old cluster, so that restoring the same backup twice never repeats a revision.
func (p *planner) revisionBump() int64 {
	record := p.Record.Restore
	if !record.InProgress() {
		return minRevisionBump
	}
	return minRevisionBump + max(0, record.LastRevision-p.BackupSource.Revision)
}
