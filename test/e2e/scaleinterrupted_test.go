//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestScaleInterrupted verifies that scaling tolerates interruptions: a change of spec.replicas, an operator crash,
// and the deletion of a joining member's pod or PVC. Each time the cluster converges to the spec, and no write fails
// or is lost.
func TestScaleInterrupted(t *testing.T) {
	tier.Declare(t, 74*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator()
	c := ns.createReadyCluster("demo", 1, withOperator(op.identity()))
	l := c.startLoad(lightLoad)

	l.startPhase("1 to 5, then 3")
	c.scaleTo(5)
	c.waitForState("scaling out", func(o *v1alpha1.EtcdCluster) bool { return len(o.Status.Members) > 2 })
	c.scaleTo(3)
	c.assertConverged(c.waitForReady())

	l.startPhase("3 to 5, the operator dies, then 1")
	c.scaleTo(5)
	c.waitForState("joining a member", hasJoiningMember)
	op.kill()
	c.scaleTo(1)
	c.assertConverged(c.waitForReady())

	l.startPhase("1 to 3, the joining pod is deleted")
	c.scaleTo(3)
	c.deleteJoiningPod(c.waitForState("joining a member", hasJoiningMember))
	c.assertConverged(c.waitForReady())

	l.startPhase("3 to 5, the joining PVC is deleted")
	c.scaleTo(5)
	name := joiningMember(c.waitForState("joining a member", hasJoiningMember))
	c.waitForPod(name, "exists", func(*corev1.Pod) error { return nil }) // the PVC is created before the pod
	ns.deletePVC("data-" + name)
	kubectl(t, "-n", ns.name, "delete", "pod", name, "--wait=false")
	c.assertConverged(c.waitForReady())

	l.startPhase("5 to 1, then 3")
	c.scaleTo(1)
	c.waitForState("scaling in", func(o *v1alpha1.EtcdCluster) bool { return voterCount(o) < 5 })
	c.scaleTo(3)
	c.assertConverged(c.waitForReady())
	l.stopAndVerify()
}

// waitForState is like waitFor with a boolean predicate. Tests use it to catch an operation in progress.
func (c *cluster) waitForState(description string, predicate func(*v1alpha1.EtcdCluster) bool) *v1alpha1.EtcdCluster {
	c.t.Helper()
	return c.waitFor("is "+description, func(o *v1alpha1.EtcdCluster) error {
		if predicate(o) {
			return nil
		}
		return fmt.Errorf("members %v", o.Status.Members)
	})
}

// hasJoiningMember reports whether any member is not a voter yet.
func hasJoiningMember(o *v1alpha1.EtcdCluster) bool { return joiningMember(o) != "" }

// joiningMember returns the name of the first member that is not a voter yet, or "".
func joiningMember(o *v1alpha1.EtcdCluster) string {
	for _, m := range o.Status.Members {
		if m.Role == v1alpha1.RoleJoining || m.Role == v1alpha1.RoleLearner {
			return m.Name
		}
	}
	return ""
}

func voterCount(o *v1alpha1.EtcdCluster) (n int) {
	for _, m := range o.Status.Members {
		if m.Role == v1alpha1.RoleLeader || m.Role == v1alpha1.RoleVoter {
			n++
		}
	}
	return n
}

// deleteJoiningPod force-deletes the pod of the joining member.
func (c *cluster) deleteJoiningPod(o *v1alpha1.EtcdCluster) {
	c.t.Helper()
	pod := &corev1.Pod{Name: joiningMember(o)}
	eventually(c.t, mediumTimeout, "pod "+pod.Name+" is deleted", func(ctx context.Context) error {
		pod.Namespace = c.namespace.name
		return testEnv.Delete(ctx, pod, client.GracePeriodSeconds(0))
	})
}

// kill force-deletes the operator's pod. The Deployment creates a new one.
func (op *operator) kill() {
	op.t.Helper()
	pods, err := op.listPods(callContext(op.t))
	if err == nil && len(pods) == 0 {
		err = errors.New("it does not run")
	}
	if err != nil {
		op.t.Fatalf("kill the operator: %v", err)
	}
	for i := range pods {
		op.remove(&pods[i], client.GracePeriodSeconds(0))
	}
}
