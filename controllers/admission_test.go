//go:build envtest

package controllers

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/test/cure"
)

const memberPath = "/spec/template/spec/containers/0"

// mutation returns the JSON patch operations of a policy for one request.
type mutation func(admission.Request) []webhook.JSONPatchOp

func setField(path string, value any) mutation {
	return func(admission.Request) []webhook.JSONPatchOp {
		return []webhook.JSONPatchOp{{Operation: "add", Path: path, Value: value}}
	}
}

// removeField removes a field if it exists.
func removeField(path string) mutation {
	return func(r admission.Request) []webhook.JSONPatchOp {
		return append(setField(path, 1)(r), webhook.JSONPatchOp{Operation: "remove", Path: path})
	}
}

// setFromStatefulSet sets a field of a StatefulSet to a value that depends on the request.
func setFromStatefulSet(path string, value func(*appsv1.StatefulSet) any) mutation {
	return func(r admission.Request) []webhook.JSONPatchOp {
		sts := &appsv1.StatefulSet{}
		utilruntime.Must(json.Unmarshal(r.Object.Raw, sts))
		return setField(path, value(sts))(r)
	}
}

func onCreate(m mutation) mutation {
	return func(r admission.Request) []webhook.JSONPatchOp {
		if r.Operation != "CREATE" {
			return nil
		}
		return m(r)
	}
}

var mirrorImage = setFromStatefulSet(memberPath+"/image", func(s *appsv1.StatefulSet) any {
	return "mirror/" + strings.TrimPrefix(s.Spec.Template.Spec.Containers[0].Image, "mirror/")
})

// installMutation installs a mutating webhook for one resource in the cluster's namespace, and returns a function
// that removes it. Both wait for the effect, which they see because the webhook also labels ConfigMaps.
func installMutation(t *testing.T, c *v1alpha1.EtcdCluster, resource string, mutations ...mutation) (uninstall func()) {
	t.Helper()
	server := httptest.NewTLSServer(&admission.Webhook{Handler: admission.HandlerFunc(func(_ context.Context, r admission.Request) admission.Response {
		if r.Resource.Resource == "configmaps" {
			return admission.Patched("", setField("/metadata/labels/"+resource, "active")(r)...)
		}
		var patch []webhook.JSONPatchOp
		for _, m := range mutations {
			patch = append(patch, m(r)...)
		}
		return admission.Patched("", patch...)
	})})
	t.Cleanup(server.Close)
	configuration := &admissionv1.MutatingWebhookConfiguration{Name: c.Namespace + "-" + resource}
	configuration.Webhooks = []admissionv1.MutatingWebhook{{
		Name: "policy.example.com", AdmissionReviewVersions: []string{"v1"}, SideEffects: new(admissionv1.SideEffectClassNone),
		ClientConfig: admissionv1.WebhookClientConfig{
			URL: &server.URL, CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
		},
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: c.Namespace}},
		Rules: []admissionv1.RuleWithOperations{{
			Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update},
			Rule:       admissionv1.Rule{APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: []string{resource, "configmaps"}},
		}},
	}}
	create(t, configuration)
	awaitLabel := func(want string) {
		eventually(t, time.Minute, func() error {
			probe := &corev1.ConfigMap{Namespace: c.Namespace, Name: "probe", Labels: map[string]string{resource: ""}}
			if err := apiServer.Create(t.Context(), probe, client.DryRunAll); err != nil || probe.Labels[resource] == want {
				return err
			}
			return fmt.Errorf("the labels of the probe are %v", probe.Labels)
		})
	}
	awaitLabel("active")
	return func() { remove(t, configuration); awaitLabel("") }
}

func (f *clusterFixture) getStatefulSet() *appsv1.StatefulSet {
	f.t.Helper()
	return getAs[appsv1.StatefulSet](f.t, client.ObjectKeyFromObject(f.cluster))
}

// advanceClock moves the operator's clock forward.
func (o *testOperator) advanceClock(d time.Duration) {
	now := o.Observer.Now().Add(d)
	o.Observer.Now = func() time.Time { return now }
	o.Actor.Now = o.Observer.Now
}

