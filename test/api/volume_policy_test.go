//go:build envtest

package api

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/promise"
)

// TestPVCPolicy verifies that a PVC with data cannot be deleted without the annotation, and that the policy blocks no
// other deletion. The last subtest deletes the CRD.
func TestPVCPolicy(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a second kube-apiserver, and waits for it to discover the CRD")
	}
	useEmptyServer(t)
	installCRDs(t)

	t.Run("healthy cluster", testPVCsOfHealthyCluster)
	t.Run("kinds of data", testProtectedPVCs)
	t.Run("older than the cluster", testInheritedPVCs)
	t.Run("other PVCs", testUnprotectedPVCs)
	t.Run("annotation", testAllowDeletionAnnotation)
	t.Run("advice", testAdviceDeletesPVCs)
	t.Run("operator", testOperatorDeletesPVCs)
	t.Run("operator interrupted", testInterruptedPVCDeletion)
	t.Run("operator without updates", testPVCDeletionWithoutUpdates)
	t.Run("terminating", testPVCsOfTerminatingCluster)
	t.Run("garbage collection", testPVCGarbageCollection)
}

// pvcRefusal is in each refusal of the policy.
const pvcRefusal = `may have data of EtcdCluster "demo"`

func testPVCsOfHealthyCluster(t *testing.T) {
	f := newVolumeFixture(t, v1alpha1.RetentionRetain)

	_, _ = kubectl(t, "", "delete", "pvc,secret", "-n", f.cluster.Namespace, demoSelector, "--wait=false")
	_, _ = kubectl(t, "", "delete", "pvc", "-n", f.cluster.Namespace, "--all", "--wait=false", "--force", "--grace-period=0")
	if err := server.client.DeleteAllOf(t.Context(), &corev1.PersistentVolumeClaim{}, client.InNamespace(f.cluster.Namespace)); !apierrors.IsForbidden(err) {
		t.Errorf("deletecollection returned %v", err)
	}
	f.wantRemaining("data-demo-0 data-demo-1 data-demo-2")

	_, override, found := strings.Cut(f.wantRefusal("data-demo-1"), "first run `kubectl ")
	if !found {
		t.Fatal("the refusal has no command that allows the deletion")
	}
	override, _, _ = strings.Cut(override, "`")
	mustKubectl(t, "", strings.Fields(override)...)
	_, _ = kubectl(t, "", "delete", "pvc", "-n", f.cluster.Namespace, demoSelector, "--wait=false")
	f.wantRemaining("data-demo-0 data-demo-2")

	f.annotate("data-demo-1", v1alpha1.AnnotationAllowDeletion+"-")
	f.mustDeletePVC("data-demo-1") // It is terminating, so there is nothing to protect.
}

// testProtectedPVCs also checks that a refusal advises a replacement only for a PVC that a member uses.
func testProtectedPVCs(t *testing.T) {
	const formed, member, superseded = v1alpha1.AnnotationFormed, v1alpha1.AnnotationMember, v1alpha1.AnnotationSuperseded
	f := newVolumeFixture(t, v1alpha1.RetentionRetain)

	for _, tt := range []struct {
		name, pvc    string
		annotations  map[string]string
		wantReplaced string
	}{
		{"member", "data-demo-10", map[string]string{formed: "c1", member: "a1"}, "demo-10"},
		{"member after a restore", "data-3-demo-1", map[string]string{formed: "c3", member: "b1"}, "demo-1"},
		{"agent has not named its member", "data-demo-3", map[string]string{formed: "c1"}, ""},
		{"learner", "data-demo-4", map[string]string{v1alpha1.AnnotationJoining: "a4"}, ""},
		{"volume of another pod", "data-demo-5", map[string]string{v1alpha1.AnnotationForeign: "true"}, ""},
		{"from before a restore", "data-2-demo-0", map[string]string{formed: "c2", member: "a0", superseded: "3"}, ""},
		{"from before a restore, and never marked", "data-2-demo-1", map[string]string{superseded: "3"}, ""},
		{"restore was rolled back", "data-4-demo-0", map[string]string{formed: "c4", member: "d0", v1alpha1.AnnotationKeptUntil: "2099-01-01T00:00:00Z"}, ""},
	} {
		pvc := f.newPVC(tt.pvc)
		pvc.Annotations = tt.annotations
		mustSucceed(t, server.client.Create(t.Context(), pvc))

		_, replaced, _ := strings.Cut(f.wantRefusal(tt.pvc), "`kubectl quorate -n "+f.cluster.Namespace+" replace demo ")
		if replaced, _, _ = strings.Cut(replaced, "`"); replaced != tt.wantReplaced {
			t.Errorf("%s: the refusal advises replacing %q, want %q", tt.name, replaced, tt.wantReplaced)
		}
	}
}

