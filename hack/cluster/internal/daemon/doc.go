// Package daemon starts processes that outlive the command, and stops only processes that it has started.
//
// Each daemon has a record with its PID and start time. A process that reuses the PID has a different start time, and
// is never signaled.
package daemon
