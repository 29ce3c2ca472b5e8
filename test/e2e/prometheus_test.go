//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const prometheusPort = 9090

// prometheus is a client of a Prometheus server that runs in a pod.
type prometheus struct {
	t       *testing.T
	address string
}

// startPrometheus starts Prometheus with the configuration that hack/tools/prometheus generates from config/monitoring.
func (ns *namespace) startPrometheus() *prometheus {
	ns.t.Helper()
	ns.allowPrivilegedPods()
	ns.createServiceAccount("prometheus")
	ns.grantMetricsAccess("prometheus")
	ns.grantDiscoveryAccess("prometheus")
	for name, text := range prometheusConfig(ns.t, kubectl(ns.t, "-n", ns.name, "create", "token", "prometheus")) {
		ns.create(&corev1.ConfigMap{Name: name, Data: map[string]string{name + ".yaml": text}})
	}
	ns.create(newPrometheusPod(ns.t))
	ns.waitForPod("prometheus", "is ready", checkPodReady)
	return &prometheus{ns.t, ns.portForward("prometheus", prometheusPort)}
}

// prometheusConfig returns the contents of prometheus.yaml and rules.yaml.
func prometheusConfig(t *testing.T, token string) map[string]string {
	t.Helper()
	dir := t.TempDir()
	tool := exec.Command(testEnv.repoPath("dist/prometheus-config"), dir)
	tool.Env = append(os.Environ(), "METRICS_TOKEN="+strings.TrimSpace(token))
	tool.Stdin = strings.NewReader(kubectl(t, "kustomize", testEnv.repoPath("config/monitoring")))
	if out, err := tool.CombinedOutput(); err != nil {
		t.Fatalf("configure Prometheus: %v; make dist/prometheus-config builds the generator\n%s", err, out)
	}
	files := map[string]string{}
	for _, name := range []string{"prometheus", "rules"} {
		text, err := os.ReadFile(filepath.Join(dir, name+".yaml"))
		must(t, err)
		files[name] = string(text)
	}
	return files
}

// newPrometheusPod returns a pod that mounts this checkout's Prometheus binary into a minimal image. The nodes share
// this machine's filesystem.
func newPrometheusPod(t *testing.T) *corev1.Pod {
	t.Helper()
	binary, err := filepath.EvalSymlinks(testEnv.repoPath("bin/prometheus"))
	if err != nil {
		t.Fatalf("there is no Prometheus: %v; make bin/prometheus brings it", err)
	}
	pod := &corev1.Pod{
		Name: "prometheus",
		Spec: corev1.PodSpec{
			ServiceAccountName: "prometheus",
			Containers: []corev1.Container{{
				Name: "prometheus", Image: clientImage, ImagePullPolicy: corev1.PullNever, SecurityContext: restrictedSecurityContext(),
				Command: []string{"/prometheus", "--config.file=/etc/prometheus/config/prometheus.yaml", "--storage.tsdb.path=/data"},
				ReadinessProbe: &corev1.Probe{PeriodSeconds: 1, ProbeHandler: corev1.ProbeHandler{
					HTTPGet: &corev1.HTTPGetAction{Path: "/-/ready", Port: intstr.FromInt32(prometheusPort)},
				}},
			}},
		},
	}
	mount := func(name, path string, source corev1.VolumeSource) {
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: name, VolumeSource: source})
		mounts := &pod.Spec.Containers[0].VolumeMounts
		*mounts = append(*mounts, corev1.VolumeMount{Name: name, MountPath: path, ReadOnly: name != "data"})
	}
	mount("program", "/prometheus", corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: binary}})
	config := func(name string) corev1.VolumeSource {
		return corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}}}
	}
	mount("config", "/etc/prometheus/config", config("prometheus"))
	mount("rules", "/etc/prometheus/rules/rules", config("rules"))
	mount("data", "/data", corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}})
	return pod
}

// allowPrivilegedPods sets the privileged Pod Security level, so that pods can use hostPath volumes.
func (ns *namespace) allowPrivilegedPods() {
	ns.t.Helper()
	nsObject := &corev1.Namespace{}
	must(ns.t, testEnv.Get(callContext(ns.t), client.ObjectKey{Name: ns.name}, nsObject))
	nsObject.Labels["pod-security.kubernetes.io/enforce"] = "privileged"
	must(ns.t, testEnv.Update(callContext(ns.t), nsObject))
}

// grantDiscoveryAccess lets the ServiceAccount discover scrape targets, as the Prometheus operator's documentation
// requires.
func (ns *namespace) grantDiscoveryAccess(account string) {
	ns.t.Helper()
	name := ns.name + "-discovery"
	readVerbs := []string{"get", "list", "watch"}
	role := &rbacv1.ClusterRole{Name: name, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{""}, Resources: []string{"services", "endpoints", "pods"}, Verbs: readVerbs},
		{APIGroups: []string{"discovery.k8s.io"}, Resources: []string{"endpointslices"}, Verbs: readVerbs},
	}}
	binding := &rbacv1.ClusterRoleBinding{
		Name:     name,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: account, Namespace: ns.name}},
	}
	for _, o := range []client.Object{role, binding} {
		must(ns.t, testEnv.Create(callContext(ns.t), o))
		deleteOnCleanup(ns.t, o)
	}
}

// checkHasData returns an error unless the query returns at least one value that is not NaN.
func (p *prometheus) checkHasData(ctx context.Context, query string) error {
	var data struct {
		Result []struct{ Value [2]any }
	}
	if err := p.callAPI(ctx, "query", url.Values{"query": {query}}, &data); err != nil {
		return err
	}
	for _, series := range data.Result {
		if series.Value[1] != "NaN" {
			return nil
		}
	}
	return fmt.Errorf("%d series, none with a number", len(data.Result))
}

// callAPI calls the Prometheus HTTP API and decodes the response's data field into data.
func (p *prometheus) callAPI(ctx context.Context, endpoint string, values url.Values, data any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.address+"/api/v1/"+endpoint+"?"+values.Encode(), nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	body := struct {
		Error string
		Data  any
	}{Data: data}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	if body.Error != "" {
		return fmt.Errorf("Prometheus says: %s", body.Error)
	}
	return nil
}