// testInheritedPVCs has PVCs without annotations from before the EtcdCluster, as a backup tool may leave them.
func testInheritedPVCs(t *testing.T) {
	f := &volumeFixture{t, newDemoCluster(createNamespace(t, "volumes"), v1alpha1.RetentionRetain)}
	bound, unbound := f.newPVC("data-demo-1"), f.newPVC("data-demo-2")
	bound.Annotations, unbound.Annotations, unbound.Spec.VolumeName = nil, nil, ""
	mustSucceed(t, server.client.Create(t.Context(), bound))
	mustSucceed(t, server.client.Create(t.Context(), unbound))

	waitUntil(t, "the next second begins", func() bool { return time.Since(unbound.CreationTimestamp.Time) > time.Second })
	mustSucceed(t, server.client.Create(t.Context(), f.cluster))
	f.waitForRefusal(bound.Name)

	mustSucceed(t, f.runAction(server.client, action.DeleteLostMember{Name: "demo-1"}))
	f.mustDeletePVC(unbound.Name)
	f.wantRemaining("")
}

func testUnprotectedPVCs(t *testing.T) {
	f := newVolumeFixture(t, v1alpha1.RetentionRetain)
	empty, unlabeled, retained := f.newPVC("data-demo-3"), f.newPVC("copy"), f.newPVC("data-deleted-0")
	empty.Annotations, unlabeled.Labels, retained.Labels = nil, nil, resource.CacheLabels("deleted")

	for _, pvc := range []*corev1.PersistentVolumeClaim{empty, unlabeled, retained} {
		mustSucceed(t, server.client.Create(t.Context(), pvc))
		f.mustDeletePVC(pvc.Name)
	}
}

func testAllowDeletionAnnotation(t *testing.T) {
	f := newVolumeFixture(t, v1alpha1.RetentionRetain)
	for _, value := range []string{"", "false"} {
		f.annotate("data-demo-0", v1alpha1.AnnotationAllowDeletion+"="+value)
		f.wantRefusal("data-demo-0")
	}

	pvc := f.getPVC("data-demo-0")
	if err := server.client.Delete(t.Context(), pvc, act.PreconditionsFor(pvc)); !apierrors.IsForbidden(err) {
		promise.Broken(t, "a deletion with preconditions returned %v", err)
	}

	f.annotate("data-demo-0", v1alpha1.AnnotationAllowDeletion+"=true")
	f.mustDeletePVC("data-demo-0")
}

// testAdviceDeletesPVCs runs each printed command that deletes PVCs, up to the deletion of the pods.
func testAdviceDeletesPVCs(t *testing.T) {
	for _, entry := range advice.Catalog() {
		if !strings.Contains(entry.Command, "delete pvc") {
			continue
		}
		t.Run(entry.Name, func(t *testing.T) {
			f := newVolumeFixture(t, v1alpha1.RetentionRetain)
			given := entry.With("pvcs", "data-demo-1, data-demo-2").In(advice.Scope{Namespace: f.cluster.Namespace, Cluster: "demo"})
			for command := range strings.SplitSeq(given.Command, " && ") {
				if !strings.Contains(command, " delete pod ") {
					mustKubectl(t, "", strings.Fields(command)[1:]...)
				}
			}
			f.wantRemaining("data-demo-0")
		})
	}
}

