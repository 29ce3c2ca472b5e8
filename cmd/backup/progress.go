package main

import (
	"context"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
)

const progressInterval = time.Second

// logProgress logs the progress of the operations in the returned context whenever it has changed, until stop is called.
// The operator copies the last line to the status.
func (o *operation) logProgress(ctx context.Context, st job.Store) (_ context.Context, stop func()) {
	ctx, tracker := job.WithTracker(ctx)
	stopped := make(chan struct{})

	var logger sync.WaitGroup
	logger.Go(func() {
		for logged := (backupformat.Progress{}); ; {
			select {
			case <-stopped:
				return
			case <-time.After(progressInterval):
			}

			if p := tracker.Progress(st); p != logged {
				o.log.Info("working", backupformat.ProgressKey, p)
				logged = p
			}
		}
	})
	return ctx, func() {
		close(stopped)
		logger.Wait()
	}
}
