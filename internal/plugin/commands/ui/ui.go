package ui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"

	"github.com/pkg/browser"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/clusterstatus"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/walclient"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// uiOptions holds the flags of the ui command.
type uiOptions struct {
	noBrowser, controlPlane, readOnly, registryWrites bool
	port                                              int
	moment                                            storejob.Moment
	startRevision                                     int64
	image, certDir                                    string
	snapshot                                          string
	backup                                            storejob.Request
	external                                          endpointOptions
}

// NewCommand returns the command `kubectl quorate ui`.
func NewCommand(sess *session.Session) *cobra.Command {
	var options uiOptions
	cmd := &cobra.Command{
		Use:   "ui [NAME]",
		Short: "Browse and edit the keys of a cluster in a web browser",
		Long: `Browse and edit the keys of a cluster in a web browser. The page is served on this machine, only to you, while this
command runs. Without NAME, it shows all clusters in the namespace.

With --endpoints, it shows any etcd. With --control-plane, it shows the etcd of Kubernetes itself, read-only. This works
on minikube, kind and kubeadm: a pod on a control-plane node serves the page, and is deleted when the command exits.

With --at or --revision, it opens the keys as they were then: from etcd's history, or else from the archive. Without
an archive, --at means the newest backup until then.

With --snapshot or --backup, it shows a snapshot file or a backup, read-only. You can compare that with a cluster,
and bring keys back. A file needs no Kubernetes.`,
		Example: `  kubectl quorate ui demo
  kubectl quorate ui demo --at 10m
  kubectl quorate ui --backup nightly-202611280300
  kubectl quorate ui --snapshot snapshot.db
  kubectl quorate ui --control-plane
  kubectl quorate ui --endpoints https://10.0.0.5:2379 --cacert ca.crt --cert client.crt --key client.key`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE:              func(cmd *cobra.Command, args []string) error { return runUI(cmd.Context(), sess, args, options) },
	}
	flags := cmd.Flags()
	flags.BoolVar(&options.noBrowser, "no-browser", false, "print the link without opening a browser")
	flags.IntVar(&options.port, "port", 0, "local port to listen on; defaults to a free port")
	flags.BoolVar(&options.readOnly, "read-only", false, "do not allow changes")
	options.moment.AddFlags(cmd)
	options.addRegistryFlag(flags)
	addTargetFlags(flags, &options)
	options.addSnapshotFlags(cmd, sess)
	sess.AddEtcdUserFlag(cmd)
	return cmd
}

func (o *uiOptions) addRegistryFlag(flags *pflag.FlagSet) {
	flags.BoolVar(&o.registryWrites, "allow-registry-writes", false, "allow changes to keys owned by a Kubernetes API server; this bypasses its validation")
}

// addTargetFlags registers the flags that select a live etcd.
func addTargetFlags(flags *pflag.FlagSet, options *uiOptions) {
	flags.BoolVar(&options.controlPlane, "control-plane", false, "show the etcd of the Kubernetes control plane, read-only")
	flags.StringVar(&options.image, "image", "", "image of the temporary pod, such as one in your own registry")
	flags.StringVar(&options.certDir, "certificates", "", "with --control-plane: directory of the kubeadm certificates on the node, if not /etc/kubernetes/pki")
	options.external.addFlags(flags)
}

func checkTargetFlags(sess *session.Session, args []string, options uiOptions) error {
	hasEndpoints := len(options.external.endpoints) > 0
	switch {
	case sess.EtcdUser != "" && (hasEndpoints || options.controlPlane || options.external.user != ""):
		return exit.UsageErrorf("--etcd-user cannot be combined with --endpoints, --control-plane or --user")
	case hasEndpoints && (len(args) > 0 || options.controlPlane):
		return exit.UsageErrorf("--endpoints cannot be combined with NAME or --control-plane")
	case !hasEndpoints && options.external.hasCertificateFlags():
		return exit.UsageErrorf("--cacert, --cert and --key require --endpoints")
	case options.controlPlane && (options.external.user != "" || options.external.passwordFile != ""):
		return exit.UsageErrorf("--control-plane uses the certificate of the API server. Omit --user and --password-file")
	case options.controlPlane && len(args) > 0:
		return exit.UsageErrorf("--control-plane shows the etcd of Kubernetes itself, not %s: specify only one of them", args[0])
	}
	return nil
}

