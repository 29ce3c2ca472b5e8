// Package drill is the part of an EtcdBackupSchedule that tests its backups: it restores one into a temporary cluster, compares the
// data, records the result, and deletes the cluster. Next is a pure function, and its stories are in testdata.
// Package timetable computes when a drill is due.
//
// These invariants hold even if the operator crashes at any point:
//
//   - Only one drill runs at a time. None starts while a temporary cluster of the schedule exists.
//   - A running drill is rediscovered through its cluster. Its result is recorded once, before the cluster is deleted.
//   - A request begins one drill. Its result is recorded together with that of the drill.
//   - A cluster is deleted only if it was observed to belong to the schedule.
package drill
