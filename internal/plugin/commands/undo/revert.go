package undo

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/keysource"
	"github.com/quorate/quorate/internal/plugin/session"
)

// revertOptions holds the flags of the revert command.
type revertOptions struct {
	keysource.PastOptions
	session.ConfirmOptions
	until                                                             int64
	prune, includeExpired, listAll, showValues, force, registryWrites bool
}

// NewRevertCommand returns the command `kubectl quorate revert`.
func NewRevertCommand(sess *session.Session) *cobra.Command {
	var options revertOptions
	cmd := &cobra.Command{
		Use:   "revert [NAME] --prefix PREFIX (--revision N | --at TIME)",
		Short: "Bring deleted or overwritten keys back",
		Long: `Give the keys under a prefix the values that they had at a past moment, while the cluster keeps serving. The history
command finds the revision: it is the one before the mistake. With --until, later writes stay.

The values come from etcd's history, or from the archive if etcd has compacted them. Without an archive, --at means
the newest backup until then.

The command shows what it will write, and asks. It never overwrites a key that has changed since then. Many keys take
several transactions. If the command is interrupted, run it again.`,
		Example: `  kubectl quorate revert demo --prefix /orders/ --at 10m
  kubectl quorate revert demo --prefix /orders/ --revision 1041 --until 1042 --show-values`,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case !cmd.Flags().Changed("prefix"):
				return exit.UsageErrorf("--prefix is required. For all keys, use --prefix ''")
			case options.Moment.IsZero():
				return exit.UsageErrorf("--at or --revision is required. To find the revision before the mistake: kubectl quorate history --prefix PREFIX")
			}
			return runRevert(cmd.Context(), sess, args, options)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&options.Prefix, "prefix", "", "prefix of the keys to revert")
	flags.Int64Var(&options.until, "until", 0, "last revision to undo; defaults to the current one")
	flags.BoolVar(&options.prune, "prune", false, "also delete the keys that were created since")
	flags.BoolVar(&options.includeExpired, "include-expired", false, "also write the keys whose lease has ended; a deleted one then never expires")
	flags.BoolVar(&options.listAll, "list-all", false, "list all keys in the preview, not only the first ten of each kind")
	flags.BoolVar(&options.showValues, "show-values", false, "show the values in the preview, except for Secret data")
	flags.BoolVar(&options.force, "force", false, "write even if the keys may fill the database, and wait until there is room again")
	keysource.AddRegistryFlag(flags, &options.registryWrites)
	options.ConfirmOptions.AddFlags(flags)
	options.PastOptions.AddFlags(cmd, sess)
	return cmd
}

func runRevert(ctx context.Context, sess *session.Session, args []string, options revertOptions) error {
	source, err := options.Connect(ctx, sess, args)
	if err != nil {
		return err
	}
	defer source.Close()
	previewed := source.Revisions
	plan, preview, err := planRevert(ctx, source, options)
	if err != nil {
		return keysource.ExplainEtcdError(err)
	}
	if len(plan.Writes) == 0 {
		return reportNothingToWrite(sess, plan, preview)
	}
	if err := checkRoom(ctx, source, plan); err != nil && !options.force {
		fmt.Fprintln(sess.Out, preview)
		return err
	}
	if proceed, err := sess.Confirm(ctx, options.ConfirmOptions, preview); !proceed {
		return err
	}
	// The mod revisions in the plan mean nothing in another cluster. Plain etcd can be recreated with the same ID.
	if now, err := source.FindRevisions(ctx, options.Prefix); err != nil {
		return keysource.ExplainEtcdError(err)
	} else if now.ClusterID != previewed.ClusterID || now.Current < previewed.Current {
		return session.OutdatedError(source.Target.Title + " was recreated or restored")
	}
	outcome, err := applyAcrossAlarms(ctx, source, plan)
	printOutcome(sess, outcome, len(plan.Writes), options.listAll)
	if len(outcome.Written) > 0 {
		createdKeys := slices.ContainsFunc(outcome.Written, func(w keyspace.Write) bool { return w.Modified == 0 })
		deadline := ", until etcd compacts it"
		if source.Target.Archive != nil {
			deadline = ", while etcd or an archive has it"
		}
		sess.PrintLinef(sess.Out, "To undo this%s: kubectl quorate revert %s%s%s--revision %d --until %d", deadline, source.Arguments,
			formatSwitch("--prune", createdKeys), formatSwitch("--allow-registry-writes", options.registryWrites), outcome.First-1, outcome.Last)
	}
	switch {
	case err != nil:
		fmt.Fprintln(sess.Out, "To write the remaining keys, run the same command again.")
		return keysource.ExplainEtcdError(err)
	case len(outcome.Conflicts) > 0:
		return fmt.Errorf("%s changed after the preview. To see what still differs, run the same command again", formatKeyCount(len(outcome.Conflicts)))
	}
	return nil
}

