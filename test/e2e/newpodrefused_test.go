//go:build e2e

package e2e

import (
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestNewPodRefused verifies that a restart, a rollout and a restore do not stop the only member while newer
// admission rules would reject its next pod. The rollout continues once the rules allow the pod.
func TestNewPodRefused(t *testing.T) {
	tier.Declare(t, 80*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 1, withSmallRequests)
	before, keys := c.identities(), c.writeKeys("before", 10)
	ns.createLimitRange(defaultLimit)
	quota := ns.createQuota("small", corev1.ResourceList{corev1.ResourceLimitsMemory: kresource.MustParse("512Mi")})
	const quotaMessage = "allows limits.memory=512Mi, but must allow 1Gi"

	dryRun := c.createRestore("", "dry", func(r *v1alpha1.EtcdRestore) {
		r.Spec.DryRun = true
		r.Spec.Backup = &v1alpha1.BackupSelector{ClaimName: "data-demo-0", File: "data/member/snap/db"}
	})
	ns.remove(dryRun.waitForReason(reason.DryRunBlocked, "could not begin", "allows limits.memory=512Mi"))

	c.update(func(o *v1alpha1.EtcdCluster) { delete(o.Spec.PodTemplate.Resources.Requests, corev1.ResourceCPU) }) // only a new pod can drop a request
	c.waitForStalled("QuotaExceeded", quotaMessage)
	hook := ns.createFailingWebhook("pods", ns.newGatedPod("any", admissionCase{}))
	ns.remove(quota)
	c.waitForStalled("PodRejected", "The rollout is on hold", "failed calling webhook")
	out, _ := c.pluginCommand(longContext(t), "restart", "demo", "--timeout=1m").CombinedOutput()
	assertContains(t, string(out), "failed calling webhook", "The request stays")
	c.assertUnchanged(before)

	ns.remove(hook)
	c.waitForReady()
	if n := c.countRestarted(before); n != 1 {
		t.Errorf("%d members have restarted", n)
	}
	keys.verify()
}

// TestReplacementWouldBeRefused verifies that the requested replacement of a healthy member waits until Kubernetes
// would accept its new pod and PVC.
func TestReplacementWouldBeRefused(t *testing.T) {
	tier.Declare(t, 18*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3, withSmallRequests)
	before, oldID := c.identities(), memberIDs(c.object())["demo-1"]
	hook := ns.createFailingWebhook("pods", ns.newGatedPod("any", admissionCase{}))
	c.runPlugin("replace", "demo", "demo-1", "--yes", "--wait=false")
	c.waitForStalled("PodRejected", "is not replaced yet", "failed calling webhook")
	quota := ns.createQuota("claims", corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: kresource.MustParse("2")})
	c.waitForStalled("QuotaExceeded", "is not replaced yet", "allows persistentvolumeclaims=2, but must allow 3")
	ns.remove(hook)
	c.assertUnchanged(before)
	updateObject(ns, quota.Name, quota, func(q *corev1.ResourceQuota) {
		q.Spec.Hard[corev1.ResourcePersistentVolumeClaims] = kresource.MustParse("3")
	})
	c.waitForNewMemberID("demo-1", oldID)
}

// TestRestoreWouldBeRefused verifies that the member keeps serving while Kubernetes would reject a later step of a restore.
func TestRestoreWouldBeRefused(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 1, withSmallRequests)
	before, keys := c.identities(), c.writeKeys("before", 10)
	c.runPlugin("backup", "demo", "--store", pvcStore, "--name", "first")
	ns.waitForStoreCheck(pvcStore, reason.Writable)
	pvcLimits := fromYAML[corev1.LimitRange](t, "{metadata: {name: claims}, spec: {limits: [{type: PersistentVolumeClaim, min: {storage: 1Ti}}]}}")
	diskLimits := fromYAML[corev1.LimitRange](t, "{metadata: {name: disk}, spec: {limits: [{type: Container, default: {ephemeral-storage: 900Ti}}]}}")
	ns.create(pvcLimits, diskLimits)
	ns.createLimitRange("{type: Container, default: {cpu: 1, memory: 1Gi}, defaultRequest: {cpu: 10m}}")
	ns.createQuota("cpu", corev1.ResourceList{corev1.ResourceLimitsCPU: kresource.MustParse("1500m")}) // enough for the member or a Job, not both

	r := c.createRestore("first", "back")
	r.waitForReason(reason.RestoreFailed, "its minimum is 1Ti")
	sts := &appsv1.StatefulSet{}
	ns.read("demo", sts)
	hook := ns.createFailingWebhook("statefulsets", sts)
	ns.remove(pvcLimits)
	r.waitForReason(reason.RestoreFailed, "create the StatefulSet again", "failed calling webhook")
	ns.remove(hook)
	r.waitForReason(reason.Unschedulable, "than any node has")
	ns.remove(diskLimits)
	r.waitForReason(reason.QuotaExceeded, "a Job beside the new members", "allows limits.cpu=1500m, but must allow 2")
	c.assertUnchanged(before)
	updateObject(ns, "cpu", &corev1.ResourceQuota{}, func(q *corev1.ResourceQuota) { q.Spec.Hard[corev1.ResourceLimitsCPU] = kresource.MustParse("2") })
	r.waitForReason(reason.Complete)
	c.waitForReady()
	keys.verify()
}

// TestValidationPodMatchesMember verifies that a rollout, including its validation pod, succeeds when admission
// requires every pod to have a label from spec.podTemplate and a minimum of memory.
func TestValidationPodMatchesMember(t *testing.T) {
	tier.Declare(t, 12*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.createLimitRange("{type: Container, min: {memory: 64Mi}, default: {memory: 1Gi}}")
	ns.createFailingWebhook("pods", ns.newGatedPod("any", admissionCase{}))
	c := ns.createReadyCluster("demo", 1, withSmallRequests, withPodLabel("team", "storage"))
	c.update(withSnapshotCount(5000))
	c.waitForReady()
}

// createFailingWebhook creates an unreachable webhook that blocks new objects of the resource in the namespace, unless
// they have the label "team".
func (ns *namespace) createFailingWebhook(resource string, example client.Object) client.Object {
	ns.t.Helper()
	hook := fromYAML[admissionv1.ValidatingWebhookConfiguration](ns.t, `{metadata: {name: %[1]s}, webhooks: [{name: down.example.com,
  sideEffects: None, admissionReviewVersions: [v1], clientConfig: {url: "https://127.0.0.1:1"},
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}},
  objectSelector: {matchExpressions: [{key: team, operator: DoesNotExist}]},
  rules: [{operations: [CREATE], apiGroups: ["*"], apiVersions: [v1], resources: [%[2]s]}]}]}`, ns.name, resource)
	ns.create(hook)
	ns.t.Cleanup(func() { _ = testEnv.Delete(callContext(ns.t), hook) })
	ns.waitForDryRun(example, "failed calling webhook")
	return hook
}
