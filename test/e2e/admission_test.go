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
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/test/tier"
)

// admissionCase describes a replacement of pods. Two old pods request 256Mi each, then quotas and a LimitRange are
// added, and then two new pods replace the old ones. The Kubernetes fields are YAML fragments.
type admissionCase struct {
	name       string
	quotas     []string
	limitRange string
	// resources and spec apply to the new pods. If resources is empty, they request 256Mi too.
	resources, spec string
	// oldSpec is added to the spec of the old pods.
	oldSpec string
	// want is a substring of the expected rejection, or empty if both new pods are accepted.
	want string
}

const (
	twoPodsQuota           = "hard: {pods: 2}" // this quota rejects a dry run, which then returns no pod
	defaultLimit           = "{type: Container, default: {memory: 1Gi}}"
	criticalScope          = "scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [system-cluster-critical]}]}"
	nonCriticalScope       = "scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: NotIn, values: [system-cluster-critical]}]}"
	crossNamespaceAffinity = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, namespaceSelector: {}}]}}"
)

var admissionCases = []admissionCase{
	{name: "full quotas", quotas: []string{twoPodsQuota, "hard: {memory: 512Mi}"}},
	{name: "a lowered quota", quotas: []string{"hard: {memory: 300Mi}"}, want: "allows memory=300Mi, but must allow 512Mi"},
	{name: "larger pods fit exactly", quotas: []string{"hard: {memory: 600Mi}"}, resources: "requests: {memory: 300Mi}"},
	{name: "only one larger pod fits", quotas: []string{"hard: {memory: 600Mi}"}, resources: "requests: {memory: 320Mi}", want: "must allow 640Mi"},
	{name: "smaller pods fit", quotas: []string{"hard: {memory: 384Mi}"}, resources: "requests: {memory: 128Mi}"},
	{
		name:   "a smaller pod does not fit beside an old one",
		quotas: []string{"hard: {memory: 300Mi}"}, resources: "requests: {memory: 128Mi}", want: "must allow 384Mi",
	},
	{name: "a limit is a request", quotas: []string{"hard: {pods: 2, requests.memory: 1600Mi}"}, resources: "limits: {memory: 1Gi}", want: "must allow 2Gi"},
	{
		name:   "ephemeral storage",
		quotas: []string{"hard: {requests.ephemeral-storage: 3Gi}"}, resources: "requests: {ephemeral-storage: 2Gi}", want: "must allow 4Gi",
	},
	{name: "an extended resource", quotas: []string{"hard: {requests.example.com/key: 1}"}, resources: "limits: {example.com/key: 1}", want: "must allow 2"},
	{name: "a required limit", quotas: []string{"hard: {limits.cpu: 8}"}, want: "requires each pod to set limits.cpu"},
	{name: "a default fits", quotas: []string{twoPodsQuota, "hard: {limits.memory: 2Gi}"}, limitRange: defaultLimit},
	{name: "a default does not fit", quotas: []string{twoPodsQuota, "hard: {limits.memory: 1Gi}"}, limitRange: defaultLimit, want: "must allow 2Gi"},
	{name: "above a default", limitRange: defaultLimit, resources: "requests: {memory: 2Gi}", want: "memory limit of 1Gi"},
	{name: "in scope", quotas: []string{"hard: {pods: 1}, scopes: [NotTerminating, NotBestEffort], " + nonCriticalScope}, want: "allows pods=1"},
	{name: "out of scope", quotas: []string{
		"hard: {memory: 0}, scopes: [Terminating]", "hard: {memory: 0}, scopes: [CrossNamespacePodAffinity]", "hard: {memory: 0}, " + criticalScope,
	}, resources: "requests: {memory: 1Gi}"},
	{name: "into a class", quotas: []string{"hard: {pods: 1}, " + criticalScope}, spec: "priorityClassName: system-cluster-critical", want: "allows pods=1"},
	{
		name:   "out of a class",
		quotas: []string{"hard: {pods: 0}, " + nonCriticalScope}, oldSpec: "priorityClassName: system-cluster-critical", want: "allows pods=0",
	},
	{name: "into best effort", quotas: []string{"hard: {pods: 1}, scopes: [BestEffort]"}, resources: "requests: {}", want: "allows pods=1"},
	{name: "into an affinity", quotas: []string{"hard: {pods: 1}, scopes: [CrossNamespacePodAffinity]"}, spec: crossNamespaceAffinity, want: "allows pods=1"},
	{name: "no such class", quotas: []string{twoPodsQuota}, spec: "priorityClassName: gone", want: "no PriorityClass"},
	{name: "Pod Security", quotas: []string{twoPodsQuota}, spec: "hostPID: true", want: "violates PodSecurity"},
}

