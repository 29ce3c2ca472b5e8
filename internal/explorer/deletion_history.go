package explorer

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/history"
)

// deletionSearchDuration ends the search through a very long deletion. The comparison with its result then offers to continue.
const deletionSearchDuration = 20 * time.Second

// changeSource is etcd's history or the archive, for one prefix.
type changeSource struct {
	list func(revision int64) (history.Page, error)
	// findTimes takes at most history.MaxWriterRevisions. It omits the times that are unknown.
	findTimes func(revisions []int64) (map[int64]time.Time, error)
}

// serveDeletionStart searches backwards from a moment: through etcd's history, and then through the archive.
func (c *call) serveDeletionStart() error {
	p := c.params()
	prefix, moment := p.decoded("prefix"), p.number("revision")
	if p.err != nil {
		return p.err
	}
	release, err := c.limits.acquire("searches for a deletion", c.resolved.ID, maxHistorySearches)
	if err != nil {
		return err
	}
	defer release()
	c.audit("history", prefix)

	current, err := c.connection.Ping(c.r.Context(), prefix)
	if err != nil {
		return err
	}

	search, deadline := newDeletionSearch(moment, prefix), time.Now().Add(deletionSearchDuration)
	rest, err := search.read(c.newEtcdSource(prefix), min(moment+1, current), deadline)
	if err == nil && rest > 1 && c.resolved.Archive != nil {
		err = withArchive(func(c *call, client *query.Client) error {
			_, err := search.read(c.newArchiveSource(client, prefix), rest, deadline)
			return err
		})(c)
	}
	if err != nil {
		return err
	}

	sendJSON(c.w, http.StatusOK, search.DeletionStart)
	return nil
}

func (c *call) newEtcdSource(prefix string) changeSource {
	ctx := c.r.Context()
	return changeSource{
		list: func(revision int64) (history.Page, error) { return c.connection.ListChanges(ctx, prefix, revision) },
		findTimes: func(revisions []int64) (map[int64]time.Time, error) {
			times := map[int64]time.Time{}
			for revision, writer := range c.connection.FindPrefixWriters(ctx, prefix, revisions).ByRevision {
				if writer != nil {
					times[revision] = writer.Time
				}
			}
			return times, nil
		},
	}
}

func (c *call) newArchiveSource(client *query.Client, prefix string) changeSource {
	ctx := c.r.Context()
	return changeSource{
		list: func(revision int64) (history.Page, error) {
			changes, err := client.ListChanges(ctx, query.ChangesQuery{Prefix: []byte(prefix), Revision: revision})
			return changes.Page, err
		},
		findTimes: func(revisions []int64) (map[int64]time.Time, error) {
			found, err := client.FindTimes(ctx, revisions)
			times := map[int64]time.Time{}
			for i, t := range found[:min(len(found), len(revisions))] {
				times[revisions[i]] = t.Time
			}
			return times, err
		},
	}
}

// read adds the changes of a source from a revision backwards. If the source ends before the search, it returns the revision at which
// another one can continue, and otherwise 0.
func (s *deletionSearch) read(source changeSource, revision int64, deadline time.Time) (rest int64, err error) {
	for revision > 1 && s.canContinueAt(revision) {
		page, err := source.list(revision)
		if errors.Is(err, keyspace.ErrHistoryOutOfReach) {
			return revision, nil
		}
		if err != nil {
			return 0, err
		}
		if hasEnded, err := s.addPage(source, page); hasEnded || err != nil {
			return 0, err
		}

		revision = page.First - 1
		if time.Now().After(deadline) {
			break
		}
		if page.IsComplete() && s.canContinueAt(revision) {
			return revision, nil
		}
	}
	return 0, nil
}

func (s *deletionSearch) addPage(source changeSource, page history.Page) (hasEnded bool, err error) {
	for changes := range slices.Chunk(page.Changes, history.MaxWriterRevisions) {
		revisions := make([]int64, len(changes))
		for i, change := range changes {
			revisions[i] = change.Revision
		}
		times, err := source.findTimes(revisions)
		if err != nil {
			return false, err
		}

		for _, change := range changes {
			if !s.add(change, times[change.Revision]) {
				return true, nil
			}
		}
	}
	return false, nil
}
