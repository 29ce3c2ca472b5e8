package storejob

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	// ListTimeout is the default limit for a Job that lists a store.
	ListTimeout = 5 * time.Minute

	maxLogBytes    = 64 << 20
	settingsAdvice = "To give the Job the labels, user, resources and placement that this namespace needs, set spec.job of the EtcdBackupStore"
)

// Catalog is the content of a store. Anyone who can write to the store can forge an entry that is not signed.
type Catalog struct {
	Entries []backupformat.CatalogEntry
	// Recovery is the outcome of the selection, if there was one.
	Recovery backupformat.Recovery
}

// List reads directories of the store, each with one Job, and evaluates a selection, which may be zero. Progress goes to stderr.
func (s *Settings) List(ctx context.Context, sess *session.Session, dirs []string, selection backupformat.Selection, timeout time.Duration) (Catalog, error) {
	progress := *sess
	progress.Out = sess.ErrOut
	fmt.Fprintf(sess.ErrOut, "Reading EtcdBackupStore %s (%s) with a temporary Job.\n", s.Store.Name, s.Store.Spec.URL)
	var all Catalog
	for _, dir := range dirs {
		job := s.Build(sess.Namespace, "list-backups-", backupformat.Request{Timeout: timeout, Selection: selection, Catalog: &backupformat.Catalog{Dir: dir}})
		if err := all.addFromJob(ctx, &progress, job, timeout); err != nil {
			return Catalog{}, err
		}
		selection = backupformat.Selection{} // Its outcome does not depend on the directory.
	}
	return all, nil
}

// addFromJob creates the Job, adds its findings to the catalog, and deletes it.
func (c *Catalog) addFromJob(ctx context.Context, sess *session.Session, job *batchv1.Job, timeout time.Duration) error {
	if err := sess.Create(ctx, job); err != nil {
		return fmt.Errorf("create the Job: %w. %s", err, settingsAdvice)
	}
	defer func() { _ = sess.DeleteByUID(ctx, job) }()
	var state State
	err := sess.WaitFor(ctx, session.WaitOptions{Wait: true, Timeout: timeout}, "The store was not listed", func(ctx context.Context) (string, bool, error) {
		var err error
		state, err = Observe(ctx, sess, job, settingsAdvice)
		return state.Delay, state.Terminated != nil, err
	})
	if err != nil {
		return err
	}
	result, err := ReadResult(job, state.Terminated, "the store cannot be listed")
	if err != nil {
		return err
	}
	log, err := sess.ReadPodLog(ctx, state.Pod, corev1.PodLogOptions{LimitBytes: new(int64(maxLogBytes))})
	if err != nil {
		return fmt.Errorf("read the log of the Job: %w", err)
	}
	if r := result.Recovery; r != nil {
		// The problem is not truncated, because it ends with the choices. The size of a result limits it.
		words := strings.FieldsFunc(backuppod.WithStoreURL(job, r.Problem), func(r rune) bool { return !strconv.IsPrint(r) })
		c.Recovery = backupformat.Recovery{Backup: bounds.SanitizeText(r.Backup), Problem: strings.Join(words, " "), Point: r.Point}
	}
	entries, err := parseLog(log, result.Logged)
	c.Entries = append(c.Entries, entries...)
	return err
}

// parseLog returns the entries in the Job's log. It fails if some are missing, because the kubelet rotates long logs.
func parseLog(log []byte, want int) ([]backupformat.CatalogEntry, error) {
	entries := []backupformat.CatalogEntry{}
	for line := range bytes.Lines(log) {
		var fields map[string]json.RawMessage
		var e backupformat.CatalogEntry
		if json.Unmarshal(line, &fields) == nil && json.Unmarshal(fields[backupformat.CatalogLogKey], &e) == nil && backupformat.CheckName(e.Name) == nil {
			for _, text := range []*string{(*string)(&e.Problem), (*string)(&e.Verification), &e.EtcdVersion, &e.SHA256} {
				*text = bounds.SanitizeText(*text)
			}
			entries = append(entries, e)
		}
	}
	if len(entries) != want {
		return nil, fmt.Errorf("the store has %d backups, but the log of the Job shows %d. List one cluster at a time, without -A", want, len(entries))
	}
	return entries, nil
}

// DescribeMissingProtection returns the protection that the store requires and the backup lacks, as in "not encrypted", or "".
func DescribeMissingProtection(store *v1alpha1.EtcdBackupStore, e backupformat.CatalogEntry) string {
	var missing []string
	if store.Spec.Encryption != nil && !e.Encrypted {
		missing = append(missing, "not encrypted")
	}
	if store.Spec.RequiresSignature() && !e.Signed {
		missing = append(missing, "not signed with a trusted key")
	}
	return strings.Join(missing, " and ")
}
