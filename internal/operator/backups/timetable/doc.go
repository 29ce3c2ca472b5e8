// Package timetable decides when an EtcdBackupSchedule starts a backup or a drill. Next and NextDrill are pure
// functions from the spec, the previous runs and the current time to one Decision: run or wait, with a message for the
// user. Their stories are in testdata. The schedule of defragmentation also uses Parse.
//
// It imports only the standard library and github.com/robfig/cron. That library parses the fields of an expression,
// and cron.go handles daylight saving time. A binary that links this package must import time/tzdata if its image has
// no time zone database.
//
// These invariants hold even if the clock jumps:
//
//   - Each backup belongs to a slot, which is a time that the expression matches. The backup is named after its slot,
//     so creating it twice is a conflict.
//   - A slot never runs twice while its backup exists. It does not run if a newer slot has run, or if it precedes the
//     time at which the schedule was created, resumed or changed.
//   - If several slots were missed, only the newest one runs.
//   - Only one slot runs at a time.
//   - Setting back a clock that was ahead does not stall the schedule. Slots run again from the corrected time, except
//     those whose backups exist. There is no catch-up run.
package timetable
