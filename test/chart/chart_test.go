//go:build helm

package chart

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// TestEachObjectOnce verifies that no object is rendered twice, within or across releases. kustomize, and therefore
// Flux, rejects duplicates, and Helm rejects an object that belongs to another release.
func TestEachObjectOnce(t *testing.T) {
	const monitoringValues = "monitoring: {enabled: true}\n"
	seen := map[string]bool{}
	for _, o := range slices.Concat(
		render(t, "all", monitoringValues),
		render(t, "first", monitoringValues+"watchNamespaces: [first, team]"),
		render(t, "second", monitoringValues+"watchNamespaces: [first, team]"),
	) {
		if seen[o.String()] {
			t.Errorf("%s is rendered twice", o)
		}
		seen[o.String()] = true
	}
}

// TestMonitoringLabels verifies that Prometheus can select the monitors and rules by any label, and that no other object gets it.
func TestMonitoringLabels(t *testing.T) {
	var kinds []string
	for _, o := range render(t, "own", "monitoring: {enabled: true, labels: {release: stack, app.kubernetes.io/instance: stack}}") {
		if o.Labels["release"] == "stack" && o.Labels["app.kubernetes.io/instance"] == "stack" {
			kinds = append(kinds, o.Kind)
		}
	}
	if slices.Sort(kinds); !slices.Equal(kinds, []string{"ConfigMap", "PodMonitor", "PrometheusRule", "ServiceMonitor"}) {
		t.Errorf("these kinds have the labels: %q", kinds)
	}
}

// TestPolicyIsBound verifies that the binding refers to the admission policy. A binding to a missing policy is
// silently ignored.
func TestPolicyIsBound(t *testing.T) {
	text := dryRunChart(t, "template", "own", "")
	for _, want := range []string{
		" name: quorate-retain-volumes-own\n", " policyName: quorate-retain-volumes-own\n",
		" name: quorate-protect-moves-own\n", " policyName: quorate-protect-moves-own\n",
		" name: quorate-warn-unencrypted-own\n", " policyName: quorate-warn-unencrypted-own\n",
		" name: quorate-warn-wildcards-own\n", " policyName: quorate-warn-wildcards-own\n",
		" name: quorate-protect-cas-own\n", " policyName: quorate-protect-cas-own\n", " selector: {}\n",
		" name: quorate-protect-volumes-own\n", " policyName: quorate-protect-volumes-own\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the chart lacks %q", want)
		}
	}
}

// TestWatchNamespaces verifies that the operator can access Secrets only in the watched namespaces, and Leases only in
// its own.
func TestWatchNamespaces(t *testing.T) {
	objects := render(t, "own", "watchNamespaces: [a, b]")
	namespacesByResource := map[string][]string{} // "" means all namespaces.
	for _, binding := range objects {
		for _, role := range objects {
			if role.Kind != binding.RoleRef.Kind || role.Name != binding.RoleRef.Name {
				continue
			}
			for _, rule := range role.Rules {
				for _, resource := range rule.Resources {
					namespacesByResource[resource] = append(namespacesByResource[resource], binding.Namespace)
				}
			}
		}
	}
	for resource, want := range map[string][]string{"secrets": {"a", "b"}, "leases": {"own"}, "nodes": {""}} {
		if got := slices.Compact(slices.Sorted(slices.Values(namespacesByResource[resource]))); !slices.Equal(got, want) {
			t.Errorf("the operator can access %s in %q, want %q", resource, got, want)
		}
	}
}

