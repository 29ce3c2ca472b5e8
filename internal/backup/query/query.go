// Package query is the protocol in which the plugin asks a Job about one store, and has its client.
//
// A query is an HTTP POST of a Request through a port-forward, with a transfer.Token. The response has empty lines while the Job works,
// or lines with its progress, and then one line with a Response that has none.
// Revisions rise from one timeline to the next, so a revision alone names a state of an Archive.
package query

import (
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/history"
)

// The paths of the queries.
const (
	PathPing     = "/v1/ping"
	PathCatalog  = "/v1/catalog"
	PathSelect   = "/v1/select"
	PathActivity = "/v1/activity"
	PathChanges  = "/v1/changes"
	PathTimes    = "/v1/times"
	PathRevision = "/v1/revision"
	// PathLookAlikes takes a backupformat.Selection, and answers with backupformat.LookAlikes.
	PathLookAlikes = "/v1/lookalikes"
	// PathSnapshot takes a backupformat.Selection, which needs only a revision if there is an Archive. It answers with a
	// backupformat.Content. The snapshot follows the line, in zstd.
	PathSnapshot = "/v1/snapshot"
)

const (
	// TokenHeader has the transfer.Token in hexadecimal.
	TokenHeader = "Quorate-Token"
	// ReasonTrailer and MessageTrailer report an error that occurs while a snapshot is sent.
	ReasonTrailer, MessageTrailer = "Quorate-Reason", "Quorate-Message"
	// MaxTimes is the number of revisions in one query for times.
	MaxTimes = 500
	// WindowBytes is the window of zstd.
	WindowBytes = 4 << 20
	// KeepAliveInterval is shorter than the idle timeout of usual load balancers in front of the API server.
	KeepAliveInterval = 10 * time.Second
	// ProgressInterval is the time between two lines before an answer.
	ProgressInterval = time.Second
)

// Request is the body of a query.
type Request[T any] struct {
	Archive Archive `json:"archive,omitzero"`
	// WithSummaries asks for CatalogEntry.Summary, which triples the size of a catalog.
	WithSummaries bool `json:"withSummaries,omitempty"`
	// WithProgress asks for Response.Progress in place of the empty lines.
	WithProgress bool `json:"withProgress,omitempty"`
	Query        T    `json:"query"`
}

// Archive identifies the archive of a running cluster, for the queries about activity, changes, times and revisions.
type Archive struct {
	Namespace string `json:"namespace"`
	Cluster   string `json:"cluster"`
	// Timelines has the current timeline, and then those that it supersedes. The segments of others are ignored.
	Timelines []etcd.ClusterID `json:"timelines"`
	// Fork is the beginning of the current timeline. It is zero if that began empty.
	Fork Fork `json:"fork,omitzero"`
	// CatchUp is how long a query waits for writes that the archiver has not stored yet.
	CatchUp time.Duration `json:"catchUp,omitempty"`
	// KeepHistory is the number of earlier revisions that stay readable in a snapshot.
	KeepHistory int64 `json:"keepHistory,omitempty"`
}

// Fork names the data with which a timeline began; see timeline.Record.
type Fork struct {
	Ancestors []etcd.ClusterID `json:"ancestors,omitempty"`
	Revision  int64            `json:"revision,omitempty"`
}

// Response has either an answer, or a reason and a message.
type Response[T any] struct {
	Answer  T                   `json:"answer"`
	Reason  backupformat.Reason `json:"reason,omitempty"`
	Message string              `json:"message,omitempty"`
	// Advice is as in backupformat.Result.
	Advice []string `json:"advice,omitempty"`
	// Progress is set in place of all other fields while the Job works.
	Progress *backupformat.Progress `json:"progress,omitempty"`
}

// Interval is a period of time. In a query, a zero time stands for that end of the archive.
type Interval struct {
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
}

// Activity summarizes the changes of all keys. It comes from the names of segments, which are not verified.
type Activity struct {
	Interval
	// Bins divides the interval equally. There are none if the archive is empty.
	Bins   []Bin   `json:"bins,omitempty"`
	Events []Event `json:"events,omitempty"`
	// End and LastRevision are the end of the whole archive.
	End          time.Time `json:"end,omitzero"`
	LastRevision int64     `json:"lastRevision"`
}

// Bin counts the records of the segments that end in it.
type Bin struct {
	Puts    int64 `json:"puts"`
	Deletes int64 `json:"deletes"`
	// After and Last enclose the segment with the most deletions, or else the first one. They are 0 without a segment.
	After int64 `json:"after,omitempty"`
	Last  int64 `json:"last,omitempty"`
}

// EventKind is the type of an Event.
type EventKind string

// These are the values of EventKind.
const (
	EventBackup EventKind = "backup"
	EventFork   EventKind = "fork"
	EventGap    EventKind = "gap"
)

// Event is a backup, or a period without an archive: between two timelines, or within one.
type Event struct {
	Interval
	Kind EventKind `json:"kind"`
	// Name is that of the backup, or the ID of the new timeline.
	Name string `json:"name,omitempty"`
}

// ChangesQuery asks for one step of a search, from Revision backwards.
type ChangesQuery struct {
	Prefix   []byte `json:"prefix"`
	Revision int64  `json:"revision"`
	// OnlyDeletions is faster, because most segments need not be read.
	OnlyDeletions bool `json:"onlyDeletions,omitempty"`
}

// Changes is one step of a search. Oldest is the revision after which the archive begins. Last is below the requested revision if
// the archive lacks the revisions between them.
type Changes struct {
	history.Page
	// BeforeFork is true if the page belongs to an earlier timeline than the requested revision.
	BeforeFork bool `json:"beforeFork,omitempty"`
}

// Precision says how the time of a change relates to ChangeTime.Time.
type Precision string

// These are the values of Precision. A time without one is usually less than a second late, and at most ten.
const (
	// Before is for a change that was made while the archiver did not run.
	Before Precision = "before"
	// After is for a change that is not archived yet.
	After Precision = "after"
)

// ChangeTime is the time at which a revision was written.
type ChangeTime struct {
	Time      time.Time `json:"time,omitzero"`
	Precision Precision `json:"precision,omitempty"`
}

// RevisionQuery asks for the revision at a time.
type RevisionQuery struct {
	At time.Time `json:"at"`
	// Current is a revision that the cluster had after At. The archive of an idle cluster can end a minute earlier.
	Current int64 `json:"current"`
	// OrEarlier accepts an earlier revision, or 0, for a time that is not archived.
	OrEarlier bool `json:"orEarlier,omitempty"`
}