func testOperatorDeletesPVCs(t *testing.T) {
	f := newVolumeFixture(t, v1alpha1.RetentionRetain)
	expired := f.newPVC("data-2-demo-0")
	expired.Annotations = map[string]string{
		v1alpha1.AnnotationFormed: "c2", v1alpha1.AnnotationSuperseded: "3", v1alpha1.AnnotationKeptUntil: "2020-01-01T00:00:00Z",
	}
	mustSucceed(t, server.client.Create(t.Context(), expired))

	mustSucceed(t, f.runAction(server.client, action.DeleteOldVolumes{PVCs: []string{expired.Name}}))
	mustSucceed(t, f.runAction(server.client, action.DeleteLostMember{Name: "demo-1"}))
	f.wantRemaining("data-demo-0 data-demo-2")
}

// testInterruptedPVCDeletion stops the operator between its annotation and its delete request.
func testInterruptedPVCDeletion(t *testing.T) {
	f := newVolumeFixture(t, v1alpha1.RetentionRetain)
	deletion, errCrash := action.DeleteLostMember{Name: "demo-1"}, errors.New("crashed")

	crashing := deleteHookClient{server.client, func() error { return errCrash }}
	if err := f.runAction(crashing, deletion); !errors.Is(err, errCrash) {
		t.Fatalf("the action returned %v", err)
	}
	annotated := f.getPVC("data-demo-1")
	if annotated.Annotations[v1alpha1.AnnotationAllowDeletion] == "" {
		t.Fatalf("the PVC has the annotations %v", annotated.Annotations)
	}
	f.wantRefusal("data-demo-1")

	// Each write to the PVC starts a reconcile, so a retry must not write again.
	if _ = f.runAction(crashing, deletion); f.getPVC("data-demo-1").ResourceVersion != annotated.ResourceVersion {
		t.Error("the retry has changed the PVC")
	}

	delayed := deleteHookClient{server.client, func() error {
		f.annotate("data-demo-2", v1alpha1.AnnotationUniqueWrites+"=true")
		return nil
	}}
	if err := f.runAction(delayed, action.DeleteLostMember{Name: "demo-2"}); !apierrors.IsConflict(err) {
		promise.Broken(t, "the deletion of a PVC that changed after its check returned %v", err)
	}

	mustSucceed(t, f.runAction(server.client, deletion))
	f.wantRemaining("data-demo-0 data-demo-2")
}

// testPVCDeletionWithoutUpdates has another policy that keeps the operator from annotating.
func testPVCDeletionWithoutUpdates(t *testing.T) {
	f := newVolumeFixture(t, v1alpha1.RetentionRetain)
	mustKubectl(t, `---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: frozen},
  spec: {validations: [{expression: "request.namespace != '`+f.cluster.Namespace+`'"}],
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [persistentvolumeclaims]}]}}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: frozen},
  spec: {policyName: frozen, validationActions: [Deny]}}`, "create", "-f", "-")
	waitUntil(t, "updates are denied", func() bool {
		return apierrors.IsInvalid(server.client.Update(t.Context(), f.getPVC("data-demo-1"), client.DryRunAll))
	})

	mustSucceed(t, f.runAction(server.client, action.DeleteLostMember{Name: "demo-1"}))
	f.wantRemaining("data-demo-0 data-demo-2")
}

// testPVCsOfTerminatingCluster runs without a controller manager, so the cluster and the namespace stay terminating.
func testPVCsOfTerminatingCluster(t *testing.T) {
	f := newVolumeFixture(t, v1alpha1.RetentionRetain)
	mustKubectl(t, "", "delete", "etcd", "-n", f.cluster.Namespace, "demo", "--cascade=foreground", "--wait=false")
	f.waitForPermission("data-demo-0")

	f = newVolumeFixture(t, v1alpha1.RetentionRetain)
	mustKubectl(t, "", "delete", "namespace", f.cluster.Namespace, "--wait=false")
	f.waitForPermission("data-demo-0")

	// The documented clean-up has no pause, although the policy reads EtcdClusters from a cache.
	f = newVolumeFixture(t, v1alpha1.RetentionRetain)
	mustKubectl(t, "", "delete", "etcd", "-n", f.cluster.Namespace, "demo")
	mustKubectl(t, "", "delete", "pvc,secret", "-n", f.cluster.Namespace, demoSelector, "--wait=false")
	f.wantRemaining("")
}

