package queryserver

import (
	"context"
	"io"
	"net/http"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// newCachingReader returns a reader that sees each directory as the first query did, so that the steps of a command agree.
func (s *Server) newCachingReader(selection backupformat.Selection) (job.Reader, error) {
	reader, err := s.NewReader(selection)
	reader.Inventories = &s.inventories
	return reader, err
}

func (s *Server) readCatalog(ctx context.Context, r query.Request[string]) ([]backupformat.CatalogEntry, error) {
	reader, keysErr := s.newCachingReader(backupformat.Selection{}) // Without keys, the backups are still listed.
	entries, err := reader.Catalog(ctx, r.Query)
	for i := range entries {
		entries[i].SignatureUnchecked = keysErr != nil && len(reader.Trust.SignedBy) == 0
		if !r.WithSummaries {
			entries[i].Summary = ""
		}
	}
	return entries, err
}

func (s *Server) checkRecovery(ctx context.Context, r query.Request[backupformat.Selection]) (backupformat.Recovery, error) {
	reader, err := s.newCachingReader(r.Query)
	if err != nil {
		return backupformat.Recovery{Problem: err.Error()}, nil
	}
	return reader.CheckRecovery(ctx, r.Query, nil)
}

func (s *Server) findLookAlikes(ctx context.Context, r query.Request[backupformat.Selection]) (backupformat.LookAlikes, error) {
	reader, err := s.NewReader(r.Query)
	if err != nil {
		return backupformat.LookAlikes{}, err
	}
	return reader.FindLookAlikes(ctx, r.Query)
}

func (s *Server) serveSnapshot(w http.ResponseWriter, r *http.Request) {
	var snapshot *job.SnapshotReader
	w.Header()["Trailer"] = []string{query.ReasonTrailer, query.MessageTrailer}
	newHandler(s, func(ctx context.Context, r query.Request[backupformat.Selection]) (backupformat.Content, error) {
		reader, selection, err := s.locateSnapshot(ctx, r)
		if err != nil {
			return backupformat.Content{}, err
		}
		s.reading.Lock()
		defer s.reading.Unlock()
		src, fetched, err := reader.Open(ctx, selection)
		if err == nil {
			snapshot = src
		}
		return fetched.Plain, err
	})(w, r)
	if snapshot == nil {
		return
	}
	defer snapshot.Close()
	encoder, _ := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(query.WindowBytes))
	defer encoder.Close()
	if _, err := io.Copy(encoder, snapshot); err != nil {
		w.Header().Set(query.ReasonTrailer, string(job.ReasonOf(err)))
		w.Header().Set(query.MessageTrailer, bounds.SanitizeText(err.Error()))
	}
}

// locateSnapshot completes a selection that has only a revision of a running cluster's archive.
func (s *Server) locateSnapshot(ctx context.Context, r query.Request[backupformat.Selection]) (job.Reader, backupformat.Selection, error) {
	if !r.Query.IsEmpty() {
		reader, err := s.newCachingReader(r.Query)
		return reader, r.Query, err
	}
	a, err := s.openArchive(r.Archive)
	if err != nil {
		return job.Reader{}, r.Query, err
	}
	selection, err := a.selectRevision(ctx, r.Query.Revision)
	return a.Reader, selection, err
}

// selectRevision excludes all timelines but one, because a former cluster of the same name can have the same revisions.
func (a *clusterArchive) selectRevision(ctx context.Context, revision int64) (backupformat.Selection, error) {
	l, err := a.listUntilRevision(ctx, revision)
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
	delete(others, a.timelineOf(l.chain, revision))
	selection := backupformat.Selection{Namespace: a.Namespace, Cluster: a.Cluster, Revision: revision, KeepHistory: a.KeepHistory}
	for id := range others {
		selection.Exclude = append(selection.Exclude, id.String())
	}
	return selection, nil
}
