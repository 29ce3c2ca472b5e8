package fleet

import (
	"context"
	"errors"
	"slices"
	"time"
	"uuid"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
)

const (
	releaseLine = "3.7"
	// Version is the initial etcd version of all clusters, and NextVersion is one to update them to.
	Version, NextVersion = releaseLine + ".2", releaseLine + ".3"

	volumeBytes = 8 << 30
)

func (c *Cluster) newObject() *v1alpha1.EtcdCluster {
	return &v1alpha1.EtcdCluster{
		Namespace: c.Key.Namespace, Name: c.Key.Name,
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: Replicas, Version: Version, Storage: v1alpha1.Storage{Size: *quantity.NewQuantity(volumeBytes, quantity.BinarySI)},
		},
	}
}

// Create creates the EtcdCluster as a user does. An operator has to bootstrap it.
func (c *Cluster) Create(ctx context.Context) error {
	return c.fleet.createWithNamespace(ctx, c.newObject())
}

func (f *Fleet) createWithNamespace(ctx context.Context, object client.Object) error {
	if err := f.Client.Create(ctx, &corev1.Namespace{Name: object.GetNamespace()}); client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	return f.Client.Create(ctx, object)
}

// Seed creates running clusters as if the default operator had bootstrapped them, with a fraction of the requests.
// They lack only their conditions. No operator may run meanwhile.
func (f *Fleet) Seed(ctx context.Context, clusters []*Cluster) error {
	if err := f.ForEach(ctx, "creating objects", clusters, (*Cluster).seed); err != nil {
		return err
	}
	return f.AwaitAll(ctx, "pods", Timeout(clusters), clusters, func(c *Cluster) bool { return c.hasWorkload.Load() })
}

// Timeout is a generous limit for one step on all the clusters.
func Timeout(clusters []*Cluster) time.Duration {
	return time.Minute + time.Duration(len(clusters))*time.Second/2
}

func (c *Cluster) seed(ctx context.Context) error {
	api, object := client.WithFieldOwner(c.fleet.Client, resource.FieldManager), c.newObject()
	if err := c.fleet.createWithNamespace(ctx, object); err != nil {
		return err
	}
	if err := c.bootstrap(object); err != nil {
		return err
	}
	if err := api.Status().Update(ctx, object); err != nil {
		return err
	}
	objects, err := issueSecrets(object)
	if err != nil {
		return err
	}
	renderer := resource.Renderer{MemberImage: memberImage, OperatorNamespace: OperatorNamespace}
	for _, o := range append(objects, renderer.Render(object, resource.LiveState{Replicas: Replicas, Voters: Replicas, Nodes: Replicas}).Objects...) {
		if sts, ok := o.(*appsv1.StatefulSet); ok {
			if err := c.seedPVCs(ctx, sts); err != nil {
				return err
			}
		}
		if err := api.Create(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// seedPVCs creates the PVCs with the annotations of a formed cluster, before the StatefulSet can create them without.
func (c *Cluster) seedPVCs(ctx context.Context, sts *appsv1.StatefulSet) error {
	for n, m := range c.members {
		pvc, a := simcluster.NewPVC(sts, n), m.Report().Volume.Authorization
		pvc.Annotations = labels.Merge(pvc.Annotations, labels.Set{v1alpha1.AnnotationFormed: a.ClusterID.String(), v1alpha1.AnnotationMember: a.MemberID.String()})
		if err := c.workload.ProvisionPVC(ctx, pvc); err != nil {
			return err
		}
	}
	return nil
}

// bootstrap forms the cluster on the members' volumes, and records that in the status of object.
func (c *Cluster) bootstrap(object *v1alpha1.EtcdCluster) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	origin := timeline.Origin{Request: timeline.Request{Kind: v1alpha1.KindEtcdCluster, Name: object.Name, UID: string(object.UID)}}
	request := memberapi.AuthorizeRequest{Token: uuid.New().String(), Origin: origin}
	record := &v1alpha1.BootstrapRecord{Token: request.Token, Origin: resource.OriginToAPI(origin)}
	for _, m := range c.members {
		request.Members = append(request.Members, memberapi.Peer{Name: m.name, PeerURL: names.PeerURL(object, etcd.PodName(m.name))})
		record.Members = append(record.Members, v1alpha1.BootstrapMember{Name: string(m.name), VolumeID: m.Report().Volume.ID})
	}
	var err error
	for _, m := range c.members {
		request.VolumeID = m.Report().Volume.ID
		err = errors.Join(err, m.authorize(request))
		err = errors.Join(err, m.ConfirmFormed(memberapi.FormedRequest{ClusterID: c.raft.id}))
	}
	object.Status = v1alpha1.EtcdClusterStatus{
		Operator: OperatorNamespace + "/" + DefaultOperator, ClusterID: c.raft.id.String(), Record: v1alpha1.ClusterRecord{Bootstrap: record},
		Timeline: resource.TimelineToAPI(origin.Begin(c.raft.id, 0)),
	}
	return err
}

func issueSecrets(object *v1alpha1.EtcdCluster) (secrets []resource.Object, err error) {
	plan, contents := resource.PKIPlan(object, []string{clusterDomain}), map[pki.Kind]pki.Content{}
	for _, kind := range slices.Concat(plan.Kinds(), []pki.Kind{pki.WALTLS}) {
		if kind.IsCA() {
			contents[kind], err = pki.NewCA(plan, kind, time.Now())
		} else {
			contents[kind], err = pki.Issue(plan, kind, contents, time.Now())
		}
		if err != nil {
			return nil, err
		}
		secrets = append(secrets, resource.Secret(object, kind, contents[kind]))
	}
	return secrets, nil
}
