package undo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/keysource"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// historyReport is the output of the history command.
type historyReport struct {
	Changes []timedChange `json:"changes,omitempty"`
	// The search has covered the revisions from First to Last. Its last source has only the changes after Oldest.
	First  int64 `json:"first"`
	Last   int64 `json:"last"`
	Oldest int64 `json:"oldest,omitempty"`
	// Ranges divides those revisions by their source, newest first.
	Ranges []searchedRange `json:"ranges,omitempty"`
	// ArchiveProblem says why times or older changes are missing.
	ArchiveProblem string `json:"archiveProblem,omitempty"`
	// WritersRecorded is false for an etcd that Quorate does not run. MemberProblems lists the members that were asked for writers in vain.
	WritersRecorded bool     `json:"writersRecorded,omitempty"`
	MemberProblems  []string `json:"memberProblems,omitempty"`
}

type timedChange struct {
	history.Change
	query.ChangeTime
	// Writer is nil if it is unknown.
	Writer *history.Writer `json:"writer,omitempty"`
}

type searchedRange struct {
	Source rangeSource `json:"source"`
	First  int64       `json:"first"`
	Last   int64       `json:"last"`
}

type rangeSource string

const (
	rangeEtcd    rangeSource = "etcd"
	rangeArchive rangeSource = "archive"
	// rangeGap and rangeFork are revisions that no source has: within a timeline, or between two.
	rangeGap  rangeSource = "gap"
	rangeFork rangeSource = "fork"
)

// archiveSearchDuration applies without --since. Otherwise a prefix with few changes would show none until a week's segments are read.
const archiveSearchDuration = 30 * time.Second

// historySearch goes backwards through etcd's history, and then through the archive.
type historySearch struct {
	historyReport
	source  *keysource.Past
	options historyOptions
	// floor is the revision of --since. The search ends above it.
	floor int64
	// isExhausted is true once no source has older changes.
	isExhausted bool
	// deadline, unless it is zero, ends the search after the current step.
	deadline time.Time
	bar      *output.Bar
}

func newHistorySearch(ctx context.Context, source *keysource.Past, options historyOptions) (*historySearch, error) {
	last, err := resolveBound(ctx, source, options.Moment, false)
	if err != nil {
		return nil, err
	}
	floor, err := resolveBound(ctx, source, storejob.Moment{At: options.since}, true)
	last = cmp.Or(last, source.Current)
	report := historyReport{First: last + 1, Last: last, Oldest: source.Oldest}
	return &historySearch{historyReport: report, source: source, options: options, floor: floor}, err
}

// resolveBound returns the revision at which a search starts or ends.
func resolveBound(ctx context.Context, source *keysource.Past, moment storejob.Moment, isFloor bool) (int64, error) {
	resolved, err := source.ResolveMoment(ctx, moment, isFloor)
	b := resolved.Backup
	if err != nil || b == nil {
		return resolved.Revision, err
	}
	fmt.Fprintf(source.Session.ErrOut, "Using the revision of %s.\n", b.Describe(time.Now()))
	switch {
	case b.Cluster == nil || !slices.Contains(storejob.ListTimelines(b.Cluster), b.Timeline):
		return 0, exit.UsageErrorf("that backup is of another timeline. Use --revision: etcd has the revisions %d to %d", source.Oldest, source.Current)
	case isFloor:
		return resolved.Revision, nil
	}
	return resolved.Revision, source.CheckRevision(resolved.Revision)
}

// run keeps what it has found also after an error. A failure of the archive is an error only if the user has asked for its revisions.
func (s *historySearch) run(ctx context.Context) error {
	err := s.searchSource(rangeEtcd, func(revision int64) (query.Changes, error) {
		page, err := s.source.ListChanges(ctx, s.options.Prefix, revision)
		page.Oldest = max(page.Oldest, s.Oldest)
		return query.Changes{Page: page}, err
	})
	if s.source.Target.Archive == nil || err != nil && !errors.Is(err, keyspace.ErrHistoryOutOfReach) {
		s.isExhausted = s.First-1 <= s.Oldest
		return keysource.ExplainEtcdError(err)
	}
	switch err := s.consultArchive(ctx); {
	case err == nil, ctx.Err() != nil:
		return err
	case len(s.Ranges) == 0 && s.Last < s.source.Current:
		return s.source.ExplainArchiveError(fmt.Sprint("etcd has compacted revision ", s.Last), err)
	default:
		s.ArchiveProblem = err.Error()
		return nil
	}
}

