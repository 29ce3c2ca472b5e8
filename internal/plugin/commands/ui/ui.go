package ui

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"

	"github.com/pkg/browser"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/keysource"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// uiOptions holds the flags of the ui command.
type uiOptions struct {
	noBrowser, controlPlane, registryWrites bool
	port                                    int
	moment                                  storejob.Moment
	startRevision                           int64
	certDir                                 string
	snapshot                                string
	backup                                  storejob.Request
	etcd                                    keysource.Options
	// jobs is set by runUI.
	jobs *storejob.Jobs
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
	flags.BoolVar(&options.etcd.ReadOnly, "read-only", false, "do not allow changes")
	options.moment.AddFlags(cmd)
	keysource.AddRegistryFlag(flags, &options.registryWrites)
	addTargetFlags(flags, &options)
	options.addSnapshotFlags(cmd, sess)
	return cmd
}

// addTargetFlags registers the flags that select a live etcd.
func addTargetFlags(flags *pflag.FlagSet, options *uiOptions) {
	flags.BoolVar(&options.controlPlane, "control-plane", false, "show the etcd of the Kubernetes control plane, read-only")
	flags.StringVar(&options.etcd.Image, "image", "", "image of the temporary pod, such as one in your own registry")
	flags.StringVar(&options.certDir, "certificates", "", "with --control-plane: directory of the kubeadm certificates on the node, if not /etc/kubernetes/pki")
	options.etcd.AddFlags(flags)
}

func runUI(ctx context.Context, sess *session.Session, args []string, options uiOptions) error {
	options.jobs = &storejob.Jobs{Session: sess, Image: options.etcd.Image}
	defer options.jobs.Close()
	switch err := cmp.Or(options.moment.Validate(), options.etcd.Validate(sess, args, options.controlPlane)); {
	case err != nil:
		return err
	case !options.moment.IsZero():
		return serveMoment(ctx, sess, args, options)
	case options.backup.Backup == "" && options.backup != storejob.Request{}:
		return exit.UsageErrorf("--store, --from and --allow-unprotected require --backup, --at or --revision")
	case options.snapshot != "" || options.backup.Backup != "":
		return serveSnapshot(ctx, sess, args, options)
	case options.etcd.HasEndpoints(): // This mode works without a kubeconfig.
		target, err := options.etcd.ResolveEndpoints(ctx, sess)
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
	targets, err := options.etcd.ResolveClusters(ctx, sess, args)
	if err != nil {
		return err
	}
	return serveExplorer(ctx, sess, options, targets...)
}

// serveExplorer serves the explorer on a local port until ctx is canceled.
func serveExplorer(ctx context.Context, sess *session.Session, options uiOptions, targets ...explorer.ResolvedTarget) error {
	listener, err := options.listen()
	if err != nil {
		return err
	}
	defer keysource.AttachArchives(ctx, options.jobs, "", targets)()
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
