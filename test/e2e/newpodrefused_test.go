//go:build e2e

package e2e

import (
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
)

// TestNewPodRefused: rules that are newer than the only member's pod would refuse its next one. Neither the
// plugin, nor a rollout, nor a restore stops it. The rollout continues once the rules allow it.
func TestNewPodRefused(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	c := s.readyEtcd("demo", 1, modest)
	before, keys := c.identities(), c.write("before", 10)
	s.limitRange(defaultLimit)
	quota := s.limit("small", corev1.ResourceList{corev1.ResourceLimitsMemory: kresource.MustParse("512Mi")})
	const why = "allows limits.memory=512Mi, but must allow 1Gi"

	dry := c.restoreFrom("", "dry", func(r *v1alpha1.EtcdRestore) {
		r.Spec.DryRun = true
		r.Spec.Backup = &v1alpha1.RestoreSource{Store: &v1alpha1.BackupStore{URL: "volume://data-demo-0"}, File: "data/member/snap/db"}
	})
	s.remove(dry.says(plan.ReasonDryRun, "could not begin", "allows limits.memory=512Mi"))
	out, _ := c.plugin(patiently(t), "restart", "demo", "--timeout=1m").CombinedOutput()
	prints(t, string(out), why, "Not restarted: demo-0.")
	prints(t, c.quorate("restart", "demo", "--dry-run", "--force"), "Nothing was done")

	c.change(func(o *v1alpha1.EtcdCluster) { delete(o.Spec.PodTemplate.Resources.Requests, corev1.ResourceCPU) }) // only a new pod can drop a request
	c.waitStalled("QuotaExceeded", why)
	hook := s.failingWebhook("pods", s.gatedPod("any", replacement{}))
	s.remove(quota)
	c.waitStalled("PodRejected", "The rollout is on hold", "failed calling webhook")
	c.same(before)

	s.remove(hook)
	c.waitReady()
	if n := c.restarted(before); n != 1 {
		t.Errorf("%d members have restarted", n)
	}
	keys.verify()
}

// TestReplacementWouldBeRefused: a healthy member that a person wants replaced stays until its next pod and PVC are accepted.
func TestReplacementWouldBeRefused(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	c := s.readyEtcd("demo", 3, modest)
	before, former := c.identities(), memberIDs(c.object())["demo-1"]
	hook := s.failingWebhook("pods", s.gatedPod("any", replacement{}))
	c.quorate("replace", "demo", "demo-1", "--yes", "--wait=false")
	c.waitStalled("PodRejected", "is not replaced yet", "failed calling webhook")
	quota := s.limit("claims", corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: kresource.MustParse("2")})
	c.waitStalled("QuotaExceeded", "is not replaced yet", "allows persistentvolumeclaims=2, but must allow 3")
	s.remove(hook)
	c.same(before)
	modify(s, quota.Name, quota, func(q *corev1.ResourceQuota) {
		q.Spec.Hard[corev1.ResourcePersistentVolumeClaims] = kresource.MustParse("3")
	})
	c.awaitAnother("demo-1", former)
}

// TestRestoreWouldBeRefused: the member keeps serving while a later step of a restore would be refused.
func TestRestoreWouldBeRefused(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(volumeStore())
	c := s.readyEtcd("demo", 1, modest)
	before, keys := c.identities(), c.write("before", 10)
	c.quorate("backup", "demo", "--store", intoVolume.URL, "--name", "first")
	claims := fromYAML[corev1.LimitRange](t, "{metadata: {name: claims}, spec: {limits: [{type: PersistentVolumeClaim, min: {storage: 1Ti}}]}}")
	disk := fromYAML[corev1.LimitRange](t, "{metadata: {name: disk}, spec: {limits: [{type: Container, default: {ephemeral-storage: 900Ti}}]}}")
	s.create(claims, disk)
	s.limitRange("{type: Container, default: {cpu: 1, memory: 1Gi}, defaultRequest: {cpu: 10m}}")
	s.limit("cpu", corev1.ResourceList{corev1.ResourceLimitsCPU: kresource.MustParse("1500m")}) // for the member or a Job

	r := c.restoreFrom("first", "back")
	r.says(plan.ReasonRestoreFailed, "its minimum is 1Ti")
	set := &appsv1.StatefulSet{}
	s.read("demo", set)
	hook := s.failingWebhook("statefulsets", set)
	s.remove(claims)
	r.says(plan.ReasonRestoreFailed, "create the StatefulSet again", "failed calling webhook")
	s.remove(hook)
	r.says(plan.ReasonUnschedulable, "than any node has")
	out, _ := c.plugin(patiently(t), "restart", "demo", "--timeout=1m").CombinedOutput()
	prints(t, string(out), "than any node has", "Not restarted: demo-0.")
	s.remove(disk)
	r.says(plan.ReasonQuotaExceeded, "a Job beside the new members", "allows limits.cpu=1500m, but must allow 2")
	c.same(before)
	modify(s, "cpu", &corev1.ResourceQuota{}, func(q *corev1.ResourceQuota) { q.Spec.Hard[corev1.ResourceLimitsCPU] = kresource.MustParse("2") })
	r.says(plan.ReasonRestored)
	c.waitReady()
	keys.verify()
}

// TestValidationLikeAMember: a rollout passes where each pod needs a label of spec.podTemplate, and a minimum of memory.
func TestValidationLikeAMember(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.limitRange("{type: Container, min: {memory: 64Mi}, default: {memory: 1Gi}}")
	s.failingWebhook("pods", s.gatedPod("any", replacement{}))
	c := s.readyEtcd("demo", 1, modest, podLabel("team", "storage"))
	c.change(snapshotCount(5000))
	c.waitReady()
}

// failingWebhook keeps new objects out of the namespace, unless they have the label team.
func (s *space) failingWebhook(resource string, example client.Object) client.Object {
	s.t.Helper()
	hook := fromYAML[admissionv1.ValidatingWebhookConfiguration](s.t, `{metadata: {name: %[1]s}, webhooks: [{name: down.example.com,
  sideEffects: None, admissionReviewVersions: [v1], clientConfig: {url: "https://127.0.0.1:1"},
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}},
  objectSelector: {matchExpressions: [{key: team, operator: DoesNotExist}]},
  rules: [{operations: [CREATE], apiGroups: ["*"], apiVersions: [v1], resources: [%[2]s]}]}]}`, s.name, resource)
	s.create(hook)
	s.t.Cleanup(func() { _ = world.Delete(bounded(s.t), hook) })
	s.awaitDryRun(example, "failed calling webhook")
	return hook
}
