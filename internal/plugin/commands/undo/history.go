package undo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/keysource"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// historyOptions holds the flags of the history command.
type historyOptions struct {
	keysource.PastOptions
	since     time.Time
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
		Long: `List the changes of keys, newest first: from now, --at or --revision backwards. The deletion of a range is one line.
To undo changes, use the revert command.

The user, the address and the time come from the memory of the member that took the write. They are unknown after it
has restarted. Older times, and the changes that etcd has compacted, come from the archive, which a temporary Job
reads. Without an archive, a time in --at or --since stands for the newest backup until then.

The search runs in small steps, so that it does not delay clients. After Ctrl-C, it prints what it has found.`,
		Example: `  kubectl quorate history demo --prefix /orders/
  kubectl quorate history demo --prefix /orders/ --deletions --since 2h`,
		RunE: func(cmd *cobra.Command, args []string) error { return runHistory(cmd.Context(), sess, args, options) },
	}
	cmd.Flags().StringVar(&options.Prefix, "prefix", "", "list only the changes of keys with this prefix")
	cmd.Flags().Func("since", "list only the changes after this `TIME` or age, such as 2h", func(text string) (err error) {
		options.since, err = storejob.ParseTime(text, time.Now())
		return err
	})
	cmd.Flags().IntVar(&options.limit, "limit", 30, "number of lines after which the search stops")
	cmd.Flags().BoolVar(&options.deletions, "deletions", false, "list only deletions")
	options.format.AddFlag(cmd)
	options.PastOptions.AddFlags(cmd, sess)
	return cmd
}

func (o historyOptions) validate() error {
	switch {
	case o.limit < 1:
		return exit.UsageErrorf("--limit must be at least 1")
	case o.since.After(time.Now()):
		return exit.UsageErrorf("--since is in the future. Check the zone, or write an age, such as --since 2h")
	case !o.Moment.At.IsZero() && o.since.After(o.Moment.At):
		return exit.UsageErrorf("--since must be earlier than --at")
	}
	return nil
}

const timeAfterInterrupt = 2 * time.Second

func runHistory(ctx context.Context, sess *session.Session, args []string, options historyOptions) error {
	if err := options.validate(); err != nil {
		return err
	}
	source, err := options.Connect(ctx, sess, args)
	if err != nil {
		return err
	}
	defer source.Close()
	search, err := newHistorySearch(ctx, source, options)
	if err != nil {
		return err
	}
	search.bar = output.NewBar(sess.ErrOut)
	if err = search.run(ctx); search.ArchiveProblem != "" {
		defer fmt.Fprintf(sess.ErrOut, "Warning: times and compacted changes need an archive, and reading it failed: %s.\n", search.ArchiveProblem)
	}
	if err != nil && len(search.Ranges) == 0 {
		return err
	}
	if ctx.Err() != nil { // Ctrl-C ends the search. What it has found still gets its writers and its advice.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), timeAfterInterrupt)
		defer cancel()
	}
	if search.addWriters(ctx); options.format.IsStructured() {
		return cmp.Or(err, options.format.Print(sess.Out, search.historyReport))
	}
	printChanges(sess.Out, search.historyReport)
	printRanges(sess.Out, search.Ranges)
	if errors.Is(err, keyspace.ErrHistoryOutOfReach) {
		fmt.Fprintf(sess.Out, "Older changes are not listed: %v.\n", err)
		err = nil
	} else {
		printSearchEnd(sess, search)
	}
	suggestRevert(ctx, source, search.Changes)
	return err
}

func printChanges(out io.Writer, report historyReport) {
	if len(report.Changes) == 0 {
		fmt.Fprintln(out, "No changes were found.")
		return
	}
	table, hasTimes := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0), report.WritersRecorded || !report.Changes[0].Time.IsZero()
	if hasTimes {
		fmt.Fprint(table, "TIME\t")
	}
	if report.WritersRecorded {
		fmt.Fprint(table, "USER\tADDRESS\t")
	}
	fmt.Fprintln(table, "REVISION\tOPERATION\tKEYS\tKEY")
	for _, change := range report.Changes {
		operation, keys := "put", formatKey(string(change.FirstKey))
		switch {
		case change.Deleted && change.Writer != nil && change.Writer.RevokedLease:
			operation = "revoke lease"
		case change.Deleted:
			operation = "delete"
		}
		if change.Discarded {
			operation += " (discarded by a restore)"
		}
		if change.Keys > 1 {
			keys += " to " + formatKey(string(change.LastKey))
		}
		if hasTimes {
			fmt.Fprintf(table, "%s\t", formatChangeTime(change.ChangeTime))
		}
		if report.WritersRecorded {
			fmt.Fprint(table, formatWriterCells(change.Writer))
		}
		fmt.Fprintf(table, "%d\t%s\t%d\t%s\n", change.Revision, operation, change.Keys, keys)
	}
	_ = table.Flush()
	fmt.Fprintln(out)
	explainUnknownWriters(out, report)
}

