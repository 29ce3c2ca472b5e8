package ui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// historyOptions holds the flags of the history command.
type historyOptions struct {
	pastOptions
	limit     int
	deletions bool
	format    output.Format
}

// NewHistoryCommand returns the command `kubectl quorate history`.
func NewHistoryCommand(sess *session.Session) *cobra.Command {
	var options historyOptions
	cmd := &cobra.Command{
		Use:   "history [NAME]",
		Short: "List the recent changes of keys, newest first",
		Long: `List the changes that etcd has not compacted yet, newest first. The deletion of a range is one line.
etcd records no times, so the list has revisions. To undo changes, use the revert command.

The search runs in small steps, so that it does not delay clients. After Ctrl-C, it prints what it has found.`,
		Example: `  kubectl quorate history demo --prefix /orders/
  kubectl quorate history demo --prefix /orders/ --deletions`,
		RunE: func(cmd *cobra.Command, args []string) error { return runHistory(cmd.Context(), sess, args, options) },
	}
	cmd.Flags().StringVar(&options.prefix, "prefix", "", "list only the changes of keys with this prefix")
	cmd.Flags().Int64Var(&options.revision, "revision", 0, "newest revision to list; defaults to the current one")
	cmd.Flags().IntVar(&options.limit, "limit", 30, "number of lines after which the search stops")
	cmd.Flags().BoolVar(&options.deletions, "deletions", false, "list only deletions")
	options.format.AddFlag(cmd)
	options.addFlags(cmd, sess)
	return cmd
}

func runHistory(ctx context.Context, sess *session.Session, args []string, options historyOptions) error {
	if options.limit < 1 {
		return exit.UsageErrorf("--limit must be at least 1")
	}
	source, err := options.connect(ctx, sess, args, options.revision)
	if err != nil {
		return err
	}
	defer source.Close()
	bar := newProgressBar(sess)
	found, err := searchHistory(ctx, source, options, bar)
	bar.Erase()
	err = explainEtcdError(err)
	if options.format.IsStructured() {
		return cmp.Or(err, options.format.Print(sess.Out, found))
	}
	printChanges(sess.Out, found.Changes)
	printSearchedRevisions(sess, found)
	if errors.Is(err, keyspace.ErrHistoryOutOfReach) && found.First <= found.Last {
		fmt.Fprintf(sess.Out, "Older changes are not listed: %v.\n", err)
		err = nil
	} else if !found.IsComplete() {
		sess.PrintLinef(sess.Out, "To continue: kubectl quorate history %s%s--revision %d",
			source.arguments, formatSwitch("--deletions", options.deletions), found.First-1)
	}
	suggestRevert(sess, source, found.Changes)
	return err
}

// searchHistory returns what it has found also with an error.
func searchHistory(ctx context.Context, source *pastSource, options historyOptions, bar *output.Bar) (history.Page, error) {
	last := cmp.Or(options.revision, source.Current)
	found := history.Page{First: last + 1, Last: last, Oldest: source.Oldest}
	for !found.IsComplete() {
		page, err := source.ListChanges(ctx, options.prefix, found.First-1)
		if err != nil {
			return found, err
		}
		found.First, found.Oldest = page.First, max(found.Oldest, page.Oldest)
		for _, change := range page.Changes {
			if options.deletions && !change.Deleted {
				continue
			}
			if n := len(found.Changes); n >= options.limit && found.Changes[n-1].Revision != change.Revision { // A revision is never split.
				found.First = change.Revision + 1
				return found, nil
			}
			found.Changes = append(found.Changes, change)
		}
		if len(found.Changes) >= options.limit {
			break
		}
		bar.Set(int(100 * (last - found.First) / max(1, last-found.Oldest)))
	}
	return found, nil
}

func printChanges(out io.Writer, changes []history.Change) {
	if len(changes) == 0 {
		fmt.Fprintln(out, "No changes were found.")
		return
	}
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "REVISION\tOPERATION\tKEYS\tKEY")
	for _, change := range changes {
		operation, keys := "put", formatKey(string(change.FirstKey))
		if change.Deleted {
			operation = "delete"
		}
		if change.Keys > 1 {
			keys += " to " + formatKey(string(change.LastKey))
		}
		fmt.Fprintf(table, "%d\t%s\t%d\t%s\n", change.Revision, operation, change.Keys, keys)
	}
	_ = table.Flush()
	fmt.Fprintln(out)
}

func printSearchedRevisions(sess *session.Session, found history.Page) {
	if found.First <= found.Last {
		fmt.Fprintf(sess.Out, "Searched the revisions %d to %d of etcd's history.\n", found.First, found.Last)
	}
	switch {
	case !found.IsComplete():
	case found.Oldest > 1:
		fmt.Fprintf(sess.Out, "etcd has compacted the changes up to revision %d. For older states, open a backup: %s\n",
			found.Oldest, output.DocsURL("open-backup.md"))
	default:
		fmt.Fprintln(sess.Out, "There are no older changes.")
	}
}

// suggestRevert prints the command that undoes the largest deletion, or the newest of equal ones.
func suggestRevert(sess *session.Session, source *pastSource, changes []history.Change) {
	deletions := slices.DeleteFunc(slices.Clone(changes), func(c history.Change) bool { return !c.Deleted })
	if len(deletions) == 0 {
		return
	}
	largest := slices.MaxFunc(deletions, func(a, b history.Change) int { return cmp.Compare(a.Keys, b.Keys) })
	sess.PrintLinef(sess.Out, "To undo the deletion of %s at revision %d: kubectl quorate revert %s--revision %d --until %[2]d",
		formatKeyCount(int(largest.Keys)), largest.Revision, source.arguments, largest.Revision-1)
	if len(deletions) > 1 {
		fmt.Fprintf(sess.Out, "That is one of %d listed deletions. To undo several, put --revision before the first, and --until at the last.\n", len(deletions))
	}
}

// formatSwitch is output.FormatFlag for a flag without a value.
func formatSwitch(name string, isSet bool) string {
	if !isSet {
		return ""
	}
	return name + " "
}
