package source

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// maxReplaces is the limit of spec.bootstrap.from.replaces.
const maxReplaces = 32

// Cluster is an EtcdCluster in another namespace or Kubernetes. Its Services belong to its operator, and are not redirected.
type Cluster struct {
	workload[*v1alpha1.EtcdCluster]
	withoutServices
	// endpoints are the URLs at which the target's pods reach the members, or empty if their names in the Kubernetes work.
	endpoints []string
}

// LoadCluster reads the EtcdCluster [CONTEXT/]NAMESPACE/NAME and its credentials. It does not connect to etcd.
func LoadCluster(ctx context.Context, destination *Destination, path string, endpoints []string, options Options) (*Cluster, error) {
	parts := strings.Split(path, "/") // The name of a context can have slashes.
	n := len(parts)
	if n < 2 || parts[n-2] == "" || parts[n-1] == "" {
		return nil, exit.UsageErrorf("--from must be NAMESPACE/NAME or CONTEXT/NAMESPACE/NAME")
	}
	namespace, name := parts[n-2], parts[n-1]
	sess, err := destination.Session.ForContext(strings.Join(parts[:n-2], "/"), namespace)
	if err != nil {
		return nil, err
	}

	c := &Cluster{endpoints: endpoints}
	c.destination, c.object = destination, &v1alpha1.EtcdCluster{Namespace: namespace, Name: name}
	c.listPods = func(ctx context.Context) ([]corev1.Pod, error) { return sess.ListMemberPods(ctx, c.object) }
	c.isStopped = func(cluster *v1alpha1.EtcdCluster) bool { return cluster.Spec.Hibernated }
	c.etcd = Etcd{Name: namespace + "/" + name, connect: c.connect, credentialAdvice: "Specify the Secret of an EtcdUser that has admin: true with --tls-secret"}
	if err := c.load(ctx, sess, v1alpha1.KindEtcdCluster, options); err != nil || c.isDeleted {
		return c, err
	}

	credentials, defaults := options.Credentials, secretDefaults{}
	credentials.TLSSecret = cmp.Or(credentials.TLSSecret, access.SecretName(c.object))
	if refs := c.object.Spec.TLS.SecretRefs; refs != nil {
		defaults.serverCA = refs.Server
	}
	c.secret, err = credentials.load(ctx, sess, defaults)
	return c, err
}

func (c *Cluster) connect(ctx context.Context) error {
	if err := c.connectToPod(ctx); err != nil {
		return err
	}

	if len(c.endpoints) > 0 {
		c.secret["endpoints"], c.secret["serverName"] = []byte(strings.Join(c.endpoints, ",")), []byte(names.ClientHost(c.object))
		return nil
	}
	c.addJobEndpoints(func(p *corev1.Pod) string { return names.PodHost(p.Namespace, c.object.Name, etcd.PodName(p.Name)) })
	return nil
}

// Check implements Preparer.
func (c *Cluster) Check(context.Context) error {
	if len(c.endpoints) == 0 && c.sess.Server() != c.destination.Session.Server() {
		return exit.UsageErrorf("%s is in another Kubernetes. Expose its members, and name their URLs with --endpoints", c.etcd.Name)
	}
	return etcdcluster.CheckActive(c.object)
}

// AdaptManifest implements Preparer.
func (c *Cluster) AdaptManifest(context.Context, bool) error {
	spec := &c.destination.Manifest.Spec
	admitClients(&spec.TLS, c.object.Spec.TLS)
	spec.NetworkPolicy.Ingress = cmp.Or(spec.NetworkPolicy.Ingress, c.object.Spec.NetworkPolicy.Ingress)
	return nil
}

// AdaptBootstrap lets the target supersede the source's timelines in a store that both use.
func (c *Cluster) AdaptBootstrap(bootstrap *v1alpha1.Bootstrap) {
	t := c.object.Status.Timeline
	if t == nil {
		return
	}

	ancestors := slices.DeleteFunc(slices.Clone(t.Ancestors), func(id string) bool { return slices.Contains(t.Replaced, id) })
	ids := slices.Concat([]string{t.ID}, t.Replaced, ancestors)
	bootstrap.From.Replaces = ids[:min(len(ids), maxReplaces)]
}

