package job

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Target is a volume that receives a snapshot.
type Target interface {
	// Name identifies the target in error messages.
	Name() string
	// Put stores the snapshot atomically. It fails if body does not have the size and any checksum in plain. A target that
	// already has the snapshot may return without reading body. The error has the reason SnapshotRefused if a retry is useless.
	Put(ctx context.Context, plain backupformat.Content, body io.Reader) error
}

// Send streams the plain snapshot of a backup to all targets concurrently, from a single read of the store. A target
// has the snapshot once its Put has succeeded, and never keeps a partial one. A file without a manifest is first read
// once more, to compute its size and checksum.
func (r Reader) Send(ctx context.Context, s backupformat.Selection, targets []Target) (FetchResult, error) {
	return r.withSelected(ctx, s, func(s selected) (FetchResult, error) { return r.send(ctx, s, targets) })
}

func (r Reader) send(ctx context.Context, s selected, targets []Target) (FetchResult, error) {
	src, fetched, err := r.open(ctx, s)
	if err != nil {
		return FetchResult{}, err
	}
	if fetched.Manifest == nil {
		_ = src.Close()
		if fetched, err = r.readToEnd(ctx, s); err != nil {
			return FetchResult{}, err
		}
		if src, _, err = r.open(ctx, s); err != nil {
			return FetchResult{}, err
		}
	}
	defer func() { _ = src.Close() }()
	if err := copyToTargets(ctx, src, fetched.Plain, targets); err != nil {
		if errors.Is(ctx.Err(), context.Canceled) { // the Job was stopped, so do not blame a member
			err = backupformat.Interrupted.Errorf("told to stop")
		}
		return FetchResult{}, fmt.Errorf("send %s: %w", fetched.Key, err)
	}
	return fetched, nil
}

// copyToTargets copies src to every target, at the speed of the slowest.
func copyToTargets[T Target](ctx context.Context, src io.Reader, plain backupformat.Content, targets []T) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var wg sync.WaitGroup
	failures := make([]error, len(targets))
	pipes := make([]*io.PipeWriter, len(targets))
	for i, target := range targets {
		reader, writer := io.Pipe()
		pipes[i] = writer
		wg.Go(func() {
			err := target.Put(ctx, plain, reader)
			if err != nil {
				reason := backupformat.SnapshotNotDelivered
				if ReasonOf(err) == backupformat.SnapshotRefused {
					reason = backupformat.SnapshotRefused
				}
				failures[i] = reason.Errorf("%s does not take it: %w", target.Name(), err)
				cancel() // the other targets' copies are useless if one fails
			}
			// Unblock the writer: this target does not need the rest of the stream.
			_ = reader.CloseWithError(errors.Join(errReaderDone, err))
		})
	}
	_, err := io.CopyBuffer(fanOutWriter{ctx, pipes}, src, make([]byte, copyBufferSize))
	for _, pipe := range pipes {
		_ = pipe.CloseWithError(err) // a nil error becomes io.EOF, which signals that the data is verified
	}
	wg.Wait()
	if _, ok := errors.AsType[*backupformat.Error](err); ok {
		return err // this is the cause; the targets only see an interrupted stream
	}
	if err != nil && !errors.Is(err, errReaderDone) && ctx.Err() == nil {
		return err
	}
	for _, failure := range failures {
		if failure != nil && !errors.Is(failure, context.Canceled) {
			return failure
		}
	}
	return errors.Join(append(failures, context.Cause(ctx))...)
}

var errReaderDone = errors.New("nothing more is read")

// fanOutWriter writes to every pipe that is still being read. It fails when no reader is left.
type fanOutWriter struct {
	ctx   context.Context
	pipes []*io.PipeWriter
}

// Write implements io.Writer.
func (f fanOutWriter) Write(p []byte) (int, error) {
	activeReaders := 0
	for _, pipe := range f.pipes {
		if _, err := pipe.Write(p); err == nil {
			activeReaders++
		} else if !errors.Is(err, errReaderDone) && !errors.Is(err, io.ErrClosedPipe) {
			return 0, err // ErrClosedPipe is expected: net/http closes the request body after the response, possibly before Put returns
		}
	}
	if err := f.ctx.Err(); err != nil {
		return 0, err
	}
	if activeReaders == 0 {
		return 0, errReaderDone
	}
	return len(p), nil
}
