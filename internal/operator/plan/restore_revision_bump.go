package plan

// A watcher that sees revisions go back gets no more events. So a restore raises the revision, and marks the earlier
// ones as compacted: clients then list again.

// bumpRevisions is how far a restored cluster's first revision lies above the
// backup's: no cluster that the backup was made of has come so far since.
const bumpRevisions = 1_000_000_000

// bump is by how much the revisions rise. Where the cluster that clients know was
// seen, it is counted from what that had last: the same backup restored twice then
// shows no revision twice.
func (w *planner) bump() int64 {
	rec := w.Record.Restore
	if !rec.InProgress() {
		return bumpRevisions
	}
	return bumpRevisions + max(0, rec.LastRevision-w.BackupSource.Revision)
}
