// Package archiver copies the new records of a cluster to a store, as segments. See decision 0079.
//
// Three loops share one buffer, so that none waits for another: the poller asks one member for marks and records, the
// writer stores the segments, and a reporter for each member sends it the status. The buffer decides, and does no I/O.
// A fourth loop, the inspector, only reads the store, and adds its findings to the status.
package archiver
