package job

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/records"
)

// MergeOptions says how the archive is merged into a backup.
type MergeOptions struct {
	// ScratchDir needs room for the backup, the decoded segments and the result. The default is os.TempDir.
	ScratchDir string
	// KeepHistory is the number of earlier revisions that stay readable in the result.
	KeepHistory int64
	// VerifyArchive merges only to verify the archive, and then reads the backup as it is.
	VerifyArchive bool
	// StoreTrust is the store's protection, even if the selector waives it for a named backup. VerifyArchive requires it of segments.
	StoreTrust Trust
}

// merge is one merge in a temporary directory.
type merge struct {
	reader SegmentReader
	base   backupformat.Manifest
	plan   mergePlan
	dir    string
	spool  *archive.Spool
	// baseIsTarget is true if a mark shows that the cluster was still at the target after the whole base was read.
	baseIsTarget bool
	hasAuth      bool
}

// withMerge downloads the segments of a plan, calls use, and removes all files. A file that use has opened stays readable.
func (s Selector) withMerge(ctx context.Context, reader SegmentReader, base backupformat.Manifest, plan mergePlan, use func(*merge) error) (err error) {
	m := &merge{reader: reader, base: base, plan: plan}
	m.plan.target.KeepHistory = s.KeepHistory
	if m.dir, err = os.MkdirTemp(s.ScratchDir, "merge-"); err != nil {
		return backupformat.DiskFailed.Errorf("merge the archive: %w", err)
	}
	defer os.RemoveAll(m.dir)
	if m.spool, err = archive.NewSpool(m.dir); err != nil {
		return err
	}
	defer m.spool.Close()
	if err := reader.Visit(ctx, plan.segments, m.addSegment); err != nil {
		return err
	}
	return use(m)
}

func (m *merge) addSegment(segment archive.Segment) error {
	if err := m.plan.segments.CheckLink(segment.Name, segment.Previous, m.base); err != nil && !m.plan.target.KeysOnly {
		return err
	}
	if m.plan.target.Revision == m.base.Revision {
		m.baseIsTarget = m.baseIsTarget || slices.ContainsFunc(segment.Marks, func(mark records.Mark) bool {
			return mark.Revision == m.base.Revision && time.UnixMilli(mark.UnixMilli).After(m.base.CreatedAt.Add(m.base.Duration()))
		})
		for batch := range segment.Batches() {
			m.hasAuth = m.hasAuth || batch.HasAuth()
		}
	}
	return m.spool.Add(segment)
}

func (m *merge) resultPath() string { return filepath.Join(m.dir, "merged.db") }

// writeResult downloads the base, and merges the segments into it.
func (m *merge) writeResult(ctx context.Context) (archive.Merged, error) {
	src, err := openBackup(ctx, m.reader.Store, m.base, m.reader.Identities)
	if err != nil {
		return archive.Merged{}, err
	}
	defer src.Close()
	basePath := filepath.Join(m.dir, "base.db")
	if err := writeFileAtomic(basePath, src); err != nil {
		return archive.Merged{}, fmt.Errorf("read %s: %w", m.base.DataKey(), err)
	}
	return archive.Merge(ctx, basePath, m.spool, m.resultPath(), m.plan.target)
}

// openResult returns a reader for the snapshot of the target, and completes its description.
func (m *merge) openResult(ctx context.Context, fetched *FetchResult) (*SnapshotReader, error) {
	if m.baseIsTarget && !m.hasAuth {
		return openBackup(ctx, m.reader.Store, m.base, m.reader.Identities)
	}
	merged, err := m.writeResult(ctx)
	if err != nil {
		return nil, err
	}
	fetched.Plain, fetched.Point.Revision = merged.Plain, merged.Revision
	file, err := os.Open(m.resultPath())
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
	return &SnapshotReader{reader, src}, nil
}

// openMerged is Open for a backup with a plan, or with the backupformat.Point of an earlier Job.
func (s Selector) openMerged(ctx context.Context, st Store, ids stream.Identities) (src *SnapshotReader, _ FetchResult, err error) {
	start, verifiedSHA256 := time.Now(), s.SHA256
	s.SHA256 = "" // It is the checksum of the result, and not of the base.
	base, err := s.findManifest(ctx, st)
	if err == nil && s.Revision != 0 {
		s.plan, err = s.repeatPlan(ctx, st, base)
	}
	if err != nil {
		return nil, FetchResult{}, err
	}
	fetched := FetchResult{Manifest: &base, Key: base.DataKey(), Plain: base.Plain, Point: s.plan.point()}
	err = s.withMerge(ctx, SegmentReader{st, s.Trust, ids}, base, s.plan, func(m *merge) (err error) {
		src, err = m.openResult(ctx, &fetched)
		return err
	})
	switch {
	case errors.Is(err, archive.ErrBaseCompacted):
		return nil, FetchResult{}, fmt.Errorf("%w. To start from the backup before it, %s", err, excludeAdvice([]string{path.Base(base.Name)}))
	case err != nil:
		return nil, FetchResult{}, addSegmentAdvice(err, base, s.plan.segments, !s.plan.target.AtLeastBase)
	case verifiedSHA256 != "" && verifiedSHA256 != fetched.Plain.SHA256:
		_ = src.Close()
		return nil, FetchResult{}, backupformat.NotTrusted.Errorf("%s or its archive has changed since it was verified: the result has SHA-256 %s, and had %s. "+
			"Find out who can write to the store, and start again", st.URL(base.Name), fetched.Plain.SHA256, verifiedSHA256)
	}
	fetched.MergeDuration = time.Since(start)
	return src, fetched, nil
}
