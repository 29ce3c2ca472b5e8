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
)

// A cluster whose pods do not come makes its objects, then nothing: what the
// API server defaults is no drift. A richly filled spec has the most defaults.
func TestSettledIsSilent(t *testing.T) {
	t.Parallel()
	c := newCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.Tolerations = []corev1.Toleration{{Key: "dedicated", Operator: corev1.TolerationOpExists}}
		c.Spec.PodTemplate.Env = []corev1.EnvVar{{Name: "TZ", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.uid"}}}}
		c.Spec.PodTemplate.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{Weight: 1, Preference: corev1.NodeSelectorTerm{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "disk", Operator: corev1.NodeSelectorOpIn, Values: []string{"fast"}}},
			}}},
		}}
	})
	o := newOperator("system/a")
	settled := o.settle(t, c)
	ready := meta.FindStatusCondition(settled.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.Status != metav1.ConditionFalse || ready.ObservedGeneration != settled.Generation || ready.Reason != string(reason.PodsStarting) {
		t.Fatalf("Ready is %+v", ready)
	}
	for range 3 {
		o.wantWrites(t, 0, "a settled cluster", func() { o.reconcile(t, c) })
	}
	// Another process of the same operator remembers nothing, and still is silent.
	again := newOperator("system/a")
	again.wantWrites(t, 0, "a restart of the operator", func() { again.reconcile(t, c) })
}

// What somebody changes or deletes comes back; what others add stays.
func TestDriftIsRepaired(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	o := newOperator("system/a")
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
	remove(t, &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "demo"}})

	o.settle(t, c)
	get(t, keyIn(c, "demo-client"), service)
	if service.Spec.Ports[0].Port != 2379 || service.Spec.ClusterIP != clusterIP || service.Annotations["example.com/theirs"] != "stays" || service.Labels["app.kubernetes.io/managed-by"] != "quorate" {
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
		t.Errorf("what somebody has added to the pods stays: %+v", spec)
	}
	get(t, keyIn(c, "demo"), &networkingv1.NetworkPolicy{})

	sts.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "wait", Image: "missing"}}
	update(t, sts)
	o.settle(t, c)
	get(t, keyIn(c, "demo"), sts)
	if len(sts.Spec.Template.Spec.InitContainers) != 0 {
		t.Errorf("a container that somebody has added stays where nothing else differs: %+v", sts.Spec.Template.Spec)
	}
}

// A wish that is taken back leaves nothing behind.
func TestRemovedFieldGoes(t *testing.T) {
	t.Parallel()
	c := newCluster(t, func(c *v1alpha1.EtcdCluster) { c.Spec.PodTemplate.NodeSelector = map[string]string{"disk": "fast"} })
	o := newOperator("system/a")
	c = o.settle(t, c)
	c.Spec.PodTemplate.NodeSelector = nil
	update(t, c)
	o.settle(t, c)
	sts := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(c))
	if len(sts.Spec.Template.Spec.NodeSelector) != 0 {
		t.Fatalf("the node selector is still %v", sts.Spec.Template.Spec.NodeSelector)
	}
}

// What others own is never touched, and the refusal names it.
func TestNameTaken(t *testing.T) {
	t.Parallel()
	for _, taken := range []client.Object{
		&corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: "demo-client"}, Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}}},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "demo-client-ca"}, StringData: map[string]string{"mine": "yes"}},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "demo-client-tls"}},
	} {
		t.Run(taken.GetName(), func(t *testing.T) {
			c := newCluster(t, nil)
			taken.SetNamespace(c.Namespace)
			create(t, taken)
			version := taken.GetResourceVersion()
			settled := newOperator("system/a").settle(t, c)
			wantCondition(t, settled.Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, string(reason.NameTaken), taken.GetName())
			get(t, client.ObjectKeyFromObject(taken), taken)
			if taken.GetResourceVersion() != version {
				t.Error("somebody else's object was written")
			}
		})
	}
}

