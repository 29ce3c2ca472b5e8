// Package summary has the facts about an EtcdBackupSchedule, its cluster and its backups on which several decisions rest.
// It is pure: it uses no client, no clock and no Kubernetes types.
package summary
