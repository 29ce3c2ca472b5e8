//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/resource"
)

// cluster is one EtcdCluster of a test.
type cluster struct {
	*namespace
	name string
}

// clusterOption modifies an EtcdCluster before it is created or updated.
type clusterOption func(*v1alpha1.EtcdCluster)

// newEtcdCluster returns a minimal EtcdCluster with the options applied.
func newEtcdCluster(name string, replicas int32, options ...clusterOption) *v1alpha1.EtcdCluster {
	size := kresource.MustParse("1Gi")
	c := &v1alpha1.EtcdCluster{
		Name: name,
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: replicas,
			Version:  etcdVersion,
			Storage:  v1alpha1.Storage{Size: size},
		},
	}
	for _, option := range options {
		option(c)
	}
	return c
}

// createCluster creates an EtcdCluster and does not wait for it.
func (ns *namespace) createCluster(name string, replicas int32, options ...clusterOption) *cluster {
	ns.t.Helper()
	ns.create(newEtcdCluster(name, replicas, options...))
	return &cluster{ns, name}
}

// createReadyCluster creates an EtcdCluster and waits until it is ready.
func (ns *namespace) createReadyCluster(name string, replicas int32, options ...clusterOption) *cluster {
	ns.t.Helper()
	c := ns.createCluster(name, replicas, options...)
	c.waitForReady()
	return c
}

// withOperator assigns the cluster to the operator with the given identity, "namespace/name".
func withOperator(identity string) clusterOption {
	return func(c *v1alpha1.EtcdCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationOperator, identity)
	}
}

// withWhenDeleted sets whether the volumes are retained when the EtcdCluster is deleted.
func withWhenDeleted(policy v1alpha1.RetentionPolicy) clusterOption {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.WhenDeleted = policy }
}

// object reads the EtcdCluster.
func (c *cluster) object() *v1alpha1.EtcdCluster {
	c.t.Helper()
	o := &v1alpha1.EtcdCluster{}
	c.read(c.name, o)
	return o
}

// update applies the options to the existing EtcdCluster.
func (c *cluster) update(options ...clusterOption) {
	c.t.Helper()
	updateObject(c.namespace, c.name, &v1alpha1.EtcdCluster{}, func(o *v1alpha1.EtcdCluster) {
		for _, option := range options {
			option(o)
		}
	})
}

// waitFor waits until check accepts the EtcdCluster, and returns it. An operation with many steps is slow on a busy
// machine, so the wait is extended while the operator keeps taking actions, up to about four times longTimeout.
func (c *cluster) waitFor(description string, check func(*v1alpha1.EtcdCluster) error) *v1alpha1.EtcdCluster {
	c.t.Helper()
	o := c.object()
	getOptions := &client.GetOptions{Raw: &metav1.GetOptions{ResourceVersion: o.ResourceVersion}}
	for startTime, previousActions := time.Now(), actionCount(o); ; {
		err := pollUntil(longTimeout, func(ctx context.Context) error {
			// With a resource version, the API server responds from its cache. That is cheaper, and never older than
			// the first read.
			if err := testEnv.Get(ctx, c.key(c.name), o, getOptions); err != nil {
				return err
			}
			if err := check(o); err != nil {
				return fmt.Errorf("%w; %s", err, formatConditions(o.Status.Conditions))
			}
			return nil
		})
		if err == nil {
			return o
		}
		actions := actionCount(o)
		if actions == previousActions || time.Since(startTime) > 4*longTimeout {
			c.t.Fatalf("timed out after %s: %s %s: %v", time.Since(startTime).Round(time.Second), c.name, description, err)
		}
		previousActions = actions
	}
}

// actionCount returns the number of actions that the operator has started for the cluster.
func actionCount(o *v1alpha1.EtcdCluster) int64 {
	if o.Status.Record.Intent == nil {
		return 0
	}
	return o.Status.Record.Intent.Number
}

// waitForReady waits until the current generation is in steady state: every member is a ready voter, and every PVC is
// annotated.
func (c *cluster) waitForReady() *v1alpha1.EtcdCluster {
	c.t.Helper()
	return c.waitFor("is Ready", checkReady)
}

func checkReady(o *v1alpha1.EtcdCluster) error {
	condition := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionReady)
	switch {
	case condition == nil || condition.Status != metav1.ConditionTrue:
		return fmt.Errorf("Ready is not True")
	case condition.ObservedGeneration != o.Generation:
		return fmt.Errorf("Ready is for generation %d, not %d", condition.ObservedGeneration, o.Generation)
	case o.Status.Voters != o.Spec.Replicas || o.Status.HealthyVoters != o.Spec.Replicas:
		return fmt.Errorf("quorum is %q", o.Status.Quorum)
	case o.Status.Leader == "":
		return fmt.Errorf("no leader is known")
	case condition.Reason != string(reason.Steady):
		return fmt.Errorf("Ready has the reason %s", condition.Reason)
	}
	return nil
}

