//go:build envtest

package controllers

import (
	"errors"
	"fmt"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

const teamRequired = "the label team is required"

// requireTeamLabel installs a policy that demands a label on one resource in the cluster's namespace, and waits for its effect.
func (f *clusterFixture) requireTeamLabel(resource string, operation admissionv1.OperationType) {
	f.t.Helper()
	name := metav1.ObjectMeta{Name: f.cluster.Namespace}
	create(f.t, &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: name, Spec: admissionv1.ValidatingAdmissionPolicySpec{
		MatchConstraints: &admissionv1.MatchResources{
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: f.cluster.Namespace}},
			ResourceRules: []admissionv1.NamedRuleWithOperations{{RuleWithOperations: admissionv1.RuleWithOperations{
				Operations: []admissionv1.OperationType{operation},
				Rule:       admissionv1.Rule{APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: []string{resource, "configmaps"}},
			}}},
		},
		Validations: []admissionv1.Validation{{Expression: "has(object.metadata.labels) && 'team' in object.metadata.labels", Message: teamRequired}},
	}})
	create(f.t, &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: name, Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName: name.Name, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
	}})
	eventually(f.t, time.Minute, func() error {
		probe := &corev1.ConfigMap{Namespace: f.cluster.Namespace, Name: "probe"}
		if apiServer.Create(f.t.Context(), probe, client.DryRunAll) == nil {
			return errors.New("the policy has no effect yet")
		}
		return nil
	})
}

// TestReplacementUnderDenial verifies that a member is replaced while a policy denies a write that the spec asks for,
// and that denied resources do not reach the pods.
func TestReplacementUnderDenial(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several clusters")
	}
	t.Parallel()
	scaleOut := func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = 5 }
	for name, tc := range map[string]struct {
		resource string
		change   func(*v1alpha1.EtcdCluster)
	}{
		"budget": {"poddisruptionbudgets", scaleOut},
		"scale":  {"statefulsets", scaleOut},
		"template": {"statefulsets", func(c *v1alpha1.EtcdCluster) {
			c.Spec.PodTemplate.Resources.Requests = corev1.ResourceList{"cpu": resource.MustParse("7"), "memory": resource.MustParse("256Mi")}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSimulator(newClusterFixture(t, 3, nil))
			s.Observer.Renderer.CanResizePods = true
			s.requireTeamLabel(tc.resource, admissionv1.OperationAll)
			before := s.getPod(0)
			s.updateCluster(tc.change)
			s.wantStalled(string(reason.Overridden), teamRequired)
			if s.getPod(0).ResourceVersion != before.ResourceVersion {
				t.Error("a running pod was changed")
			}
			remove(t, s.getPVC(2))
			eventually(t, time.Minute, func() error {
				s.step()
				s.advanceClock(time.Second)
				_, err := s.Reconcile(t.Context(), requestFor(s.cluster))
				if _, listed := s.etcd.Members().ByID(0xa2); listed || len(s.etcd.Members().Voters()) != 3 {
					return errors.Join(err, fmt.Errorf("demo-2 is not replaced: %+v", getCluster(t, s.cluster).Status.Conditions))
				}
				return nil
			})
		})
	}
}

// TestStatefulSetThatCannotReturn verifies that neither a new claim template nor a restore deletes a StatefulSet that
// a policy would not admit again.
func TestStatefulSetThatCannotReturn(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.requireTeamLabel("statefulsets", admissionv1.Create)
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.CommonMetadata.Labels = map[string]string{"owner": "a"} })
	f.wantStalled(string(reason.Forbidden), "cannot be recreated", teamRequired)

	restore := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back"}
	restore.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, Backup: &v1alpha1.BackupSelector{BackupName: "good"}}
	restore.Spec.ReplacesClusterID = clusterID.String()
	create(t, restore)
	f.wantRejected(action.BeginRestore{Name: restore.Name, UID: string(restore.UID), Epoch: 2}, teamRequired)
	remove(t, restore)

	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.CommonMetadata.Labels["team"] = "a" })
	f.settle(t, f.cluster)
	f.finishStatefulSetRecreation()
	f.wantSteady()
}

// TestRewrittenPVCTemplate verifies that a policy which rewrites the claim template causes no endless recreation of
// the StatefulSet, and does not keep a corrected StorageClass from the PVCs.
func TestRewrittenPVCTemplate(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	installMutation(t, f.cluster, "statefulsets", onCreate(setField("/spec/volumeClaimTemplates/0/metadata/annotations", map[string]string{"backup": "no"})))
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.CommonMetadata.Labels = map[string]string{"team": "a"} })
	f.wantStalled(string(reason.Overridden), "spec.volumeClaimTemplates")

	f = newPendingFixture(t, nil)
	installMutation(t, f.cluster, "statefulsets", onCreate(setField("/spec/volumeClaimTemplates/0/spec/resources/requests/storage", "10Gi")))
	waitForLaterTimestamp(t, f.getPVC(2))
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("fast") })
	f.settle(t, f.cluster)
	f.finishStatefulSetRecreation()
	if settled := f.settle(t, f.cluster); f.getStatefulSet().DeletionTimestamp != nil || f.getPVC(0).DeletionTimestamp == nil {
		t.Errorf("want the new StatefulSet kept, and the unbound PVC deleted: %+v", settled.Status.Conditions)
	}
}

// TestInjectionIntoValidator verifies that a failed init container of the validation pod is named, that the pod is
// replaced only after a delay, and that the members' opt-out applies to it.
func TestInjectionIntoValidator(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Version = "3.7.4" })
	f.settle(t, f.cluster)
	failed := &f.listValidatorPods()[0]
	failed.Status.Phase = corev1.PodFailed
	failed.Status.InitContainerStatuses = []corev1.ContainerStatus{
		{Name: "istio-init", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 3}}},
	}
	updateStatus(t, failed)
	f.wantStalled(string(reason.SidecarFailed), `"istio-init" ended with code 3`)

	const optOut = "sidecar.istio.io/inject"
	f.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.Metadata.Labels = map[string]string{optOut: "false", "app": "etcd"}
	})
	f.advanceClock(3 * time.Minute)
	f.settle(t, f.cluster)
	if labels := f.listValidatorPods()[0].Labels; labels[optOut] != "false" || labels["app"] != "" {
		t.Errorf("the next validation pod has the labels %v", labels)
	}
}
