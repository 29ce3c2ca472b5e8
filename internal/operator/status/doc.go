// Package status computes the status of an EtcdCluster, EtcdBackup, EtcdBackupSchedule or EtcdRestore from an
// observation and a decision. Its functions do no I/O. The status of a cluster has no value that changes in steady state.
package status
