package queryserver

import (
	"context"
	"io"
	"net/http"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// serveSnapshot merges the archive until a revision, and sends the result.
func (s *Server) serveSnapshot(w http.ResponseWriter, r *http.Request) {
	var snapshot io.ReadCloser
	newHandler(func(ctx context.Context, revision int64) (int64, error) {
		selector, err := s.selectRevision(ctx, revision)
		if err != nil {
			return 0, err
		}
		s.reading.Lock()
		defer s.reading.Unlock()
		src, fetched, err := s.Reader.Open(ctx, selector)
		if err == nil {
			snapshot = src
		}
		return fetched.Plain.Size, err
	})(w, r)
	if snapshot == nil {
		return
	}
	defer snapshot.Close()
	encoder, _ := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(query.WindowBytes))
	if _, err := io.Copy(encoder, snapshot); err == nil { // Otherwise the client finds that the end is missing.
		_ = encoder.Close()
	}
}

// selectRevision excludes all timelines but one, because a former cluster of the same name can have the same revisions.
func (s *Server) selectRevision(ctx context.Context, revision int64) (backupformat.Selection, error) {
	l, err := s.listUntilRevision(ctx, revision)
	if err != nil {
		return backupformat.Selection{}, err
	}
	others := map[etcd.ClusterID]bool{}
	for _, name := range l.all {
		others[name.Timeline] = true
	}
	for _, m := range l.backups {
		others[m.TimelineID()] = true
	}
	delete(others, s.timelineOf(l.chain, revision))
	selector := s.Selection
	selector.Revision, selector.Exclude = revision, nil
	for id := range others {
		selector.Exclude = append(selector.Exclude, id.String())
	}
	return selector, nil
}
