package main

import (
	"runtime"
	"runtime/debug"
)

const (
	// tightGCPercent keeps the heap close to its live size. That is cheap for the buffers of uploads and segments, which have no pointers.
	tightGCPercent = 25
	// readerBallastBytes is never touched, and so takes no memory itself. It lets 12 MiB more garbage gather between two collections.
	readerBallastBytes = 48 << 20
)

// tuneGarbageCollection sets up the collector for the operation, until the result is called.
func (o *operation) tuneGarbageCollection() (restore func()) {
	// Decrypting a segment leaves over 100 KiB of garbage, however small it is.
	var ballast []byte
	if isWriter := o.Save != nil || o.Archive != nil; !isWriter {
		ballast = make([]byte, readerBallastBytes)
	}

	former := debug.SetGCPercent(tightGCPercent)
	return func() {
		debug.SetGCPercent(former)
		runtime.KeepAlive(ballast)
	}
}
