// Package storecheck is the part of an EtcdBackupSchedule that checks its store. One Job finds missing backups, selects a backup as a
// disaster recovery would, and deletes leftovers and expired segments. Next is a pure function, and its stories are in ../testdata.
package storecheck
