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

// TestEachObjectOnce: kustomize, and with it Flux, refuses an object that comes twice. Helm refuses one of another release.
func TestEachObjectOnce(t *testing.T) {
	const monitored = "monitoring: {enabled: true}\n"
	seen := map[string]bool{}
	for _, o := range slices.Concat(
		render(t, "all", monitored),
		render(t, "first", monitored+"watchNamespaces: [first, team]"),
		render(t, "second", monitored+"watchNamespaces: [first, team]"),
	) {
		if seen[o.String()] {
			t.Errorf("%s comes twice", o)
		}
		seen[o.String()] = true
	}
}

// TestPolicyIsBound: a binding that names no policy does nothing, and says nothing.
func TestPolicyIsBound(t *testing.T) {
	text := helm(t, "template", "own", "")
	for _, want := range []string{" name: quorate-retain-volumes-own\n", " policyName: quorate-retain-volumes-own\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("the chart lacks %q", want)
		}
	}
}

// TestWatchNamespaces: the operator has rights to Secrets where it acts, and to Leases where it runs.
func TestWatchNamespaces(t *testing.T) {
	objects := render(t, "own", "watchNamespaces: [a, b]")
	bound := map[string][]string{} // by resource, the namespaces; "" is all
	for _, binding := range objects {
		for _, role := range objects {
			if role.Kind != binding.RoleRef.Kind || role.Name != binding.RoleRef.Name {
				continue
			}
			for _, rule := range role.Rules {
				for _, resource := range rule.Resources {
					bound[resource] = append(bound[resource], binding.Namespace)
				}
			}
		}
	}
	for resource, want := range map[string][]string{"secrets": {"a", "b"}, "leases": {"own"}, "nodes": {""}} {
		if got := slices.Compact(slices.Sorted(slices.Values(bound[resource]))); !slices.Equal(got, want) {
			t.Errorf("it has rights to %s in %q, want %q", resource, got, want)
		}
	}
}

// TestValuesReachEveryPod: a quota or a policy that refuses the Job for the CRDs stops the whole installation.
func TestValuesReachEveryPod(t *testing.T) {
	all := pods(t, `
resources: {limits: {cpu: 2}}
podLabels: {team: storage}
podAnnotations: {owner: anna}
priorityClassName: high
imagePullSecrets: [{name: registry}]
nodeSelector: {pool: system}
tolerations: [{key: dedicated, operator: Exists}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: fast, operator: Exists}]}]}}}
`)
	for kind, pod := range all {
		text, err := yaml.Marshal(pod)
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{`cpu: "2"`, "team: storage", "owner: anna", "priorityClassName: high", "name: registry", "pool: system", "key: dedicated", "key: fast"} {
			if !strings.Contains(string(text), want) {
				t.Errorf("the pod of the %s lacks %q", kind, want)
			}
		}
		if selected := pod.Labels["app.kubernetes.io/component"] == "operator"; selected != (kind == "Deployment") {
			t.Errorf("the pod of the %s has the labels %v", kind, pod.Labels)
		}
	}
}

// TestOperatorLeavesADeadNode, also with tolerations of the user's. Kubernetes would add one of five minutes.
func TestOperatorLeavesADeadNode(t *testing.T) {
	tolerations := pods(t, "tolerations: [{key: dedicated, operator: Exists}]")["Deployment"].Spec.Tolerations
	if !slices.ContainsFunc(tolerations, func(o corev1.Toleration) bool {
		return o.Key == corev1.TaintNodeUnreachable && o.TolerationSeconds != nil && *o.TolerationSeconds == 0
	}) {
		t.Errorf("it tolerates %+v", tolerations)
	}
}

// TestNotesCanBePasted into a shell, as Helm prints them.
func TestNotesCanBePasted(t *testing.T) {
	_, notes, _ := strings.Cut(helm(t, "install", "own", "watchNamespaces: [team]"), "three members:\n\n")
	commands, _, _ := strings.Cut(notes, "\n\n")
	out, err := exec.CommandContext(t.Context(), "bash", "-c", "kubectl() { echo \"$1\"; }\n"+commands).CombinedOutput()
	if err != nil || string(out) != "apply\nwait\n" {
		t.Errorf("%s\ncalls kubectl for %q (%v)", commands, out, err)
	}
}

