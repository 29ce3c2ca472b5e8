// Package backups has what the controllers of EtcdBackup and EtcdBackupSchedule observe, do and report.
// The restore of a cluster is part of the cluster's reconcile.
//
// A schedule consists of parts, which a [Plan] connects. Each is a package with an observation, a pure function Next, an action and a
// status: schedule creates backups, prune deletes them, storecheck checks the store, drill tests a restore, and archive runs the
// archiver. They share package scope, and the pure packages summary, health and timetable.
//
// The files named observe_backup, act_backup and status_backup are about one EtcdBackup. Package backupplan decides about it.
package backups
