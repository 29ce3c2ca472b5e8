package keysource

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/clusterstatus"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/walclient"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Validate returns a usage error if the flags and the arguments name several sources. controlPlane is the value of --control-plane.
func (o *Options) Validate(sess *session.Session, args []string, controlPlane bool) error {
	hasEndpoints := o.HasEndpoints()
	switch {
	case hasEndpoints && (len(args) > 0 || controlPlane):
		return exit.UsageErrorf("--endpoints cannot be combined with NAME or --control-plane")
	case !hasEndpoints && o.hasCertificateFlags():
		return exit.UsageErrorf("--cacert, --cert and --key require --endpoints")
	case controlPlane && sess.EtcdUser != "":
		return exit.UsageErrorf("--control-plane uses the certificate of the API server. Omit --etcd-user")
	case controlPlane && len(args) > 0:
		return exit.UsageErrorf("--control-plane shows the etcd of Kubernetes itself, not %s: specify only one of them", args[0])
	}
	return nil
}

// ResolveOne returns the etcd of --endpoints, the named cluster, or the only cluster in the namespace.
func (o *Options) ResolveOne(ctx context.Context, sess *session.Session, args []string) (explorer.ResolvedTarget, error) {
	if o.HasEndpoints() {
		return o.ResolveEndpoints(ctx, sess)
	}
	if err := sess.LoadConfig(); err != nil {
		return explorer.ResolvedTarget{}, err
	}
	c, err := sess.GetCluster(ctx, args)
	if err != nil {
		return explorer.ResolvedTarget{}, err
	}
	if etcdcluster.HasLostQuorum(c) && etcdcluster.CheckNotStalled(c) != nil { // Retries would take a minute.
		return explorer.ResolvedTarget{}, exit.Errorf(exit.Stalled,
			"%s has no quorum, so its keys cannot be read. `kubectl quorate status %[1]s` shows the next step", c.Name)
	}
	targets, err := o.ResolveClusters(ctx, sess, []string{c.Name})
	if err != nil {
		return explorer.ResolvedTarget{}, err
	}
	return targets[0], nil
}

// ResolveClusters returns the explorer target for the named cluster, or for every cluster in the namespace if
// args is empty.
func (o *Options) ResolveClusters(ctx context.Context, sess *session.Session, args []string) ([]explorer.ResolvedTarget, error) {
	newClusterTarget := func(c *v1alpha1.EtcdCluster, login etcdconn.Login) explorer.ResolvedTarget {
		return explorer.ResolvedTarget{
			Target: o.newTarget(c.Name, fmt.Sprintf("%s (%s)", c.Name, c.Namespace)).WithLogin(findEtcdUser(c, login)),
			WAL:    walclient.New(sess, c, etcdconn.NewPodDialer(sess, c.Namespace)),
			Connect: func(ctx context.Context) (*keyspace.Client, error) {
				return reopenCluster(ctx, sess, client.ObjectKeyFromObject(c), login)
			},
			ReadClusterStatus: func(ctx context.Context) clusterstatus.Status {
				return clusterstatus.Read(ctx, sess, client.ObjectKeyFromObject(c))
			},
		}
	}
	if len(args) > 0 || sess.EtcdUser != "" { // A user belongs to only one cluster.
		c, err := sess.GetCluster(ctx, args)
		if err != nil {
			return nil, err
		}
		login, err := etcdconn.ReadLogin(ctx, sess, c)
		if err != nil {
			return nil, err
		}
		// Check the connection now, so that errors appear in the terminal. A restore or a lost quorum is for the page to show.
		if c.Spec.Hibernated || !meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable) {
			err = checkLogin(ctx, sess, c, login)
		}
		return []explorer.ResolvedTarget{newClusterTarget(c, login)}, err
	}
	clusters, err := sess.ListClusters(ctx)
	var targets []explorer.ResolvedTarget
	for i := range clusters {
		targets = append(targets, newClusterTarget(&clusters[i], etcdconn.Login{}))
	}
	return targets, err
}

// reopenCluster is openCluster for a cluster that may have been hibernated or deleted since the command started.
func reopenCluster(ctx context.Context, sess *session.Session, key client.ObjectKey, login etcdconn.Login) (*keyspace.Client, error) {
	c := &v1alpha1.EtcdCluster{}
	switch err := sess.Get(ctx, key, c); {
	case apierrors.IsNotFound(err):
		return nil, newPageError(sess, explorer.CodeDeleted,
			fmt.Errorf("the EtcdCluster %[1]s was deleted. `kubectl quorate status %[1]s` shows whether its volumes are left", key.Name))
	case err != nil:
		return nil, err
	}

	etcd, err := openCluster(ctx, sess, c, login)
	if err != nil && c.Spec.Hibernated {
		return nil, newPageError(sess, explorer.CodeHibernated, etcdcluster.CheckActive(c))
	}
	if _, unavailable := errors.AsType[*etcdconn.UnavailableError](err); unavailable {
		return nil, newPageError(sess, explorer.CodeUnavailable, err)
	}
	return etcd, err
}

func newPageError(sess *session.Session, code string, err error) error {
	return explorer.Errorf(code, "%s", sess.TargetFlags().AddToCommands(output.FormatError(err)))
}

func (o *Options) newTarget(id, title string) explorer.Target {
	t := explorer.Target{ID: id, Title: title, CanReveal: true} // The user's own certificate can already read Secret values.
	if o.ReadOnly {
		t.ReadOnly = "The explorer was started with --read-only. To change keys, restart it without that flag."
	}
	return t
}
