package resource_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

var renderer = resource.Renderer{MemberImage: "member:{version}", OperatorNamespace: "quorate-system", CanResizePods: true}

func findObject[T resource.Object](objects []resource.Object) (found T, ok bool) {
	for _, o := range objects {
		if t, matches := o.(T); matches {
			return t, true
		}
	}
	return found, false
}

func requireStatefulSet(t *testing.T, r resource.Rendered) *appsv1.StatefulSet {
	t.Helper()
	s, ok := findObject[*appsv1.StatefulSet](r.Objects)
	if !ok {
		t.Fatal("no StatefulSet")
	}
	if s.Annotations[v1alpha1.AnnotationAppliedHash] != resource.ContentHash(s) {
		t.Error("the StatefulSet has an outdated applied hash")
	}
	return s
}

// newFormedCluster returns a formed three-member cluster with its rendered StatefulSet and pods.
func newFormedCluster(t *testing.T) (*v1alpha1.EtcdCluster, resource.LiveState) {
	t.Helper()
	c := defaultInputs().Cluster
	live := requireStatefulSet(t, renderer.Render(c, resource.LiveState{Replicas: 3}))
	p := resource.LiveState{StatefulSet: live, Formed: true, Voters: 3, SmallestCapacity: quantity("8Gi")}
	for range 3 {
		p.Pods = append(p.Pods, podFromTemplate(live))
	}
	return c, p
}

func podFromTemplate(s *appsv1.StatefulSet) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: *s.Spec.Template.ObjectMeta.DeepCopy(), Spec: *s.Spec.Template.Spec.DeepCopy()}
	p.Name = s.Name + "-0"
	return p
}

// TestRenderKeepsTheNumberOfPods verifies that Render keeps the live replica count regardless of the spec. Only the
// planner changes it.
func TestRenderKeepsTheNumberOfPods(t *testing.T) {
	c, p := newFormedCluster(t)
	for _, n := range []int32{0, 1, 4, 9} {
		p.StatefulSet.Spec.Replicas = new(n)
		c.Spec.Replicas, c.Spec.Hibernated, p.Replicas = 5, n == 0, 7
		if got := *requireStatefulSet(t, renderer.Render(c, p)).Spec.Replicas; got != n {
			t.Errorf("%d pods, want %d", got, n)
		}
	}
	p.StatefulSet = nil
	if got := *requireStatefulSet(t, renderer.Render(c, p)).Spec.Replicas; got != 7 {
		t.Errorf("recreated with %d pods, want 7", got)
	}
}

// TestRenderBudget verifies that the budget is based on the larger of the current and the desired number of voters,
// not on the pods. A hibernated cluster keeps its budget.
func TestRenderBudget(t *testing.T) {
	for _, tc := range []struct {
		name         string
		replicas     int32
		pods         int32
		voters, want int
		hibernated   bool
	}{
		{"steady state", 3, 3, 3, 2, false},
		{"scaling up", 5, 4, 3, 3, false},
		{"scaling down", 1, 3, 3, 2, false},
		{"hibernated", 3, 0, 3, 2, true},
		{"one", 1, 1, 1, 0, false},
		{"one, scaling to three", 3, 1, 1, 2, false},
		{"one, moving to another class", 1, 2, 2, 2, false},
	} {
		c, p := newFormedCluster(t)
		c.Spec.Replicas, c.Spec.Hibernated, p.Voters = tc.replicas, tc.hibernated, tc.voters
		p.StatefulSet.Spec.Replicas = new(tc.pods)
		r := renderer.Render(c, p)
		got := 0
		if pdb, ok := findObject[*policyv1.PodDisruptionBudget](r.Objects); ok {
			got = pdb.Spec.MinAvailable.IntValue()
		}
		_, surplus := findObject[*policyv1.PodDisruptionBudget](r.Surplus)
		if got != tc.want || surplus != (tc.want == 0) {
			t.Errorf("%s: minAvailable %d, surplus %t; want %d", tc.name, got, surplus, tc.want)
		}
	}
}