// TestValuesReachEveryPod verifies that the pod settings apply to all pods of the chart. If a quota or a policy
// rejects the Job that installs the CRDs, the installation fails.
func TestValuesReachEveryPod(t *testing.T) {
	podsByKind := renderPods(t, `
resources: {limits: {cpu: 2}}
podLabels: {team: storage}
podAnnotations: {owner: anna}
commonLabels: {cost: shared}
podSecurityContext: {runAsUser: 1000700000}
proxy: {httpsProxy: "http://proxy:3128", noProxy: .example}
priorityClassName: high
imagePullSecrets: [{name: registry}]
nodeSelector: {pool: system}
tolerations: [{key: dedicated, operator: Exists}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: fast, operator: Exists}]}]}}}
`)
	for kind, pod := range podsByKind {
		text, err := yaml.Marshal(pod)
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{
			`cpu: "2"`, "team: storage", "owner: anna", "priorityClassName: high", "name: registry", "pool: system", "key: dedicated", "key: fast",
			"cost: shared", "runAsUser: 1000700000", "runAsNonRoot: true", "http://proxy:3128", ".example,$(KUBERNETES_SERVICE_HOST),",
		} {
			if !strings.Contains(string(text), want) {
				t.Errorf("the pod of the %s lacks %q", kind, want)
			}
		}
		if hasOperatorLabel := pod.Labels["app.kubernetes.io/component"] == "operator"; hasOperatorLabel != (kind == "Deployment") {
			t.Errorf("the pod of the %s has the labels %v", kind, pod.Labels)
		}
	}
}

// TestOperatorLeavesADeadNode verifies that the operator's pod is evicted immediately from an unreachable node, even
// if the user adds tolerations. By default, Kubernetes would wait five minutes.
func TestOperatorLeavesADeadNode(t *testing.T) {
	tolerations := renderPods(t, "tolerations: [{key: dedicated, operator: Exists}]")["Deployment"].Spec.Tolerations
	if !slices.ContainsFunc(tolerations, func(o corev1.Toleration) bool {
		return o.Key == corev1.TaintNodeUnreachable && o.TolerationSeconds != nil && *o.TolerationSeconds == 0
	}) {
		t.Errorf("it tolerates %+v", tolerations)
	}
}

// TestNotesCanBePasted verifies that the commands in the chart's notes run in a shell exactly as Helm prints them.
func TestNotesCanBePasted(t *testing.T) {
	_, notes, _ := strings.Cut(dryRunChart(t, "install", "own", "watchNamespaces: [team]"), "three members:\n\n")
	commands, _, _ := strings.Cut(notes, "\n\n")
	out, err := exec.CommandContext(t.Context(), "bash", "-c", "kubectl() { echo \"$1\"; }\n"+commands).CombinedOutput()
	if err != nil || string(out) != "apply\nwait\n" {
		t.Errorf("%s\ncalls kubectl for %q (%v)", commands, out, err)
	}
}

// TestOtherNamespace verifies that an installation in another namespace never mentions quorate-system, not even in the
// text of an alert.
func TestOtherNamespace(t *testing.T) {
	for line := range strings.Lines(dryRunChart(t, "template", "own", "monitoring: {enabled: true}")) {
		if strings.Contains(line, "quorate-system") {
			t.Error(line)
		}
	}
}

// TestNamespaceOfDigits verifies that a numeric namespace is quoted, because YAML would otherwise parse it as a number.
func TestNamespaceOfDigits(t *testing.T) {
	if text := dryRunChart(t, "template", "123", "monitoring: {enabled: true}"); strings.Contains(text, ": 123\n") {
		t.Errorf("it is not quoted everywhere:\n%s", text)
	}
}

// TestStormValues verifies the limits on backups and rollouts, and that the FlowSchema follows the namespace.
func TestStormValues(t *testing.T) {
	text := dryRunChart(t, "template", "elsewhere", "{maxConcurrentBackups: 20, maxConcurrentRollouts: 5, leaseFlowSchema: true}")
	for _, want := range []string{"--max-concurrent-backups=20\n", "--max-concurrent-rollouts=5\n", "kind: FlowSchema", "- elsewhere\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("the chart lacks %q", want)
		}
	}
}

