// Package scope has what the parts of an EtcdBackupSchedule share: the objects that are read once for all of them, the status to which
// each adds its fields, and the Event with which each reports an action. The controller of EtcdBackups reads its source here too.
package scope