func runUI(ctx context.Context, sess *session.Session, args []string, options uiOptions) error {
	switch err := cmp.Or(options.moment.Validate(), checkTargetFlags(sess, args, options)); {
	case err != nil:
		return err
	case !options.moment.IsZero():
		return serveMoment(ctx, sess, args, options)
	case options.backup.Backup == "" && options.backup != storejob.Request{}:
		return exit.UsageErrorf("--store, --from and --allow-unprotected require --backup, --at or --revision")
	case options.snapshot != "" || options.backup.Backup != "":
		return serveSnapshot(ctx, sess, args, options)
	case len(options.external.endpoints) > 0: // This mode works without a kubeconfig.
		target, err := resolveExternalTarget(ctx, sess, options)
		if err != nil {
			return err
		}
		return serveExplorer(ctx, sess, options, target)
	}
	if err := sess.LoadConfig(); err != nil {
		return err
	}
	if options.controlPlane {
		return serveControlPlane(ctx, sess, options)
	}
	targets, err := resolveClusterTargets(ctx, sess, args, options)
	if err != nil {
		return err
	}
	return serveExplorer(ctx, sess, options, targets...)
}

// resolveClusterTargets returns the explorer target for the named cluster, or for every cluster in the namespace if
// args is empty.
func resolveClusterTargets(ctx context.Context, sess *session.Session, args []string, options uiOptions) ([]explorer.ResolvedTarget, error) {
	password, err := readPassword(ctx, sess, options.external)
	if err != nil {
		return nil, err
	}
	credentials := login{options.external.user, password}
	newClusterTarget := func(c *v1alpha1.EtcdCluster) explorer.ResolvedTarget {
		return explorer.ResolvedTarget{
			Target: options.newTarget(c.Name, credentials.formatTitle(sess, c)),
			WAL:    walclient.New(sess, c, etcdconn.NewPodDialer(sess, c.Namespace)),
			Connect: func(ctx context.Context) (*keyspace.Client, error) {
				etcd, err := credentials.open(ctx, sess, c)
				if _, unavailable := errors.AsType[*etcdconn.UnavailableError](err); unavailable || exit.Code(err) == exit.Stalled {
					err = explorer.Errorf(explorer.CodeUnavailable, "%s", sess.TargetFlags().AddToCommands(output.FormatError(err)))
				}
				return etcd, err
			},
			ReadClusterStatus: func(ctx context.Context) clusterstatus.Status {
				return clusterstatus.Read(ctx, sess, client.ObjectKeyFromObject(c))
			},
		}
	}
	if len(args) > 0 || credentials.user != "" || sess.EtcdUser != "" { // A user belongs to only one cluster.
		c, err := sess.GetCluster(ctx, args)
		if err != nil {
			return nil, err
		}
		// Check the connection now, so that errors appear in the terminal instead of the browser.
		err = credentials.check(ctx, sess, c)
		return []explorer.ResolvedTarget{newClusterTarget(c)}, err
	}
	clusters, err := sess.ListClusters(ctx)
	var targets []explorer.ResolvedTarget
	for i := range clusters {
		targets = append(targets, newClusterTarget(&clusters[i]))
	}
	return targets, err
}

func (o uiOptions) newTarget(id, title string) explorer.Target {
	t := explorer.Target{ID: id, Title: title, CanReveal: true} // The user's own certificate can already read Secret values.
	if o.readOnly {
		t.ReadOnly = "The explorer was started with --read-only. To change keys, restart it without that flag."
	}
	return t
}

// serveExplorer serves the explorer on a local port until ctx is canceled.
func serveExplorer(ctx context.Context, sess *session.Session, options uiOptions, targets ...explorer.ResolvedTarget) error {
	listener, err := options.listen()
	if err != nil {
		return err
	}
	defer attachArchives(ctx, sess, "", options.image, targets)()
	server := &explorer.LocalServer{Listener: listener, Targets: targets, AllowRegistryWrites: options.registryWrites, StartRevision: options.startRevision,
		Log: slog.New(slog.NewTextHandler(sess.ErrOut, nil))} // The log records revealed and changed keys.
	openInBrowser(sess, options, server.URL())
	return server.Serve(ctx)
}

func (o uiOptions) listen() (net.Listener, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(o.port)))
	if err != nil {
		return nil, fmt.Errorf("%w. Choose another --port, or omit it", err)
	}
	return listener, nil
}

// openInBrowser prints the explorer's URL, and opens it unless --no-browser is set.
func openInBrowser(sess *session.Session, options uiOptions, url string) {
	fmt.Fprintf(sess.Out, "The explorer is at %s\nThe link works in one browser only. Press Ctrl-C to stop.\n", url)
	if options.noBrowser {
		return
	}
	browser.Stdout, browser.Stderr = io.Discard, io.Discard
	if err := browser.OpenURL(url); err != nil {
		fmt.Fprintln(sess.ErrOut, "Could not open a browser. Open the link manually.")
	}
}
