// Package archived reads the archive of a cluster for the plugin. It starts a Job on the first query, and keeps merged states as snapshots.
package archived

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/snapshot"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// maxStates limits the copies of the database on the user's disk. A revert needs two.
const maxStates = 3

// StartFunc returns a client for the archive of the cluster's current timeline, and starts a Job if necessary. Its owner deletes
// that Job.
type StartFunc func(context.Context) (*query.Client, error)

// Archive implements explorer.Archive. It is safe for concurrent use.
type Archive struct {
	start    StartFunc
	lifetime context.Context
	cancel   context.CancelFunc
	starts   singleflight.Group
	merging  *semaphore.Weighted

	jobMu  sync.Mutex
	client *query.Client

	statesMu sync.Mutex
	// timeline is the one that the cluster serves, or 0 before the first call of Follow. All states were merged for it.
	timeline etcd.ClusterID
	states   []*State
}

// New returns an Archive that has no Job yet. The caller must close it.
func New(start StartFunc) *Archive {
	a := &Archive{start: start, merging: semaphore.NewWeighted(1)}
	a.lifetime, a.cancel = context.WithCancel(context.Background())
	return a
}

// Close ends the queries, and deletes the merged states.
func (a *Archive) Close() {
	a.cancel()
	a.jobMu.Lock()
	if a.client != nil {
		a.client.Close()
	}
	a.jobMu.Unlock()
	_ = a.merging.Acquire(context.Background(), 1) // A download must remove its file before the process ends.
	defer a.merging.Release(1)
	a.statesMu.Lock()
	defer a.statesMu.Unlock()
	a.dropStates(0)
}

// Follow tells the Archive which timeline the cluster serves. A change drops the merged states, because a new cluster of the same
// name has the same revisions.
func (a *Archive) Follow(timeline etcd.ClusterID) {
	a.statesMu.Lock()
	defer a.statesMu.Unlock()

	if a.timeline != 0 && a.timeline != timeline {
		a.dropStates(0)
	}
	a.timeline = timeline
}

// checkTimeline fails if the client reads the archive of another timeline than the cluster serves. The caller holds statesMu.
func (a *Archive) checkTimeline(client *query.Client) error {
	if recorded := client.Archive.Timelines[0]; a.timeline != 0 && recorded != a.timeline {
		return fmt.Errorf("etcd serves the timeline %s, but the status of the EtcdCluster has %s. If a restore is running, wait for its end", a.timeline, recorded)
	}
	return nil
}

// Connect returns the client of the Job. It replaces the client of a Job that has ended, and that of an earlier timeline. The start
// continues for other callers if ctx is canceled.
func (a *Archive) Connect(ctx context.Context) (*query.Client, error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	started := a.starts.DoChan("", func() (any, error) { return a.renewClient() })
	select {
	case result := <-started:
		return result.Val.(*query.Client), result.Err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (a *Archive) renewClient() (*query.Client, error) {
	a.jobMu.Lock()
	defer a.jobMu.Unlock()
	if err := a.lifetime.Err(); err != nil {
		return nil, err
	}

	checkTimeline := func() error {
		a.statesMu.Lock()
		defer a.statesMu.Unlock()
		return a.checkTimeline(a.client)
	}
	if a.client != nil && a.client.IsConnected() && checkTimeline() == nil {
		return a.client, nil
	}

	client, err := a.start(a.lifetime) // The earlier client stays open, because the new one may share its Job.
	if err != nil {
		return nil, err
	}
	a.client = client
	return client, checkTimeline()
}

// Find returns the keys at a revision if a merged state has them, and otherwise nil. The caller must not close the client.
func (a *Archive) Find(revision int64) *keyspace.Client {
	a.statesMu.Lock()
	defer a.statesMu.Unlock()
	for _, s := range a.states {
		if s.Oldest <= revision && revision <= s.Current {
			return s.At(revision)
		}
	}
	return nil
}

// Open is like Find, but merges and downloads the state if necessary. Meanwhile it calls onProgress with a sentence, once a second.
func (a *Archive) Open(ctx context.Context, revision int64, onProgress func(string)) (*keyspace.Client, error) {
	if keys := a.Find(revision); keys != nil {
		return keys, nil
	}
	steps, done := make(chan string), make(chan error)
	var keys *keyspace.Client
	go func() {
		err := a.merging.Acquire(ctx, 1)
		if err == nil {
			keys, err = a.merge(ctx, revision, steps)
			a.merging.Release(1)
		}
		done <- err
	}()
	ticks, start, step := time.Tick(time.Second), time.Now(), "Waiting for the Job"
	for {
		select {
		case err := <-done:
			return keys, err
		case step = <-steps:
		case <-ticks:
			onProgress(fmt.Sprintf("%s (%s so far).", step, time.Since(start).Round(time.Second)))
		}
	}
}

func (a *Archive) merge(ctx context.Context, revision int64, steps chan<- string) (*keyspace.Client, error) {
	if keys := a.Find(revision); keys != nil {
		return keys, nil
	}
	client, err := a.Connect(ctx)
	if err != nil {
		return nil, err
	}
	steps <- "Merging a backup and the archive"
	file, err := client.SaveSnapshot(ctx, backupformat.Selection{Revision: revision}, "", "quorate-archive-", func(percent int) {
		steps <- fmt.Sprintf("Downloaded %d %%", percent)
	})
	if err != nil {
		return nil, err
	}
	steps <- "Verifying the download"
	state, err := OpenTemporary(ctx, file)
	if err != nil {
		return nil, err
	}
	if !state.File.Verified || revision < state.Oldest || revision > state.Current {
		state.Close()
		return nil, fmt.Errorf("the Job has sent no complete snapshot of revision %d. Check that --image is of this release", revision)
	}

	a.statesMu.Lock()
	defer a.statesMu.Unlock()
	if err := a.checkTimeline(client); err != nil { // The timeline can change during a merge.
		state.Close()
		return nil, err
	}
	a.dropStates(maxStates - 1)
	a.states = append(a.states, state)
	return state.At(revision), nil
}

// dropStates closes the oldest states. The caller holds statesMu.
func (a *Archive) dropStates(keep int) {
	for ; len(a.states) > keep; a.states = a.states[1:] {
		a.states[0].Close()
	}
}

// State is a downloaded snapshot, with a client and the revisions that it has.
type State struct {
	*keyspace.Client
	keyspace.Revisions
	File *snapshot.File
	path string
}

// OpenTemporary opens a snapshot file. The file is removed on failure, and at the latest by Close.
func OpenTemporary(ctx context.Context, path string) (_ *State, err error) {
	s := &State{path: path}
	s.File, err = snapshot.Open(ctx, path)
	_ = os.Remove(path) // Except on Windows, this succeeds, and a killed process leaves no copy.
	if err != nil {
		return nil, err
	}
	if s.Client, err = s.File.Connect(ctx); err == nil {
		s.Revisions, err = s.FindRevisions(ctx, "")
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Close closes the client, and removes the file.
func (s *State) Close() {
	if s.Client != nil {
		s.Client.Close()
	}
	s.File.Close()
	_ = os.Remove(s.path)
}
