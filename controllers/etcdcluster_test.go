//go:build envtest

package controllers

import (
	"context"
	"errors"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/tier"
)

// TestSettledClusterCausesNoWrites verifies that the operator stops writing once it has created the objects of a
// cluster whose pods never start. The API server's defaults must not count as drift. The spec sets many fields, to
// trigger many defaults.
func TestSettledClusterCausesNoWrites(t *testing.T) {
	tier.Declare(t, 3*tier.Seconds, tier.MainPath)
	t.Parallel()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.Tolerations = []corev1.Toleration{{Key: "dedicated", Operator: corev1.TolerationOpExists}}
		c.Spec.PodTemplate.Env = []corev1.EnvVar{{Name: "TZ", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.uid"}}}}
		c.Spec.PodTemplate.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{Weight: 1, Preference: corev1.NodeSelectorTerm{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "disk", Operator: corev1.NodeSelectorOpIn, Values: []string{"fast"}}},
			}}},
		}}
	})
	o := newTestOperator("system/a")
	settled := o.settle(t, c)
	ready := meta.FindStatusCondition(settled.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.Status != metav1.ConditionFalse || ready.ObservedGeneration != settled.Generation || ready.Reason != string(reason.PodsStarting) {
		t.Fatalf("Ready is %+v", ready)
	}
	for range 3 {
		o.wantWrites(t, 0, "a settled cluster", func() { o.reconcile(t, c) })
	}
	// A restarted operator has no in-memory state, and must not write either.
	restarted := newTestOperator("system/a")
	restarted.wantWrites(t, 0, "a restart of the operator", func() { restarted.reconcile(t, c) })
}

// TestDriftIsRepaired verifies that modified and deleted objects are repaired, and that third-party annotations are kept.
func TestDriftIsRepaired(t *testing.T) {
	tier.Declare(t, 3*tier.Seconds, tier.MainPath)
	t.Parallel()
	c := createCluster(t, nil)
	o := newTestOperator("system/a")
	o.settle(t, c)

	service := getAs[corev1.Service](t, keyIn(c, "demo-client"))
	clusterIP := service.Spec.ClusterIP
	service.Spec.Ports[0].Port = 1234
	service.Labels["app.kubernetes.io/managed-by"] = "me"
	service.Annotations["example.com/theirs"] = "stays"
	update(t, service)
	pdb := getAs[policyv1.PodDisruptionBudget](t, keyIn(c, "demo"))
	pdb.Spec.MinAvailable = new(intstr.FromInt32(0))
	update(t, pdb)
	sts := getAs[appsv1.StatefulSet](t, keyIn(c, "demo"))
	sts.Spec.Template.Spec.Containers[0].Image = "elsewhere"
	sts.Spec.Template.Spec.NodeSelector = map[string]string{"nobody": "asked"}
	sts.Spec.Template.Spec.Containers = append(sts.Spec.Template.Spec.Containers, corev1.Container{Name: "proxy", Image: "missing"})
	update(t, sts)
	remove(t, &networkingv1.NetworkPolicy{Namespace: c.Namespace, Name: "demo"})

	o.settle(t, c)
	get(t, keyIn(c, "demo-client"), service)
	if service.Spec.Ports[0].Port != 2379 || service.Spec.ClusterIP != clusterIP ||
		service.Annotations["example.com/theirs"] != "stays" || service.Labels["app.kubernetes.io/managed-by"] != "quorate" {
		t.Errorf("the client Service was not repaired: %+v", service)
	}
	get(t, keyIn(c, "demo"), pdb)
	if pdb.Spec.MinAvailable.IntValue() != 2 {
		t.Errorf("the budget was not repaired: %+v", pdb.Spec)
	}
	get(t, keyIn(c, "demo"), sts)
	if sts.Spec.Template.Spec.Containers[0].Image != "member:3.7.3" {
		t.Errorf("the image was not repaired: %s", sts.Spec.Template.Spec.Containers[0].Image)
	}
	if spec := sts.Spec.Template.Spec; len(spec.Containers) != 1 || spec.NodeSelector != nil {
		t.Errorf("additions to the pod template were not removed: %+v", spec)
	}
	get(t, keyIn(c, "demo"), &networkingv1.NetworkPolicy{})

	sts.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "wait", Image: "missing"}}
	update(t, sts)
	o.settle(t, c)
	get(t, keyIn(c, "demo"), sts)
	if len(sts.Spec.Template.Spec.InitContainers) != 0 {
		t.Errorf("an added init container was not removed when it was the only drift: %+v", sts.Spec.Template.Spec)
	}
}

