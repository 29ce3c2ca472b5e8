//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestCreate verifies that an EtcdCluster with three members or with one becomes a working etcd cluster.
func TestCreate(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds, tier.MainPath, tier.Create)
	t.Parallel()
	t.Run("three", func(t *testing.T) {
		t.Parallel()
		c := sharedCluster(t)
		c.assertServing()
		c.assertOnDistinctNodes()
		c.assertPrinterColumns()
		budget := &policyv1.PodDisruptionBudget{}
		c.read(c.name, budget)
		if got := budget.Spec.MinAvailable.IntValue(); got != 2 {
			t.Errorf("the PodDisruptionBudget keeps %d of three members", got)
		}
	})
	t.Run("one", func(t *testing.T) {
		t.Parallel()
		c := newNamespace(t).createReadyCluster("solo", 1)
		c.assertServing()
		err := testEnv.Get(callContext(t), c.key(c.name), &policyv1.PodDisruptionBudget{})
		if !apierrors.IsNotFound(err) {
			t.Errorf("one member on a volume has a PodDisruptionBudget, which no drain would ever get past (%v)", err)
		}
	})
}

// assertServing checks the status, the PVCs, client access and the NetworkPolicy of a new cluster.
func (c *cluster) assertServing() {
	c.t.Helper()
	o := c.waitForReady()
	client := c.client()
	c.assertStatusMatchesEtcd(o, client)
	c.waitForPVCsMarked(o)
	c.writeKeysWith(client, "create", 20).verify()
	c.assertHashesEqual()
	c.runClientPod("put", "put", "greeting", "hello")
	if out := c.runClientPod("get", "get", "greeting"); !strings.Contains(out, "value: hello") {
		c.t.Errorf("through the client Service greeting reads %q", out)
	}
	c.read(c.name, &networkingv1.NetworkPolicy{})
}

// assertStatusMatchesEtcd compares the status with the state that etcd reports.
func (c *cluster) assertStatusMatchesEtcd(o *v1alpha1.EtcdCluster, client *clientv3.Client) {
	c.t.Helper()
	s := o.Status
	voters := c.voters(client)
	if len(voters) != int(o.Spec.Replicas) || len(s.Members) != len(voters) {
		c.t.Errorf("etcd has %d voters, the status %d members, the spec %d", len(voters), len(s.Members), o.Spec.Replicas)
	}
	ids := memberIDs(o)
	for id, name := range voters {
		if ids[name] != fmt.Sprintf("%x", id) {
			c.t.Errorf("the status says that %s is %s; etcd says %x", name, ids[name], id)
		}
	}
	if id := c.clusterID(client); s.ClusterID != id {
		c.t.Errorf("status.clusterID is %q; etcd says %s", s.ClusterID, id)
	}
	leaders := slices.DeleteFunc(slices.Clone(s.Members), func(m v1alpha1.MemberStatus) bool { return m.Role != v1alpha1.RoleLeader })
	if len(leaders) != 1 || leaders[0].Name != s.Leader {
		c.t.Errorf("status.leader is %q and the members say %v", s.Leader, leaders)
	}
	if s.Version != etcdVersion || s.ServiceName != c.name+"-client" || s.Replicas != o.Spec.Replicas || s.ReadyReplicas != o.Spec.Replicas || s.Selector == "" {
		c.t.Errorf("status: version %q, serviceName %q, replicas %d, readyReplicas %d, selector %q",
			s.Version, s.ServiceName, s.Replicas, s.ReadyReplicas, s.Selector)
	}
	if s.Operator != systemNamespace+"/"+operatorName {
		c.t.Errorf("status.operator is %q", s.Operator)
	}
	wantConditions := map[string]metav1.ConditionStatus{
		v1alpha1.ConditionReady: metav1.ConditionTrue, v1alpha1.ConditionQuorumAvailable: metav1.ConditionTrue,
		v1alpha1.ConditionProgressing: metav1.ConditionFalse, v1alpha1.ConditionStalled: metav1.ConditionFalse,
		v1alpha1.ConditionCertificatesValid: metav1.ConditionTrue, v1alpha1.ConditionSecured: metav1.ConditionTrue,
	}
	for conditionType, status := range wantConditions {
		if !meta.IsStatusConditionPresentAndEqual(s.Conditions, conditionType, status) {
			c.t.Errorf("%s is not %s: %s", conditionType, status, formatConditions(s.Conditions))
		}
	}
}

// waitForPVCsMarked waits until every PVC is bound and annotated with the cluster ID.
func (c *cluster) waitForPVCsMarked(o *v1alpha1.EtcdCluster) {
	c.t.Helper()
	eventually(c.t, shortTimeout, "the PVCs are marked", func(ctx context.Context) error {
		for i := range int(o.Spec.Replicas) {
			pvc := &corev1.PersistentVolumeClaim{}
			if err := testEnv.Get(ctx, c.key(c.pvcName(i)), pvc); err != nil {
				return err
			}
			if got := pvc.Annotations[v1alpha1.AnnotationFormed]; got != o.Status.ClusterID || pvc.Status.Phase != corev1.ClaimBound {
				return fmt.Errorf("PVC %s is %s and marked %q", pvc.Name, pvc.Status.Phase, got)
			}
		}
		return nil
	})
}

// assertOnDistinctNodes checks that no two members share a node.
func (c *cluster) assertOnDistinctNodes() {
	c.t.Helper()
	nodes := map[string]string{}
	for name, p := range c.pods() {
		if other, taken := nodes[p.Spec.NodeName]; taken {
			c.t.Errorf("%s and %s share the node %s", name, other, p.Spec.NodeName)
		}
		nodes[p.Spec.NodeName] = name
	}
}

// assertPrinterColumns checks the output of `kubectl get etcd`.
func (c *cluster) assertPrinterColumns() {
	c.t.Helper()
	lines := strings.Split(kubectl(c.t, "-n", c.namespace.name, "get", "etcd", c.name), "\n")
	columns := strings.Fields(lines[0])
	if want := []string{"NAME", "READY", "QUORUM", "LEADER", "VERSION", "BACKUP", "REASON", "AGE"}; !slices.Equal(columns, want) {
		c.t.Errorf("the columns are %v", columns)
	}
	row := strings.Fields(lines[1])
	if len(row) < 5 || row[1] != "True" || row[2] != "3/3" || !strings.HasPrefix(row[3], c.name+"-") || row[4] != etcdVersion {
		c.t.Errorf("the row is %v", row)
	}
}
