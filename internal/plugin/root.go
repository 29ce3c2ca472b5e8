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

// Run does what the arguments say, and returns the exit code.
func Run(ctx context.Context, args []string, streams genericiooptions.IOStreams) int {
	klog.SetLogger(logr.Discard()) // client-go complains of connections that were only closed
	k := &kube{IOStreams: streams, flags: genericclioptions.NewConfigFlags(true)}
	cobra.EnablePrefixMatching = false // etcdctl allows it for all: half a word should restore nothing
	root := k.root()
	root.SetArgs(args)
	root.SetIn(streams.In)
	root.SetOut(streams.Out)
	root.SetErr(streams.ErrOut)
	err := root.ExecuteContext(ctx)
	if err != nil {
		if ctx.Err() != nil && exitCode(err) == exitFailed {
			err = endWith(exitInterrupted, "interrupted")
		}
		k.sayf(k.ErrOut, "Error: %s", explain(err))
	}
	return exitCode(err)
}

func (k *kube) root() *cobra.Command {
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
			return badUsage("unknown command %q.%s Run `kubectl quorate --help` to list the commands", args[0], hint)
		},
	}
	root.SuggestionsMinimumDistance = 2
	root.CompletionOptions.DisableDefaultCmd = true // kubectl asks for completions itself
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return badUsage("%w. Run `%s --help` for usage", err, cmd.CommandPath())
	})
	k.addFlags(root.PersistentFlags())
	root.AddGroup(&cobra.Group{ID: "see", Title: "Inspect a cluster:"}, &cobra.Group{ID: "do", Title: "Manage a cluster:"})
	root.SetHelpCommandGroupID("see")
	add := func(group string, commands ...*cobra.Command) {
		for _, c := range commands {
			c.GroupID = group
		}
		root.AddCommand(commands...)
	}
	add("see", k.statusCommand(), k.uiCommand(), k.etcdctlCommand(), k.logsCommand(), k.reportCommand())
	add("do", k.backupCommand(), k.restoreCommand(), k.importCommand(), k.approveCommand(), k.replaceCommand(), k.restartCommand(),
		k.hibernateCommand(), k.wakeCommand())
	_ = root.RegisterFlagCompletionFunc("context", k.complete(k.contextNames))
	_ = root.RegisterFlagCompletionFunc("namespace", k.complete(k.namespaceNames))
	return root
}

// addFlags adds kubectl's own flags, and lists those that people use.
func (k *kube) addFlags(flags *pflag.FlagSet) {
	k.flags.AddFlags(flags)
	flags.VisitAll(func(f *pflag.Flag) {
		f.Hidden = !slices.Contains([]string{"as", "context", "kubeconfig", "namespace"}, f.Name)
	})
	flags.Lookup("as").Usage = "user to impersonate"
	flags.Lookup("namespace").Usage = "namespace of the etcd cluster; defaults to the namespace of the context"
	flags.Lookup("context").Usage = "kubeconfig context to use"
	flags.Lookup("kubeconfig").Usage = "path to the kubeconfig file"
}
