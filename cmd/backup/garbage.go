package main

import (
	"runtime"
	"runtime/debug"
)

const (
	// tightGCPercent keeps the heap close to its live size. That is cheap for the buffers of uploads and segments, which have no pointers.
	tightGCPercent = 25
	// readerBallastBytes is never touched, and so takes no memory itself. It lets that much more garbage gather between two collections.
	readerBallastBytes = 16 << 20
)

// tuneGarbageCollection sets up the collector for the operation, until the result is called.
func (o *operation) tuneGarbageCollection() (restore func()) {
	if o.Save != nil || o.Archive != nil {
		former := debug.SetGCPercent(tightGCPercent)
		return func() { debug.SetGCPercent(former) }
	}

	// Decrypting a segment leaves over 100 KiB of garbage, however small it is.
	ballast := make([]byte, readerBallastBytes)
	return func() { runtime.KeepAlive(ballast) }
}