func TestPVCTemplateDiff(t *testing.T) {
	for _, tc := range []struct {
		name      string
		change    func(*v1alpha1.Storage)
		liveClass *string
		want      []string
	}{
		{"nothing", func(*v1alpha1.Storage) {}, nil, nil},
		{"same size in another unit", func(s *v1alpha1.Storage) { s.Size = *quantity("8192Mi") }, nil, nil},
		{"size", func(s *v1alpha1.Storage) { s.Size = *quantity("9Gi") }, nil, []string{"storage.size is 9Gi, the template says 8Gi"}},
		{"no class is asked for", func(*v1alpha1.Storage) {}, new("fast"), nil},
		{"class", func(s *v1alpha1.Storage) { s.StorageClassName = new("slow") }, new("fast"), []string{"storage.storageClassName is slow, the template says fast"}},
		{"both", func(s *v1alpha1.Storage) { s.Size, s.StorageClassName = *quantity("9Gi"), new("slow") }, nil,
			[]string{"size is 9Gi", "storageClassName is slow, the template says none"}},
		{"volume retention", func(s *v1alpha1.Storage) { s.WhenDeleted = v1alpha1.RetentionDelete }, nil, nil},
	} {
		c, p := newFormedCluster(t)
		p.StatefulSet.Spec.VolumeClaimTemplates[0].Spec.StorageClassName = tc.liveClass
		tc.change(&c.Spec.Storage)
		r := renderer.Render(c, p)
		if (r.PVCTemplateDiff == "") != (tc.want == nil) {
			t.Errorf("%s: stale: %q", tc.name, r.PVCTemplateDiff)
		}
		for _, substring := range tc.want {
			if !strings.Contains(r.PVCTemplateDiff, substring) {
				t.Errorf("%s: %q does not contain %q", tc.name, r.PVCTemplateDiff, substring)
			}
		}
		if drift := resource.ImmutableDrift(p.StatefulSet, requireStatefulSet(t, r)); drift != "" {
			t.Errorf("%s: no apply could fix %s", tc.name, drift)
		}
		p.StatefulSet = nil
		pvcSpec := requireStatefulSet(t, renderer.Render(c, p)).Spec.VolumeClaimTemplates[0].Spec
		if pvcSpec.Resources.Requests.Storage().Cmp(c.Spec.Storage.Size) != 0 ||
			ptr.Deref(pvcSpec.StorageClassName, "") != ptr.Deref(c.Spec.Storage.StorageClassName, "") {
			t.Errorf("%s: the recreated template has %+v", tc.name, pvcSpec)
		}
	}
}

// TestChanges verifies that Render reports the spec changes that require a restart, and keeps them out of the pod
// template until the planner applies them.
func TestChanges(t *testing.T) {
	for _, tc := range []struct {
		name   string
		change func(*v1alpha1.EtcdClusterSpec)
		want   string
	}{
		{"nothing", func(*v1alpha1.EtcdClusterSpec) {}, ""},
		{"the size of the cluster", func(s *v1alpha1.EtcdClusterSpec) { s.Replicas = 5 }, ""},
		{"the size of the volumes", func(s *v1alpha1.EtcdClusterSpec) { s.Storage.Size = *quantity("12Gi") }, ""},
		{"the class of the volumes", func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = new("slow") }, ""},
		{"hibernation", func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = true }, ""},
		{"the version", func(s *v1alpha1.EtcdClusterSpec) { s.Version = "3.7.2" }, "spec.version 3.7.3 -> 3.7.2"},
		{"the version, and the volumes", func(s *v1alpha1.EtcdClusterSpec) { s.Version, s.Storage.Size = "3.7.2", *quantity("12Gi") }, "spec.version 3.7.3 -> 3.7.2"},
		{"explicit quota", func(s *v1alpha1.EtcdClusterSpec) { s.Etcd.QuotaBackend = quantity("1Gi") }, "spec.etcd.quotaBackend 3840Mi -> 1Gi"},
		{"larger explicit quota", func(s *v1alpha1.EtcdClusterSpec) { s.Etcd.QuotaBackend = quantity("5Gi") }, "spec.etcd.quotaBackend 3840Mi -> 5Gi"},
		{"a setting", func(s *v1alpha1.EtcdClusterSpec) { s.Etcd.SnapshotCount = new(int64(5000)) }, "spec.etcd.snapshotCount default -> 5000"},
		{"other settings", func(s *v1alpha1.EtcdClusterSpec) {
			s.Etcd.ExtraConfig = map[string]string{"max-snapshots": "3", "log-level": "debug"}
		}, "spec.etcd.extraConfig.log-level default -> debug; spec.etcd.extraConfig.max-snapshots default -> 3"},
		{"the pods", func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate.PriorityClassName = "high" }, "spec.podTemplate.priorityClassName"},
		{"a secret in the environment", func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate.Env = []corev1.EnvVar{{Name: "PASSWORD", Value: "secret"}}
		}, "spec.podTemplate.env"},
	} {
		for _, scenario := range []string{"exists", "is recreated"} {
			c, p := newFormedCluster(t)
			running := p.StatefulSet.Spec.Template
			tc.change(&c.Spec)
			if scenario == "is recreated" {
				p.StatefulSet = nil
			}
			r := renderer.Render(c, p)
			if r.Changes.String() != tc.want {
				t.Errorf("%s, and the StatefulSet %s: changes %q, want %q", tc.name, scenario, r.Changes, tc.want)
			}
			for _, pod := range r.Pods {
				if (!reflect.DeepEqual(pod, resource.PodDifference{RestartChanges: tc.want})) {
					t.Errorf("%s: a pod differs by %+v, want %q", tc.name, pod, tc.want)
				}
			}
			if got := requireStatefulSet(t, r).Spec.Template; tc.want != "" && !equality.Semantic.DeepEqual(running, got) {
				t.Errorf("%s, and the StatefulSet %s: the template of running members changed:\n%s", tc.name, scenario, cmp.Diff(running, got))
			}
			p.Formed = false
			if r := renderer.Render(c, p); r.Changes.String() != "" || r.NextStatefulSet != nil {
				t.Errorf("%s: a cluster that is not formed follows the spec, but %q has changed", tc.name, r.Changes)
			}
		}
	}
}