func (f *clusterFixture) wantSteady() {
	f.t.Helper()
	wantCondition(f.t, f.settle(f.t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, string(reason.Steady))
}

// TestAdmissionIsNoDrift verifies that values which policies change, remove, or change anew with each write count as
// current, also after a restart of the operator, and that an edit of such a value is still repaired.
func TestAdmissionIsNoDrift(t *testing.T) {
	t.Parallel()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.NodeSelector = map[string]string{"disk": "fast"}
		c.Spec.PodTemplate.Tolerations = []corev1.Toleration{{Key: "dedicated", Operator: corev1.TolerationOpExists}}
	})
	uninstall := installMutation(t, c, "statefulsets", mirrorImage, removeField(memberPath+"/livenessProbe"),
		setField(memberPath+"/resources/requests/cpu", "110m"), setField("/spec/template/spec/tolerations/-", corev1.Toleration{Key: "pool"}),
		setFromStatefulSet("/spec/template/spec/nodeSelector/write", func(*appsv1.StatefulSet) any { return rand.Text() }))
	installMutation(t, c, "services", setField("/spec/ports/0/name", "tcp-etcd"))
	installMutation(t, c, "networkpolicies", removeField("/spec/ingress"))
	installMutation(t, c, "poddisruptionbudgets", setField("/spec/unhealthyPodEvictionPolicy", "AlwaysAllow"), removeField("/metadata/annotations"))
	o := newTestOperator("system/a")
	status := o.settle(t, c).Status
	wantCondition(t, status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.PodsStarting))
	if len(status.Record.Admitted) != 5 {
		t.Errorf("status.record.admitted is %v, want all five objects", status.Record.Admitted)
	}
	o = newTestOperator("system/a")
	o.advanceClock(time.Hour)
	o.wantWrites(t, 0, "a restart of the operator", func() { o.reconcile(t, c) })

	editAndWant := func(image string, tolerations int) {
		t.Helper()
		sts := getAs[appsv1.StatefulSet](t, keyIn(c, "demo"))
		sts.Spec.Template.Spec.NodeSelector["disk"] = "edited"
		update(t, sts)
		o.settle(t, c)
		get(t, keyIn(c, "demo"), sts)
		if spec := sts.Spec.Template.Spec; spec.NodeSelector["disk"] != "fast" || spec.Containers[0].Image != image || len(spec.Tolerations) != tolerations {
			t.Errorf("after an edit, the pod spec is %+v", spec)
		}
	}
	editAndWant("mirror/member:3.7.3", 2)
	uninstall()
	editAndWant("member:3.7.3", 1)
}

// TestRolloutUnderAdmission verifies that validation, in-place updates and upgrades use the admitted template, and
// that a pinned image is reported, and leaves the template with its policy.
func TestRolloutUnderAdmission(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.Observer.Renderer.CanResizePods = true
	uninstall := installMutation(t, f.cluster, "statefulsets", mirrorImage, setField(memberPath+"/resources/requests/cpu", "300m"))
	f.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.Resources.Requests = corev1.ResourceList{"cpu": resource.MustParse("200m"), "memory": resource.MustParse("256Mi")}
	})
	if isKubernetesBefore(t, "1.33") {
		t.Skip("this Kubernetes cannot resize pods")
	}
	pod := f.getPod(0)
	pod.Status.ContainerStatuses[0].Resources = &pod.Spec.Containers[0].Resources // A kubelet that can resize reports this.
	updateStatus(t, pod)
	f.wantSteady()
	if cpu := f.getPod(0).Spec.Containers[0].Resources.Requests.Cpu(); cpu.String() != "300m" {
		t.Errorf("the pod was resized to %s, not to the admitted request", cpu)
	}

	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Version = "3.7.4" })
	f.settle(t, f.cluster)
	validator := &f.listValidatorPods()[0]
	if image := validator.Spec.Containers[0].Image; image != "mirror/member:3.7.4" {
		t.Errorf("the validation pod has the image %s", image)
	}
	validator.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "member", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}}}
	updateStatus(t, validator)
	f.Observer.DryRun = interceptor.NewClient(apiServer, interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			if strings.HasPrefix(o.(*corev1.Pod).Spec.Containers[0].Image, "mirror/") {
				return nil
			}
			return apierrors.NewBadRequest("only images of the mirror are allowed")
		},
	})
	if settled := f.settle(t, f.cluster); f.getPod(0).DeletionTimestamp == nil {
		t.Fatalf("the member does not restart: %+v", settled.Status.Conditions)
	}
	newSimulator(f).step() // The new pod reports 3.7.3, as if the mirror had the old image under the new tag.
	f.wantStalled(string(reason.Overridden), "demo-0 does not run etcd 3.7.4", "mirror/member:3.7.4")
	uninstall()
	f.advanceClock(2 * time.Minute)
	f.settle(t, f.cluster)
	if image := f.getStatefulSet().Spec.Template.Spec.Containers[0].Image; image != "member:3.7.4" {
		t.Errorf("without the policy, the template has the image %s", image)
	}
	f.agents[1].UpdateReport(func(r *memberapi.Report) { r.Binary = "3.7.4" })
	f.wantSteady()
}