// Preview implements Preparer.
func (c *Cluster) Preview(_ context.Context, target *v1alpha1.EtcdCluster, _ bool) (Preview, error) {
	return Preview{
		Changes: []string{fmt.Sprintf("EtcdCluster %s stops accepting writes, is annotated, and is hibernated. Its volumes stay.", c.etcd.Name)},
		Clients: []string{c.etcd.describeLostAddress(target)},
		Notes:   []string{"Pause any tool that manages the old EtcdCluster. Its schedules and EtcdUsers do not move."},
	}, nil
}

// LastSteps implements Preparer.
func (c *Cluster) LastSteps(target *v1alpha1.EtcdCluster, _ string) (first, last []string) {
	return c.etcd.adviseNewAddress(target),
		[]string{fmt.Sprintf("Once the new cluster has a backup, delete the EtcdCluster %s, its schedules and its PVCs.", c.etcd.Name)}
}

// Observe implements Controller. The cluster is down only once its archiver has stopped too.
func (c *Cluster) Observe(ctx context.Context) (moveplan.Source, error) {
	observed, err := c.observe(ctx)
	ready := meta.FindStatusCondition(c.object.Status.Conditions, v1alpha1.ConditionReady)
	isHibernated := ready != nil && ready.Reason == string(reason.Hibernated) && c.object.Status.ObservedGeneration >= c.object.Generation
	if err != nil || !observed.IsStopped || !isHibernated {
		return observed, err
	}

	members, err := c.listPods(ctx)
	archivers := &corev1.PodList{}
	err = cmp.Or(err, c.sess.List(ctx, archivers, client.InNamespace(c.object.Namespace), client.MatchingLabels{v1alpha1.LabelArchives: c.object.Name}))
	observed.IsDown = len(members) == 0 && !slices.ContainsFunc(archivers.Items, mayRun)
	return observed, err
}

// NewClaim implements Controller.
func (c *Cluster) NewClaim(context.Context, *v1alpha1.EtcdCluster) (Claim, error) {
	return c.destination.EmptyClaim(), nil
}

// WriteClaim implements Controller.
func (c *Cluster) WriteClaim(ctx context.Context, claim Claim, command string) error {
	return c.write(ctx, claim, command, c.object.Spec.Hibernated)
}

// Stop implements Controller.
func (c *Cluster) Stop(ctx context.Context, claim Claim, command string) error {
	return c.write(ctx, claim, command, true)
}

// Start implements Controller.
func (c *Cluster) Start(ctx context.Context, claim Claim, command string) error {
	return c.write(ctx, claim, command, false)
}

func (c *Cluster) write(ctx context.Context, claim Claim, command string, isHibernated bool) error {
	return c.swap(ctx, claim, func(cluster *v1alpha1.EtcdCluster) {
		cluster.Spec.Hibernated = isHibernated
		if cluster.Annotations[v1alpha1.AnnotationMoveCommand] = command; command == "" {
			delete(cluster.Annotations, v1alpha1.AnnotationMoveCommand)
		}

		// A store that both use shows the target as the successor of this cluster, which would then not start.
		if claim.Fence != 0 && claim.Timeline != 0 {
			storeref.SetExcluded(cluster, claim.Timeline, claim.Undoing || claim.Canceled)
		}
	})
}

// ExplainSilence implements Controller.
func (c *Cluster) ExplainSilence() (cause string, stalled error) {
	status := c.object.Status
	if status.ObservedGeneration < c.object.Generation {
		return "", nil
	}

	cause = etcdcluster.FormatCondition(status.Conditions, status.Diagnoses, v1alpha1.ConditionReady)
	if meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionQuorumAvailable) {
		return cause, nil // The fence stalls the cluster too, but does not keep it from answering.
	}
	return cause, cmp.Or(etcdcluster.CheckNotStalled(c.object), etcdcluster.CheckNotPaused(c.object))
}

// DeletePods implements Controller. The operator does not hibernate a paused cluster.
func (c *Cluster) DeletePods(ctx context.Context) error {
	return cmp.Or(c.deletePods(ctx), etcdcluster.CheckNotPaused(c.object))
}