// TestNextStatefulSet verifies that the next StatefulSet matches the spec but keeps its volume claim template. Once it
// is applied, only the old pods differ from the spec.
func TestNextStatefulSet(t *testing.T) {
	c, p := newFormedCluster(t)
	c.Spec.Version, c.Spec.Storage.Size = "3.7.2", *quantity("12Gi")
	r := renderer.Render(c, p)
	if r.NextStatefulSet == nil || resource.MemberImageOf(r.NextStatefulSet.Spec.Template.Spec) != "member:3.7.2" {
		t.Fatalf("next: %+v", r.NextStatefulSet)
	}
	if drift := resource.ImmutableDrift(p.StatefulSet, r.NextStatefulSet); drift != "" {
		t.Errorf("an immutable field changed: %s", drift)
	}
	if r.NextStatefulSet.Annotations[v1alpha1.AnnotationAppliedHash] != resource.ContentHash(r.NextStatefulSet) {
		t.Error("the next StatefulSet has an outdated applied hash")
	}
	desiredHash := r.DesiredHash
	p.StatefulSet, p.Pods[0] = r.NextStatefulSet, podFromTemplate(r.NextStatefulSet)
	r = renderer.Render(c, p)
	if r.Changes.String() != "" || r.NextStatefulSet != nil || r.DesiredHash != desiredHash ||
		!slices.Equal(restartChanges(r), []string{"", "spec.version 3.7.3 -> 3.7.2", "spec.version 3.7.3 -> 3.7.2"}) {
		t.Errorf("after the update: template changes %q, pod changes %q", r.Changes, restartChanges(r))
	}
	if drift := resource.FindDrift(p.StatefulSet, requireStatefulSet(t, r)).String(); drift != "" {
		t.Errorf("unexpected drift: %s", drift)
	}
}

func restartChanges(r resource.Rendered) (changes []string) {
	for _, p := range r.Pods {
		changes = append(changes, p.RestartChanges)
	}
	return changes
}

// TestQuotaWaitsForTheVolumes verifies that the default quota is based on the actual capacity of the volumes, not on
// the requested size.
func TestQuotaWaitsForTheVolumes(t *testing.T) {
	quotaFlag := func(r resource.Rendered) string {
		args := requireStatefulSet(t, r).Spec.Template.Spec.Containers[0].Args
		i := slices.IndexFunc(args, func(a string) bool { return strings.HasPrefix(a, "--etcd=quota-backend-bytes=") })
		return args[i]
	}
	c, p := newFormedCluster(t)
	before := quotaFlag(renderer.Render(c, p))
	c.Spec.Storage.Size = *quantity("16Gi")
	if got := quotaFlag(renderer.Render(c, p)); got != before {
		t.Errorf("the volumes have not grown, and the quota became %s", got)
	}
	live := p.StatefulSet
	p.StatefulSet = nil
	if r := renderer.Render(c, p); quotaFlag(r) != before || r.Changes.String() != "" {
		t.Errorf("recreated before the volumes grew: quota %s, changes %q", quotaFlag(r), r.Changes)
	}
	for _, sts := range []*appsv1.StatefulSet{live, nil} {
		p.StatefulSet, p.SmallestCapacity = sts, quantity("16Gi")
		if r := renderer.Render(c, p); quotaFlag(r) == before || r.Changes.String() != "" || strings.Join(restartChanges(r), "") != "" {
			t.Errorf("the volumes grew: quota %s, changes %q, restarts %q; want a new quota and no restart", quotaFlag(r), r.Changes, restartChanges(r))
		}
	}
	c.Spec.Storage.Size, p.SmallestCapacity = *quantity("8Gi"), quantity("16Gi") // The volume is larger than requested.
	if got := quotaFlag(renderer.Render(c, p)); got != before {
		t.Errorf("a larger volume raises the quota to %s", got)
	}
}

