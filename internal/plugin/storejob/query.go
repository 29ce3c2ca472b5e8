package storejob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	// ExplorerHistory is the number of earlier revisions that stay readable in a merged state.
	ExplorerHistory = 10_000
	// queryStartTimeout is short, because history can do without the Job.
	queryStartTimeout = 2 * time.Minute
	// uploadAllowance is how long the archiver may take to store a segment after its interval.
	uploadAllowance = 5 * time.Second
)

// StartQueries starts the Job that answers queries about the archive of a cluster. stop deletes it. Progress goes to stderr.
// storeName defaults to the store of the schedule that archives.
func StartQueries(ctx context.Context, sess *session.Session, cluster, storeName, image string) (client *query.Client, stop func(), _ error) {
	inv, err := LoadInventory(ctx, sess)
	if err != nil {
		return nil, nil, err
	}
	c := inv.Cluster(cluster)
	if storeName = cmp.Or(storeName, inv.ArchiveStore(cluster)); c == nil || c.Status.ClusterID == "" || storeName == "" {
		return nil, nil, fmt.Errorf("%s is not archived. Check spec.archive and the status of its EtcdBackupSchedule", cluster)
	}
	store, err := inv.Store(storeName)
	if err != nil {
		return nil, nil, err
	}
	settings, token := inv.Settings(ctx, sess, cluster, store, image), transfer.NewToken()
	job := settings.Build(sess.Namespace, "query-archive-", inv.buildQueryRequest(c, token))
	if err := sess.Create(ctx, job); err != nil {
		return nil, nil, fmt.Errorf("create the Job: %w", err)
	}
	fmt.Fprintf(sess.ErrOut, "Reading the archive in EtcdBackupStore %s with a temporary Job.\n", store.Name)
	inv.PrintOtherStores(sess, cluster, store.Name)
	stop = func() { _ = sess.DeleteByUID(ctx, job) }
	if client, err = connectQueries(ctx, *sess, job, token); err != nil {
		stop()
		return nil, nil, err
	}
	return client, stop, nil
}

func (inv *Inventory) buildQueryRequest(c *v1alpha1.EtcdCluster, token transfer.Token) backupformat.Request {
	var interval time.Duration
	for _, s := range inv.Schedules {
		if a := s.Spec.Archive; a != nil && a.Interval != nil && s.Spec.SourceName() == c.Name {
			interval = max(interval, a.Interval.Duration)
		}
	}
	q := &backupformat.Query{TokenHash: token.Hash(), CatchUp: interval + uploadAllowance}
	for _, text := range ListTimelines(c) {
		var id etcd.ClusterID
		_ = id.UnmarshalText([]byte(text)) // The operator has written it.
		q.Timelines = append(q.Timelines, id)
	}
	return backupformat.Request{Timeout: downloadTimeout, Selection: backupformat.Selection{Namespace: c.Namespace, Cluster: c.Name, KeepHistory: ExplorerHistory}, Query: q}
}

// ListTimelines returns the ID of a cluster's timeline, and then those that it supersedes.
func ListTimelines(c *v1alpha1.EtcdCluster) []string {
	ids := []string{c.Status.ClusterID}
	if t := c.Status.Timeline; t != nil {
		ids = appendNew(ids, slices.Concat(t.Replaced, t.Ancestors)...)
	}
	return ids
}

func connectQueries(ctx context.Context, sess session.Session, job *batchv1.Job, token transfer.Token) (client *query.Client, err error) {
	sess.Out = sess.ErrOut
	dial, wait := etcdconn.NewPodDialer(&sess, sess.Namespace), session.WaitOptions{Wait: true, Timeout: queryStartTimeout}
	err = sess.WaitFor(ctx, wait, "The Job has not answered", func(ctx context.Context) (string, bool, error) {
		state, err := Observe(ctx, &sess, job, settingsAdvice)
		if state.Terminated != nil {
			if _, err = ReadResult(job, state.Terminated, "the Job has failed"); err == nil {
				err = query.ErrDisconnected
			}
			return "", false, exit.Errorf(exit.Failed, "%w", err)
		}
		if state.Running == nil {
			return state.Delay, false, err
		}
		address := net.JoinHostPort(state.Pod.Name, transfer.Port)
		client, err = query.Connect(ctx, func(ctx context.Context) (net.Conn, error) { return dial(ctx, address) }, token)
		if errors.Is(err, query.ErrDisconnected) { // The Job does not listen yet, or its result follows.
			return "", false, nil
		}
		return "", err == nil, err
	})
	return client, err
}