// TestRemovedFieldIsCleared verifies that a field that is removed from the spec is also removed from the StatefulSet.
func TestRemovedFieldIsCleared(t *testing.T) {
	t.Parallel()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) { c.Spec.PodTemplate.NodeSelector = map[string]string{"disk": "fast"} })
	o := newTestOperator("system/a")
	c = o.settle(t, c)
	c.Spec.PodTemplate.NodeSelector = nil
	update(t, c)
	o.settle(t, c)
	sts := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(c))
	if len(sts.Spec.Template.Spec.NodeSelector) != 0 {
		t.Fatalf("the node selector is still %v", sts.Spec.Template.Spec.NodeSelector)
	}
}

// TestNameTaken verifies that an unrelated object with a conflicting name is never modified, and that the condition
// names it.
func TestNameTaken(t *testing.T) {
	tier.Declare(t, 2*tier.Seconds, tier.MainPath)
	t.Parallel()
	for _, existing := range []client.Object{
		&corev1.Service{Name: "demo-client", Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}}},
		&corev1.Secret{Name: "demo-client-ca", StringData: map[string]string{"mine": "yes"}},
		&corev1.Secret{Name: "demo-client-tls"},
	} {
		t.Run(existing.GetName(), func(t *testing.T) {
			c := createCluster(t, nil)
			existing.SetNamespace(c.Namespace)
			create(t, existing)
			version := existing.GetResourceVersion()
			settled := newTestOperator("system/a").settle(t, c)
			wantCondition(t, settled.Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, string(reason.NameTaken), existing.GetName())
			get(t, client.ObjectKeyFromObject(existing), existing)
			if existing.GetResourceVersion() != version {
				t.Error("the unrelated object was modified")
			}
		})
	}
}

// TestOneOperatorActs verifies that the first operator to record itself manages the cluster. A second operator writes
// nothing until the annotation names it.
func TestOneOperatorActs(t *testing.T) {
	tier.Declare(t, 2*tier.Seconds, tier.MainPath)
	t.Parallel()
	c := createCluster(t, nil)
	first, second := newTestOperator("system/a"), newTestOperator("other/b")
	c = first.settle(t, c)
	second.wantWrites(t, 0, "the second operator", func() { second.reconcile(t, c) })
	c.Annotations = map[string]string{v1alpha1.AnnotationOperator: "other/b"}
	update(t, c)
	c = second.settle(t, c)
	if c.Status.Operator != "other/b" {
		t.Fatalf("the owner is %q", c.Status.Operator)
	}
	first.wantWrites(t, 0, "the first operator", func() { first.reconcile(t, c) })
}

// TestStaleIntentConflicts verifies that an operator cannot act on an observation that predates another operator's write. The
// intent is written with the observed resourceVersion, and therefore conflicts.
func TestStaleIntentConflicts(t *testing.T) {
	tier.Declare(t, 1*tier.Seconds, tier.MainPath)
	t.Parallel()
	c := createCluster(t, nil)
	o := newTestOperator("system/a")
	o.reconcile(t, c) // acquires ownership
	stale := getCluster(t, c)
	observed, err := o.Observer.Observe(t.Context(), stale)
	if err != nil {
		t.Fatal(err)
	}
	d := plan.Next(observed.Desired, observed.Observation)
	if action.Describe(d.Action).Name != "IssueCertificates" {
		t.Fatalf("decided %+v", d)
	}
	newTestOperator("system/a").reconcile(t, c) // Another replica acts first.
	err = o.performAction(t.Context(), stale, observed, d)
	if !apierrors.IsConflict(err) {
		t.Fatalf("acting on a stale view gave %v, want a conflict", err)
	}
}

