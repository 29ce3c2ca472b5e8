package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

const (
	maxLogBytes    = 64 << 20
	settingsAdvice = "To give the Job the labels, user, resources and placement that this namespace needs, pass your manifests with -f"
)

// buildJob returns a Job that lists a directory of the store.
func buildJob(namespace string, src source, dir string, timeout time.Duration) *batchv1.Job {
	return src.Build(namespace, "list-backups-", timeout, "catalog", "--dir="+dir)
}

// runJob creates the Job, returns the backups that it has found, and deletes it.
func runJob(ctx context.Context, sess *session.Session, job *batchv1.Job, timeout time.Duration) ([]backupformat.CatalogEntry, error) {
	if err := sess.Create(ctx, job); err != nil {
		return nil, fmt.Errorf("create the Job: %w. %s", err, settingsAdvice)
	}
	defer func() { _ = sess.DeleteByUID(ctx, job) }()
	var state storejob.State
	err := sess.WaitFor(ctx, session.WaitOptions{Wait: true, Timeout: timeout}, "The store was not listed", func(ctx context.Context) (string, bool, error) {
		var err error
		state, err = storejob.Observe(ctx, sess, job, settingsAdvice)
		return state.Delay, state.Terminated != nil, err
	})
	if err != nil {
		return nil, err
	}
	result, err := storejob.ReadResult(job, state.Terminated, "the store cannot be listed")
	if err != nil {
		return nil, err
	}
	log, err := sess.ReadPodLog(ctx, state.Pod, corev1.PodLogOptions{LimitBytes: new(int64(maxLogBytes))})
	if err != nil {
		return nil, fmt.Errorf("read the log of the Job: %w", err)
	}
	return parseLog(log, result.Logged)
}

// parseLog returns the entries in the Job's log. It fails if some are missing, because the kubelet rotates long logs.
func parseLog(log []byte, want int) ([]backupformat.CatalogEntry, error) {
	entries := []backupformat.CatalogEntry{}
	for line := range bytes.Lines(log) {
		var fields map[string]json.RawMessage
		var e backupformat.CatalogEntry
		if json.Unmarshal(line, &fields) == nil && json.Unmarshal(fields[backupformat.CatalogLogKey], &e) == nil && backupformat.CheckName(e.Name) == nil {
			entries = append(entries, e)
		}
	}
	if len(entries) != want {
		return nil, fmt.Errorf("the store has %d backups, but the log of the Job shows %d. List one cluster at a time, without -A", want, len(entries))
	}
	return entries, nil
}
