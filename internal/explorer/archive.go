package explorer

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Archive is the archive of a cluster. etcd's roles do not apply to it, and reading it takes a Job, so only the plugin offers it.
// Package archived implements and documents the methods.
type Archive interface {
	Follow(timeline etcd.ClusterID)
	Connect(context.Context) (*query.Client, error)
	Find(revision int64) *keyspace.Client
	Open(ctx context.Context, revision int64, onProgress func(string)) (*keyspace.Client, error)
}

// OpenLine reports the progress of opening a past revision.
type OpenLine struct {
	Progress string `json:"progress,omitempty"`
	// Source is "etcd" or "archive" in the last line.
	Source string `json:"source,omitempty"`
}

var errNoArchive = Errorf(CodeNotFound, "No archive is available here. It needs spec.archive in an EtcdBackupSchedule, and kubectl quorate ui.")

// withArchive wraps a handler that queries the archive's Job.
func withArchive(handler func(*call, *query.Client) error) func(*call) error {
	return func(c *call) error {
		if c.resolved.Archive == nil {
			return errNoArchive
		}

		_, _ = c.followTimeline() // While etcd does not answer, the archive stays on the last known timeline.
		client, err := c.resolved.Archive.Connect(c.r.Context())
		if err == nil {
			err = handler(c, client)
		}
		return classifyArchiveError(err)
	}
}

func classifyArchiveError(err error) error {
	if _, isClassified := errors.AsType[*Error](err); err == nil || isClassified {
		return err
	}
	if failure, ok := errors.AsType[*backupformat.Error](err); ok && failure.Reason == backupformat.NotArchived {
		return Errorf(CodeNotFound, "This moment cannot be opened: %v.", err)
	}
	return Errorf(CodeArchive, "Reading the archive failed: %v.", err)
}

// serveActivity takes times in milliseconds since 1970.
func (c *call) serveActivity(client *query.Client) error {
	p := c.params()
	interval := query.Interval{From: p.time("from"), To: p.time("to")}
	if p.err != nil {
		return p.err
	}
	activity, err := client.ReadActivity(c.r.Context(), interval)
	if err == nil {
		sendJSON(c.w, http.StatusOK, activity)
	}
	return err
}

func (c *call) serveTimes(client *query.Client) error {
	p := c.params()
	revisions := p.revisions()
	if p.err != nil {
		return p.err
	}
	times, err := client.FindTimes(c.r.Context(), revisions)
	if err == nil {
		sendJSON(c.w, http.StatusOK, times)
	}
	return err
}

// serveArchivedChanges is serveChanges for the archive.
func (c *call) serveArchivedChanges(client *query.Client) error {
	p := c.params()
	q := query.ChangesQuery{Prefix: []byte(p.decoded("prefix")), Revision: p.number("revision"), OnlyDeletions: p.query.Has("deletions")}
	if p.err != nil {
		return p.err
	}
	c.audit("history", string(q.Prefix))
	for count, start := 0, time.Now(); count < maxListedChanges && time.Since(start) < historySearchDuration; {
		page, err := client.ListChanges(c.r.Context(), q)
		if err != nil {
			return err
		}
		if err := c.sendLine(page); err != nil || page.IsComplete() {
			return err
		}
		count, q.Revision = count+len(page.Changes), page.First-1
	}
	return nil
}

// serveOpen makes the requested past revision readable. It merges the archive only if etcd has compacted the revision.
func (c *call) serveOpen() error {
	archive, revision := c.resolved.Archive, c.resolved.pastRevision
	if archive == nil || revision == 0 {
		return errNoArchive
	}

	_, _ = c.followTimeline() // While etcd does not answer, the archive stays on the last known timeline.
	if archive.Find(revision) == nil {
		switch revisions, err := c.connection.FindRevisions(c.r.Context(), ""); {
		case err != nil: // Without a quorum, the archive still works.
		case revision > revisions.Current:
			return Errorf(CodeInvalid, "There is no revision %d. The current one is %d.", revision, revisions.Current)
		case revision >= revisions.Oldest:
			return c.sendLine(OpenLine{Source: "etcd"})
		}
	}
	if _, err := archive.Open(c.r.Context(), revision, func(text string) { _ = c.sendLine(OpenLine{Progress: text}) }); err != nil {
		return classifyArchiveError(err)
	}
	return c.sendLine(OpenLine{Source: "archive"})
}

// selectKeys returns the client that reads the target at its revision: from a merged state if one has it, and otherwise through conn.
func (t ResolvedTarget) selectKeys(conn *connection) *keyspace.Client {
	if t.Archive != nil {
		if keys := t.Archive.Find(t.pastRevision); keys != nil {
			return keys
		}
	}
	return conn.At(t.pastRevision)
}

// explainCompaction points to the archive if etcd has compacted the target's revision after the page opened it.
func (t ResolvedTarget) explainCompaction(err error) error {
	if errors.Is(err, keyspace.ErrCompacted) && t.Archive != nil && t.pastRevision != 0 && t.Archive.Find(t.pastRevision) == nil {
		return Errorf(CodeCompacted, "etcd has compacted revision %d. Reload the page to open it from the archive.", t.pastRevision)
	}
	return err
}