// TestOtherNamespace: nothing names the usual one, not even the advice of an alert.
func TestOtherNamespace(t *testing.T) {
	for line := range strings.Lines(helm(t, "template", "own", "monitoring: {enabled: true}")) {
		if strings.Contains(line, "quorate-system") {
			t.Error(line)
		}
	}
}

// TestNamespaceOfDigits: YAML would take it for a number.
func TestNamespaceOfDigits(t *testing.T) {
	if text := helm(t, "template", "123", "monitoring: {enabled: true}"); strings.Contains(text, ": 123\n") {
		t.Errorf("it is not quoted everywhere:\n%s", text)
	}
}

// TestOneLimit: without the others the operator would request a whole processor, and its memory would have no bound.
func TestOneLimit(t *testing.T) {
	got := pods(t, "resources: {limits: {cpu: 1}}")["Deployment"].Spec.Containers[0].Resources
	if got.Limits.Cpu().Value() != 1 || got.Limits.Memory().IsZero() || got.Requests.Cpu().IsZero() {
		t.Errorf("the operator has %v", got)
	}
}

// TestEmptyValues: a key whose entries were commented out is null.
func TestEmptyValues(t *testing.T) {
	empty := "extraArgs:\ntolerations:\nresources:\npodLabels:\npodAnnotations:\nwatchNamespaces:\n"
	if got, want := helm(t, "template", "own", empty), helm(t, "template", "own", ""); got != want {
		t.Errorf("the chart differs from the one with defaults:\n%s", got)
	}
}

// TestVersionOfFlux has the chart's digest in it.
func TestVersionOfFlux(t *testing.T) {
	folder := t.TempDir()
	run(t, "", "package", copyChart(t), "--version", "1.2.3+abc123", "--destination", folder)
	if text := run(t, "", "template", folder+"/quorate-1.2.3+abc123.tgz"); strings.Contains(text, "+abc123") {
		t.Errorf("the API server refuses a label with a plus:\n%s", text)
	}
}

// object has what the tests read of any kind.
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

// pods are the chart's three pods, by the kind that makes them.
func pods(t *testing.T, values string) map[string]corev1.PodTemplateSpec {
	t.Helper()
	all := map[string]corev1.PodTemplateSpec{"Deployment": {}, "Job": {}, "Pod": {}}
	for _, o := range render(t, "own", values) {
		switch o.Kind {
		case "Deployment", "Job":
			all[o.Kind] = o.Spec.Template
		case "Pod":
			all[o.Kind] = corev1.PodTemplateSpec{ObjectMeta: o.ObjectMeta, Spec: o.Spec.PodSpec}
		}
	}
	return all
}

func render(t *testing.T, namespace, values string) (objects []object) {
	t.Helper()
	for document := range strings.SplitSeq(helm(t, "template", namespace, values), "\n---\n") {
		var o object
		if err := yaml.Unmarshal([]byte(document), &o); err != nil {
			t.Fatalf("%v\n%s", err, document)
		}
		objects = append(objects, o)
	}
	return objects
}

func helm(t *testing.T, verb, namespace, values string) string {
	t.Helper()
	return run(t, values, verb, "quorate", copyChart(t), "--dry-run=client", "--namespace", namespace, "--values", "-")
}

// copyChart is for Go's test cache, which knows only the files that the test itself has read.
func copyChart(t *testing.T) string {
	t.Helper()
	chart := t.TempDir()
	if err := os.CopyFS(chart, os.DirFS("../../charts/quorate")); err != nil {
		t.Fatal(err)
	}
	return chart
}

func run(t *testing.T, values string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "../../bin/helm", args...)
	var problem strings.Builder
	cmd.Stdin, cmd.Stderr = strings.NewReader(values), &problem
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("helm %s: %v (`make bin/helm` installs it)\n%s", args[0], err, &problem)
	}
	return string(out)
}
