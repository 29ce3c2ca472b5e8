package storejob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	// ListTimeout is the default limit for starting a Job and listing its store.
	ListTimeout = 5 * time.Minute
	// ExplorerHistory is the number of earlier revisions that stay readable in a merged state.
	ExplorerHistory = 10_000

	// archiveStartTimeout is short, because history can do without the Job.
	archiveStartTimeout = 2 * time.Minute
	// resultTimeout is how long the kubelet may take to report why a Job has closed the connection.
	resultTimeout = 15 * time.Second
	// uploadAllowance is how long the archiver may take to store a segment after its interval.
	uploadAllowance = 5 * time.Second
)

// Jobs holds the Jobs of one command: one for each store, from its first use until Close. Progress goes to stderr. It is safe
// for concurrent use.
type Jobs struct {
	Session *session.Session
	// Image is the value of --image.
	Image string
	// WithSummaries lets List return the summary of each manifest.
	WithSummaries bool

	mu      sync.Mutex
	running []*queryJob
}

// queryJob is a Job that answers queries about one store.
type queryJob struct {
	*Job
	client *query.Client
	// key names the store and the ServiceAccount, because the cloud identity of one cluster may not reach the backups of another.
	key string
}

// Close deletes the Jobs. A later query starts a new one.
func (js *Jobs) Close() {
	js.mu.Lock()
	defer js.mu.Unlock()
	for _, j := range js.running {
		j.client.Close()
		j.Delete(context.Background())
	}
	js.running = nil
}

// connect returns the Job of a store. It starts one if there is none, or if its connection was lost.
func (js *Jobs) connect(ctx context.Context, s Settings, timeout time.Duration) (*queryJob, error) {
	js.mu.Lock()
	defer js.mu.Unlock()
	key := s.Store.Name + "/" + s.Defaults.ServiceAccountName
	if i := slices.IndexFunc(js.running, func(j *queryJob) bool { return j.key == key }); i >= 0 {
		if js.running[i].client.IsConnected() {
			return js.running[i], nil
		}
		js.running[i].Delete(ctx)
		js.running = slices.Delete(js.running, i, i+1)
	}

	js.Session.PrintLinef(js.Session.ErrOut, "Reading EtcdBackupStore %s (%s) with a temporary Job.", s.Store.Name, s.Store.Spec.URL)
	defer js.Session.ShowSignsOfLife(js.Session.ErrOut)()

	sess, token := *js.Session, transfer.NewToken()
	sess.Out = sess.ErrOut
	request := backupformat.Request{Query: &backupformat.Query{TokenHash: token.Hash()}}
	j := &queryJob{Job: s.NewJob(&sess, FindOperatorSettings(ctx, &sess, s.Store.Name, js.Image), request), key: key}
	err := j.Start(ctx, timeout, func(ctx context.Context) (err error) {
		j.client, err = query.Connect(ctx, j.Dial, token)
		return err
	})
	if err != nil {
		return nil, err
	}
	j.client.DescribeFailure = func(r backupformat.Result) string { return j.describeFailure(context.WithoutCancel(ctx), "", r) }
	j.client.OnProgress = (&progressPrinter{sess: &sess}).print
	js.running = append(js.running, j)
	return j, nil
}

// explain adds the cause to the error of a query. If the connection was lost, only the Job's pod can tell it.
func (j *queryJob) explain(ctx context.Context, err error) error {
	if failure, ok := errors.AsType[*backupformat.Error](err); ok {
		return newFailure(failure.Reason, failure.Error())
	}
	if !errors.Is(err, query.ErrDisconnected) {
		return err
	}
	end := j.sess.WaitFor(ctx, session.WaitOptions{Wait: true, Timeout: resultTimeout}, "", func(ctx context.Context) (string, bool, error) {
		running, _, err := j.observe(ctx)
		return "", running == nil && err == nil, err
	})
	if exit.HasCode(end) && !session.IsDetached(end) {
		return fmt.Errorf("%w, and %w", err, end)
	}
	return fmt.Errorf("%w. Run the command again", err)
}

// Catalog is the content of a store.
type Catalog struct {
	Entries []backupformat.CatalogEntry
	// Recovery is the outcome of the selection, if there was one.
	Recovery backupformat.Recovery
}

