package keysource

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/archived"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// The sources of a past state, as messages name them.
const (
	SourceEtcd    = "etcd's history"
	SourceArchive = "the archive"
)

// OlderStateAdvice follows the statement that a state is not available.
var OlderStateAdvice = "To read an archive that was moved or turned off, add --store. Otherwise open a backup: " + output.DocsURL("open-backup.md")

// progressInterval is the time between two lines of progress.
const progressInterval = 5 * time.Second

// AttachArchives sets Archive for the EtcdClusters that have one, and starts no Job. If the user may not find that out, the first
// query says so. store, unless it is empty, replaces that of the schedule.
func AttachArchives(ctx context.Context, jobs *storejob.Jobs, store string, targets []explorer.ResolvedTarget) (closeAll func()) {
	var archives []*archived.Archive
	loadInventory := sync.OnceValues(func() (*storejob.Inventory, error) { return storejob.LoadInventory(ctx, jobs.Session) })
	for i, target := range targets {
		if target.ReadClusterStatus == nil || target.Archive != nil {
			continue
		}
		if inv, err := loadInventory(); err != nil || store != "" || inv.ArchiveStore(target.ID) != "" {
			archive := archived.New(func(ctx context.Context) (*query.Client, error) { return jobs.OpenArchive(ctx, target.ID, store) })
			targets[i].Archive, archives = archive, append(archives, archive)
		}
	}
	if len(archives) == 0 {
		jobs.Close() // No query can follow a download.
	}
	return func() {
		for _, archive := range archives {
			archive.Close()
		}
	}
}

// ResolvedMoment is the state that --at or --revision stands for.
type ResolvedMoment struct {
	Revision int64
	// Backup is set for a time in a cluster without an archive. Revision is then that backup's.
	Backup *storejob.Selected
}

// ResolveMoment returns revision 0 for the zero Moment. With orEarlier, a time that is not archived gives an earlier revision, or 0.
func (s *Past) ResolveMoment(ctx context.Context, moment storejob.Moment, orEarlier bool) (ResolvedMoment, error) {
	switch {
	case moment.At.IsZero():
		return ResolvedMoment{Revision: moment.Revision}, s.CheckRevision(moment.Revision)
	case s.Target.Archive == nil:
		return s.selectBackup(ctx, moment)
	}
	var resolved ResolvedMoment
	client, err := s.Target.Archive.Connect(ctx)
	if err == nil {
		resolved.Revision, err = client.FindRevision(ctx, query.RevisionQuery{At: moment.At, Current: s.Current, OrEarlier: orEarlier})
	}
	if err != nil {
		return resolved, s.ExplainArchiveError("only the archive has times", err)
	}
	if !orEarlier {
		fmt.Fprintf(s.Session.ErrOut, "At %s, %s was at revision %d.\n", moment, s.Target.ID, resolved.Revision)
	}
	return resolved, s.CheckRevision(resolved.Revision)
}

// selectBackup returns the newest backup until a time. That can still have the archive of a former schedule.
func (s *Past) selectBackup(ctx context.Context, moment storejob.Moment) (ResolvedMoment, error) {
	noTimes := exit.UsageErrorf("etcd records no times, and neither an archive nor a backup of %s is known, so nothing was done. "+
		"Use --revision: etcd has the revisions %d to %d", s.Target.Title, s.Oldest, s.Current)
	if s.Target.ReadClusterStatus == nil {
		return ResolvedMoment{}, noTimes
	}
	if inv, err := storejob.LoadInventory(ctx, s.Session); err == nil && len(inv.StoresToRead(s.Target.ID)) == 0 {
		return ResolvedMoment{}, noTimes
	}
	request := storejob.Request{Moment: moment, KeepHistory: storejob.ExplorerHistory}
	backup, err := request.Resolve(ctx, s.Jobs, s.Target.ID)
	switch {
	case err != nil:
		return ResolvedMoment{}, err
	case backup.Point != nil:
		return ResolvedMoment{backup.Point.Revision, backup}, nil
	}
	return ResolvedMoment{backup.Revision, backup}, nil
}

// CheckRevision fails if neither etcd nor an archive can have the revision. It accepts 0.
func (s *Past) CheckRevision(revision int64) error {
	switch {
	case revision < 0 || revision > s.Current:
		return exit.UsageErrorf("there is no revision %d, so nothing was done. etcd has the revisions %d to %d", revision, s.Oldest, s.Current)
	case revision != 0 && revision < s.Oldest && s.Target.Archive == nil:
		return fmt.Errorf("etcd has compacted revision %d, and there is no archive, so nothing was done. etcd has the revisions %d to %d. %s",
			revision, s.Oldest, s.Current, OlderStateAdvice)
	}
	return nil
}

// OpenMoment returns the keys at a moment, and the name of their source. They are readable until s is closed.
func (s *Past) OpenMoment(ctx context.Context, moment ResolvedMoment) (keys *keyspace.Client, source string, err error) {
	switch {
	case moment.Backup != nil:
		state, err := DownloadState(ctx, moment.Backup)
		if err != nil {
			return nil, "", err
		}
		if s.closers = append(s.closers, state.Close); moment.Backup.Point != nil {
			return state.Client, SourceArchive, nil
		}
		return state.Client, "the backup " + moment.Backup.ShortName(), nil
	case moment.Revision >= s.Oldest || s.Target.Archive == nil:
		return s.At(moment.Revision), SourceEtcd, s.CheckRevision(moment.Revision)
	}
	keys, err = s.Target.Archive.Open(ctx, moment.Revision, NewProgressPrinter[string](s.Session, "%s\n"))
	return keys, SourceArchive, s.ExplainArchiveError(fmt.Sprint("etcd has compacted revision ", moment.Revision), err)
}

// ExplainArchiveError adds why the archive was needed, and what works without it.
func (s *Past) ExplainArchiveError(need string, err error) error {
	if err == nil {
		return nil
	}
	problem := "the archive cannot be read"
	if failure, ok := errors.AsType[*backupformat.Error](err); ok && failure.Reason == backupformat.NotArchived {
		problem = "the moment is not archived"
	}
	return fmt.Errorf("%s, and %s: %w. Nothing was done. Without the archive, --revision works from %d to %d", need, problem, err, s.Oldest, s.Current)
}

// NewProgressPrinter returns a function that prints its argument at most once in progressInterval.
func NewProgressPrinter[T any](sess *session.Session, format string) func(T) {
	printedAt := time.Now()
	return func(progress T) {
		if time.Since(printedAt) > progressInterval {
			printedAt = time.Now()
			fmt.Fprintf(sess.ErrOut, format, progress)
		}
	}
}

// DownloadState downloads a selected state to a temporary file. The caller must close the result.
func DownloadState(ctx context.Context, selected *storejob.Selected) (*archived.State, error) {
	file, err := selected.SaveTemporary(ctx, "", "quorate-backup-")
	if err != nil {
		return nil, err
	}
	return archived.OpenTemporary(ctx, file)
}
