//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/lib/admission"
)

// A replacement has two old pods that request 256Mi each, then rules, then two new pods. All is YAML.
type replacement struct {
	name       string
	quotas     []string
	limitRange string
	// resources and spec are those of the new pods; empty: as before.
	resources, spec string
	// oldSpec is added to the spec of the old pods.
	oldSpec string
	// want is part of the refusal; empty if both new pods are accepted.
	want string
}

const (
	twoPods       = "hard: {pods: 2}" // no room for a dry run, which then returns no pod
	defaultLimit  = "{type: Container, default: {memory: 1Gi}}"
	criticalPods  = "scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [system-cluster-critical]}]}"
	otherPods     = "scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: NotIn, values: [system-cluster-critical]}]}"
	anyNamespaces = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, namespaceSelector: {}}]}}"
)

var replacements = []replacement{
	{name: "full quotas", quotas: []string{twoPods, "hard: {memory: 512Mi}"}},
	{name: "a lowered quota", quotas: []string{"hard: {memory: 300Mi}"}, want: "allows memory=300Mi, but must allow 512Mi"},
	{name: "more fits exactly", quotas: []string{"hard: {memory: 600Mi}"}, resources: "requests: {memory: 300Mi}"},
	{name: "more fits once", quotas: []string{"hard: {memory: 600Mi}"}, resources: "requests: {memory: 320Mi}", want: "must allow 640Mi"},
	{name: "less fits", quotas: []string{"hard: {memory: 384Mi}"}, resources: "requests: {memory: 128Mi}"},
	{name: "less fits too late", quotas: []string{"hard: {memory: 300Mi}"}, resources: "requests: {memory: 128Mi}", want: "must allow 384Mi"},
	{name: "a limit is a request", quotas: []string{"hard: {pods: 2, requests.memory: 1600Mi}"}, resources: "limits: {memory: 1Gi}", want: "must allow 2Gi"},
	{name: "ephemeral storage", quotas: []string{"hard: {requests.ephemeral-storage: 3Gi}"}, resources: "requests: {ephemeral-storage: 2Gi}", want: "must allow 4Gi"},
	{name: "an extended resource", quotas: []string{"hard: {requests.example.com/key: 1}"}, resources: "limits: {example.com/key: 1}", want: "must allow 2"},
	{name: "a required limit", quotas: []string{"hard: {limits.cpu: 8}"}, want: "requires each pod to set limits.cpu"},
	{name: "a default fits", quotas: []string{twoPods, "hard: {limits.memory: 2Gi}"}, limitRange: defaultLimit},
	{name: "a default does not", quotas: []string{twoPods, "hard: {limits.memory: 1Gi}"}, limitRange: defaultLimit, want: "must allow 2Gi"},
	{name: "above a default", limitRange: defaultLimit, resources: "requests: {memory: 2Gi}", want: "memory limit of 1Gi"},
	{name: "in scope", quotas: []string{"hard: {pods: 1}, scopes: [NotTerminating, NotBestEffort], " + otherPods}, want: "allows pods=1"},
	{name: "out of scope", quotas: []string{
		"hard: {memory: 0}, scopes: [Terminating]", "hard: {memory: 0}, scopes: [CrossNamespacePodAffinity]", "hard: {memory: 0}, " + criticalPods,
	}, resources: "requests: {memory: 1Gi}"},
	{name: "into a class", quotas: []string{"hard: {pods: 1}, " + criticalPods}, spec: "priorityClassName: system-cluster-critical", want: "allows pods=1"},
	{name: "out of a class", quotas: []string{"hard: {pods: 0}, " + otherPods}, oldSpec: "priorityClassName: system-cluster-critical", want: "allows pods=0"},
	{name: "into best effort", quotas: []string{"hard: {pods: 1}, scopes: [BestEffort]"}, resources: "requests: {}", want: "allows pods=1"},
	{name: "into an affinity", quotas: []string{"hard: {pods: 1}, scopes: [CrossNamespacePodAffinity]"}, spec: anyNamespaces, want: "allows pods=1"},
	{name: "no such class", quotas: []string{twoPods}, spec: "priorityClassName: gone", want: "no PriorityClass"},
	{name: "Pod Security", quotas: []string{twoPods}, spec: "hostPID: true", want: "violates PodSecurity"},
}