// TestReplacementUnderAdmission verifies that a member that loses its volume is replaced after a policy has arrived,
// whether or not Quorate can accept its change.
func TestReplacementUnderAdmission(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several clusters")
	}
	t.Parallel()
	for want, patch := range map[reason.Reason]mutation{reason.Steady: mirrorImage, reason.Overridden: setField("/spec/updateStrategy/type", "RollingUpdate")} {
		t.Run(string(want), func(t *testing.T) {
			t.Parallel()
			s := newSimulator(newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("asked") }))
			installMutation(t, s.cluster, "statefulsets", patch)
			installMutation(t, s.cluster, "persistentvolumeclaims", onCreate(setField("/spec/storageClassName", "given")))
			update(t, s.getStatefulSet())
			remove(t, s.getPVC(2))
			eventually(t, time.Minute, func() error {
				s.step()
				s.advanceClock(time.Second)
				_, err := s.Reconcile(t.Context(), requestFor(s.cluster))
				status := getCluster(t, s.cluster).Status
				ready := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady)
				if _, listed := s.etcd.Members().ByID(0xa2); listed || status.Quorum != "3/3" || len(s.etcd.Members().Voters()) != 3 || ready.Reason != string(want) {
					return errors.Join(err, fmt.Errorf("the quorum is %s, and Ready is %+v", status.Quorum, ready))
				}
				return nil
			})
		})
	}
}

// TestEssentialFieldsAreNotOverridden verifies that a write is not sent if admission would change an essential field,
// that Stalled names the field, and that the write follows once the policy is gone.
func TestEssentialFieldsAreNotOverridden(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several clusters")
	}
	t.Parallel()
	for field, tc := range map[string]struct {
		resource string
		patch    mutation
	}{
		"spec.replicas is 3, not 4":     {"statefulsets", setFromStatefulSet("/spec/replicas", func(s *appsv1.StatefulSet) any { return min(*s.Spec.Replicas, 3) })},
		"spec.updateStrategy.type":      {"statefulsets", removeField("/spec/updateStrategy")},
		"whenScaled":                    {"statefulsets", setField("/spec/persistentVolumeClaimRetentionPolicy/whenScaled", "Delete")},
		"volumeMounts":                  {"statefulsets", removeField(memberPath + "/volumeMounts")},
		"spec.minAvailable is 1, not 3": {"poddisruptionbudgets", setField("/spec/minAvailable", 1)},
		"spec.selector":                 {"poddisruptionbudgets", setField("/spec/selector/matchLabels/team", "a")},
	} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			f := newClusterFixture(t, 3, nil)
			before := f.getStatefulSet()
			uninstall := installMutation(t, f.cluster, tc.resource, tc.patch)
			f.scale(5)
			f.wantStalled(string(reason.Overridden), "an admission policy overrides", field)
			if after := f.getStatefulSet(); after.Generation != before.Generation {
				t.Errorf("the StatefulSet was changed to %+v", after.Spec)
			}
			uninstall()
			f.advanceClock(2 * time.Minute)
			f.settle(t, f.cluster)
			if replicas := *f.getStatefulSet().Spec.Replicas; replicas != 4 {
				t.Errorf("without the policy, the StatefulSet runs %d pods", replicas)
			}
		})
	}
}

