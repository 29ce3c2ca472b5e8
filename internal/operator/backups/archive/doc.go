// Package archive is the part of an EtcdBackupSchedule that runs its archiver, judges whether that works, and asks for a backup when
// the archive needs a base. Next is a pure function, and its stories are in testdata. Package schedule makes the backups.
//
// The archive consists of periods. One begins when an archiver has stored its first segment with new settings, or after a gap.
// Only a backup that is created during a period is its base. So no gap, and no segment with the former protection of the
// store, follows a base, and that does not depend on any clock.
package archive
