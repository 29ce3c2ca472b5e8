//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// settleWithNewStatefulSet expects the operator to recreate the StatefulSet, and does the part of Kubernetes' controllers.
func (f *clusterFixture) settleWithNewStatefulSet() *appsv1.StatefulSet {
	f.t.Helper()
	f.settle(f.t, f.cluster)
	f.finishStatefulSetRecreation()
	f.settle(f.t, f.cluster)
	return f.getStatefulSet()
}

// TestCommonMetadataChanges verifies that entries are added to and removed from existing objects without a restart.
func TestCommonMetadataChanges(t *testing.T) {
	if testing.Short() {
		t.Skip("recreates the StatefulSet three times")
	}
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.annotatePVC(0, "theirs", "stays")
	for _, entries := range []map[string]string{{"team": "a", "tier": "db"}, {"team": "b"}, nil} {
		f.updateCluster(func(c *v1alpha1.EtcdCluster) {
			c.Spec.CommonMetadata = v1alpha1.Metadata{Labels: entries, Annotations: entries}
		})
		sts := f.settleWithNewStatefulSet()
		objects := []client.Object{
			sts, &sts.Spec.VolumeClaimTemplates[0], f.getPod(2), f.getPVC(0),
			getAs[corev1.Service](t, keyIn(sts, "demo-client")), getAs[policyv1.PodDisruptionBudget](t, keyIn(sts, "demo")),
		}
		for _, kind := range builders.PKIPlan(f.cluster, nil).Kinds() {
			objects = append(objects, getAs[corev1.Secret](t, keyIn(sts, kind.SecretName("demo"))))
		}
		for _, o := range objects {
			for _, key := range []string{"team", "tier"} {
				if label, annotation := o.GetLabels()[key], o.GetAnnotations()[key]; label != entries[key] || annotation != entries[key] {
					t.Errorf("%T %s has %s: %q and %q, want %q", o, o.GetName(), key, label, annotation, entries[key])
				}
			}
		}
		if _, observed := f.observeCluster(); observed.Observation.Members[2].RestartChanges != "" {
			t.Error("the members must restart")
		}
		f.wantWrites(t, 0, "a cluster with its metadata", func() { f.settle(t, f.cluster) })
	}
	if f.getPVC(0).Annotations["theirs"] != "stays" {
		t.Error("another annotation of the PVC was removed")
	}
}

// TestCommonMetadataBeforeBootstrap covers a policy that rejects the PVCs of a new cluster until they get a label.
func TestCommonMetadataBeforeBootstrap(t *testing.T) {
	t.Parallel()
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: createCluster(t, nil)}
	f.settle(t, f.cluster)
	sts := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(f.cluster))
	rejection := &corev1.Event{Reason: "FailedCreate", Message: "persistentvolumeclaims data-demo-0 is forbidden: objects need the label team"}
	rejection.Namespace, rejection.Name = sts.Namespace, "rejection"
	rejection.InvolvedObject = corev1.ObjectReference{Kind: "StatefulSet", Namespace: sts.Namespace, Name: sts.Name, UID: sts.UID}
	create(t, rejection)
	f.Observer.Now = func() time.Time { return time.Now().Add(time.Minute) }
	f.wantStalled("PodRejected", "need the label team")
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.CommonMetadata.Labels = map[string]string{"team": "a"} })
	if labels := f.settleWithNewStatefulSet().Spec.VolumeClaimTemplates[0].Labels; labels["team"] != "a" {
		t.Errorf("new PVCs get the labels %v", labels)
	}
}

// TestMoveToVolumesWithoutAClass verifies that an empty storageClassName is not taken for an unset one.
func TestMoveToVolumesWithoutAClass(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("fast") })
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("") })
	sts := f.settleWithNewStatefulSet()
	if class := sts.Spec.VolumeClaimTemplates[0].Spec.StorageClassName; class == nil || *class != "" || *sts.Spec.Replicas != 4 {
		t.Fatalf("got the class %v and %d pods, want the empty class and an additional pod", class, *sts.Spec.Replicas)
	}
	f.addPVC(3, nil)
	create(t, newMemberPod(t, f.cluster, 3))
	f.Observer.Now = func() time.Time { return time.Now().Add(5 * time.Minute) }
	_, observed := f.observeCluster()
	if p := observed.Observation.Members[3].Problem; p == nil || !strings.Contains(p.Message, "PersistentVolume without a StorageClass") {
		t.Errorf("the pending PVC is explained by %+v", p)
	}
}

// TestJobAfterItsCluster verifies that a backup's data can be deleted under the namespace's rules when the cluster is gone.
func TestJobAfterItsCluster(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.Actor.ProxyEnv = []corev1.EnvVar{{Name: "HTTPS_PROXY", Value: "http://proxy"}}
	s.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.CommonMetadata.Labels, c.Spec.PodTemplate.SecurityContext = map[string]string{"example.com/team": "a"}, &corev1.PodSecurityContext{}
		c.Spec.Jobs.Env = []corev1.EnvVar{{Name: "TOKEN", Value: "secret"}}
	})
	s.completeBackup()
	s.wantWrites(t, 0, "a complete backup", func() { s.settleBackup() })
	remove(t, getCluster(t, s.cluster))
	s.annotateDeleteData("true")
	s.settleBackup()
	pod := getAs[batchv1.Job](t, keyIn(s.cluster, builders.EraseJobName("nightly"))).Spec.Template
	if pod.Labels["example.com/team"] != "a" || pod.Spec.SecurityContext.RunAsUser != nil {
		t.Errorf("the pod has %v and %v", pod.Labels, pod.Spec.SecurityContext)
	}
	env := slices.DeleteFunc(pod.Spec.Containers[0].Env, func(v corev1.EnvVar) bool { return strings.HasPrefix(v.Name, "QUORATE_") })
	if len(env) != 1 || env[0].Name != "HTTPS_PROXY" {
		t.Errorf("the pod has the variables %v, want only the operator's", env)
	}
}
