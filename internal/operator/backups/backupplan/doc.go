// Package backupplan decides the next action and the status of one EtcdBackup. It is pure: it uses no client, no clock
// and no Kubernetes types.
package backupplan