func testPVCGarbageCollection(t *testing.T) {
	waitForCollection := func(cause string, f *volumeFixture) {
		t.Helper()
		waitUntil(t, "the PVCs are deleted after "+cause, func() bool { return f.listRemaining() == "" })
	}

	f := newVolumeFixture(t, v1alpha1.RetentionDelete)
	mustSucceed(t, server.client.Delete(t.Context(), f.cluster))
	mustSucceed(t, server.client.Create(t.Context(), newDemoCluster(f.cluster.Namespace, v1alpha1.RetentionDelete)))
	startControllerManager(t)
	waitForCollection("the EtcdCluster was recreated", f)

	for _, cascade := range []string{"--cascade=background", "--cascade=foreground"} {
		f = newVolumeFixture(t, v1alpha1.RetentionDelete)
		mustKubectl(t, "", "delete", "etcd", "-n", f.cluster.Namespace, "demo", cascade, "--wait=false")
		waitForCollection(cascade, f)
	}

	f = newVolumeFixture(t, v1alpha1.RetentionRetain)
	mustKubectl(t, "", "delete", "namespace", f.cluster.Namespace, "--wait=false")
	waitForCollection("the namespace was deleted", f)

	f = newVolumeFixture(t, v1alpha1.RetentionRetain)
	mustKubectl(t, "", "delete", "-f", filepath.Join(repoRoot, "config", "crd", "bases", v1alpha1.GroupName+"_etcdclusters.yaml"), "--wait=false")
	f.waitForPermission("data-demo-0")
}

// volumeFixture is an EtcdCluster with three PVCs that have data. No controller removes the finalizer of a deleted PVC.
type volumeFixture struct {
	t       *testing.T
	cluster *v1alpha1.EtcdCluster
}

// newVolumeFixture waits until the policy sees the cluster, which reports a quorum.
func newVolumeFixture(t *testing.T, whenDeleted v1alpha1.RetentionPolicy) *volumeFixture {
	t.Helper()
	f := &volumeFixture{t, newDemoCluster(createNamespace(t, "volumes"), whenDeleted)}
	mustSucceed(t, server.client.Create(t.Context(), f.cluster))
	f.cluster.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionQuorumAvailable, Status: metav1.ConditionTrue, Reason: "Test", LastTransitionTime: metav1.Now()},
	}
	mustSucceed(t, server.client.Status().Update(t.Context(), f.cluster))

	for _, name := range []string{"data-demo-0", "data-demo-1", "data-demo-2"} {
		mustSucceed(t, server.client.Create(t.Context(), f.newPVC(name)))
	}
	f.waitForRefusal("data-demo-0")
	return f
}

func (f *volumeFixture) newPVC(name string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		Namespace: f.cluster.Namespace, Name: name, Labels: resource.CacheLabels(f.cluster.Name),
		Annotations: map[string]string{v1alpha1.AnnotationFormed: "c1"}, OwnerReferences: resource.VolumeOwnerRefs(f.cluster),
		Spec: corev1.PersistentVolumeClaimSpec{
			VolumeName:  f.cluster.Namespace + "-" + name,
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: f.cluster.Spec.Storage.Size}},
		},
	}
}

func (f *volumeFixture) getPVC(name string) *corev1.PersistentVolumeClaim {
	f.t.Helper()
	pvc := &corev1.PersistentVolumeClaim{}
	mustSucceed(f.t, server.client.Get(f.t.Context(), client.ObjectKey{Namespace: f.cluster.Namespace, Name: name}, pvc))
	return pvc
}