// consultArchive continues the search, and adds the times. It starts no Job if neither is needed.
func (s *historySearch) consultArchive(ctx context.Context) error {
	if s.Oldest = 1; s.isDone() && len(s.Changes) == 0 {
		s.isExhausted = s.First <= 2
		return nil
	}
	client, err := s.source.Target.Archive.Connect(ctx)
	if s.options.since.IsZero() {
		s.deadline = time.Now().Add(archiveSearchDuration)
	}
	if err == nil {
		err = s.searchSource(rangeArchive, func(revision int64) (query.Changes, error) {
			return client.ListChanges(ctx, query.ChangesQuery{Prefix: []byte(s.options.Prefix), Revision: revision, OnlyDeletions: s.options.deletions})
		})
	}
	s.isExhausted = s.First-1 <= s.Oldest
	failure, isAnswer := errors.AsType[*backupformat.Error](err)
	if client == nil || err != nil && (!isAnswer || failure.Reason.IsOutage()) {
		return err // The user would wait a second time for a store that is down.
	}
	times, timesErr := client.FindTimes(ctx, s.listRevisions())
	for i, t := range times {
		s.Changes[i].ChangeTime = t
	}
	return cmp.Or(err, timesErr)
}

func (s *historySearch) listRevisions() (revisions []int64) {
	for _, change := range s.Changes {
		revisions = append(revisions, change.Revision)
	}
	return revisions
}

// addWriters asks all members. It uses a member's time only if the archive has no exact one, because --at goes by the archive's.
func (s *historySearch) addWriters(ctx context.Context) {
	if len(s.Changes) == 0 {
		return
	}
	writers := s.source.FindPrefixWriters(ctx, s.options.Prefix, s.listRevisions())
	s.WritersRecorded, s.MemberProblems = writers.IsRecorded, writers.Problems
	for i := range s.Changes {
		c := &s.Changes[i]
		if c.Writer = writers.ByRevision[c.Revision]; c.Writer != nil && (c.Time.IsZero() || c.Precision != "") {
			c.ChangeTime = query.ChangeTime{Time: c.Writer.Time}
		}
	}
	if s.source.Target.ReadClusterStatus != nil {
		resolveEtcdUsers(ctx, s.source.Session, s.Changes)
	}
}

// resolveEtcdUsers replaces the names in etcd with those of the EtcdUsers, as far as the caller may list them.
func resolveEtcdUsers(ctx context.Context, sess *session.Session, changes []timedChange) {
	users := &v1alpha1.EtcdUserList{}
	_ = sess.List(ctx, users, client.InNamespace(sess.Namespace))
	for _, u := range users.Items {
		for _, c := range changes {
			if c.Writer != nil && c.Writer.User == u.Username() {
				c.Writer.User = u.Name
			}
		}
	}
}

func (s *historySearch) isDone() bool {
	return s.First-1 <= max(s.floor, s.Oldest) || len(s.Changes) >= s.options.limit || s.isOutOfTime()
}

func (s *historySearch) isOutOfTime() bool {
	return !s.deadline.IsZero() && time.Now().After(s.deadline)
}

func (s *historySearch) searchSource(source rangeSource, list func(revision int64) (query.Changes, error)) error {
	defer s.bar.Erase()
	for printedAt := time.Now(); !s.isDone(); {
		page, err := list(s.First - 1)
		if err != nil {
			return err
		}
		if s.Oldest = page.Oldest; page.BeforeFork {
			s.advance(rangeFork, page.Last+1)
		} else {
			s.advance(rangeGap, page.Last+1)
		}
		s.advance(source, s.addChanges(page.Page))

		percent := int(100 * (s.Last - s.First) / max(1, s.Last-max(s.floor, s.Oldest)))
		if s.bar.Set(percent); s.bar.Terminal == io.Discard && time.Since(printedAt) >= session.ProgressInterval/2 {
			fmt.Fprintf(s.source.Session.ErrOut, "Searched back to revision %d (%d%%).\n", s.First, percent)
			printedAt = time.Now()
		}
	}
	return nil
}

// addChanges adds a page up to the limit, and returns the first revision that it has covered.
func (s *historySearch) addChanges(page history.Page) int64 {
	for _, change := range page.Changes {
		switch n := len(s.Changes); {
		case change.Revision <= s.floor, s.options.deletions && !change.Deleted:
		case n >= s.options.limit && s.Changes[n-1].Revision != change.Revision: // A revision is never split.
			return change.Revision + 1
		default:
			s.Changes = append(s.Changes, timedChange{Change: change})
		}
	}
	return page.First
}

// advance attributes the revisions from first up to the searched ones to a source.
func (s *historySearch) advance(source rangeSource, first int64) {
	if first = max(first, s.floor+1); first >= s.First {
		return
	}
	if len(s.Ranges) == 0 || s.Ranges[len(s.Ranges)-1].Source != source {
		s.Ranges = append(s.Ranges, searchedRange{Source: source, Last: s.First - 1})
	}
	s.First, s.Ranges[len(s.Ranges)-1].First = first, first
}