// TestAdmissionAgrees verifies that admission.Checker correctly predicts whether Kubernetes accepts replacement pods.
func TestAdmissionAgrees(t *testing.T) {
	tier.Declare(t, 28*tier.Seconds)
	t.Parallel()
	for _, tc := range admissionCases {
		t.Run(tc.name, func(t *testing.T) {
			ns := newNamespace(t)
			oldPods := []*corev1.Pod{ns.newGatedPod("a", admissionCase{spec: tc.oldSpec}), ns.newGatedPod("b", admissionCase{spec: tc.oldSpec})}
			ns.waitForDryRun(oldPods[0], "") // wait until the default ServiceAccount exists
			ns.create(oldPods[0], oldPods[1])
			for i, spec := range tc.quotas {
				ns.enforceQuota(fromYAML[corev1.ResourceQuota](t, "{metadata: {name: q%d}, spec: {%s}}", i, spec))
			}
			// The admission plugin sees quotas in creation order, so all are enforced once this one is.
			ns.createQuota("last", corev1.ResourceList{corev1.ResourceConfigMaps: {}})
			ns.waitForDryRun(&corev1.ConfigMap{Namespace: ns.name, Name: "any"}, "exceeded quota")
			if tc.limitRange != "" {
				ns.createLimitRange(tc.limitRange)
			}
			sts := &appsv1.StatefulSet{Namespace: ns.name, Name: "demo"}
			sts.Spec.Template.Spec = ns.newGatedPod("", tc).Spec
			eventually(t, mediumTimeout, fmt.Sprintf("the check says %q", tc.want), func(ctx context.Context) error {
				v, err := admission.Checker{APIReader: testEnv, DryRun: testEnv}.Check(ctx, sts, oldPods)
				if err == nil && ((v.Outcome == admission.Accepted) != (tc.want == "") || !strings.Contains(v.Message, tc.want)) {
					return fmt.Errorf("it says %+v", v.Verdict)
				}
				return err
			})
			switch err := ns.replacePods(oldPods, tc); {
			case err != nil && tc.want == "":
				t.Errorf("Kubernetes refuses a pod: %v", err)
			case err == nil && tc.want != "": // the quota controller may briefly miss the first new pod
				eventually(t, shortTimeout, "Kubernetes has accepted both pods beyond a quota", ns.checkQuotaExceeded)
			}
		})
	}
}

func (ns *namespace) checkQuotaExceeded(ctx context.Context) error {
	quotas := &corev1.ResourceQuotaList{}
	err := testEnv.List(ctx, quotas, client.InNamespace(ns.name))
	for _, q := range quotas.Items {
		for name, hard := range q.Status.Hard {
			if name != corev1.ResourceConfigMaps && hard.Cmp(q.Status.Used[name]) < 0 {
				return nil
			}
		}
	}
	return errors.Join(err, errors.New("no quota is exceeded"))
}

// replacePods replaces the pods one by one and returns the first rejection. A quota still counts a deleted pod for a
// moment, so each creation is retried, but only briefly if a rejection is expected.
func (ns *namespace) replacePods(oldPods []*corev1.Pod, tc admissionCase) error {
	timeout := mediumTimeout
	if tc.want != "" {
		timeout = 5 * pollInterval
	}
	for _, pod := range oldPods {
		ns.remove(pod)
		if err := pollUntil(timeout, func(context.Context) error {
			return testEnv.Create(callContext(ns.t), ns.newGatedPod("new-"+pod.Name, tc))
		}); err != nil {
			return err
		}
	}
	return nil
}

// newGatedPod returns a pod with a scheduling gate. It counts against quotas but never runs.
func (ns *namespace) newGatedPod(name string, tc admissionCase) *corev1.Pod {
	if tc.resources == "" {
		tc.resources = "requests: {memory: 256Mi}"
	}
	return fromYAML[corev1.Pod](ns.t, `{metadata: {namespace: %s, name: %q}, spec: {schedulingGates: [{name: never}],
  containers: [{name: c, image: none, resources: {%s}, securityContext: {
    runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}}], %s}}`,
		ns.name, name, tc.resources, tc.spec)
}

func (ns *namespace) waitForDryRun(o client.Object, wantErr string) {
	ns.t.Helper()
	eventually(ns.t, mediumTimeout, fmt.Sprintf("a dry run says %q", wantErr), func(ctx context.Context) error {
		err := testEnv.Create(ctx, o.DeepCopyObject().(client.Object), client.DryRunAll)
		switch {
		case wantErr != "" && err == nil:
			return errors.New("the dry run succeeds")
		case wantErr != "" && strings.Contains(err.Error(), wantErr):
			return nil
		}
		return err
	})
}

// createLimitRange creates a LimitRange and waits until it is enforced. The item must set a default memory limit.
func (ns *namespace) createLimitRange(item string) {
	ns.t.Helper()
	ns.create(fromYAML[corev1.LimitRange](ns.t, "{metadata: {name: defaults}, spec: {limits: [%s]}}", item))
	ns.waitForDryRun(ns.newGatedPod("large", admissionCase{resources: "requests: {memory: 1Ti}"}), "memory limit of")
}

func fromYAML[T any](t testing.TB, format string, args ...any) *T {
	t.Helper()
	object := new(T)
	if err := yaml.UnmarshalStrict(fmt.Appendf(nil, format, args...), object); err != nil {
		t.Fatal(err)
	}
	return object
}
