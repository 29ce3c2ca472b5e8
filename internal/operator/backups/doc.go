// Package backups has what the controllers of EtcdBackup and EtcdBackupSchedule observe, do and report. Each file is named
// after its step: observe_, act_ or status_. The restore of a cluster is part of the cluster's reconcile.
//
// The subpackages decide, and are pure: backupplan about one EtcdBackup, scheduleplan about a schedule's backups and its store,
// drillplan about drills, and archiveplan about the archiver. Package timetable computes when a backup, a drill or a defragmentation is due.
package backups
