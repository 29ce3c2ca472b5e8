//go:build envtest

package api

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/tier"
)

const operatorAccount = "system:serviceaccount:quorate-system:quorate-operator"

// TestInstall verifies that config/default installs an operator with the expected permissions, whose pod meets the
// restricted Pod Security level, and that uninstalling keeps the CRD and the clusters.
func TestInstall(t *testing.T) {
	mustKubectl(t, "", "apply", "-k", filepath.Join(repoRoot, "config", "default"))
	namespace := applyDemo(t)
	t.Run("restricted", testPodIsRestricted)
	t.Run("permissions", testOperatorPermissions)
	mustKubectl(t, "", "delete", "-k", filepath.Join(repoRoot, "config", "uninstall"), "--wait=false")
	mustKubectl(t, "", "get", "etcd/demo", "-n", namespace)
	mustKubectl(t, "", "get", "namespace/quorate-system")
	if out, ok := kubectl(t, "", "get", "deployment/quorate-operator", "-n", "quorate-system"); ok {
		t.Errorf("the operator is still there:\n%s", out)
	}
}

func testPodIsRestricted(t *testing.T) {
	var deployment appsv1.Deployment
	key := client.ObjectKey{Namespace: "quorate-system", Name: "quorate-operator"}
	if err := server.client.Get(t.Context(), key, &deployment); err != nil {
		t.Fatal(err)
	}
	pod := &corev1.Pod{Spec: deployment.Spec.Template.Spec}
	pod.Namespace, pod.Name = key.Namespace, "judged"
	if err := server.client.Create(t.Context(), pod, client.DryRunAll); err != nil {
		t.Errorf("the operator's pod is refused: %v", err)
	}
	privileged := true
	pod.ObjectMeta = metav1.ObjectMeta{Namespace: key.Namespace, Name: "refused"}
	pod.Spec.Containers[0].SecurityContext.Privileged = &privileged
	if err := server.client.Create(t.Context(), pod, client.DryRunAll); err == nil || !strings.Contains(err.Error(), "privileged") {
		t.Errorf("a privileged pod must be refused here: %v", err)
	}
}

func testOperatorPermissions(t *testing.T) {
	for request, want := range map[string]string{
		"list secrets":                            "no",
		"watch secrets":                           "no",
		"get secrets":                             "yes",
		"create pods --subresource=exec":          "no",
		"create pods --subresource=eviction":      "yes",
		"delete etcdclusters":                     "yes", // for drills; internal/operator/backups/drill/act.go deletes no other cluster
		"deletecollection etcdclusters":           "no",
		"patch etcdclusters --subresource=status": "yes",
		"delete persistentvolumes":                "no",
		"delete persistentvolumeclaims":           "yes",
		"create clusterrolebindings":              "no",
		"list endpointslices.discovery.k8s.io":    "yes",
		"delete endpointslices.discovery.k8s.io":  "no",
		"get endpoints":                           "yes",
		"update endpoints":                        "no",
		"patch nodes":                             "no",
		"delete nodes":                            "no",
	} {
		// The authorizer sees new roles only after a delay.
		answer := ""
		for deadline := time.Now().Add(time.Minute); answer != want && time.Now().Before(deadline); {
			answer = runAuthCanI(t, request)
		}
		if answer != want {
			t.Errorf("may the operator %s? %q, want %q", request, answer, want)
		}
	}
}

// runAuthCanI returns the answer of `kubectl auth can-i` for the operator in an arbitrary namespace.
func runAuthCanI(t *testing.T, request string) string {
	t.Helper()
	args := append([]string{"auth", "can-i", "-n", "somewhere", "--as", operatorAccount}, strings.Fields(request)...)
	out, _ := kubectl(t, "", args...)
	lines := strings.Split(strings.TrimSpace(out), "\n")
	return lines[len(lines)-1]
}

// TestSamples verifies that the API server accepts every sample.
func TestSamples(t *testing.T) {
	tier.Declare(t, 2*tier.Seconds, tier.OldestKubernetes)
	namespace := createNamespace(t, "samples")
	mustKubectl(t, "", "apply", "-n", namespace, "-k", filepath.Join(repoRoot, "config", "samples"))
}
