// Package stores checks EtcdBackupStores. Observe reads a store, its users and its Job, and Next decides purely.
//
// The operator never connects to a store: a Job does, with the identity and the placement of one of the store's users. The
// result is only for people. No backup and no restore waits for it.
package stores
