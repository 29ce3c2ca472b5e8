package main

import (
	"context"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// quorateCluster is the contender that runs etcd as an EtcdCluster.
type quorateCluster struct{ plaintext bool }

func (quorateCluster) name() string { return "quorate" }

func (c quorateCluster) newEtcdCluster(b *bench) *v1alpha1.EtcdCluster {
	cluster := &v1alpha1.EtcdCluster{
		Name: c.name(), Namespace: namespace,
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: replicas,
			Version:  b.options.etcdVersion,
			Storage: v1alpha1.Storage{
				Size: resource.MustParse(volumeSize), WhenDeleted: v1alpha1.RetentionDelete,
			},
		},
	}
	if c.plaintext { // The load turns authentication on, and this then equals WithPassword.
		cluster.Spec.TLS.Plaintext = v1alpha1.PlaintextAnonymous
	}
	return cluster
}

func (quorateCluster) prepare(context.Context, *bench) error { return nil }

// create waits until both the operator, which queries the cluster over mTLS, and the kubelets report readiness.
func (c quorateCluster) create(ctx context.Context, b *bench) error {
	return b.createAndWaitReady(ctx, c.newEtcdCluster(b))
}

func (b *bench) createAndWaitReady(ctx context.Context, cluster *v1alpha1.EtcdCluster) error {
	if err := b.Create(ctx, cluster); err != nil {
		return err
	}
	key := client.ObjectKeyFromObject(cluster)
	return waitUntil(ctx, "the EtcdCluster and its three pods are Ready", func() (bool, error) {
		if err := b.Get(ctx, key, cluster); err != nil {
			return false, err
		}
		ready := meta.FindStatusCondition(cluster.Status.Conditions, v1alpha1.ConditionReady)
		if ready == nil || ready.Status != metav1.ConditionTrue || ready.ObservedGeneration != cluster.Generation {
			return false, nil
		}
		set := &appsv1.StatefulSet{}
		if err := b.Get(ctx, key, set); err != nil {
			return false, client.IgnoreNotFound(err)
		}
		return set.Status.ReadyReplicas == replicas, nil
	})
}

func (c quorateCluster) remove(ctx context.Context, b *bench) error {
	cluster := c.newEtcdCluster(b)
	return client.IgnoreNotFound(b.Delete(ctx, cluster, client.PropagationPolicy(metav1.DeletePropagationBackground)))
}

// bareCluster is the contender that runs plain etcd in a hand-written StatefulSet. It has the same TLS setup and
// volumes, starts all pods in parallel, and probes them every second.
type bareCluster struct {
	plaintext bool
	// large gives the cluster room for a large database, as withLargeDatabase does.
	large bool
}

func (bareCluster) name() string { return "bare" }

// prepare creates the TLS Secrets, which a user of plain etcd has to provide.
func (c bareCluster) prepare(ctx context.Context, b *bench) error {
	secrets, err := bareSecrets(c.name())
	if err != nil {
		return err
	}
	for _, secret := range secrets {
		if err := client.IgnoreAlreadyExists(b.Create(ctx, secret)); err != nil {
			return err
		}
	}
	return nil
}

func (c bareCluster) create(ctx context.Context, b *bench) error {
	set := bareStatefulSet(c.name(), b.options.etcdImage, replicas)
	if etcd := &set.Spec.Template.Spec.Containers[0]; c.plaintext {
		for i := range etcd.Args {
			etcd.Args[i] = strings.Replace(etcd.Args[i], "client-urls=https://", "client-urls=http://", 1)
		}
	}
	if etcd := &set.Spec.Template.Spec.Containers[0]; c.large {
		etcd.Args = append(etcd.Args, fmt.Sprint("--quota-backend-bytes=", 3<<30), "--snapshot-count=500", "--snapshot-catchup-entries=100")
		set.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests[corev1.ResourceStorage] = resource.MustParse(storeSize)
	}
	for _, object := range []client.Object{barePeersService(c.name()), bareClientService(c.name()), set} {
		if err := b.Create(ctx, object); err != nil {
			return err
		}
	}
	return waitUntil(ctx, "the bare StatefulSet's three pods are Ready", func() (bool, error) {
		err := b.Get(ctx, client.ObjectKeyFromObject(set), set)
		return set.Status.ReadyReplicas == replicas, err
	})
}

func (c bareCluster) remove(ctx context.Context, b *bench) error {
	objects := []client.Object{bareStatefulSet(c.name(), "", replicas), barePeersService(c.name()), bareClientService(c.name())}
	for i := range replicas {
		objects = append(objects, &corev1.PersistentVolumeClaim{ObjectMeta: bareMeta(memberPVCName(c.name(), i), c.name())})
	}
	for _, object := range objects {
		err := b.Delete(ctx, object, client.PropagationPolicy(metav1.DeletePropagationBackground))
		if client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}