// TestExplicitQuotaRemoved verifies that removing an explicit quota above the default is a normal change. A lower one
// cannot be distinguished from the default of a smaller volume.
func TestExplicitQuotaRemoved(t *testing.T) {
	c, p := newFormedCluster(t)
	withQuota := c.DeepCopy()
	withQuota.Spec.Etcd.QuotaBackend = quantity("5Gi")
	p.StatefulSet = requireStatefulSet(t, renderer.Render(withQuota, resource.LiveState{Replicas: 3}))
	p.Pods = []*corev1.Pod{podFromTemplate(p.StatefulSet)}
	if r := renderer.Render(c, p); r.Changes.String() != "spec.etcd.quotaBackend 5Gi -> 3840Mi" || restartChanges(r)[0] != r.Changes.String() {
		t.Errorf("changes %q, of the pod %q", r.Changes, restartChanges(r))
	}
}

// TestSpecChangeReverted verifies that a revert is a normal change of the template, and restarts only the pods that
// already have the reverted setting.
func TestSpecChangeReverted(t *testing.T) {
	c, p := newFormedCluster(t)
	c.Spec.Version = "3.7.2"
	p.StatefulSet = renderer.Render(c, p).NextStatefulSet
	p.Pods[2] = podFromTemplate(p.StatefulSet)
	c.Spec.Version = "3.7.3"
	r := renderer.Render(c, p)
	if want := "spec.version 3.7.2 -> 3.7.3"; r.Changes.String() != want || !slices.Equal(restartChanges(r), []string{"", "", want}) {
		t.Errorf("changes %q, of pods %q", r.Changes, restartChanges(r))
	}
}

// TestWithdrawnPodIsUpToDate verifies that removing a pod from the client Service causes neither drift nor a restart.
func TestWithdrawnPodIsUpToDate(t *testing.T) {
	c, p := newFormedCluster(t)
	p.Pods[0].Labels[v1alpha1.LabelServing] = "false"
	metav1.SetMetaDataAnnotation(&p.Pods[0].ObjectMeta, v1alpha1.AnnotationWithdrawn, "2026-01-01T00:00:00Z")
	if r := renderer.Render(c, p); strings.Join(restartChanges(r), "") != "" || resource.FindDrift(p.StatefulSet, requireStatefulSet(t, r)).String() != "" {
		t.Errorf("unexpected drift or restart changes %q", restartChanges(r))
	}
	if resource.IsServing(p.Pods[0]) || !resource.IsServing(p.Pods[1]) {
		t.Error("want pod 0 withdrawn and pod 1 serving")
	}
}

func TestImageOfARelease(t *testing.T) {
	r := resource.Renderer{MemberImage: "registry:5000/member:v1-etcd{version}", Digests: map[string]string{"3.7.3": "sha256:abc"}}
	for version, want := range map[string]string{"3.7.3": "registry:5000/member@sha256:abc", "3.6.16": "registry:5000/member:v1-etcd3.6.16"} {
		if got := r.Image(version); got != want {
			t.Errorf("%s: %s, want %s", version, got, want)
		}
	}
}

func TestRemovedClassChangesPVCTemplate(t *testing.T) {
	for _, class := range []string{"fsat", ""} {
		c := defaultInputs().Cluster
		c.Spec.Storage.StorageClassName = &class
		live := resource.LiveState{StatefulSet: requireStatefulSet(t, renderer.Render(c, resource.LiveState{}))}
		c.Spec.Storage.StorageClassName = nil
		if diff := renderer.Render(c, live).PVCTemplateDiff; !strings.Contains(diff, "storageClassName is none") {
			t.Errorf("after the class %q was removed, the difference is %q", class, diff)
		}
	}
}
