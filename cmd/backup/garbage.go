package main

import "runtime/debug"

// writerGCPercent keeps the heap close to its live size. That is cheap for the buffers of uploads, which have no pointers.
// A reader keeps the default: decrypting a segment leaves over 100 KiB of garbage, however small it is.
const writerGCPercent = 25

// tuneGarbageCollection sets up the collector for the operation, until the result is called.
func (o *operation) tuneGarbageCollection() (restore func()) {
	if isWriter := o.Save != nil || o.Archive != nil; !isWriter {
		return func() {}
	}

	former := debug.SetGCPercent(writerGCPercent)
	return func() { debug.SetGCPercent(former) }
}
