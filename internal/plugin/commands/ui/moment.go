package ui

import (
	"cmp"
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
	sourceEtcd    = "etcd's history"
	sourceArchive = "the archive"
)

var olderStateAdvice = "To read an archive that was moved or turned off, add --store. Otherwise open a backup: " + output.DocsURL("open-backup.md")

// progressInterval is the time between two lines of progress.
const progressInterval = 5 * time.Second

// attachArchives sets Archive for the EtcdClusters that have one, and starts no Job. If the user may not find that out, the first
// query says so. store, unless it is empty, replaces that of the schedule.
func attachArchives(ctx context.Context, sess *session.Session, store, image string, targets []explorer.ResolvedTarget) (closeAll func()) {
	var archives []*archived.Archive
	loadInventory := sync.OnceValues(func() (*storejob.Inventory, error) { return storejob.LoadInventory(ctx, sess) })
	for i, target := range targets {
		if target.ReadClusterStatus == nil || target.Archive != nil {
			continue
		}
		if inv, err := loadInventory(); err != nil || store != "" || inv.ArchiveStore(target.ID) != "" {
			archive := archived.New(func(ctx context.Context) (*query.Client, func(), error) {
				return storejob.StartQueries(ctx, sess, target.ID, store, image)
			})
			targets[i].Archive, archives = archive, append(archives, archive)
		}
	}
	return func() {
		for _, archive := range archives {
			archive.Close()
		}
	}
}

// resolvedMoment is the state that --at or --revision stands for.
type resolvedMoment struct {
	revision int64
	// backup is set for a time in a cluster without an archive. revision is then that backup's.
	backup *storejob.Selected
}

// resolveMoment returns revision 0 for the zero Moment. With orEarlier, a time that is not archived gives an earlier revision, or 0.
func (s *pastSource) resolveMoment(ctx context.Context, moment storejob.Moment, orEarlier bool) (resolvedMoment, error) {
	switch {
	case moment.At.IsZero():
		return resolvedMoment{revision: moment.Revision}, s.checkRevision(moment.Revision)
	case s.target.Archive == nil:
		return s.selectBackup(ctx, moment)
	}
	var resolved resolvedMoment
	client, err := s.target.Archive.Connect(ctx)
	if err == nil {
		resolved.revision, err = client.FindRevision(ctx, query.RevisionQuery{At: moment.At, Current: s.Current, OrEarlier: orEarlier})
	}
	if err != nil {
		return resolved, s.explainArchiveError("only the archive has times", err)
	}
	if !orEarlier {
		fmt.Fprintf(s.sess.ErrOut, "At %s, %s was at revision %d.\n", moment, s.target.ID, resolved.revision)
	}
	return resolved, s.checkRevision(resolved.revision)
}

// selectBackup returns the newest backup until a time. That can still have the archive of a former schedule.
func (s *pastSource) selectBackup(ctx context.Context, moment storejob.Moment) (resolvedMoment, error) {
	noTimes := exit.UsageErrorf("etcd records no times, and neither an archive nor a backup of %s is known, so nothing was done. "+
		"Use --revision: etcd has the revisions %d to %d", s.target.Title, s.Oldest, s.Current)
	if s.target.ReadClusterStatus == nil {
		return resolvedMoment{}, noTimes
	}
	if inv, err := storejob.LoadInventory(ctx, s.sess); err == nil && len(inv.StoresToRead(s.target.ID)) == 0 {
		return resolvedMoment{}, noTimes
	}
	request := storejob.Request{Moment: moment, KeepHistory: storejob.ExplorerHistory, Image: s.image}
	backup, err := request.Resolve(ctx, s.sess, s.target.ID)
	switch {
	case err != nil:
		return resolvedMoment{}, err
	case backup.Point != nil:
		return resolvedMoment{backup.Point.Revision, backup}, nil
	}
	return resolvedMoment{backup.Revision, backup}, nil
}

// checkRevision fails if neither etcd nor an archive can have the revision. It accepts 0.
func (s *pastSource) checkRevision(revision int64) error {
	switch {
	case revision < 0 || revision > s.Current:
		return exit.UsageErrorf("there is no revision %d, so nothing was done. etcd has the revisions %d to %d", revision, s.Oldest, s.Current)
	case revision != 0 && revision < s.Oldest && s.target.Archive == nil:
		return fmt.Errorf("etcd has compacted revision %d, and there is no archive, so nothing was done. etcd has the revisions %d to %d. %s",
			revision, s.Oldest, s.Current, olderStateAdvice)
	}
	return nil
}

