package job

import (
	"bufio"
	"context"
	"errors"
	"io"
	"sync"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// Target is a volume that receives a snapshot.
type Target interface {
	// Name identifies the target in error messages.
	Name() string
	// AcceptsZstd reports whether Put can decompress.
	AcceptsZstd(ctx context.Context) (bool, error)
	// Put stores the snapshot atomically. It fails if body does not have the size and any checksum of the upload. A target that
	// already has the snapshot may return without reading body. If a retry is useless, the error has the reason SnapshotRefused or Damaged.
	Put(ctx context.Context, upload Upload, body io.Reader) error
}

// Upload describes the bytes that a Target receives.
type Upload struct {
	Plain backupformat.Content
	// IsCompressed is true if the bytes are a zstd stream of the snapshot.
	IsCompressed bool
}

// Send streams the snapshot of a backup to all targets concurrently, from a single read of the store. A target
// has the snapshot once its Put has succeeded, and never keeps a partial one. A file without a manifest is first read
// once more, to compute its size and checksum.
func (r Reader) Send(ctx context.Context, s backupformat.Selection, targets []Target) (FetchResult, error) {
	r = r.withInventories(s.Exclude)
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
	if err := sendSnapshot(ctx, src, fetched.Plain, targets); err != nil {
		if errors.Is(ctx.Err(), context.Canceled) { // the Job was stopped, so do not blame a member
			err = backupformat.Interrupted.Errorf("told to stop")
		}
		return FetchResult{}, addContext(err, "send %s", fetched.Key)
	}
	return fetched, nil
}

// sendSnapshot leaves the plain hash to the targets, and also the decompression if all of them are able to.
func sendSnapshot(ctx context.Context, src *SnapshotReader, plain backupformat.Content, targets []Target) (err error) {
	upload := Upload{Plain: plain, IsCompressed: src.IsCompressed()}
	for i := 0; i < len(targets) && upload.IsCompressed; i++ {
		if upload.IsCompressed, err = targets[i].AcceptsZstd(ctx); err != nil {
			return newTargetError(targets[i], err)
		}
	}
	if src.SkipPlainHash(); upload.IsCompressed {
		src.SkipDecompression()
	}
	return copyToTargets(ctx, src, upload, targets)
}

func newTargetError(target Target, err error) error {
	reason := ReasonOf(err)
	if reason != backupformat.SnapshotRefused && reason != backupformat.Damaged {
		reason = backupformat.SnapshotNotDelivered
	}
	return reason.Errorf("%s does not take it: %w", target.Name(), err)
}

// copyToTargets copies src to every target, at the speed of the slowest. Each has a buffer, so that they work concurrently.
func copyToTargets[T Target](ctx context.Context, src io.Reader, upload Upload, targets []T) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var wg sync.WaitGroup
	failures := make([]error, len(targets))
	pipes := make([]*io.PipeWriter, len(targets))
	for i, target := range targets {
		reader, writer := io.Pipe()
		pipes[i] = writer
		wg.Go(func() {
			body := stream.ReadAhead(reader)
			defer func() { _ = body.Close() }() // Unblock the writer: this target does not need the rest of the stream.
			if err := target.Put(ctx, upload, body); err != nil {
				failures[i] = newTargetError(target, err)
				cancel() // the other targets' copies are useless if one fails
			}
		})
	}
	// TLS and age deliver small pieces, each of which would wake every target.
	out := bufio.NewWriterSize(fanOutWriter{ctx, pipes}, copyBufferSize)
	_, err := out.ReadFrom(src)
	if err == nil {
		err = out.Flush()
	}
	for _, pipe := range pipes {
		_ = pipe.CloseWithError(err) // a nil error becomes io.EOF, which signals that the data is verified
	}
	wg.Wait()
	if _, ok := errors.AsType[*backupformat.Error](err); ok || isStoreError(err) {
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
		if _, err := pipe.Write(p); err == nil { // It fails only if the reader is closed.
			activeReaders++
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
