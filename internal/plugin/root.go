package plugin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/klog/v2"

	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/plugin/commands/adopt"
	"github.com/quorate/quorate/internal/plugin/commands/backup"
	"github.com/quorate/quorate/internal/plugin/commands/catalog"
	"github.com/quorate/quorate/internal/plugin/commands/download"
	"github.com/quorate/quorate/internal/plugin/commands/etcdctl"
	"github.com/quorate/quorate/internal/plugin/commands/importer"
	"github.com/quorate/quorate/internal/plugin/commands/inspect"
	"github.com/quorate/quorate/internal/plugin/commands/keys"
	"github.com/quorate/quorate/internal/plugin/commands/lifecycle"
	"github.com/quorate/quorate/internal/plugin/commands/top"
	"github.com/quorate/quorate/internal/plugin/commands/ui"
	"github.com/quorate/quorate/internal/plugin/commands/undo"
	"github.com/quorate/quorate/internal/plugin/commands/wal"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Run executes a command line, given without the name of the binary, and returns the exit code. The etcdctl command
// may exit the process instead of returning.
func Run(ctx context.Context, args []string, streams genericiooptions.IOStreams) int {
	klog.SetLogger(logr.Discard()) // client-go logs errors for connections that were closed normally.
	sess := session.New(streams)
	cobra.EnablePrefixMatching = false // etcdctl enables this globally, but an abbreviation must not start a restore.
	root := newRootCommand(sess)
	root.SetArgs(args)
	root.SetIn(streams.In)
	root.SetOut(streams.Out)
	root.SetErr(streams.ErrOut)
	cmd, err := root.ExecuteContextC(ctx)
	if errors.Is(context.Cause(ctx), syscall.EPIPE) && (err == nil || cmd.GroupID == "inspect") {
		return exit.Interrupted // `| head` is no error. Only a command that changes a cluster must say what it leaves behind.
	}
	if err != nil {
		if ctx.Err() != nil && exit.Code(err) == exit.Failed {
			err = exit.Errorf(exit.Interrupted, "interrupted")
		}
		sess.PrintLinef(sess.ErrOut, "Error: %s", output.FormatError(err))
	}
	return exit.Code(err)
}

func newRootCommand(sess *session.Session) *cobra.Command {
	root := &cobra.Command{
		Use:   "kubectl-quorate",
		Short: "Inspect and operate etcd clusters managed by Quorate",
		Long: `Inspect and operate etcd clusters managed by Quorate, using your own Kubernetes permissions.

If you omit NAME, the only etcd cluster in the namespace is used, and status lists all. All kubectl connection
flags are supported, including those not listed here.

` + exit.Help,
		Version:       version.Version,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl quorate"},
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmd.Help()
			}
			hint := ""
			if similar := cmd.SuggestionsFor(args[0]); len(similar) > 0 {
				hint = fmt.Sprintf(" Did you mean %s?", strings.Join(similar, " or "))
			}
			return exit.UsageErrorf("unknown command %q.%s Run `kubectl quorate --help` to list the commands", args[0], hint)
		},
	}
	root.SuggestionsMinimumDistance = 2
	root.CompletionOptions.DisableDefaultCmd = true // kubectl provides the shell integration.
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return exit.UsageErrorf("%w. Run `%s --help` for usage", err, cmd.CommandPath())
	})
	sess.AddConnectionFlags(root)
	sess.AddEtcdUserFlags(root)
	addSubcommands(root, sess)
	return root
}

func addSubcommands(root *cobra.Command, sess *session.Session) {
	root.AddGroup(&cobra.Group{ID: "inspect", Title: "Inspect a cluster:"}, &cobra.Group{ID: "manage", Title: "Manage a cluster:"})
	root.SetHelpCommandGroupID("inspect")
	addCommands := func(group string, commands ...*cobra.Command) {
		for _, c := range commands {
			c.GroupID = group
			if group == "manage" && c.Flags().Lookup("yes") == nil { // A script need not know which commands ask.
				c.Flags().BoolP("yes", "y", false, "accepted for scripts; this command asks for no confirmation")
			}
		}
		root.AddCommand(commands...)
	}
	addCommands("inspect",
		inspect.NewStatusCommand(sess),
		top.NewCommand(sess),
		ui.NewCommand(sess),
		ui.NewUsageCommand(sess),
		undo.NewHistoryCommand(sess),
		etcdctl.NewCommand(sess),
		inspect.NewLogsCommand(sess),
		wal.NewCommand(sess),
		inspect.NewReportCommand(sess),
		catalog.NewCommand(sess),
		download.NewCommand(sess),
		newVersionCommand(sess),
	)
	addCommands("manage",
		backup.NewBackupCommand(sess),
		backup.NewDrillCommand(sess),
		backup.NewRestoreCommand(sess),
		undo.NewRevertCommand(sess),
		keys.NewCommand(sess),
		adopt.NewCommand(sess),
		importer.NewCommand(sess),
		lifecycle.NewApproveCommand(sess),
		lifecycle.NewReplaceCommand(sess),
		lifecycle.NewRestartCommand(sess),
		lifecycle.NewDefragCommand(sess),
		lifecycle.NewMoveLeaderCommand(sess),
		lifecycle.NewHibernateCommand(sess),
		lifecycle.NewWakeCommand(sess),
	)
	root.AddCommand(newScaleHint())
}
