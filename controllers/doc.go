// Package controllers contains the reconcilers for EtcdCluster, EtcdBackupStore, EtcdBackup, EtcdBackupSchedule and EtcdRestore, one
// file for each kind. Start with etcdcluster.go. The reconciler in job.go ends the Jobs of all of them.
//
// A reconcile gets the object, observes, plans, performs at most one action, and updates the status. The packages
// below internal/operator implement these steps. A reconcile never sleeps. It is triggered by watch events, and
// requeued at intervals to poll etcd.
//
// This package may use the protocol and the client of the member agent, but must not import the agent itself.
package controllers
