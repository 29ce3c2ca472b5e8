package importer

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// importOptions holds the arguments of the import command.
type importOptions struct {
	// Exactly one of statefulSet, secret and from names the source.
	statefulSet, secret, from string
	endpoints                 []string
	credentials               source.Credentials
	image                     string

	into, file string
	metadata   v1alpha1.Metadata
	userID     int64

	prepare, undo, sourceStopped, printOldNames bool
	discardSourceWrites                         bool
	pauseLimit, timeout                         time.Duration
	confirmation                                session.ConfirmOptions
	// command is the command line that continues this import, and undoCommand the one that goes back.
	command, undoCommand string
}

// NewCommand returns the command `kubectl quorate import`.
func NewCommand(sess *session.Session) *cobra.Command {
	cmd, options := newCommand()
	cmd.PersistentPreRunE = func(cmd *cobra.Command, args []string) error { // This replaces the root's hook.
		if sess.EtcdPasswordFile != "" {
			return exit.UsageErrorf("--etcd-password-file does not apply: the operator reads the old etcd too. Use --etcd-password-secret")
		}
		return cmd.Root().PersistentPreRunE(cmd, args)
	}
	cmd.RunE = sess.RunE(func(ctx context.Context, args []string) error { return runImport(ctx, sess, cmd, options, args) })
	return cmd
}

func newCommand() (*cobra.Command, *importOptions) {
	cmd, o := &cobra.Command{
		Use:   "import (STATEFULSET --into NAME | --external SECRET -f FILE | --from [CONTEXT/]NAMESPACE/NAME -f FILE)",
		Short: "Move a running etcd, such as a Bitnami chart release, into a new cluster",
		Long: `Move a running etcd into a new cluster, with its keys, revisions, leases, users and passwords.

The command creates the cluster, rehearses the copy, shows the expected pause of writes, and asks. Then it stops the
writes of the old etcd, copies it again, stops it, and lets the new cluster accept writes. Reads continue. If the
command is killed, repeat it to continue, or add --undo to return to the old etcd. If it ends while writes are paused,
its exit code is 3.

A repeated command may find an old etcd that does not answer, or that may have accepted writes since the copy. It then
asks whether to give that etcd up. --yes does not answer that question, but --discard-source-writes does.

STATEFULSET is an etcd in this namespace. Its Services will lead to the new cluster, and its volumes are kept. The root
password is read from the Secret of the Bitnami chart, or from --etcd-password-secret. An admission policy then refuses
updates that start the old etcd or reset its Services. If that happens anyway, repeat the command to repair it.

--external takes any etcd that pods can reach. The Secret has the key endpoints, and as needed ca.crt, tls.crt, tls.key,
username and password. You redirect the applications and stop that etcd when the command asks for it.

--from takes a cluster that Quorate runs in another namespace or Kubernetes, and hibernates it.`,
		Example: `  kubectl quorate import my-release-etcd --into demo
  kubectl quorate import my-release-etcd --into demo --undo
  kubectl quorate import my-release-etcd --into demo --print-old-names | kubectl apply -f -
  kubectl quorate import --external old-etcd -f cluster.yaml
  kubectl quorate import --from staging/demo -f cluster.yaml`,
		Args: session.MaxArgs(1),
	}, &importOptions{}
	o.addFlags(cmd.Flags())
	return cmd, o
}

func (o *importOptions) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&o.into, "into", "", "name of the new cluster, which will resemble the StatefulSet")
	flags.StringVarP(&o.file, "filename", "f", "", "file with the new EtcdCluster, or - for stdin")
	flags.StringVar(&o.secret, "external", "", "`SECRET` with the endpoints and credentials of the old etcd")
	flags.StringVar(&o.from, "from", "", "EtcdCluster to move, as `[CONTEXT/]NAMESPACE/NAME`")
	flags.StringSliceVar(&o.endpoints, "endpoints", nil, "with --from: `URLS` at which the new pods reach the old members")
	flags.BoolVar(&o.prepare, "prepare", false, "stop after the rehearsal; the old etcd is not changed")
	flags.BoolVar(&o.undo, "undo", false, "delete the new cluster unless it has accepted writes, and return to the old etcd")
	flags.BoolVar(&o.sourceStopped, "source-stopped", false, "with --external: confirm that you have stopped every member of the old etcd")
	flags.BoolVar(&o.discardSourceWrites, "discard-source-writes", false,
		"when you repeat the command: give up the old etcd even if it may have writes that the new cluster lacks")
	flags.BoolVar(&o.printOldNames, "print-old-names", false, "after a move: only print a manifest with the redirected Services of the old etcd")
	flags.DurationVar(&o.pauseLimit, "pause-limit", 0, "cancel if the last copy takes longer; by default three times the expected pause, at least 2m")
	flags.DurationVar(&o.timeout, "timeout", 0, "how long to wait for each other step, such as 5m; 0 means no limit")
	flags.StringVar(&o.image, "image", "", "with --external: image of the pod that connects to the old etcd; by default the operator's backup image")
	flags.StringToStringVar(&o.metadata.Labels, "labels", nil, "with --into: labels for all new objects, such as team=a,tier=db")
	flags.StringToStringVar(&o.metadata.Annotations, "annotations", nil, "with --into: annotations for all new objects")
	flags.Int64Var(&o.userID, "run-as-user", 0, "with --into: user ID of all new pods; defaults to 65532, unless the platform assigned that of the old etcd")
	// This shadows the global flag, for its default.
	flags.StringVar(&o.credentials.User, "etcd-user", "root", "user in the old etcd; must have the root role")
	flags.StringVar(&o.credentials.PasswordSecret, "etcd-password-secret", "", "Secret with the password of that user, as NAME/KEY")
	flags.StringVar(&o.credentials.TLSSecret, "tls-secret", "",
		"if the old etcd uses TLS: Secret with ca.crt, plus tls.crt and tls.key if it requires client certificates")
	o.confirmation.AddFlags(flags)
}

