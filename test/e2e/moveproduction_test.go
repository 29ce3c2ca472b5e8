//go:build e2e

package e2e

import (
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestMoveIntoProductionSample verifies that what the command says about the sample's authentication is what happens to the clients.
func TestMoveIntoProductionSample(t *testing.T) {
	tier.Declare(t, 76*tier.Seconds, tier.Move)
	t.Parallel()

	t.Run("source with authentication", func(t *testing.T) {
		t.Parallel()
		c := &cluster{newNamespace(t), "production"}
		written, err := c.startPlainEtcd().Put(callContext(t), "/app/swapped", "old")
		must(t, err)
		app := c.startApplicationPod("old-client")

		out := c.moveIntoProductionSample("--etcd-password-secret=old-root/password")
		assertContains(t, out, "changes no user, password or permission")
		app.verifyWithLock()
		c.assertUsersAndRevisionsMoved(written.Header.Revision)
		must(t, errorOf(c.login(c.portForward(c.memberName(0), clientPort), nil, rootUser).Put(callContext(t), "/other", "")))
		must(t, checkDenied(errorOf(c.client().Get(callContext(t), "/app/swapped"))))
	})

	t.Run("source without authentication", func(t *testing.T) {
		t.Parallel()
		c := &cluster{newNamespace(t), "production"}
		c.applyText(c.readPlainEtcd())
		c.waitForStatefulSet("old", 1)
		must(t, errorOf(c.login(c.portForward("old-0", clientPort), nil, etcdUser{}).Put(callContext(t), "/app/key", "old")))

		assertContains(t, c.moveIntoProductionSample(), "ALL clients without a user", "an EtcdUser with credentials: Password")
		address := c.portForward(c.memberName(0), clientPort)
		if _, err := c.login(address, nil, etcdUser{}).Get(callContext(t), "/app/key"); err == nil {
			t.Error("a client without a user reads a key")
		}

		user := c.newEtcdUser("app", v1alpha1.CredentialsPassword, "/app/")
		c.create(user)
		name, password := c.waitForUser("app").login()
		got, err := c.login(address, nil, etcdUser{name, password}).Get(callContext(t), "/app/key")
		if err != nil || got.Count != 1 {
			t.Errorf("the client of an EtcdUser reads %v, %v", got, err)
		}

		c.remove(user)
		updateObject(c.namespace, c.name, &v1alpha1.EtcdCluster{}, withAuth(v1alpha1.AuthDisabled))
		waitForAccess(t, c.login(address, nil, etcdUser{}), "/app/key", "")
	})
}

// moveIntoProductionSample imports the StatefulSet old with the sample's cluster, made small. As for a user, its store does not exist yet.
func (c *cluster) moveIntoProductionSample(flags ...string) (out string) {
	c.t.Helper()
	sample, err := os.ReadFile(testEnv.repoPath("config/samples/production.yaml"))
	must(c.t, err)
	o := &v1alpha1.EtcdCluster{}
	for document := range strings.SplitSeq(string(sample), "\n---\n") {
		if strings.Contains(document, "\nkind: EtcdCluster\n") {
			must(c.t, yaml.UnmarshalStrict([]byte(document), o))
		}
	}

	small := newEtcdCluster(c.name, 1, withBackendQuota("256Mi")).Spec
	o.Spec.Replicas, o.Spec.Storage, o.Spec.Etcd.QuotaBackend = small.Replicas, small.Storage, small.Etcd.QuotaBackend
	o.Spec.PodTemplate.Resources = corev1.ResourceRequirements{}

	out = c.runPlugin(append([]string{"import", "old", "-f", c.writeClusterFile(o), "--yes"}, flags...)...)
	c.t.Log(out)
	c.waitForReady()
	c.waitForCondition(v1alpha1.ConditionAuthReady, metav1.ConditionTrue, string(reason.AuthEnabled))
	return out
}
