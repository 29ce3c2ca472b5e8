package config

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// TestScrapeTokenIsInASecret verifies the path from the ServiceMonitor to the permission. Some collectors refuse a token in a file.
func TestScrapeTokenIsInASecret(t *testing.T) {
	objects := render(t, "monitoring")
	secret := convertTo[corev1.Secret](t, filterByKind(objects, "Secret")[0])
	binding := convertTo[rbacv1.ClusterRoleBinding](t, filterByKind(objects, "ClusterRoleBinding")[0])

	endpoints, _, _ := unstructured.NestedSlice(filterByKind(objects, "ServiceMonitor")[0].Object, "spec", "endpoints")
	endpoint := endpoints[0].(map[string]any)
	if name, _, _ := unstructured.NestedString(endpoint, "authorization", "credentials", "name"); name != secret.Name || endpoint["bearerTokenFile"] != nil {
		t.Errorf("the endpoint is %v", endpoint)
	}

	if account := secret.Annotations[corev1.ServiceAccountNameKey]; binding.Subjects[0].Name != account || binding.RoleRef.Name != "quorate-metrics-reader" {
		t.Errorf("the token is that of %s, and the binding is %v", account, binding)
	}
}
