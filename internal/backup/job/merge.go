package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/records"
)

// merge is one merge in a temporary directory.
type merge struct {
	reader Reader
	base   candidate
	plan   mergePlan
	dir    string
	spool  *archive.Spool
	// fetchBase writes the base to basePath. It does so once, and later calls wait for the first.
	fetchBase func() error
	// baseIsTarget is true if a mark shows that the cluster was still at the target after the whole base was read.
	baseIsTarget bool
	hasAuth      bool
}

// withMerge downloads the segments of a plan and its base, calls use, and removes all files. A file that use has opened stays readable.
func (r Reader) withMerge(ctx context.Context, base candidate, plan mergePlan, use func(*merge) error) (err error) {
	m := &merge{reader: r, base: base, plan: plan}
	m.plan.target.AfterFork = base.fork != nil
	if m.dir, err = os.MkdirTemp(r.ScratchDir, "merge-"); err != nil {
		return backupformat.DiskFailed.Errorf("merge the archive: %w", err)
	}
	defer os.RemoveAll(m.dir)
	if m.spool, err = archive.NewSpool(m.dir); err != nil {
		return err
	}
	defer m.spool.Close()

	var download sync.WaitGroup
	defer download.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m.fetchBase = sync.OnceValue(func() error { return r.writeBase(ctx, base, m.basePath()) })
	if mayBeBaseItself := plan.target.Revision == base.Revision; !mayBeBaseItself && base.fork == nil { // A fork's own merge needs the memory.
		download.Go(func() { _ = m.fetchBase() })
	}

	if err := r.Visit(ctx, plan.segments, m.addSegment); err != nil {
		return err
	}
	return use(m)
}

func (m *merge) addSegment(segment archive.Segment) error {
	if err := m.plan.segments.CheckLink(segment.Name, segment.Previous, m.base.Manifest); err != nil && !m.plan.target.KeysOnly {
		return err
	}
	if m.plan.target.Revision == m.base.Revision && m.base.fork == nil {
		m.baseIsTarget = m.baseIsTarget || slices.ContainsFunc(segment.Marks, func(mark records.Mark) bool {
			return mark.Revision == m.base.Revision && time.UnixMilli(mark.UnixMilli).After(m.base.CreatedAt.Add(m.base.Duration()))
		})
		for batch := range segment.Batches() {
			m.hasAuth = m.hasAuth || batch.HasAuth()
		}
	}
	return m.spool.Add(segment)
}

func (m *merge) basePath() string   { return filepath.Join(m.dir, "base.db") }
func (m *merge) resultPath() string { return filepath.Join(m.dir, "merged.db") }

// writeResult merges the segments into the base.
func (m *merge) writeResult(ctx context.Context) (archive.Merged, error) {
	if err := m.fetchBase(); err != nil {
		return archive.Merged{}, err
	}

	defer beginStep(ctx, backupformat.StepMerge, 0).end()
	return archive.Merge(ctx, m.basePath(), m.spool, m.resultPath(), m.plan.target)
}

// writeBase writes the database of a backup to a file. For a fork, that is the result of another merge.
func (r Reader) writeBase(ctx context.Context, base candidate, file string) error {
	if f := base.fork; f != nil {
		return f.explainError(r.withMerge(ctx, f.parent, f.plan, func(m *merge) error {
			if _, err := m.writeResult(ctx); err != nil {
				return err
			}
			return os.Rename(m.resultPath(), file)
		}))
	}
	src, err := openBackup(ctx, r.Store, base.Manifest, r.Identities)
	if err != nil {
		return err
	}
	defer src.Close()
	if err := writeScratchFile(file, src); err != nil {
		return addContext(err, "read %s", base.DataKey())
	}
	return nil
}

// openResult returns a reader for the snapshot of the target, and completes its description.
func (m *merge) openResult(ctx context.Context, fetched *FetchResult) (*SnapshotReader, error) {
	if m.baseIsTarget && !m.hasAuth {
		return openBackup(ctx, m.reader.Store, m.base.Manifest, m.reader.Identities)
	}
	merged, err := m.writeResult(ctx)
	if err != nil {
		return nil, err
	}
	fetched.Plain, fetched.Point.Revision = merged.Plain, merged.Revision
	if fetched.Kept = m.reader.keepPath != ""; fetched.Kept {
		if err := os.Rename(m.resultPath(), m.reader.keepPath); err != nil {
			return nil, backupformat.DiskFailed.Errorf("keep the result of the merge: %w", err)
		}
	}
	file, err := os.Open(cmp.Or(m.reader.keepPath, m.resultPath()))
	if err != nil {
		return nil, err
	}
	asStored := backupformat.Manifest{Plain: merged.Plain, Stored: merged.Plain, Compression: backupformat.CompressionNone}
	return newSnapshotReader(file, asStored, stream.Identities{})
}

// newSnapshotReader closes src if it fails.
func newSnapshotReader(src io.ReadCloser, m backupformat.Manifest, ids stream.Identities) (*SnapshotReader, error) {
	reader, err := stream.NewReader(src, m, ids)
	if err != nil {
		_ = src.Close()
		return nil, fmt.Errorf("open %s: %w", m.Name, err)
	}
	return &SnapshotReader{reader, src, m.Name}, nil
}

// describe returns the description of a backup and its plan before they are read. Plain is that of the base.
func (s selected) describe() FetchResult {
	base := s.base.storedBackup()
	base.Timeline = s.base.Timeline
	return FetchResult{Manifest: &base, Key: base.DataKey(), Plain: base.Plain, Point: s.plan.point()}
}

// openMerged is open for a backup with a plan.
func (r Reader) openMerged(ctx context.Context, s selected) (src *SnapshotReader, _ FetchResult, err error) {
	fetched := s.describe()
	base := fetched.Manifest
	s.plan.target.KeepHistory = s.KeepHistory
	err = r.withMerge(ctx, s.base, s.plan, func(m *merge) (err error) {
		src, err = m.openResult(ctx, &fetched)
		return err
	})
	switch {
	case errors.Is(err, archive.ErrBaseCompacted):
		return nil, FetchResult{}, offerExclude(err, "starts from the backup before it", base.Name.Base())
	case errors.Is(err, archive.ErrOtherHistory):
		return nil, FetchResult{}, explainContradiction(err, *base, s.NewCluster != "")
	case err != nil:
		return nil, FetchResult{}, addSegmentAdvice(err, s.base.Manifest, s.plan.segments, !s.plan.target.AtLeastBase)
	case s.SHA256 != "" && s.SHA256 != fetched.Plain.SHA256: // It is the checksum of the result, and not of the base.
		_ = src.Close()
		return nil, FetchResult{}, backupformat.NotTrusted.Errorf("%s or its archive has changed since it was verified: the result has SHA-256 %s, and had %s",
			r.Store.URL(string(base.Name)), fetched.Plain.SHA256, s.SHA256)
	}
	return src, fetched, nil
}
