package undo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/plugin/keysource"
)

const (
	// maxCheckedChanges limits the deletions, and the puts, that are compared with the current keys.
	maxCheckedChanges = 30
	// planningTime is shared by all plans. After it, only the first and the last key of a change are read.
	planningTime = 5 * time.Second
)

// suggestRevert prints the commands that undo the largest deletion and the largest overwrite that are still in effect, or the newest
// of equal ones. It omits an overwrite that is smaller than the deletion, because the application keeps writing.
func suggestRevert(ctx context.Context, source *keysource.Past, changes []timedChange) {
	sess, check := source.Session, effectCheck{source, time.Now().Add(planningTime)}
	suggest := func(subject string, c history.Change) {
		sess.PrintLinef(sess.Out, "To undo the %s at revision %d: kubectl quorate revert %s--revision %d --until %[2]d",
			subject, c.Revision, source.Arguments, c.Revision-1)
	}
	deletions := selectLargestFirst(changes, func(c history.Change) bool { return c.Deleted })
	deletion := check.findFirst(ctx, deletions)
	if len(deletions) > 0 && deletion.Revision != deletions[0].Revision {
		fmt.Fprintf(sess.Out, "The deletion of %s at revision %d needs no undo, because its keys exist again.\n",
			formatKeyCount(int(deletions[0].Keys)), deletions[0].Revision)
	}
	if deletion.Keys > 0 {
		suggest("deletion of "+formatKeyCount(int(deletion.Keys)), deletion)
	}
	overwrite := check.findFirst(ctx, selectLargestFirst(changes, func(c history.Change) bool {
		return !c.Deleted && c.Keys >= deletion.Keys && c.Revision != deletion.Revision
	}))
	if overwrite.Keys > 0 {
		suggest("overwrite", overwrite)
	}
	if deletion.Keys > 0 && len(deletions) > 1 || overwrite.Keys > 0 && len(changes) > 1 {
		fmt.Fprintln(sess.Out, "To undo several changes, put --revision before the first, and --until at the last.")
	}
}

// selectLargestFirst omits the changes that a restore has undone already.
func selectLargestFirst(changes []timedChange, match func(history.Change) bool) (selected []history.Change) {
	for _, c := range changes {
		if match(c.Change) && !c.Discarded {
			selected = append(selected, c.Change)
		}
	}
	slices.SortStableFunc(selected, func(a, b history.Change) int { return cmp.Compare(b.Keys, a.Keys) })
	return selected[:min(len(selected), maxCheckedChanges)]
}

// effectCheck finds out whether the revert of a change would write a key.
type effectCheck struct {
	source        *keysource.Past
	planningUntil time.Time
}

// findFirst returns the first change that is still in effect, or the zero Change. If etcd does not answer, it takes a deletion to be.
func (e effectCheck) findFirst(ctx context.Context, changes []history.Change) history.Change {
	for _, c := range changes {
		isInEffect, err := e.planRevert(ctx, c)
		if err != nil {
			isInEffect, err = e.sampleKeys(ctx, c)
		}
		switch {
		case isInEffect, err != nil && c.Deleted:
			return c
		case err != nil:
			return history.Change{}
		}
	}
	return history.Change{}
}

// planRevert fails if etcd has compacted the change.
func (e effectCheck) planRevert(ctx context.Context, c history.Change) (bool, error) {
	if c.Revision <= e.source.Oldest {
		return false, keyspace.ErrCompacted
	}
	ctx, cancel := context.WithDeadline(ctx, e.planningUntil)
	defer cancel()
	plan, err := explorer.PlanRevert(ctx, e.source.At(c.Revision-1), e.source.At(c.Revision), e.source.Client,
		explorer.RevertOptions{Prefix: findCommonPrefix(c), AllowRegistryWrites: true, StopAtFirstWrite: true}, func(int) {})
	switch {
	case err != nil:
		return false, err
	case c.Deleted: // If all keys had a lease that has ended, the revert names the flag for them.
		return len(plan.Writes) > 0 || int64(len(plan.Keys[explorer.RevertSkipExpired])) == c.Keys, nil
	}
	overwritten := plan.Keys[explorer.RevertUpdate]
	return len(overwritten) > 0 && !e.isItselfUndo(ctx, overwritten[0], c.Revision), nil
}

// isItselfUndo reports whether a revision has given a key the value that it had before its previous write.
func (e effectCheck) isItselfUndo(ctx context.Context, key string, revision int64) bool {
	written, writtenErr := e.source.Get(ctx, key, revision)
	replaced, err := e.source.Get(ctx, key, revision-1)
	if cmp.Or(writtenErr, err) != nil {
		return false
	}
	original, err := e.source.Get(ctx, key, replaced.Modified-1)
	return err == nil && original.Value == written.Value
}

// sampleKeys is the estimate for a change that cannot be planned.
func (e effectCheck) sampleKeys(ctx context.Context, c history.Change) (bool, error) {
	for _, key := range []string{string(c.FirstKey), string(c.LastKey)} {
		if key == "" {
			continue
		}
		switch current, err := e.source.Get(ctx, key, e.source.Current); {
		case err != nil && !errors.Is(err, keyspace.ErrNoKey):
			return false, err
		case c.Deleted && current.Modified == 0, !c.Deleted && current.Modified == c.Revision && current.Version > 1:
			return true, nil
		}
	}
	if !c.Deleted || c.Keys <= 2 {
		return false, nil
	}
	count, err := e.source.At(e.source.Current).Count(ctx, findCommonPrefix(c))
	return count < c.Keys, err
}

func findCommonPrefix(c history.Change) string {
	if c.Keys == 1 {
		return string(c.FirstKey)
	}
	return string(c.FirstKey[:countCommonBytes(string(c.FirstKey), string(c.LastKey))])
}

func countCommonBytes(a, b string) (count int) {
	for count < min(len(a), len(b)) && a[count] == b[count] {
		count++
	}
	return count
}
