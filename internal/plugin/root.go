package plugin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/klog/v2"

	"github.com/quorate/quorate/internal/lib/version"
)

// Run executes a command line, given without the name of the binary, and returns the exit code. The etcdctl command
// may exit the process instead of returning.
func Run(ctx context.Context, args []string, streams genericiooptions.IOStreams) int {
	klog.SetLogger(logr.Discard()) // client-go logs errors for connections that were closed normally.
	k := &kube{IOStreams: streams, flags: genericclioptions.NewConfigFlags(true)}
	cobra.EnablePrefixMatching = false // etcdctl enables this globally, but an abbreviation must not start a restore.
	root := k.newRootCommand()
	root.SetArgs(args)
	root.SetIn(streams.In)
	root.SetOut(streams.Out)
	root.SetErr(streams.ErrOut)
	err := root.ExecuteContext(ctx)
	if err != nil {
		if ctx.Err() != nil && exitCode(err) == exitFailed {
			err = exitErrorf(exitInterrupted, "interrupted")
		}
		k.printLinef(k.ErrOut, "Error: %s", formatError(err))
	}
	return exitCode(err)
}

func (k *kube) newRootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "kubectl-quorate",
		Short: "Inspect and operate etcd clusters managed by Quorate",
		Long: `Inspect and operate etcd clusters managed by Quorate, using your own Kubernetes permissions.

If you omit NAME, the only etcd cluster in the namespace is used. All kubectl connection flags are supported,
including those not listed here.

` + exitHelp,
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
			return usageErrorf("unknown command %q.%s Run `kubectl quorate --help` to list the commands", args[0], hint)
		},
	}
	root.SuggestionsMinimumDistance = 2
	root.CompletionOptions.DisableDefaultCmd = true // kubectl provides the shell integration.
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return usageErrorf("%w. Run `%s --help` for usage", err, cmd.CommandPath())
	})
	k.addConnectionFlags(root.PersistentFlags())
	root.AddGroup(&cobra.Group{ID: "inspect", Title: "Inspect a cluster:"}, &cobra.Group{ID: "manage", Title: "Manage a cluster:"})
	root.SetHelpCommandGroupID("inspect")
	addCommands := func(group string, commands ...*cobra.Command) {
		for _, c := range commands {
			c.GroupID = group
		}
		root.AddCommand(commands...)
	}
	addCommands("inspect", k.statusCommand(), k.uiCommand(), k.etcdctlCommand(), k.logsCommand(), k.reportCommand())
	addCommands("manage", k.backupCommand(), k.restoreCommand(), k.importCommand(), k.approveCommand(), k.replaceCommand(), k.restartCommand(),
		k.hibernateCommand(), k.wakeCommand())
	_ = root.RegisterFlagCompletionFunc("context", k.completeWith(k.contextNames))
	_ = root.RegisterFlagCompletionFunc("namespace", k.completeWith(k.namespaceNames))
	return root
}

// addConnectionFlags registers kubectl's connection flags, and hides all but the common ones from --help.
func (k *kube) addConnectionFlags(flags *pflag.FlagSet) {
	k.flags.AddFlags(flags)
	flags.VisitAll(func(f *pflag.Flag) {
		f.Hidden = !slices.Contains([]string{"as", "context", "kubeconfig", "namespace"}, f.Name)
	})
	flags.Lookup("as").Usage = "user to impersonate"
	flags.Lookup("namespace").Usage = "namespace of the etcd cluster; defaults to the namespace of the context"
	flags.Lookup("context").Usage = "kubeconfig context to use"
	flags.Lookup("kubeconfig").Usage = "path to the kubeconfig file"
}