// TestCrashAtEveryWrite verifies that, after a crash at any write, a restarted operator reaches the same state and
// creates each object once.
func TestCrashAtEveryWrite(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds, tier.MainPath)
	t.Parallel()
	errCrashed := errors.New("the operator died here")
	stride := int64(1)
	if testing.Short() {
		stride = 5
	}
	for crashAtWrite := int64(1); ; crashAtWrite += stride {
		c := createCluster(t, nil)
		o := newTestOperator("system/a")
		o.beforeWrite = func(string, runtime.Object) error {
			if o.writes.Load() >= crashAtWrite {
				return errCrashed
			}
			return nil
		}
		crashed := false
		for range 30 {
			if _, err := o.Reconcile(t.Context(), requestFor(c)); err != nil {
				crashed = errors.Is(err, errCrashed)
				break
			}
		}
		settled := newTestOperator("system/a").settle(t, c)
		checkSettled(t, settled)
		if !crashed {
			t.Logf("swept %d writes", crashAtWrite-1)
			if crashAtWrite < 15 {
				t.Fatalf("only %d writes were swept: the sweep itself is broken", crashAtWrite-1)
			}
			return
		}
	}
}

func checkSettled(t *testing.T, c *v1alpha1.EtcdCluster) {
	t.Helper()
	wantCondition(t, c.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.PodsStarting))
	secrets := &corev1.SecretList{}
	if err := apiServer.List(t.Context(), secrets, client.InNamespace(c.Namespace)); err != nil || len(secrets.Items) != 7 {
		t.Fatalf("there are %d Secrets, %v", len(secrets.Items), err)
	}
	get(t, client.ObjectKeyFromObject(c), &appsv1.StatefulSet{})
}

// TestCAIsNeverRecreated verifies that no CA is created once a PVC's annotation shows that the cluster has bootstrapped.
func TestCAIsNeverRecreated(t *testing.T) {
	tier.Declare(t, 1*tier.Seconds, tier.MainPath)
	t.Parallel()
	c := createCluster(t, nil)
	pvc := &corev1.PersistentVolumeClaim{
		Namespace: c.Namespace, Name: "data-demo-0", Labels: builders.Labels("demo"),
		Annotations: map[string]string{v1alpha1.AnnotationFormed: "abc"},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: c.Spec.Storage.Size}},
		},
	}
	create(t, pvc)
	settled := newTestOperator("system/a").settle(t, c)
	wantCondition(t, settled.Status.Conditions, v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, string(reason.CertificateAuthorityLost))
	wantNotFound[corev1.Secret](t, keyIn(c, "demo-peer-ca"))
}

// TestOtherOperatorsClusterIsNotObserved verifies that the operator reads no objects of a cluster that another
// operator manages.
func TestOtherOperatorsClusterIsNotObserved(t *testing.T) {
	t.Parallel()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Annotations = map[string]string{v1alpha1.AnnotationOperator: "somebody/else"}
	})
	o := newTestOperator("system/a")
	reader := failingReader{apiServer}
	o.Observer.Cached, o.Observer.Live, o.Observer.Secrets = reader, reader, observe.NewSecretCache(reader, time.Hour)
	o.wantWrites(t, 0, "another operator's cluster", func() { o.reconcile(t, c) })
}

type failingReader struct{ client.Reader }

func (failingReader) Get(_ context.Context, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
	return errors.New("read " + key.String())
}

func (failingReader) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return errors.New("list")
}

// TestDeletedCAIsDetected verifies that the operator stops relying on its cached copy of a deleted CA Secret. Secrets
// are not watched, so no event reports the deletion.
func TestDeletedCAIsDetected(t *testing.T) {
	t.Parallel()
	c := createCluster(t, nil)
	o := newTestOperator("system/a")
	o.settle(t, c)
	if err := apiServer.DeleteAllOf(t.Context(), &corev1.Secret{}, client.InNamespace(c.Namespace)); err != nil {
		t.Fatal(err)
	}
	for _, kind := range builders.PKIPlan(c, nil).Kinds() {
		if !kind.IsCA() { // Expire all cached Secrets except the CAs.
			o.Observer.Secrets.Forget(keyIn(c, kind.SecretName(c.Name)))
		}
	}
	for range 5 { // The first reconcile may fail, because it uses a deleted CA.
		_, _ = o.Reconcile(t.Context(), requestFor(c))
	}
	checkSettled(t, o.settle(t, c))
}