// TestOverriddenSafetySteps verifies that a removal does not take an overridden budget for raised, and that the
// StatefulSet is not deleted for a volume size that it would not get.
func TestOverriddenSafetySteps(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	installMutation(t, f.cluster, "poddisruptionbudgets", setField("/spec/minAvailable", 2))
	installMutation(t, f.cluster, "statefulsets", setField("/spec/volumeClaimTemplates/0/spec/resources/requests/storage", "10Gi"))
	f.wantRejected(action.RecreateStatefulSet{Optional: true}, "spec.volumeClaimTemplates")
	f.wantRejected(action.RemoveMember{Name: "demo-2", ID: 0xa2}, "spec.minAvailable is 2, not 3")
	f.mustRunAction(action.RemoveMember{Name: "demo-2", ID: 0xa2, BudgetOverridden: true})
}

// TestApplyThatIsUndone verifies that the operator stops and reports it if another controller undoes each apply.
func TestApplyThatIsUndone(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	undo := func() {
		service := getAs[corev1.Service](t, keyIn(f.cluster, "demo-client"))
		service.Labels["app.kubernetes.io/part-of"] = "other"
		update(t, service)
		f.advanceClock(2 * time.Second)
	}
	f.afterWrite = func(verb string, _ runtime.Object) error {
		if verb == "apply" {
			undo()
		}
		return nil
	}
	undo()
	f.wantStalled(string(reason.Overridden), "keeps undoing", "Service/demo-client")
	f.afterWrite = nil
	f.advanceClock(2 * time.Minute)
	f.wantSteady()
}

// TestWaitWithoutProgress verifies that a wait is Stalled only after minutes without progress, stays so across a
// restart of the operator, causes no action, and is not reported for a pause.
func TestWaitWithoutProgress(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	after := func(d time.Duration, status metav1.ConditionStatus, want reason.Reason, substrings ...string) {
		t.Helper()
		f.advanceClock(d)
		wantCondition(t, f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionStalled, status, string(want), substrings...)
	}
	applyUpTo := func(n int, index uint64) {
		f.agents[n].UpdateReport(func(r *memberapi.Report) { r.Etcd.Index, r.Etcd.AppliedIndex, r.Etcd.Ready = index, index, n != 2 })
	}
	intent := f.cluster.Status.Record.Intent.Number
	applyUpTo(0, 9000)
	for i := range uint64(3) { // demo-2 catches up slowly.
		applyUpTo(2, 100+i)
		after(10*time.Minute, metav1.ConditionFalse, reason.MemberNotReady)
	}
	after(4*time.Minute, metav1.ConditionFalse, reason.MemberNotReady)
	applyUpTo(0, 9500) // The writes of clients are no progress.
	after(2*time.Minute, metav1.ConditionTrue, reason.NoProgress, "Waiting for demo-2")
	f.agents[0].UpdateReport(func(r *memberapi.Report) { r.Etcd.DBSize, r.Etcd.DBSizeInUse = 1<<30, 1<<30 })
	after(0, metav1.ConditionFalse, reason.MemberNotReady) // A large database gets more time.
	after(5*time.Minute, metav1.ConditionTrue, reason.NoProgress)
	f.testOperator = f.newOperatorReplica()
	after(0, metav1.ConditionTrue, reason.NoProgress)
	showEvents := cure.Follow(t, advice.ShowEvents).Reached(f.readMessage(v1alpha1.ConditionStalled))
	runCommand(t, showEvents.Command())
	if last := getCluster(t, f.cluster).Status.Record.Intent; last.Number != intent {
		t.Errorf("the wait caused the action %+v", last)
	}
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = true })
	after(0, metav1.ConditionFalse, reason.Paused)
	after(2*time.Hour, metav1.ConditionFalse, reason.Paused)
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = false })
	for _, agent := range f.agents {
		agent.UpdateReport(func(r *memberapi.Report) { r.Etcd.Index, r.Etcd.AppliedIndex, r.Etcd.Ready = 9500, 9500, true })
	}
	showEvents.Cured(readCondition(f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionStalled))
}