const unknown = "unknown"

func formatWriterCells(w *history.Writer) string {
	user, address := unknown, unknown
	if w != nil {
		if user = w.User; w.Address.IsValid() {
			address = w.Address.String()
		}
	}
	return user + "\t" + address + "\t"
}

func explainUnknownWriters(out io.Writer, report historyReport) {
	switch {
	case !report.WritersRecorded:
		fmt.Fprintln(out, "The writers are unknown, because only Quorate's members record them.")
	case slices.ContainsFunc(report.Changes, func(c timedChange) bool { return c.Writer == nil }):
		fmt.Fprintln(out, "A writer is unknown if a lease has expired, or if the member that took the write is down, has restarted or has forgotten it.")
		for _, problem := range report.MemberProblems {
			fmt.Fprintf(out, "No answer from %s.\n", problem)
		}
	}
}

// formatChangeTime rounds a known time down to the second before its mark, so that --at with it selects a state before the change.
func formatChangeTime(t query.ChangeTime) string {
	switch {
	case t.Time.IsZero():
		return unknown
	case t.Precision == query.Before:
		return "before " + t.Time.Add(time.Second).UTC().Format(time.RFC3339)
	case t.Precision == query.After:
		return "after " + t.Time.UTC().Format(time.RFC3339)
	}
	return t.Time.Add(-time.Millisecond).UTC().Format(time.RFC3339)
}

func printRanges(out io.Writer, ranges []searchedRange) {
	for _, r := range ranges {
		switch r.Source {
		case rangeEtcd:
			fmt.Fprintf(out, "Searched the revisions %d to %d of %s.\n", r.First, r.Last, keysource.SourceEtcd)
		case rangeArchive:
			fmt.Fprintf(out, "Searched the revisions %d to %d of %s.\n", r.First, r.Last, keysource.SourceArchive)
		case rangeGap:
			fmt.Fprintf(out, "The archive lacks the revisions %d to %d, so their changes are not listed.\n", r.First, r.Last)
		case rangeFork:
			fmt.Fprintf(out, "The cluster was restored between the revisions %d and %d. The archive has no changes between them.\n", r.First-1, r.Last)
		}
	}
}

// printSearchEnd says why the search has ended, or how to continue it.
func printSearchEnd(sess *session.Session, s *historySearch) {
	switch {
	case s.First-1 <= s.floor:
		fmt.Fprintln(sess.Out, "For older changes, choose an earlier --since.")
	case !s.isExhausted && s.ArchiveProblem != "" && s.First-1 <= s.source.Oldest:
		fmt.Fprintf(sess.Out, "The changes up to revision %d are not listed, because etcd has compacted them.\n", s.First-1)
	case !s.isExhausted:
		if s.isOutOfTime() && len(s.Changes) < s.options.limit {
			fmt.Fprintf(sess.Out, "The search of the archive has stopped after %s. With --since, it has no time limit.\n", archiveSearchDuration)
		}

		since := ""
		if !s.options.since.IsZero() {
			since = output.FormatFlag("--since", backupformat.FormatMoment(s.options.since))
		}
		sess.PrintLinef(sess.Out, "To continue: kubectl quorate history %s%s%s--revision %d",
			s.source.Arguments, formatSwitch("--deletions", s.options.deletions), since, s.First-1)
	case s.Oldest <= 1:
		fmt.Fprintln(sess.Out, "There are no older changes.")
	case s.source.Target.Archive != nil:
		fmt.Fprintf(sess.Out, "The archive has no changes up to revision %d. %s\n", s.Oldest, keysource.OlderStateAdvice)
	default:
		fmt.Fprintf(sess.Out, "etcd has compacted the changes up to revision %d, and there is no archive. %s\n",
			s.Oldest, keysource.OlderStateAdvice)
	}
}

// formatSwitch is output.FormatFlag for a flag without a value.
func formatSwitch(name string, isSet bool) string {
	if !isSet {
		return ""
	}
	return name + " "
}

// formatKey quotes a key if it has characters that a terminal would hide or interpret.
func formatKey(key string) string {
	if quoted := strconv.Quote(key); quoted[1:len(quoted)-1] != key || strings.Contains(key, " ") {
		return quoted
	}
	return key
}

func formatKeyCount(count int) string {
	if count == 1 {
		return "1 key"
	}
	return fmt.Sprintf("%d keys", count)
}