// List reads directories of a store, and evaluates a selection, which may be zero.
func (js *Jobs) List(ctx context.Context, s Settings, dirs []string, selection backupformat.Selection, timeout time.Duration) (c Catalog, _ error) {
	queryCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	j, err := js.connect(ctx, s, timeout)
	if err != nil {
		return c, err
	}

	defer js.Session.ShowSignsOfLife(js.Session.ErrOut)()

	lister := *j.client
	lister.WithSummaries = js.WithSummaries
	for i := 0; i < len(dirs) && err == nil; i++ {
		var entries []backupformat.CatalogEntry
		entries, err = lister.ReadCatalog(queryCtx, dirs[i])
		c.Entries = append(c.Entries, entries...)
	}
	if err == nil && !selection.IsEmpty() {
		c.Recovery, err = j.client.Select(queryCtx, selection)
		if r := &c.Recovery; r.Problem != "" {
			_, cluster, _ := strings.Cut(selection.NewCluster, "/") // selection.Cluster may be another one than the advice changes.
			failure := backupformat.Result{Reason: r.Reason, Message: r.Problem, Advice: r.Advice, Histories: r.Histories, Choice: r.Choice}
			r.Problem = j.describeFailure(ctx, cluster, failure)
		}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return c, fmt.Errorf("timed out after %s. The store was not listed", timeout)
	}
	return c, j.explain(ctx, err)
}

// FindLookAlikes returns what a store has under the selected name in other namespaces.
func (js *Jobs) FindLookAlikes(ctx context.Context, s Settings, selection backupformat.Selection, timeout time.Duration) (backupformat.LookAlikes, error) {
	j, err := js.connect(ctx, s, timeout)
	if err != nil {
		return backupformat.LookAlikes{}, err
	}

	queryCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	found, err := j.client.FindLookAlikes(queryCtx, selection)
	if errors.Is(err, context.DeadlineExceeded) {
		return found, fmt.Errorf("timed out after %s. The other namespaces of the store were not searched", timeout)
	}
	return found, j.explain(ctx, err)
}

// SaveTemporary downloads the plain snapshot of the state; see query.Client.SaveSnapshot.
func (s *Selected) SaveTemporary(ctx context.Context, dir, pattern string) (string, error) {
	sess, selection := s.jobs.Session, backupformat.Selection{Name: s.Name, SHA256: s.SHA256, AllowUnprotected: s.allowUnprotected}
	sess.PrintLinef(sess.ErrOut, "Downloading %s.", s.Describe(time.Now()))
	j, err := s.jobs.connect(ctx, s.Settings, ListTimeout)
	if err != nil {
		return "", fmt.Errorf("%w. No file was written", err)
	}

	if s.Point != nil {
		selection.SHA256, selection.Point, selection.KeepHistory = "", s.Point, s.selection.KeepHistory
	}
	setPercent, end := showDownload(sess)
	path, err := j.client.SaveSnapshot(ctx, selection, dir, pattern, setPercent)
	if end(); err != nil {
		return "", fmt.Errorf("%w. No file was written", j.explain(ctx, err))
	}
	return path, nil
}

// OpenArchive returns a client for the archive of a cluster. storeName defaults to the store of the schedule that archives.
func (js *Jobs) OpenArchive(ctx context.Context, cluster, storeName string) (*query.Client, error) {
	inv, err := LoadInventory(ctx, js.Session)
	if err != nil {
		return nil, err
	}
	c := inv.Cluster(cluster)
	if storeName = cmp.Or(storeName, inv.ArchiveStore(cluster)); c == nil || c.Status.ClusterID == "" || storeName == "" {
		return nil, fmt.Errorf("%s is not archived. Check spec.archive and the status of its EtcdBackupSchedule", cluster)
	}
	store, err := inv.Store(storeName)
	if err != nil {
		return nil, err
	}
	j, err := js.connect(ctx, inv.Settings(cluster, store), archiveStartTimeout)
	if err != nil {
		return nil, err
	}
	inv.PrintOtherStores(js.Session, cluster, store.Name)
	client := *j.client
	client.Archive = query.Archive{Namespace: c.Namespace, Cluster: cluster, Timelines: ListTimelines(c), KeepHistory: ExplorerHistory, CatchUp: uploadAllowance}
	if t := c.Status.Timeline; t != nil {
		client.Archive.Fork = query.Fork{Ancestors: parseTimelines(t.Ancestors), Revision: t.ForkRevision}
	}
	for _, s := range inv.Schedules {
		if a := s.EffectiveArchive(); a != nil && a.Interval != nil && s.Spec.SourceName() == cluster {
			client.Archive.CatchUp = max(client.Archive.CatchUp, a.Interval.Duration+uploadAllowance)
		}
	}
	return &client, nil
}

// ListTimelines returns the ID of a cluster's timeline, and then those that it supersedes.
func ListTimelines(c *v1alpha1.EtcdCluster) []etcd.ClusterID {
	texts := []string{c.Status.ClusterID}
	if t := c.Status.Timeline; t != nil {
		texts = appendNew(texts, slices.Concat(t.Replaced, t.Ancestors)...)
	}
	return parseTimelines(texts)
}

func parseTimelines(texts []string) (ids []etcd.ClusterID) {
	for _, text := range texts {
		if id := etcd.ClusterID(0); id.UnmarshalText([]byte(text)) == nil {
			ids = append(ids, id)
		}
	}
	return ids
}
