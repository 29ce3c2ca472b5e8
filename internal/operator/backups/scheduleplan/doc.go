// Package scheduleplan decides the next step for one EtcdBackupSchedule: create a backup, delete one, check the store, or
// wait. It also evaluates the backup health of a schedule or a cluster. It is pure: it uses no client, no clock and no
// Kubernetes types. Its stories are in testdata.
//
// It combines package timetable, which decides when a backup is due, with package retention, which decides which
// backups are kept. It may import only those two and the standard library.
package scheduleplan
