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

	"github.com/quorate/quorate/internal/version"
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
		fmt.Fprintln(streams.ErrOut, "Error:", explain(err))
	}
	return exitCode(err)
}

func (k *kube) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "kubectl-quorate",
		Short: "See and operate etcd clusters that Quorate runs",
		Long: `See and operate etcd clusters that Quorate runs, with your own rights in Kubernetes.

Where NAME is left out, the only etcd cluster of the namespace is meant. All of kubectl's flags for the connection are taken,
also those that are not listed here.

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
			return badUsage("there is no command %q.%s `kubectl quorate --help` lists all", args[0], hint)
		},
	}
	root.SuggestionsMinimumDistance = 2
	root.CompletionOptions.DisableDefaultCmd = true // kubectl asks for completions itself
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return badUsage("%w. `%s --help` lists what there is", err, cmd.CommandPath())
	})
	k.addFlags(root.PersistentFlags())
	root.AddGroup(&cobra.Group{ID: "see", Title: "See how it is:"}, &cobra.Group{ID: "do", Title: "Change something:"})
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
	flags.Lookup("as").Usage = "user to act as, where you may"
	flags.Lookup("namespace").Usage = "namespace of the etcd cluster; by default that of the context"
	flags.Lookup("context").Usage = "context of the kubeconfig"
	flags.Lookup("kubeconfig").Usage = "kubeconfig file"
}
