package server

import (
	"testing"
	"time"
)

// TestStalledRead verifies that a defragmentation waits for a snapshot download, unless the download has stalled.
func TestStalledRead(t *testing.T) {
	t.Parallel()
	stopped := make(chan struct{})
	r := &snapshotReads{}
	if err := r.waitUntilIdle(stopped); err != nil {
		t.Errorf("without a download: got %v", err)
	}
	r.running.Store(1)
	r.lastProgress.Store(time.Now().Add(-2 * stalledReadTimeout).UnixNano())
	if err := r.waitUntilIdle(stopped); err == nil {
		t.Error("a stalled reader is waited for")
	}
	r.lastProgress.Store(time.Now().UnixNano())
	time.AfterFunc(time.Second/2, func() { r.running.Store(0) })
	startTime := time.Now()
	if err := r.waitUntilIdle(stopped); err != nil || time.Since(startTime) < time.Second/2 {
		t.Errorf("after %s: got %v", time.Since(startTime), err)
	}
}
