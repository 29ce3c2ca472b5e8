// Package retention decides which backups of one EtcdBackupSchedule are deleted. Evaluate is a pure function from the
// backups, the policy and the current time to one verdict per backup, with an explanation for the user. Its stories
// are in testdata.
//
// It imports only the standard library, and uses no client, no clock and no Kubernetes types.
//
// These invariants hold for every policy:
//
//   - The newest verified backup is kept, and so is the newest one that was verified by a restore.
//   - The newest verified backup of each previous cluster is kept, because a cluster that was recreated by mistake
//     under the same name starts empty.
//   - Backups displace only those of their own lineage. Each timeline keeps its own bases of the archive.
//   - A running backup is kept. So is a backup with a future timestamp: after the clock was set back, its age is unknown.
//   - A policy without rules deletes nothing.
//   - Only a verified backup replaces an older verified one. A complete but unverified backup is kept in addition.
//   - Age is measured from the newest verified backup, not from the current time. So backups do not expire while no
//     new ones are created, and a forward clock jump alone deletes nothing.
package retention