// planRevert reads both ends of the changes to undo, each from the source that has it.
func planRevert(ctx context.Context, source *keysource.Past, options revertOptions) (_ *explorer.RevertPlan, preview string, _ error) {
	moment, err := source.ResolveMoment(ctx, options.Moment, false)
	if err = cmp.Or(err, source.CheckRevision(options.until)); err != nil {
		return nil, "", err
	}
	if options.until != 0 && options.until <= moment.Revision {
		return nil, "", exit.UsageErrorf("--until must be greater than revision %d, to which the keys return", moment.Revision)
	}
	if options.until != 0 { // The later state comes first, because its merge usually has the earlier one too.
		if _, _, err := source.OpenMoment(ctx, keysource.ResolvedMoment{Revision: options.until}); err != nil {
			return nil, "", err
		}
	}
	past, origin, err := source.OpenMoment(ctx, moment)
	if err == nil && origin != keysource.SourceEtcd { // etcd may have compacted more during the download.
		source.Revisions, err = source.FindRevisions(ctx, options.Prefix)
	}
	if err != nil {
		return nil, "", err
	}
	until := cmp.Or(options.until, source.Current)
	changed, _, err := source.OpenMoment(ctx, keysource.ResolvedMoment{Revision: until})
	if err != nil {
		return nil, "", err
	}
	plan, err := explorer.PlanRevert(ctx, past, changed, source.Client, explorer.RevertOptions{
		Prefix: options.Prefix, Prune: options.prune, IncludeExpired: options.includeExpired, AllowRegistryWrites: options.registryWrites,
	}, keysource.NewProgressPrinter[int](source.Session, "Compared %d keys so far.\n"))
	preview = fmt.Sprintf("Reverting %s in %s from revision %d to revision %d of %s.\n",
		cmp.Or(formatKey(options.Prefix), "all keys"), source.Target.Title, until, moment.Revision, origin)
	if b := moment.Backup; b != nil && b.Point == nil {
		preview += fmt.Sprintf("There is no archive, so this is the state of %s, and not of %s. For a later one, use --revision: etcd has %d to %d.\n",
			backupformat.FormatMoment(b.CreatedAt), options.Moment, source.Oldest, source.Current)
	}
	var values map[string]string
	if err == nil && options.showValues {
		values, err = describeValues(ctx, source.Client, plan, options.listAll)
	}
	return plan, preview + describePlan(plan, values, options.listAll), err
}

// effectTitles is in the order of the preview.
var effectTitles = []struct {
	effect explorer.RevertEffect
	title  string
}{
	{explorer.RevertCreate, "Create %s:"},
	{explorer.RevertUpdate, "Overwrite %s with the old value:"},
	{explorer.RevertDelete, "Delete %s:"},
	{explorer.RevertKeepNewer, "Keep %s created since (--prune deletes them):"},
	{explorer.RevertKeepRewritten, "Keep %s written again later:"},
	{explorer.RevertSkipExpired, "Skip %s whose lease has ended (--include-expired writes them):"},
	{explorer.RevertSkipManaged, "Skip %s that Kubernetes manages (--allow-registry-writes writes them, past its validation):"},
}

func describePlan(plan *explorer.RevertPlan, values map[string]string, listAll bool) string {
	var text strings.Builder
	for _, e := range effectTitles {
		text.WriteString(formatKeyList(e.title, plan.Keys[e.effect], values, listAll))
	}
	fmt.Fprintf(&text, "\nUnchanged: %s.", formatKeyCount(plan.Unchanged))
	return text.String()
}

const maxListedKeys = 10

// formatKeyList returns a paragraph with the title, in which %s stands for the count. It returns "" for no keys. details has the lines
// that follow a key.
func formatKeyList(title string, keys []string, details map[string]string, listAll bool) string {
	if len(keys) == 0 {
		return ""
	}
	var text strings.Builder
	fmt.Fprintf(&text, "\n"+title+"\n", formatKeyCount(len(keys)))
	for i, key := range keys {
		if i == maxListedKeys && !listAll {
			fmt.Fprintf(&text, "  and %d more (--list-all shows them)\n", len(keys)-i)
			break
		}
		fmt.Fprintf(&text, "  %s\n%s", formatKey(key), details[key])
	}
	return text.String()
}

// reportNothingToWrite fails if keys were skipped, so that a script does not take them for reverted.
func reportNothingToWrite(sess *session.Session, plan *explorer.RevertPlan, preview string) error {
	fmt.Fprintln(sess.Out, preview)
	if len(plan.Keys[explorer.RevertSkipExpired])+len(plan.Keys[explorer.RevertSkipManaged]) > 0 {
		return exit.Errorf(exit.Stalled, "nothing was written, because the keys above are skipped. Add the flag that their list names")
	}
	fmt.Fprintln(sess.Out, "There is nothing to write. If keys are still missing, check the prefix, and that the moment is before the mistake.")
	return nil
}

func printOutcome(sess *session.Session, outcome explorer.RevertOutcome, planned int, listAll bool) {
	switch written := len(outcome.Written); written {
	case 0:
		fmt.Fprintln(sess.Out, "Wrote no key.")
	case planned:
		fmt.Fprintf(sess.Out, "Wrote %s.\n", formatKeyCount(written))
	default:
		fmt.Fprintf(sess.Out, "Wrote %d of %s.\n", written, formatKeyCount(planned))
	}
	var uncertain []string
	for _, w := range outcome.Uncertain {
		uncertain = append(uncertain, w.Key)
	}
	fmt.Fprint(sess.Out, formatKeyList("Left %s that changed, or whose lease ended, after the preview:", outcome.Conflicts, nil, listAll),
		formatKeyList("May have written %s more:", uncertain, nil, listAll))
}