func (f *volumeFixture) annotate(pvc, annotation string) {
	f.t.Helper()
	mustKubectl(f.t, "", "annotate", "--overwrite", "pvc", "-n", f.cluster.Namespace, pvc, annotation)
}

// runAction runs an action of the operator during a recovery from a survivor. No agent answers.
func (f *volumeFixture) runAction(writer client.Client, step action.Action) error {
	f.t.Helper()
	actor := &act.Actor{Client: writer, APIReader: server.client, Self: "quorate-system/quorate", Now: time.Now}
	f.cluster.Status.Operator, f.cluster.Status.ClusterID = actor.Self, "c1"
	f.cluster.Status.Record.Restore = &v1alpha1.RestoreRecord{
		Name: "back", UID: "u1", Source: v1alpha1.RestoreSourceSurvivor, Epoch: 1, FormerEpoch: 1, StartTime: new(metav1.Now()),
	}
	mustSucceed(f.t, server.client.Status().Update(f.t.Context(), f.cluster))

	pvcs := map[etcd.MemberName]*corev1.PersistentVolumeClaim{"demo-1": f.getPVC("data-demo-1"), "demo-2": f.getPVC("data-demo-2")}
	return actor.Do(f.t.Context(), &act.Scope{Cluster: f.cluster, PVCs: pvcs}, step)
}

func (f *volumeFixture) deletePVC(name string) (output string, ok bool) {
	return kubectl(f.t, "", "delete", "pvc", "-n", f.cluster.Namespace, name, "--wait=false")
}

func (f *volumeFixture) mustDeletePVC(name string) {
	f.t.Helper()
	if out, ok := f.deletePVC(name); !ok {
		f.t.Fatalf("%s cannot be deleted: %s", name, out)
	}
}

// wantRefusal tries to delete a PVC, and returns the refusal.
func (f *volumeFixture) wantRefusal(name string) string {
	f.t.Helper()
	out, ok := f.deletePVC(name)
	if ok || !strings.Contains(out, pvcRefusal) {
		promise.Broken(f.t, "want the deletion of %s refused, got: %s", name, out)
	}
	return out
}

func (f *volumeFixture) waitForRefusal(name string) {
	f.t.Helper()
	waitUntil(f.t, "the deletion of "+name+" is refused", func() bool {
		err := server.client.Delete(f.t.Context(), f.newPVC(name), client.DryRunAll)
		return apierrors.IsForbidden(err) && strings.Contains(err.Error(), pvcRefusal)
	})
}

func (f *volumeFixture) waitForPermission(name string) {
	f.t.Helper()
	waitUntil(f.t, name+" can be deleted", func() bool { return server.client.Delete(f.t.Context(), f.newPVC(name), client.DryRunAll) == nil })
}

// listRemaining returns the names of the PVCs that are not terminating, separated by spaces.
func (f *volumeFixture) listRemaining() string {
	f.t.Helper()
	pvcs := &corev1.PersistentVolumeClaimList{}
	mustSucceed(f.t, server.client.List(f.t.Context(), pvcs, client.InNamespace(f.cluster.Namespace)))

	var names []string
	for _, pvc := range pvcs.Items {
		if pvc.DeletionTimestamp == nil {
			names = append(names, pvc.Name)
		}
	}
	return strings.Join(names, " ")
}

func (f *volumeFixture) wantRemaining(want string) {
	f.t.Helper()
	if got := f.listRemaining(); got != want {
		promise.Broken(f.t, "the remaining PVCs are %q, want %q", got, want)
	}
}

// deleteHookClient calls beforeDelete before each delete request. An error prevents the request.
type deleteHookClient struct {
	client.Client
	beforeDelete func() error
}

func (c deleteHookClient) Delete(ctx context.Context, o client.Object, options ...client.DeleteOption) error {
	if err := c.beforeDelete(); err != nil {
		return err
	}
	return c.Client.Delete(ctx, o, options...)
}
