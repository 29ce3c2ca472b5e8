//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/tier"
)

// TestStrictPlatform verifies that a cluster is created, rolled, repaired, backed up and restored in a namespace whose
// policies rewrite images and resources, inject a sidecar, assign users from a range, and require a label.
func TestStrictPlatform(t *testing.T) {
	tier.Declare(t, 120*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	labels := map[string]string{"team": "storage"}
	ns.createPolicies("testdata/strict-platform.yaml")
	ns.waitForStrictPolicies(labels)
	onPlatform := func(o *v1alpha1.EtcdCluster) {
		o.Spec.CommonMetadata.Labels, o.Spec.PodTemplate.SecurityContext = labels, &corev1.PodSecurityContext{}
	}
	invalidKeys, invalidStore := newMismatchedAgeSecret(t, "invalid"), newBackupStore("invalid", pvcStoreURL+"-invalid", withEncryption("invalid"))
	for _, o := range []client.Object{newBackupPVC(), newPVCStore(), invalidKeys, invalidStore} {
		o.SetLabels(labels)
		ns.create(o)
	}
	c := ns.createReadyCluster("demo", 3, onPlatform)
	keys := c.writeKeys("before", 20)

	before := c.identities()
	c.update(withSnapshotCount(5000))
	c.waitForReady()
	if n := c.countRestarted(before); n != 3 {
		t.Errorf("the rollout restarted %d members", n)
	}
	before = c.identities()
	c.deleteVolume(1)
	c.waitForReplacement(1, before)

	hashed, proven := c.createBackup("hashed", pvcStore), c.createBackup("proven", pvcStore, verifyByRestore)
	hashed.waitForComplete()
	proven.waitForComplete()
	ns.waitForStoreCheck(pvcStore, reason.Writable)
	kubectl(t, "-n", ns.name, "wait", "job/hashed-save", "job/proven-save", "--for=condition=Complete", "--timeout=1m")
	assertContains(t, c.runPlugin("backups", "demo"), "hashed", "proven", "(current)")
	c.runPlugin("download", "hashed", "--to", t.TempDir()+"/hashed.db")

	// Kubernetes counts a failed attempt, although the sidecar and the verifying container do not end by themselves.
	c.createBackup("failing", invalidStore.Name, verifyByRestore)
	eventually(t, longTimeout, "an attempt has failed", func(ctx context.Context) error {
		job := &batchv1.Job{}
		if err := testEnv.Get(ctx, ns.key("failing-save"), job); err != nil || job.Status.Failed > 0 {
			return err
		}
		return fmt.Errorf("the status is %+v", job.Status)
	})
	kubectl(t, "-n", ns.name, "delete", "etcdbackup", "failing")

	c.writeKeys("later", 5)
	revision := hashed.waitForComplete().Status.Revision
	clone := ns.createCluster("clone", 1, onPlatform, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "hashed"}))
	c.createRestore("proven", "back").waitForComplete()
	for _, restored := range []*cluster{clone, c} {
		restored.waitForReady()
		restored.assertRestored(keys, revision)
		(&keySet{restored, "later", nil}).verify()
	}
	hashed.deleteData()
}

// createPolicies creates the admission policies in a file, and binds them to the namespace until the test ends.
func (ns *namespace) createPolicies(path string) {
	ns.t.Helper()
	text, err := os.ReadFile(path)
	must(ns.t, err)
	for i, document := range strings.Split(string(text), "\n---\n") {
		policy := &unstructured.Unstructured{}
		must(ns.t, yaml.Unmarshal([]byte(document), policy))
		policy.SetName(fmt.Sprintf("%s-%d", ns.name, i))
		selector := metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: ns.name}}
		spec := map[string]any{"policyName": policy.GetName(), "matchResources": map[string]any{"namespaceSelector": selector}}
		if policy.GetKind() == "ValidatingAdmissionPolicy" {
			spec["validationActions"] = []string{"Deny"}
		}
		binding := policy.DeepCopy()
		binding.Object["kind"], binding.Object["spec"] = policy.GetKind()+"Binding", spec
		for _, o := range []client.Object{policy, binding} {
			must(ns.t, testEnv.Create(callContext(ns.t), o))
			ns.t.Cleanup(func() { must(ns.t, testEnv.Delete(context.Background(), o)) })
		}
	}
}

// waitForStrictPolicies waits until dry runs show the effect of each policy of TestStrictPlatform.
func (ns *namespace) waitForStrictPolicies(labels map[string]string) {
	ns.t.Helper()
	eventually(ns.t, mediumTimeout, "the policies are enforced", func(ctx context.Context) error {
		probe := metav1.ObjectMeta{Namespace: ns.name, Name: "probe", Labels: labels}
		spec := corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{{
			Name: "probe", Image: "probe", Resources: resource.MemberResources(v1alpha1.EtcdClusterSpec{}),
			SecurityContext: &corev1.SecurityContext{
				RunAsNonRoot: new(true), AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
		}}}
		pod := (&corev1.Pod{ObjectMeta: probe, Spec: spec}).DeepCopy()
		job := (&batchv1.Job{ObjectMeta: probe, Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: spec}}}).DeepCopy()
		unlabeled, fixedUser := pod.DeepCopy(), pod.DeepCopy()
		unlabeled.Labels, fixedUser.Spec.SecurityContext = nil, &corev1.PodSecurityContext{RunAsUser: new(int64(65532))}
		for o, want := range map[client.Object]string{pod: "<nil>", job: "<nil>", unlabeled: "team is required", fixedUser: "outside the range"} {
			if got := fmt.Sprint(testEnv.Create(ctx, o, client.DryRunAll)); !strings.Contains(got, want) {
				return fmt.Errorf("creating a %T returns %s, want %s", o, got, want)
			}
		}
		if first, image := pod.Spec.Containers[0].Name, job.Spec.Template.Spec.Containers[0].Image; first != "mesh-proxy" || image != "mirror.example/probe" {
			return fmt.Errorf("the pod's first container is %s, and the Job's image is %s", first, image)
		}
		return nil
	})
}
