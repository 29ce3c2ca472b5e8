//go:build envtest

package api

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/apiserver"
)

const demoSelector = "--selector=" + v1alpha1.LabelCluster + "=demo"

// TestCAPolicy verifies that the CA Secrets of an existing cluster cannot be deleted, and that the policy blocks no
// other deletion. The subtests depend on their order.
func TestCAPolicy(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a second kube-apiserver, and waits for it to discover the CRD")
	}
	useEmptyServer(t)
	mustKubectl(t, "", "apply", "-k", filepath.Join(repoRoot, "config", "crd", "policy"))
	t.Run("no CRD", testCAsWithoutCRD)
	installCRDs(t)
	t.Run("refusal and override", testCARefusal)
	t.Run("cluster deleted first", testCAsAfterCluster)
	t.Run("terminating namespace", testCAsInTerminatingNamespace)
	t.Run("garbage collection", testCAGarbageCollection)
	installCRDs(t)
	t.Run("CRD installed again", func(t *testing.T) { createProtectedCluster(t, v1alpha1.RetentionRetain) })
}

func testCAsWithoutCRD(t *testing.T) {
	// A later policy without parameters shows when the API server has loaded the one under test.
	mustKubectl(t, `---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: marker}, spec: {validations: [{expression: "false"}],
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets], resourceNames: [marker]}]}}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: marker},
  spec: {policyName: marker, validationActions: [Deny]}}`, "create", "-f", "-")
	c := newDemoCluster(createNamespace(t, "ca"), v1alpha1.RetentionRetain)
	waitUntil(t, "the policies are loaded", func() bool {
		marker := &corev1.Secret{Namespace: c.Namespace, Name: "marker"}
		return apierrors.IsInvalid(server.client.Create(t.Context(), marker, client.DryRunAll))
	})
	createSecrets(t, c)
	mustKubectl(t, "", "delete", "secret", "-n", c.Namespace, demoSelector)
}

func testCARefusal(t *testing.T) {
	c := createProtectedCluster(t, v1alpha1.RetentionRetain)
	mustSucceed(t, server.client.Create(t.Context(), &v1alpha1.EtcdCluster{Namespace: c.Namespace, Name: "other", Spec: c.Spec}))
	copied := newSecret(c, pki.PeerCA)
	copied.Name += "-copy"
	mustSucceed(t, server.client.Create(t.Context(), copied))
	if err := server.client.DeleteAllOf(t.Context(), &corev1.Secret{}, client.InNamespace(c.Namespace)); !apierrors.IsForbidden(err) {
		t.Errorf("deletecollection returned %v", err)
	}
	out, _ := kubectl(t, "", "delete", "secret", "-n", c.Namespace, demoSelector)
	if got := listSecrets(t, c); got != "demo-client-ca demo-control-ca demo-peer-ca" {
		t.Fatalf("the remaining Secrets are %q:\n%s", got, out)
	}

	out, _ = kubectl(t, "", "delete", "secret", "-n", c.Namespace, "demo-peer-ca")
	_, override, found := strings.Cut(out, "first run: kubectl ")
	if !found {
		t.Fatalf("the refusal has no command: %s", out)
	}
	mustKubectl(t, "", strings.Fields(override)...)
	mustKubectl(t, "", "delete", "secret", "-n", c.Namespace, "demo-peer-ca")

	mustKubectl(t, "", "delete", "etcd", "-n", c.Namespace, c.Name)
	waitUntil(t, "another cluster does not protect the CAs", func() bool { return dryRunDelete(t, c, pki.ClientCA) == nil })
}

// testCAsAfterCluster runs the documented clean-up without a pause, although the policy reads EtcdClusters from a cache.
func testCAsAfterCluster(t *testing.T) {
	for range 5 {
		c := createProtectedCluster(t, v1alpha1.RetentionRetain)
		mustKubectl(t, "", "delete", "etcd", "-n", c.Namespace, c.Name)
		mustKubectl(t, "", "delete", "secret", "-n", c.Namespace, demoSelector)
	}
}

// testCAsInTerminatingNamespace runs without a namespace controller, which would delete the EtcdCluster.
func testCAsInTerminatingNamespace(t *testing.T) {
	c := createProtectedCluster(t, v1alpha1.RetentionRetain)
	mustKubectl(t, "", "delete", "namespace", c.Namespace, "--wait=false")
	waitUntil(t, "the CAs can be deleted", func() bool { return dryRunDelete(t, c, pki.PeerCA) == nil })
}

