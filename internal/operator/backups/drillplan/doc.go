// Package drillplan decides the next step for the drills (restore tests) of one EtcdBackupSchedule: start a drill, record
// its result, delete its temporary cluster, or wait. It also compares the restored data with the source. It is pure:
// it uses no client, no clock and no Kubernetes types. Its stories are in testdata.
//
// Package timetable decides when a drill is due. This package may import only that one and the standard library.
//
// These invariants hold even if the operator crashes at any point:
//
//   - Only one drill runs at a time. None starts while a temporary cluster of the schedule exists.
//   - A running drill is rediscovered through its cluster. Its result is recorded once, before the cluster is deleted.
//   - A cluster is deleted only if it was observed to belong to the schedule.
package drillplan
