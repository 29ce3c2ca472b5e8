// Package schedule is the part of an EtcdBackupSchedule that creates its backups.
// Next is a pure function, and its stories are in ../testdata. Package timetable computes when a backup is due.
package schedule