// testCAGarbageCollection ends with the deletion of the CRD.
func testCAGarbageCollection(t *testing.T) {
	waitForCollection := func(cause string, c *v1alpha1.EtcdCluster) {
		t.Helper()
		waitUntil(t, "the Secrets are gone after "+cause, func() bool { return listSecrets(t, c) == "" })
	}
	c := createProtectedCluster(t, v1alpha1.RetentionDelete)
	mustSucceed(t, server.client.Delete(t.Context(), c))
	mustSucceed(t, server.client.Create(t.Context(), newDemoCluster(c.Namespace, v1alpha1.RetentionDelete)))
	startControllerManager(t)
	waitForCollection("the EtcdCluster was recreated", c)

	// The operator deletes the cluster of a drill in the background. It deletes no Secret itself.
	for _, cascade := range []string{"--cascade=background", "--cascade=foreground"} {
		c = createProtectedCluster(t, v1alpha1.RetentionDelete)
		mustKubectl(t, "", "delete", "etcd", "-n", c.Namespace, c.Name, cascade, "--timeout=2m")
		waitForCollection(cascade, c)
	}
	mustKubectl(t, "", "delete", "namespace", createProtectedCluster(t, v1alpha1.RetentionRetain).Namespace, "--timeout=2m")

	c = createProtectedCluster(t, v1alpha1.RetentionRetain)
	owner := createProtectedCluster(t, v1alpha1.RetentionDelete)
	mustKubectl(t, "", "delete", "crd", "etcdclusters."+v1alpha1.GroupName, "--timeout=2m")
	mustKubectl(t, "", "delete", "secret", "-n", c.Namespace, demoSelector)
	waitForCollection("the CRD was deleted", owner)
}

// useEmptyServer replaces the shared server with one that has no CRDs, until the test ends.
func useEmptyServer(t *testing.T) {
	shared := server
	t.Cleanup(func() { server = shared })
	mustSucceed(t, useServer(apiserver.StartForTest(t, apiserver.Options{WithoutCRDs: true}), t.TempDir()))
}

func startControllerManager(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), apiserver.Program(t, "kube-controller-manager"),
		"--kubeconfig="+server.kubeconfig, "--controllers=garbage-collector-controller,namespace-controller", "--leader-elect=false", "--secure-port=0")
	mustSucceed(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
}

func installCRDs(t *testing.T) {
	mustKubectl(t, "", "apply", "-k", filepath.Join(repoRoot, "config", "crd"))
	waitUntil(t, "EtcdClusters are served", func() bool { return server.client.List(t.Context(), &v1alpha1.EtcdClusterList{}) == nil })
}

func newDemoCluster(namespace string, whenDeleted v1alpha1.RetentionPolicy) *v1alpha1.EtcdCluster {
	return &v1alpha1.EtcdCluster{
		Namespace: namespace, Name: "demo",
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: 3, Version: "3.7.3", Storage: v1alpha1.Storage{Size: quantity.MustParse("2Gi"), WhenDeleted: whenDeleted},
		},
	}
}

// createProtectedCluster creates an EtcdCluster and its Secrets in a new namespace, and waits until the policy sees it.
func createProtectedCluster(t *testing.T, whenDeleted v1alpha1.RetentionPolicy) *v1alpha1.EtcdCluster {
	t.Helper()
	c := newDemoCluster(createNamespace(t, "ca"), whenDeleted)
	mustSucceed(t, server.client.Create(t.Context(), c))
	createSecrets(t, c)
	waitUntil(t, "the CAs are protected", func() bool { return apierrors.IsForbidden(dryRunDelete(t, c, pki.PeerCA)) })
	return c
}

func newSecret(c *v1alpha1.EtcdCluster, kind pki.Kind) *corev1.Secret {
	return resource.Secret(c, kind, pki.Content{corev1.TLSCertKey: {1}, corev1.TLSPrivateKeyKey: {1}})
}

// createSecrets creates the Secrets that the operator would, or only the CAs if the EtcdCluster does not exist.
func createSecrets(t *testing.T, c *v1alpha1.EtcdCluster) {
	t.Helper()
	for _, kind := range resource.PKIPlan(c, nil).Kinds() {
		if kind.IsCA() || c.UID != "" {
			mustSucceed(t, server.client.Create(t.Context(), newSecret(c, kind)))
		}
	}
}

func dryRunDelete(t *testing.T, c *v1alpha1.EtcdCluster, kind pki.Kind) error {
	return server.client.Delete(t.Context(), newSecret(c, kind), client.DryRunAll)
}

// listSecrets returns the names of the Secrets in a cluster's namespace, separated by spaces.
func listSecrets(t *testing.T, c *v1alpha1.EtcdCluster) string {
	t.Helper()
	secrets := &corev1.SecretList{}
	mustSucceed(t, server.client.List(t.Context(), secrets, client.InNamespace(c.Namespace)))
	var names []string
	for _, secret := range secrets.Items {
		names = append(names, secret.Name)
	}
	return strings.Join(names, " ")
}

func waitUntil(t *testing.T, description string, condition func() bool) {
	t.Helper()
	err := wait.PollUntilContextTimeout(t.Context(), 200*time.Millisecond, 2*time.Minute, true, func(context.Context) (bool, error) { return condition(), nil })
	if err != nil {
		t.Fatalf("waiting until %s: %v", description, err)
	}
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
