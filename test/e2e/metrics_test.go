//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/test/tier"
)

// metricsPort is where the operator serves its metrics, over TLS.
const metricsPort = 8443

// TestMetrics verifies that the operator serves metrics only to clients that the API server authenticates and
// authorizes, and that they include each cluster's series.
func TestMetrics(t *testing.T) {
	tier.Declare(t, 9*tier.Seconds)
	t.Parallel()
	c := sharedCluster(t)
	ns := newNamespace(t)
	address := forwardMetricsPort(t)
	unauthorizedToken, collectorToken := ns.createServiceAccount("stranger"), ns.createServiceAccount("collector")
	ns.grantMetricsAccess("collector")
	for _, caller := range []struct {
		name, token string
		wantStatus  int
	}{
		{"no token", "", http.StatusUnauthorized},
		{"a forged token", "forged", http.StatusUnauthorized},
		{"an unauthorized account", unauthorizedToken, http.StatusForbidden},
	} {
		if status, text := scrapeMetrics(t, address, caller.token); status != caller.wantStatus || strings.Contains(text, "quorate_cluster") {
			t.Errorf("%s gets %d from /metrics, want %d: %.80s", caller.name, status, caller.wantStatus, text)
		}
	}
	labels := fmt.Sprintf(`name="%s",namespace="%s"`, c.name, c.namespace.name)
	wantSeries := []string{
		"quorate_cluster_ready{" + labels + "} 1",
		"quorate_cluster_stalled{" + labels + "} 0",
		"quorate_cluster_quorum_margin{" + labels + "} 1",
		"quorate_cluster_certificate_expiry_timestamp_seconds{" + labels + "}",
		`quorate_cluster_members{healthy="true",` + labels + `,role="Leader"} 1`,
		`quorate_cluster_members{healthy="true",` + labels + `,role="Voter"} 2`,
		"quorate_cluster_database_size_bytes{member=",
		"quorate_cluster_database_in_use_bytes{member=",
		"quorate_cluster_database_quota_bytes{member=",
		"quorate_cluster_volume_size_bytes{member=",
		"quorate_cluster_volume_available_bytes{member=",
		"quorate_cluster_actions_total{",
	}
	eventually(t, mediumTimeout, "the collector sees the cluster", func(context.Context) error {
		status, text := scrapeMetrics(t, address, collectorToken)
		if status != http.StatusOK {
			return fmt.Errorf("status %d: %s", status, text)
		}
		for _, series := range wantSeries {
			if !strings.Contains(text, series) {
				return fmt.Errorf("there is no %s", series)
			}
		}
		return nil
	})
	// This is last, because the operator resets the connection, and that ends a port-forward.
	if status, _ := scrapeMetrics(t, address, strings.Repeat("a", 2*bounds.MaxHeaderBytes)); status != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("a long header gets %d from /metrics", status)
	}
}

// forwardMetricsPort forwards the metrics port of a ready operator pod and returns the local address.
func forwardMetricsPort(t *testing.T) string {
	t.Helper()
	list := &corev1.PodList{}
	if err := testEnv.List(callContext(t), list, client.InNamespace(systemNamespace)); err != nil {
		t.Fatal(err)
	}
	for i := range list.Items {
		if checkPodReady(&list.Items[i]) == nil {
			return portForward(t, systemNamespace, list.Items[i].Name, metricsPort)
		}
	}
	t.Fatal("no operator pod is ready")
	return ""
}

// createServiceAccount creates a ServiceAccount and returns a token for it.
func (ns *namespace) createServiceAccount(name string) string {
	ns.t.Helper()
	ns.create(&corev1.ServiceAccount{Name: name})
	request := &authenticationv1.TokenRequest{}
	response, err := testEnv.clientset.CoreV1().ServiceAccounts(ns.name).CreateToken(callContext(ns.t), name, request, metav1.CreateOptions{})
	if err != nil {
		ns.t.Fatalf("create a token for %s: %v", name, err)
	}
	return response.Status.Token
}

// grantMetricsAccess binds the ServiceAccount to the metrics reader role from config/rbac.
func (ns *namespace) grantMetricsAccess(account string) {
	ns.t.Helper()
	binding := &rbacv1.ClusterRoleBinding{
		Name:     ns.name,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "quorate-metrics-reader"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: account, Namespace: ns.name}},
	}
	if err := testEnv.Create(callContext(ns.t), binding); err != nil {
		ns.t.Fatal(err)
	}
	deleteOnCleanup(ns.t, binding)
}

// scrapeMetrics requests /metrics. With an empty token it sends no Authorization header.
func scrapeMetrics(t *testing.T, address, token string) (status int, text string) {
	t.Helper()
	request, err := http.NewRequestWithContext(callContext(t), http.MethodGet, "https://"+address+"/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	// The operator generates a self-signed serving certificate at each start.
	httpClient := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} //nolint:gosec // self-signed certificate
	defer httpClient.CloseIdleConnections()
	resp, err := httpClient.Do(request)
	if err != nil {
		t.Fatalf("ask for metrics: %v", err)
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatalf("read metrics: %v", err)
	}
	return resp.StatusCode, string(body)
}