// waitForCondition waits for a condition whose message contains every phrase.
func (c *cluster) waitForCondition(conditionType string, status metav1.ConditionStatus, reason string, phrases ...string) *v1alpha1.EtcdCluster {
	c.t.Helper()
	description := fmt.Sprintf("has %s=%s with reason %q saying %q", conditionType, status, reason, phrases)
	return c.waitFor(description, func(o *v1alpha1.EtcdCluster) error {
		condition := meta.FindStatusCondition(o.Status.Conditions, conditionType)
		if condition == nil || condition.Status != status || reason != "" && condition.Reason != reason {
			return fmt.Errorf("the condition does not match")
		}
		for _, p := range phrases {
			if !strings.Contains(condition.Message, p) {
				return fmt.Errorf("the message of %s lacks %q", conditionType, p)
			}
		}
		return nil
	})
}

// readMessage returns the message of a condition in parts.
func readMessage(o *v1alpha1.EtcdCluster, conditionType string) message.Message {
	return diagnosis.Read(o.Status.Conditions, o.Status.Diagnoses, conditionType)
}

// checkCondition returns an error unless the condition has the given status and reason, at the given generation or later.
func checkCondition(o *v1alpha1.EtcdCluster, generation int64, conditionType string, status metav1.ConditionStatus, reason string) error {
	condition := meta.FindStatusCondition(o.Status.Conditions, conditionType)
	if condition == nil || condition.Status != status || condition.Reason != reason || condition.ObservedGeneration < generation {
		return fmt.Errorf("%s is not %s with reason %s at generation %d", conditionType, status, reason, generation)
	}
	return nil
}

// waitForStalled waits for Stalled=True with the given reason and a message that contains every phrase.
func (c *cluster) waitForStalled(reason string, phrases ...string) *v1alpha1.EtcdCluster {
	c.t.Helper()
	return c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, reason, phrases...)
}

// memberIDs returns the member IDs in the status, by member name.
func memberIDs(o *v1alpha1.EtcdCluster) map[string]string {
	ids := map[string]string{}
	for _, m := range o.Status.Members {
		ids[m.Name] = m.ID
	}
	return ids
}

// memberNames returns the pod names of the members that spec.replicas requests.
func (c *cluster) memberNames() []string {
	c.t.Helper()
	names := make([]string, c.object().Spec.Replicas)
	for i := range names {
		names[i] = c.memberName(i)
	}
	return names
}

func (c *cluster) memberName(ordinal int) string { return fmt.Sprintf("%s-%d", c.name, ordinal) }

func (c *cluster) pvcName(ordinal int) string {
	return fmt.Sprintf("%s-%d", c.pvcPrefix(), ordinal)
}

// pvcPrefix returns the name prefix of the PVCs of the cluster's current epoch.
func (c *cluster) pvcPrefix() string {
	o := &v1alpha1.EtcdCluster{}
	_ = testEnv.Get(callContext(c.t), c.namespace.key(c.name), o) // if the EtcdCluster does not exist, the first epoch applies
	return resource.PVCName(resource.Epoch(o), etcd.PodName(c.name))
}

// pods returns the existing member pods by name.
func (c *cluster) pods() map[string]corev1.Pod {
	c.t.Helper()
	list := &corev1.PodList{}
	if err := testEnv.List(callContext(c.t), list, client.InNamespace(c.namespace.name), client.MatchingLabels(resource.Selector(c.name))); err != nil {
		c.t.Fatalf("list the pods of %s: %v", c.name, err)
	}
	pods := map[string]corev1.Pod{}
	for _, p := range list.Items {
		pods[p.Name] = p
	}
	return pods
}

// volumeNames returns the names of the bound PersistentVolumes by PVC name.
func (c *cluster) volumeNames() map[string]string {
	c.t.Helper()
	volumeByPVC := map[string]string{}
	for i := range c.memberNames() {
		pvc := &corev1.PersistentVolumeClaim{}
		c.read(c.pvcName(i), pvc)
		if pvc.Status.Phase != corev1.ClaimBound {
			c.t.Fatalf("PVC %s is %s", pvc.Name, pvc.Status.Phase)
		}
		volumeByPVC[pvc.Name] = pvc.Spec.VolumeName
	}
	return volumeByPVC
}
