package plugin

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"

	"github.com/pkg/browser"
	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// uiOptions is how a person wants the explorer.
type uiOptions struct {
	noBrowser, controlPlane, readOnly, registryWrites bool
	port                                              int
	image, certificates                               string
	files                                             endpointOptions
}

func (k *kube) uiCommand() *cobra.Command {
	var options uiOptions
	cmd := &cobra.Command{
		Use:   "ui [NAME]",
		Short: "Browse and edit the keys of a cluster in a web browser",
		Long: `Browse and edit the keys of a cluster in a web browser. The page is served on this machine, only to you, while this
command runs. Without NAME, it shows all clusters in the namespace.

With --endpoints, it shows any etcd. With --control-plane, it shows the etcd of Kubernetes itself, read-only. This works
on minikube, kind and kubeadm: a pod on a control-plane node serves the page, and is deleted when the command exits.`,
		Example: `  kubectl quorate ui demo
  kubectl quorate ui --control-plane
  kubectl quorate ui --endpoints https://10.0.0.5:2379 --cacert ca.crt --cert client.crt --key client.key`,
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE:              func(cmd *cobra.Command, args []string) error { return k.ui(cmd.Context(), args, options) },
	}
	flags := cmd.Flags()
	flags.BoolVar(&options.noBrowser, "no-browser", false, "print the link without opening a browser")
	flags.IntVar(&options.port, "port", 0, "local port to listen on; defaults to a free port")
	flags.BoolVar(&options.readOnly, "read-only", false, "do not allow changes")
	flags.BoolVar(&options.registryWrites, "allow-registry-writes", false, "allow changes to keys owned by a Kubernetes API server; this bypasses its validation")
	flags.BoolVar(&options.controlPlane, "control-plane", false, "show the etcd of the Kubernetes control plane, read-only")
	flags.StringVar(&options.image, "image", "", "with --control-plane: image of the pod, such as one in your own registry")
	flags.StringVar(&options.certificates, "certificates", "", "with --control-plane: directory of the kubeadm certificates on the node, if not /etc/kubernetes/pki")
	options.files.addFlags(flags)
	return cmd
}

func (k *kube) ui(ctx context.Context, args []string, options uiOptions) error {
	hasEndpoints := len(options.files.endpoints) > 0
	switch {
	case hasEndpoints && (len(args) > 0 || options.controlPlane):
		return badUsage("--endpoints cannot be combined with NAME or --control-plane")
	case !hasEndpoints && options.files.isSet():
		return badUsage("--cacert, --cert, --key, --user and --password-file require --endpoints")
	case options.controlPlane && len(args) > 0:
		return badUsage("--control-plane shows the etcd of Kubernetes itself, not %s: specify only one of them", args[0])
	case hasEndpoints: // it needs no Kubernetes
		place, err := k.endpointsPlace(ctx, options)
		if err != nil {
			return err
		}
		return k.serve(ctx, options, place)
	}
	if err := k.connect(); err != nil {
		return err
	}
	if options.controlPlane {
		return k.showControlPlane(ctx, options)
	}
	places, err := k.places(ctx, args, options)
	if err != nil {
		return err
	}
	return k.serve(ctx, options, places...)
}

// places are the clusters that are shown: the one that is named, or all of the namespace.
func (k *kube) places(ctx context.Context, args []string, options uiOptions) ([]explorer.Place, error) {
	place := func(c *v1alpha1.EtcdCluster) explorer.Place {
		return explorer.Place{
			Target: options.target(c.Name, fmt.Sprintf("%s (%s)", c.Name, c.Namespace)),
			Connect: func(ctx context.Context) (*keyspace.Client, error) {
				etcd, err := k.open(ctx, c)
				if err != nil && suggested.MatchString(err.Error()) {
					err = explorer.Refuse(explorer.Unavailable, "%s", k.scope().addTo(explain(err)))
				}
				return etcd, err
			},
		}
	}
	if len(args) > 0 {
		c, err := k.cluster(ctx, args)
		if err != nil {
			return nil, err
		}
		// Now, while there is somebody to read it, and not in the browser.
		_, err = k.target(ctx, c)
		return []explorer.Place{place(c)}, err
	}
	all, err := k.clusters(ctx)
	var places []explorer.Place
	for i := range all {
		places = append(places, place(&all[i]))
	}
	return places, err
}

func (o uiOptions) target(id, title string) explorer.Target {
	t := explorer.Target{ID: id, Title: title, Reveals: true} // it is this person's own certificate
	if o.readOnly {
		t.ReadOnly = "The explorer was started with --read-only. To change keys, restart it without that flag."
	}
	return t
}

// serve shows places in a browser until the person has seen enough.
func (k *kube) serve(ctx context.Context, options uiOptions, places ...explorer.Place) error {
	listener, err := options.listen()
	if err != nil {
		return err
	}
	local := &explorer.Local{Listener: listener, Places: places, AllowRegistryWrites: options.registryWrites,
		Log: slog.New(slog.NewTextHandler(k.ErrOut, nil))} // what was revealed or changed
	k.show(options, local.URL())
	return local.Serve(ctx)
}

func (o uiOptions) listen() (net.Listener, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(o.port)))
	if err != nil {
		return nil, fmt.Errorf("%w. Choose another --port, or omit it", err)
	}
	return listener, nil
}

// show tells the link, and opens it.
func (k *kube) show(options uiOptions, url string) {
	fmt.Fprintf(k.Out, "The explorer is at %s\nThe link works in one browser only. Press Ctrl-C to stop.\n", url)
	if options.noBrowser {
		return
	}
	browser.Stdout, browser.Stderr = io.Discard, io.Discard
	if err := browser.OpenURL(url); err != nil {
		fmt.Fprintln(k.ErrOut, "Could not open a browser. Open the link manually.")
	}
}