func runImport(ctx context.Context, sess *session.Session, cmd *cobra.Command, o *importOptions, args []string) (err error) {
	if len(args) > 0 {
		if o.statefulSet, err = session.StatefulSets.ParseName(args[0]); err != nil {
			return err
		}
	}
	if err := o.validate(cmd.Flags()); err != nil {
		return err
	}
	o.command = formatCommand(args, cmd.LocalFlags())
	o.undoCommand = o.command + " --undo"

	m, err := load(ctx, sess, *o)
	if err != nil {
		return err
	}
	defer m.source.Close(ctx)

	if o.printOldNames {
		return narrator{m}.printOldNames(ctx)
	}
	return m.run(ctx)
}

func (o *importOptions) validate(flags *pflag.FlagSet) error {
	switch sources := slices.DeleteFunc([]string{o.statefulSet, o.secret, o.from}, func(s string) bool { return s == "" }); {
	case len(sources) != 1:
		return exit.UsageErrorf("specify either the StatefulSet that runs the old etcd, --external SECRET or --from NAMESPACE/NAME. " +
			"Run `kubectl get statefulsets` to list the StatefulSets")
	case o.into != "" && (o.file != "" || o.statefulSet == ""), o.into == "" && o.file == "" && !o.undo:
		return exit.UsageErrorf("describe the new cluster with -f FILE or, for a StatefulSet, with --into NAME")
	case len(slices.DeleteFunc([]bool{o.prepare, o.undo, o.sourceStopped, o.printOldNames}, func(isSet bool) bool { return !isSet })) > 1:
		return exit.UsageErrorf("specify only one of --prepare, --undo, --source-stopped and --print-old-names")
	}
	for _, rule := range []struct {
		applies bool
		cause   string
		flags   []string
	}{
		{o.file == "", "-f FILE describes the new cluster", []string{"labels", "annotations", "run-as-user"}},
		{o.secret == "", "the Secret of --external has the credentials", []string{"etcd-user", "etcd-password-secret", "tls-secret"}},
		{o.from == "" || o.credentials.PasswordSecret != "", "name an EtcdUser's Secret with --tls-secret, or add --etcd-password-secret", []string{"etcd-user"}},
		{!o.undo && !o.prepare && !o.printOldNames, "this command gives up no etcd", []string{"discard-source-writes"}},
		{o.secret != "", "it needs --external", []string{"image"}},
		{o.from != "", "it needs --from", []string{"endpoints"}},
	} {
		if i := slices.IndexFunc(rule.flags, flags.Changed); i >= 0 && !rule.applies {
			return exit.UsageErrorf("--%s does not apply: %s", rule.flags[i], rule.cause)
		}
	}
	return nil
}

// formatCommand returns the command line without the flags that apply only to one run.
func formatCommand(args []string, flags *pflag.FlagSet) string {
	command := strings.Join(append([]string{"kubectl quorate import"}, args...), " ") + " "
	flags.VisitAll(func(f *pflag.Flag) {
		name, value := strings.Replace("--"+f.Name, "--filename", "-f", 1), f.Value.String()
		if f.Value.Type() != "string" {
			value = strings.Trim(value, "[]") // pflag prints lists in brackets.
		}
		if f.Changed && f.Value.Type() != "bool" && f.Name != "timeout" {
			command += output.FormatFlag(name, value)
		}
	})
	return strings.TrimSpace(command)
}