// TestOneLimit verifies that setting only a CPU limit keeps the other default resources. Without them, the operator
// would request a full CPU and have no memory limit.
func TestOneLimit(t *testing.T) {
	got := renderPods(t, "resources: {limits: {cpu: 1}}")["Deployment"].Spec.Containers[0].Resources
	if got.Limits.Cpu().Value() != 1 || got.Limits.Memory().IsZero() || got.Requests.Cpu().IsZero() {
		t.Errorf("the operator has %v", got)
	}
}

// TestEmptyValues verifies that null values render like the defaults. A key is null when all its entries are commented out.
func TestEmptyValues(t *testing.T) {
	empty := "extraArgs:\ntolerations:\nresources:\npodLabels:\npodAnnotations:\nwatchNamespaces:\n"
	if got, want := dryRunChart(t, "template", "own", empty), dryRunChart(t, "template", "own", ""); got != want {
		t.Errorf("the chart differs from the one with defaults:\n%s", got)
	}
}

// TestVersionOfFlux verifies that labels stay valid when the chart version ends with "+" and a digest, which Flux appends.
func TestVersionOfFlux(t *testing.T) {
	dir := t.TempDir()
	runHelm(t, "", "package", copyChart(t), "--version", "1.2.3+abc123", "--destination", dir)
	if text := runHelm(t, "", "template", dir+"/quorate-1.2.3+abc123.tgz"); strings.Contains(text, "+abc123") {
		t.Errorf("the API server refuses a label with a plus:\n%s", text)
	}
}

// object has the fields that the tests read, for all kinds.
type object struct {
	Kind              string
	metav1.ObjectMeta `json:"metadata"`
	Rules             []rbacv1.PolicyRule
	RoleRef           rbacv1.RoleRef
	Spec              struct {
		corev1.PodSpec
		Template corev1.PodTemplateSpec
	}
}

func (o object) String() string { return fmt.Sprintf("%s %s/%s", o.Kind, o.Namespace, o.Name) }

// renderPods returns the chart's three pod templates, keyed by the kind of the object that contains them.
func renderPods(t *testing.T, values string) map[string]corev1.PodTemplateSpec {
	t.Helper()
	podsByKind := map[string]corev1.PodTemplateSpec{"Deployment": {}, "Job": {}, "Pod": {}}
	for _, o := range render(t, "own", values) {
		switch o.Kind {
		case "Deployment", "Job":
			podsByKind[o.Kind] = o.Spec.Template
		case "Pod":
			podsByKind[o.Kind] = corev1.PodTemplateSpec{ObjectMeta: o.ObjectMeta, Spec: o.Spec.PodSpec}
		}
	}
	return podsByKind
}

func render(t *testing.T, namespace, values string) []object {
	t.Helper()
	return parseObjects(t, dryRunChart(t, "template", namespace, values))
}

func parseObjects(t *testing.T, text string) (objects []object) {
	t.Helper()
	for document := range strings.SplitSeq(text, "\n---\n") {
		var o object
		if err := yaml.Unmarshal([]byte(document), &o); err != nil {
			t.Fatalf("%v\n%s", err, document)
		}
		objects = append(objects, o)
	}
	return objects
}

func dryRunChart(t *testing.T, verb, namespace, values string) string {
	t.Helper()
	return runHelm(t, values, verb, "quorate", copyChart(t), "--dry-run=client", "--namespace", namespace, "--values", "-")
}

// copyChart copies the chart to a temporary directory. This makes Go's test cache depend on the chart, because the
// cache tracks only files that the test process reads.
func copyChart(t *testing.T) string {
	t.Helper()
	chart := t.TempDir()
	if err := os.CopyFS(chart, os.DirFS("../../charts/quorate")); err != nil {
		t.Fatal(err)
	}
	return chart
}

func runHelm(t *testing.T, values string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "../../bin/helm", args...)
	var stderr strings.Builder
	cmd.Stdin, cmd.Stderr = strings.NewReader(values), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("helm %s: %v (`make bin/helm` installs it)\n%s", args[0], err, &stderr)
	}
	return string(out)
}