// TestAdmissionAgrees: what the check predicts is what Kubernetes does when the pods are then replaced.
func TestAdmissionAgrees(t *testing.T) {
	t.Parallel()
	for _, r := range replacements {
		t.Run(r.name, func(t *testing.T) {
			s := newSpace(t)
			old := []*corev1.Pod{s.gatedPod("a", replacement{spec: r.oldSpec}), s.gatedPod("b", replacement{spec: r.oldSpec})}
			s.awaitDryRun(old[0], "") // the ServiceAccount exists
			s.create(old[0], old[1])
			for i, spec := range r.quotas {
				s.enforce(fromYAML[corev1.ResourceQuota](t, "{metadata: {name: q%d}, spec: {%s}}", i, spec))
			}
			s.limit("last", corev1.ResourceList{corev1.ResourceConfigMaps: {}}) // admission learns of quotas in their order
			s.awaitDryRun(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.name, Name: "any"}}, "exceeded quota")
			if r.limitRange != "" {
				s.limitRange(r.limitRange)
			}
			set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: s.name, Name: "demo"}}
			set.Spec.Template.Spec = s.gatedPod("", r).Spec
			eventually(t, medium, fmt.Sprintf("the check says %q", r.want), func(ctx context.Context) error {
				v, err := admission.Checker{Live: world, DryRun: world}.Check(ctx, set, old)
				if err == nil && ((v.Outcome == admission.Accepted) != (r.want == "") || !strings.Contains(v.Why, r.want)) {
					return fmt.Errorf("it says %+v", v.Verdict)
				}
				return err
			})
			switch err := s.replacePods(old, r); {
			case err != nil && r.want == "":
				t.Errorf("Kubernetes refuses a pod: %v", err)
			case err == nil && r.want != "": // for a moment, its quota controller may miss the first new pod
				eventually(t, short, "Kubernetes has accepted both pods beyond a quota", s.overQuota)
			}
		})
	}
}

func (s *space) overQuota(ctx context.Context) error {
	quotas := &corev1.ResourceQuotaList{}
	err := world.List(ctx, quotas, client.InNamespace(s.name))
	for _, q := range quotas.Items {
		for name, hard := range q.Status.Hard {
			if name != corev1.ResourceConfigMaps && hard.Cmp(q.Status.Used[name]) < 0 {
				return nil
			}
		}
	}
	return errors.Join(err, errors.New("they fit"))
}

// replacePods returns the first refusal. Quotas count a deleted pod for a moment longer, so it tries each new pod
// repeatedly; only briefly where a refusal is expected.
func (s *space) replacePods(old []*corev1.Pod, r replacement) error {
	limit := medium
	if r.want != "" {
		limit = 5 * pollInterval
	}
	for _, pod := range old {
		s.remove(pod)
		if err := until(limit, func(context.Context) error { return world.Create(bounded(s.t), s.gatedPod("new-"+pod.Name, r)) }); err != nil {
			return err
		}
	}
	return nil
}

// gatedPod counts for quotas, and never runs.
func (s *space) gatedPod(name string, r replacement) *corev1.Pod {
	if r.resources == "" {
		r.resources = "requests: {memory: 256Mi}"
	}
	return fromYAML[corev1.Pod](s.t, `{metadata: {namespace: %s, name: %q}, spec: {schedulingGates: [{name: never}],
  containers: [{name: c, image: none, resources: {%s}, securityContext: {
    runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}}], %s}}`,
		s.name, name, r.resources, r.spec)
}

func (s *space) awaitDryRun(o client.Object, refusal string) {
	s.t.Helper()
	eventually(s.t, medium, fmt.Sprintf("a dry run says %q", refusal), func(ctx context.Context) error {
		err := world.Create(ctx, o.DeepCopyObject().(client.Object), client.DryRunAll)
		switch {
		case refusal != "" && err == nil:
			return errors.New("it passes")
		case refusal != "" && strings.Contains(err.Error(), refusal):
			return nil
		}
		return err
	})
}

// limitRange makes one with a default limit for memory, and waits until it is in force.
func (s *space) limitRange(item string) {
	s.t.Helper()
	s.create(fromYAML[corev1.LimitRange](s.t, "{metadata: {name: defaults}, spec: {limits: [%s]}}", item))
	s.awaitDryRun(s.gatedPod("large", replacement{resources: "requests: {memory: 1Ti}"}), "memory limit of")
}

func fromYAML[T any](t testing.TB, format string, args ...any) *T {
	t.Helper()
	object := new(T)
	if err := yaml.UnmarshalStrict(fmt.Appendf(nil, format, args...), object); err != nil {
		t.Fatal(err)
	}
	return object
}
