package importer

import (
	"context"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// importOptions holds the flags of the import command.
type importOptions struct {
	into, image string
	credentials credentialOptions
	undo        bool
	metadata    v1alpha1.Metadata
	userID      int64

	// secret, file and store are for an external etcd.
	secret, file, store string

	confirmation session.ConfirmOptions
	wait         session.WaitOptions
}

// applyTo adds the flags that a namespace's policies may require to the new cluster. All other objects inherit them.
func (o importOptions) applyTo(target *v1alpha1.EtcdCluster) {
	target.Spec.CommonMetadata = o.metadata
	podsettings.AddMetadata(target, o.metadata)
	if o.userID != 0 {
		target.Spec.PodTemplate.SecurityContext = &corev1.PodSecurityContext{RunAsUser: &o.userID}
	}
}

// NewCommand returns the command `kubectl quorate import`.
func NewCommand(sess *session.Session) *cobra.Command {
	var options importOptions
	cmd := &cobra.Command{
		Use:   "import (STATEFULSET --into NAME | --external SECRET -f FILE)",
		Short: "Create a cluster from the data of another etcd, such as a Bitnami chart release",
		Long: `Create a cluster with all data of another etcd: keys, leases, users and passwords.

Writes to the old etcd are blocked before the final copy, so no acknowledged write is lost. Reads still work. If the
copy fails, writes are unblocked. You can also unblock them later with --undo, until applications use the new cluster.

STATEFULSET is an etcd in this namespace. The StatefulSet and its volumes are not changed. The root password is read
from the Secret of the Bitnami chart, or from the Secret specified with --password-secret.

--external takes any etcd that pods can reach, and copies it through an EtcdBackupStore. The Secret has the keys
endpoints and stores, and as needed ca.crt, tls.crt, tls.key, username and password. Pause that etcd's operator first.`,
		Example: `  kubectl quorate import my-release-etcd --into demo --dry-run
  kubectl quorate import my-release-etcd --into demo
  kubectl quorate import my-release-etcd --undo
  kubectl quorate import --external old-etcd -f cluster.yaml`,
		Args: session.MaxArgs(1),
	}
	cmd.RunE = sess.RunE(func(ctx context.Context, args []string) error {
		if err := options.validate(args, cmd.Flags()); err != nil {
			return err
		}
		src, err := openSource(ctx, sess, args, options)
		if err != nil {
			return err
		}
		return importOrUndo(ctx, sess, src, options)
	})
	flags := cmd.Flags()
	flags.StringVar(&options.into, "into", "", "name of the new cluster")
	flags.StringVar(&options.secret, "external", "", "`SECRET` with the endpoints and credentials of the old etcd")
	flags.StringVarP(&options.file, "filename", "f", "", "with --external: file with the new EtcdCluster, or - for stdin")
	storejob.AddStoreFlag(cmd, sess, &options.store)
	flags.BoolVar(&options.undo, "undo", false, "let the old etcd accept writes again")
	flags.StringVar(&options.image, "image", "", "image with etcdctl, by default that of the old etcd; with --external, the operator's backup image")
	flags.StringToStringVar(&options.metadata.Labels, "labels", nil, "labels for all new objects, such as team=a,tier=db")
	flags.StringToStringVar(&options.metadata.Annotations, "annotations", nil, "annotations for all new objects")
	flags.Int64Var(&options.userID, "run-as-user", 0, "user ID of all new pods; defaults to 65532, unless the platform assigned the ID of the old etcd")
	options.credentials.addFlags(flags)
	options.confirmation.AddFlags(flags)
	options.wait.AddFlags(flags)
	return cmd
}

func (o importOptions) validate(args []string, flags *pflag.FlagSet) error {
	if o.secret == "" {
		switch {
		case o.file != "" || o.store != "":
			return exit.UsageErrorf("-f and --store need --external SECRET")
		case len(args) == 0:
			return exit.UsageErrorf("specify the StatefulSet that runs the old etcd, or --external SECRET. Run `kubectl get statefulsets` to list them")
		case o.undo == (o.into != ""):
			return exit.UsageErrorf("specify either --into NAME to name the new cluster, or --undo to roll back an earlier import")
		}
		return nil
	}
	for _, name := range []string{"into", "labels", "annotations", "run-as-user", "user", "password-secret", "tls-secret"} {
		if flags.Changed(name) {
			return exit.UsageErrorf("--%s does not apply to --external: the Secret has the credentials, and -f FILE has the new cluster", name)
		}
	}
	switch {
	case len(args) > 0:
		return exit.UsageErrorf("specify either a StatefulSet or --external SECRET")
	case o.file == "" && !o.undo:
		return exit.UsageErrorf("specify either -f FILE with the new EtcdCluster, or --undo to roll back an earlier import")
	}
	return nil
}

func openSource(ctx context.Context, sess *session.Session, args []string, options importOptions) (source, error) {
	if options.secret != "" {
		return openExternal(ctx, sess, options)
	}
	name, err := session.StatefulSets.ParseName(args[0])
	if err != nil {
		return nil, err
	}
	return openStatefulSet(ctx, sess, name, options)
}
