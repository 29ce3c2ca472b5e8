// Package prune is the part of an EtcdBackupSchedule that deletes the backups that its retention does not keep.
// Next is a pure function, and its stories are in ../testdata. Package retention evaluates the rules.
//
// A complete backup goes through these steps, and is kept again as soon as a rule or an exemption selects it:
//
//  1. No rule keeps it. It is marked with status.deletionTime, one GracePeriod ahead.
//  2. That time has come, and no restore in the namespace needs it. One Job deletes the data of all such backups in a store.
//  3. The Job reports the data as deleted. The EtcdBackup is deleted.
//
// The Job leaves a backup that the store exempts, because another Kubernetes may have asked for that.
// Only a backup that the schedule has made, or that a user has adopted, is ever named to the Job.
package prune