// openMoment returns the keys at a moment, and the name of their source. They are readable until s is closed.
func (s *pastSource) openMoment(ctx context.Context, moment resolvedMoment) (keys *keyspace.Client, source string, err error) {
	switch {
	case moment.backup != nil:
		state, err := downloadState(ctx, s.sess, moment.backup)
		if err != nil {
			return nil, "", err
		}
		if s.closers = append(s.closers, state.Close); moment.backup.Point != nil {
			return state.Client, sourceArchive, nil
		}
		return state.Client, "the backup " + moment.backup.ShortName(), nil
	case moment.revision >= s.Oldest || s.target.Archive == nil:
		return s.At(moment.revision), sourceEtcd, s.checkRevision(moment.revision)
	}
	keys, err = s.target.Archive.Open(ctx, moment.revision, newProgressPrinter[string](s.sess, "%s\n"))
	return keys, sourceArchive, s.explainArchiveError(fmt.Sprint("etcd has compacted revision ", moment.revision), err)
}

// explainArchiveError adds why the archive was needed, and what works without it.
func (s *pastSource) explainArchiveError(need string, err error) error {
	if err == nil {
		return nil
	}
	problem := "the archive cannot be read"
	if failure, ok := errors.AsType[*backupformat.Error](err); ok && failure.Reason == backupformat.NotArchived {
		problem = "the moment is not archived"
	}
	return fmt.Errorf("%s, and %s: %w. Nothing was done. Without the archive, --revision works from %d to %d", need, problem, err, s.Oldest, s.Current)
}

// newProgressPrinter returns a function that prints its argument at most once in progressInterval.
func newProgressPrinter[T any](sess *session.Session, format string) func(T) {
	printedAt := time.Now()
	return func(progress T) {
		if time.Since(printedAt) > progressInterval {
			printedAt = time.Now()
			fmt.Fprintf(sess.ErrOut, format, progress)
		}
	}
}

// serveMoment serves `ui --at` and `ui --revision`.
func serveMoment(ctx context.Context, sess *session.Session, args []string, options uiOptions) error {
	if options.controlPlane || options.snapshot != "" || options.backup.Backup != "" {
		return exit.UsageErrorf("--at and --revision cannot be combined with --control-plane, --snapshot or --backup. Choose a revision in the explorer's History")
	}
	if options.backup != (storejob.Request{}) {
		return serveStoredMoment(ctx, sess, args, options, true)
	}
	source, err := pastOptions{uiOptions: options}.connect(ctx, sess, args)
	if err != nil && len(args) > 0 && sess.Client != nil && ctx.Err() == nil { // The cluster may be the reason to look at its past.
		sess.PrintLinef(sess.ErrOut, "Warning: the past cannot be compared with %s now: %s", args[0], output.FormatError(err))
		return serveStoredMoment(ctx, sess, args, options, false)
	}
	if err != nil {
		return err
	}
	defer source.Close()
	moment, err := source.resolveMoment(ctx, options.moment, false)
	if err != nil {
		return err
	}
	if moment.backup != nil {
		return serveSelected(ctx, sess, options, moment.backup, []explorer.ResolvedTarget{source.target})
	}
	_, origin, err := source.openMoment(ctx, moment)
	if err != nil {
		return err
	}
	fmt.Fprintf(sess.ErrOut, "Showing revision %d from %s.\n", moment.revision, origin)
	options.startRevision = moment.revision
	return serveExplorer(ctx, sess, options, source.target)
}

// serveStoredMoment selects the moment as a restore does, which needs no running cluster.
func serveStoredMoment(ctx context.Context, sess *session.Session, args []string, options uiOptions, compare bool) error {
	if len(args) == 0 && options.backup.From == "" {
		return exit.UsageErrorf("a moment in a store needs the name of a cluster, or --from")
	}
	if err := sess.LoadConfig(); err != nil {
		return err
	}
	request := options.backup
	request.Moment, request.KeepHistory, request.Image = options.moment, storejob.ExplorerHistory, options.image
	selected, err := request.Resolve(ctx, sess, cmp.Or(args...))
	if err != nil {
		return err
	}
	var clusters []explorer.ResolvedTarget
	if compare {
		if clusters, err = resolveComparedCluster(ctx, sess, args, options); err != nil {
			sess.PrintLinef(sess.ErrOut, "Warning: the past cannot be compared with the cluster now: %s", output.FormatError(err))
		}
	}
	return serveSelected(ctx, sess, options, selected, clusters)
}
