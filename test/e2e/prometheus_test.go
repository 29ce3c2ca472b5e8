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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const prometheusPort = 9090

// prometheus is a real one, in a pod.
type prometheus struct {
	t       *testing.T
	address string
}

// prometheus starts one with what hack/tools/prometheus makes of config/monitoring.
func (s *space) prometheus() *prometheus {
	s.t.Helper()
	s.privileged()
	s.account("prometheus")
	s.mayCollect("prometheus")
	s.maySee("prometheus")
	for name, text := range prometheusConfig(s.t) {
		s.create(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: map[string]string{name + ".yaml": text}})
	}
	s.create(prometheusPod(s.t))
	s.awaitPod("prometheus", "is ready", podReady)
	return &prometheus{s.t, s.forward("prometheus", prometheusPort)}
}

// prometheusConfig returns the contents of prometheus.yaml and rules.yaml.
func prometheusConfig(t *testing.T) map[string]string {
	t.Helper()
	folder := t.TempDir()
	tool := exec.Command(world.path("dist/prometheus-config"), folder)
	tool.Stdin = strings.NewReader(kubectl(t, "kustomize", world.path("config/monitoring")))
	if out, err := tool.CombinedOutput(); err != nil {
		t.Fatalf("configure Prometheus: %v; make dist/prometheus-config builds what does it\n%s", err, out)
	}
	files := map[string]string{}
	for _, name := range []string{"prometheus", "rules"} {
		text, err := os.ReadFile(filepath.Join(folder, name+".yaml"))
		must(t, err)
		files[name] = string(text)
	}
	return files
}

// prometheusPod runs this checkout's program, as nodes share the machine's files, in an image that has next to nothing.
func prometheusPod(t *testing.T) *corev1.Pod {
	t.Helper()
	program, err := filepath.EvalSymlinks(world.path("bin/prometheus"))
	if err != nil {
		t.Fatalf("there is no Prometheus: %v; make bin/prometheus brings it", err)
	}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "prometheus"},
		Spec: corev1.PodSpec{
			ServiceAccountName: "prometheus",
			Containers: []corev1.Container{{
				Name: "prometheus", Image: clientImage, ImagePullPolicy: corev1.PullNever, SecurityContext: restricted(),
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
	mount("program", "/prometheus", corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: program}})
	config := func(name string) corev1.VolumeSource {
		return corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}}}
	}
	mount("config", "/etc/prometheus/config", config("prometheus"))
	mount("rules", "/etc/prometheus/rules/rules", config("rules"))
	mount("data", "/data", corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}})
	return pod
}

// privileged lets pods of this namespace see files of the node.
func (s *space) privileged() {
	s.t.Helper()
	ns := &corev1.Namespace{}
	must(s.t, world.Get(bounded(s.t), client.ObjectKey{Name: s.name}, ns))
	ns.Labels["pod-security.kubernetes.io/enforce"] = "privileged"
	must(s.t, world.Update(bounded(s.t), ns))
}

// maySee lets an account find what to collect from, as the Prometheus operator's documentation asks for.
func (s *space) maySee(account string) {
	s.t.Helper()
	name := s.name + "-discovery"
	see := []string{"get", "list", "watch"}
	role := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: name}, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{""}, Resources: []string{"services", "endpoints", "pods"}, Verbs: see},
		{APIGroups: []string{"discovery.k8s.io"}, Resources: []string{"endpointslices"}, Verbs: see},
	}}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: account, Namespace: s.name}},
	}
	for _, o := range []client.Object{role, binding} {
		must(s.t, world.Create(bounded(s.t), o))
		removeAtEnd(s.t, o)
	}
}

// hasData returns an error unless a query has a result, and a number in it.
func (p *prometheus) hasData(ctx context.Context, query string) error {
	var found struct {
		Result []struct{ Value [2]any }
	}
	if err := p.ask(ctx, "query", url.Values{"query": {query}}, &found); err != nil {
		return err
	}
	for _, series := range found.Result {
		if series.Value[1] != "NaN" {
			return nil
		}
	}
	return fmt.Errorf("%d series, none with a number", len(found.Result))
}

// ask speaks Prometheus' HTTP API.
func (p *prometheus) ask(ctx context.Context, what string, values url.Values, data any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.address+"/api/v1/"+what+"?"+values.Encode(), nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	answer := struct {
		Error string
		Data  any
	}{Data: data}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	if answer.Error != "" {
		return fmt.Errorf("Prometheus says: %s", answer.Error)
	}
	return nil
}