// Of two operators the first that records itself acts; the other writes
// nothing at all, until the annotation names it.
func TestOneOperatorActs(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	first, second := newOperator("system/a"), newOperator("other/b")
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

// An operator that observed before another wrote cannot act on what it saw:
// the intent's resourceVersion is the fence.
func TestIntentFences(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	o := newOperator("system/a")
	o.reconcile(t, c) // acquires ownership
	stale := fresh(t, c)
	sight, err := o.Observer.Observe(t.Context(), stale)
	if err != nil {
		t.Fatal(err)
	}
	decision := plan.Next(sight.Desired, sight.Observation)
	if action.Describe(decision.Action).Name != "IssueCertificates" {
		t.Fatalf("decided %+v", decision)
	}
	newOperator("system/a").reconcile(t, c) // another process of it acts first
	err = o.act(t.Context(), stale, sight, decision)
	if !apierrors.IsConflict(err) {
		t.Fatalf("acting on a stale view gave %v, want a conflict", err)
	}
}

// The operator dies before or after any of its writes; the next one ends in
// the same state, with each object created once.
func TestCrashAtEveryWrite(t *testing.T) {
	t.Parallel()
	errDead := errors.New("the operator died here")
	stride := int64(1)
	if testing.Short() {
		stride = 5
	}
	for at := int64(1); ; at += stride {
		c := newCluster(t, nil)
		o := newOperator("system/a")
		o.before = func(string, runtime.Object) error {
			if o.writes.Load() >= at {
				return errDead
			}
			return nil
		}
		died := false
		for range 30 {
			if _, err := o.Reconcile(t.Context(), requestFor(c)); err != nil {
				died = errors.Is(err, errDead)
				break
			}
		}
		settled := newOperator("system/a").settle(t, c)
		checkSettled(t, settled)
		if !died {
			t.Logf("swept %d writes", at-1)
			if at < 15 {
				t.Fatalf("only %d writes were swept: the sweep itself is broken", at-1)
			}
			return
		}
	}
}

func checkSettled(t *testing.T, c *v1alpha1.EtcdCluster) {
	t.Helper()
	wantCondition(t, c.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.PodsStarting))
	secrets := &corev1.SecretList{}
	if err := apiServer.List(t.Context(), secrets, client.InNamespace(c.Namespace)); err != nil || len(secrets.Items) != 6 {
		t.Fatalf("there are %d Secrets, %v", len(secrets.Items), err)
	}
	get(t, client.ObjectKeyFromObject(c), &appsv1.StatefulSet{})
}

// An authority is created while nothing was formed, and never again once a
// claim remembers that something was.
func TestAuthorityIsNeverMintedTwice(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: c.Namespace, Name: "data-demo-0", Labels: builders.Labels("demo"),
			Annotations: map[string]string{v1alpha1.AnnotationFormed: "abc"},
		},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: *c.Spec.Storage.Size}},
		},
	}
	create(t, claim)
	settled := newOperator("system/a").settle(t, c)
	wantCondition(t, settled.Status.Conditions, v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, string(reason.CertificateAuthorityLost))
	wantGone[corev1.Secret](t, keyIn(c, "demo-peer-ca"))
}

// The observation of a deleted or foreign cluster reads nothing.
func TestNothingIsReadOfOthers(t *testing.T) {
	t.Parallel()
	c := newCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Annotations = map[string]string{v1alpha1.AnnotationOperator: "somebody/else"}
	})
	o := newOperator("system/a")
	nothing := deny{apiServer}
	o.Observer.Cached, o.Observer.Live, o.Observer.Secrets = nothing, nothing, observe.NewSecrets(nothing, time.Hour)
	o.wantWrites(t, 0, "somebody else's cluster", func() { o.reconcile(t, c) })
}

type deny struct{ client.Reader }

func (deny) Get(_ context.Context, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
	return errors.New("read " + key.String())
}

func (deny) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return errors.New("list")
}

// Secrets are not watched. One that vanished between two readings must not
// make the operator insist on what it remembers.
func TestVanishedAuthorityIsNoticed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	o := newOperator("system/a")
	o.settle(t, c)
	if err := apiServer.DeleteAllOf(t.Context(), &corev1.Secret{}, client.InNamespace(c.Namespace)); err != nil {
		t.Fatal(err)
	}
	for _, kind := range builders.PKIPlan(c, nil).Kinds() {
		if !kind.IsCA() { // as after five minutes, but for the authorities
			o.Observer.Secrets.Forget(keyIn(c, kind.SecretName(c.Name)))
		}
	}
	for range 5 { // the first pass may fail: it acts on what is not there any more
		_, _ = o.Reconcile(t.Context(), requestFor(c))
	}
	checkSettled(t, o.settle(t, c))
}
