package observe

import (
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

func withBootstrap(names ...string) func(*v1alpha1.EtcdCluster) {
	return func(c *v1alpha1.EtcdCluster) {
		c.Status.Record.Bootstrap = &v1alpha1.BootstrapRecord{Token: "t"}
		for _, n := range names {
			c.Status.Record.Bootstrap.Members = append(c.Status.Record.Bootstrap.Members, v1alpha1.BootstrapMember{Name: n})
		}
	}
}

func withReplicas(n int32) func(*v1alpha1.EtcdCluster) {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = n }
}

func setHibernated(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = true }

func setRunning(p *corev1.Pod) {
	p.Status.Phase = corev1.PodRunning
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: resource.ContainerName, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
}

func setDeletedInUse(c *corev1.PersistentVolumeClaim) {
	c.Annotations[v1alpha1.AnnotationMember] = "a201"
	c.DeletionTimestamp, c.Finalizers = new(metav1.NewTime(now)), []string{"kubernetes.io/pvc-protection"}
}

// TestEveryOrdinal verifies that every existing or desired ordinal has a member entry, without gaps, and that a
// recreated StatefulSet covers all existing members.
func TestEveryOrdinal(t *testing.T) {
	clearAnnotations := func(c *corev1.PersistentVolumeClaim) { c.Annotations = nil }
	for _, tc := range []struct {
		name            string
		cluster         *v1alpha1.EtcdCluster
		objects         []client.Object
		wantMembers     int
		wantReplicas    int // Replicas of the live StatefulSet.
		wantNewReplicas int // Replicas of a recreated StatefulSet, or -1 if one exists.
	}{
		{"new", newCluster(), nil, 3, state.NoStatefulSet, 3},
		{"new, with the PVCs of an earlier cluster", newCluster(), []client.Object{newPVC("data-demo-4", clearAnnotations)}, 5, state.NoStatefulSet, 3},
		{
			"being bootstrapped, and another size asked for", newCluster(withReplicas(5), withBootstrap("demo-0", "demo-1", "demo-2")),
			[]client.Object{newStatefulSet(3)}, 3, 3, -1,
		},
		{"being bootstrapped, the StatefulSet deleted", newCluster(withReplicas(5), withBootstrap("demo-0", "demo-1", "demo-2")), nil, 3, state.NoStatefulSet, 3},
		{"formed", newCluster(setFormed), []client.Object{newStatefulSet(3)}, 3, 3, -1},
		{"growing", newCluster(setFormed, withReplicas(5)), []client.Object{newStatefulSet(3)}, 5, 3, -1},
		{"shrinking", newCluster(setFormed, withReplicas(1)), []client.Object{newStatefulSet(3)}, 3, 3, -1},
		{"shrunk except for a PVC", newCluster(setFormed, withReplicas(1)), []client.Object{newStatefulSet(1), newPVC("data-demo-4")}, 5, 1, -1},
		{"shrunk except for a pod", newCluster(setFormed, withReplicas(1)), []client.Object{newStatefulSet(1), newPod("demo-1", "set")}, 2, 1, -1},
		{"hibernated", newCluster(setFormed, setHibernated), []client.Object{newStatefulSet(0)}, 3, 0, -1},
		{"hibernated, the StatefulSet deleted", newCluster(setFormed, setHibernated), []client.Object{newPVC("data-demo-2")}, 3, state.NoStatefulSet, 0},
		{
			"to hibernate, the StatefulSet deleted without the pod that keeps a deleted PVC", newCluster(setFormed, setHibernated),
			[]client.Object{newPVC("data-demo-2", setDeletedInUse), newPod("demo-2", "", setRunning)}, 3, state.NoStatefulSet, 3,
		},
		{
			"the StatefulSet deleted while five shrink to one", newCluster(setFormed, withReplicas(1)),
			[]client.Object{newPVC("data-demo-0"), newPVC("data-demo-4")}, 5, state.NoStatefulSet, 5,
		},
		{
			"the StatefulSet deleted while one grows to five", newCluster(setFormed, withReplicas(5)),
			[]client.Object{newPVC("data-demo-0"), newPod("demo-1", "")}, 5, state.NoStatefulSet, 2,
		},
		{
			"a new object finds old volumes", newCluster(withReplicas(1)),
			[]client.Object{newPVC("data-demo-0"), newPVC("data-demo-1"), newPVC("data-demo-2")}, 3, state.NoStatefulSet, 3,
		},
		{"everything is gone", newCluster(setFormed), nil, 3, state.NoStatefulSet, 3},
		{
			"names without a valid ordinal", newCluster(setFormed),
			[]client.Object{newStatefulSet(3), newPVC("data-demo-99"), newPVC("data-demo-03"), newPVC("data-demo-x"), newPod("other-7", "set")},
			3, 3, -1,
		},
	} {
		res := mustObserve(t, newTestObserver(nil, tc.objects...), tc.cluster)
		o := res.Observation
		if len(o.Members) != tc.wantMembers || o.StatefulSetReplicas != tc.wantReplicas {
			t.Errorf("%s: %d members, %d pods; want %d, %d", tc.name, len(o.Members), o.StatefulSetReplicas, tc.wantMembers, tc.wantReplicas)
		}
		for i, m := range o.Members {
			if m.Name != memberName(tc.cluster, i) {
				t.Errorf("%s: member %d is %s", tc.name, i, m.Name)
			}
		}
		i := slices.IndexFunc(res.DesiredObjects, func(o client.Object) bool { _, ok := o.(*appsv1.StatefulSet); return ok })
		want := tc.wantNewReplicas
		if want < 0 {
			want = tc.wantReplicas
		}
		if got := int(*res.DesiredObjects[i].(*appsv1.StatefulSet).Spec.Replicas); got != want {
			t.Errorf("%s: the StatefulSet has %d replicas, want %d", tc.name, got, want)
		}
	}
}

// TestListedOrdinals verifies that a member that appears only in the member list gets an entry, as do all lower ordinals.
func TestListedOrdinals(t *testing.T) {
	c := newCluster(setFormed)
	res := &Result{}
	for n := range 3 {
		res.Observation.Members = append(res.Observation.Members, newMember(c, nil, n, res))
	}
	peerURLs := func(n int) []string { return []string{names.PeerURL(c, names.Pod("demo", n))} }
	res.Observation.Etcd.Members = etcd.Members{
		{ID: 1, PeerURLs: peerURLs(4)}, {ID: 2, PeerURLs: peerURLs(0)}, {ID: 3, PeerURLs: []string{"https://elsewhere:2380"}}, {ID: 4, PeerURLs: peerURLs(32)},
	}
	res.addListedMembers(c)
	if n := len(res.Observation.Members); n != 5 {
		t.Fatalf("%d members, want 5", n)
	}
	last := res.Observation.Members[4]
	if last.Name != "demo-4" || last.PeerURL != peerURLs(4)[0] || last.Pod != state.PodAbsent || last.AgentFailure.Message == "" {
		t.Errorf("the last member is %+v", last)
	}
	res.addListedMembers(c)
	if n := len(res.Observation.Members); n != 5 {
		t.Errorf("%d members, want 5", n)
	}
}

// TestPodOwnership verifies that the member pods are those of the live StatefulSet, and orphans while it is recreated.
func TestPodOwnership(t *testing.T) {
	terminating := newStatefulSet(3)
	terminating.DeletionTimestamp, terminating.Finalizers = new(metav1.NewTime(now)), []string{"orphan"}
	for _, tc := range []struct {
		name  string
		set   *appsv1.StatefulSet
		owner string
		want  bool
	}{
		{"its own", newStatefulSet(3), "set", true},
		{"an orphan", newStatefulSet(3), "", true},
		{"of another StatefulSet", newStatefulSet(3), "other", false},
		{"an orphan without a StatefulSet", nil, "", true},
		{"of a StatefulSet that is gone", nil, "other", true},
		{"an orphan while the StatefulSet is terminating", terminating, "", true},
		{"not orphaned yet while the StatefulSet is terminating", terminating, "set", true},
	} {
		objects := []client.Object{newPod("demo-0", types.UID(tc.owner))}
		if tc.set != nil {
			objects = append(objects, tc.set)
		}
		res := mustObserve(t, newTestObserver(nil, objects...), newCluster(setFormed))
		if got := res.Pods["demo-0"] != nil; got != tc.want {
			t.Errorf("%s: accepted %t, want %t", tc.name, got, tc.want)
		}
		i := slices.IndexFunc(res.Observation.Objects, func(o state.Object) bool { return o.Kind == "StatefulSet" })
		if got := res.Observation.Objects[i].State; (got == state.ObjectTerminating) != (tc.set == terminating) {
			t.Errorf("%s: the StatefulSet is %s", tc.name, got)
		}
	}
}

// TestObjectsForClients verifies that the client Service is the only object that the members themselves do not need.
func TestObjectsForClients(t *testing.T) {
	var found []string
	for _, o := range mustObserve(t, newTestObserver(nil), newCluster()).Observation.Objects {
		if o.ClientsOnly {
			found = append(found, o.Kind+"/"+o.Name)
		}
	}
	if !slices.Equal(found, []string{"Service/demo-client"}) {
		t.Errorf("only for clients: %v", found)
	}
}

// TestSurplusBudget verifies that a cluster's own PodDisruptionBudget becomes surplus after it has scaled down to one
// member.
func TestSurplusBudget(t *testing.T) {
	newPDB := func(owner types.UID) *policyv1.PodDisruptionBudget {
		return withOwner(&policyv1.PodDisruptionBudget{Name: "demo"}, owner)
	}
	for name, tc := range map[string]struct {
		cluster *v1alpha1.EtcdCluster
		objects []client.Object
		want    bool
	}{
		"one member":                  {newCluster(setFormed, withReplicas(1)), []client.Object{newStatefulSet(1), newPDB("cluster")}, true},
		"one member, nothing there":   {newCluster(setFormed, withReplicas(1)), []client.Object{newStatefulSet(1)}, false},
		"one member, somebody else's": {newCluster(setFormed, withReplicas(1)), []client.Object{newStatefulSet(1), newPDB("")}, false},
		"three members":               {newCluster(setFormed), []client.Object{newStatefulSet(3), newPDB("cluster")}, false},
		"three shrink to one": {
			newCluster(setFormed, withReplicas(1)),
			[]client.Object{newStatefulSet(3), newPVC("data-demo-0"), newPVC("data-demo-1"), newPDB("cluster")}, false,
		},
		"three hibernate while they shrink to one": {
			newCluster(setFormed, withReplicas(1), setHibernated),
			[]client.Object{newStatefulSet(0), newPVC("data-demo-0"), newPVC("data-demo-1"), newPVC("data-demo-2"), newPDB("cluster")},
			false,
		},
		"three hibernate": {newCluster(setFormed, setHibernated), []client.Object{newStatefulSet(0), newPDB("cluster")}, false},
	} {
		res := mustObserve(t, newTestObserver(nil, tc.objects...), tc.cluster)
		got := slices.ContainsFunc(res.Observation.Objects, func(o state.Object) bool {
			return o.State == state.ObjectUnneeded && o.Kind == "PodDisruptionBudget" && o.Name == "demo"
		})
		if got != tc.want {
			t.Errorf("%s: surplus %t, want %t", name, got, tc.want)
		}
	}
}

func TestDesired(t *testing.T) {
	c := newCluster(setHibernated, func(c *v1alpha1.EtcdCluster) {
		c.Annotations = map[string]string{v1alpha1.AnnotationReplace: " 8e9e05c52164694d\n"}
		c.Spec.Storage.StorageClassName = new("fast")
		c.Status.Record.Joining = &v1alpha1.Joining{Name: "demo-3", ID: "a3", VolumeID: "v"}
		c.Status.Record.OutvotedMembers = []string{"a1"}
	})
	if ids := readRecord(c).OutvotedMembers; len(ids) != 1 || ids[0] != 0xa1 {
		t.Errorf("outvoted %v", ids)
	}
	d := buildDesired(c, time.Now())
	if !d.Hibernated || d.MemberToReplace != 0x8e9e05c52164694d || d.StorageClass != "fast" || d.StorageSize != 2<<30 || d.NewVolumeQuota != 768<<20 {
		t.Errorf("desired %+v", d)
	}
	if j := readRecord(c).JoiningLearner; j == nil || j.ID != 0xa3 || j.Name != "demo-3" || j.VolumeID != "v" {
		t.Errorf("joining %+v", j)
	}
	c.Annotations[v1alpha1.AnnotationReplace] = "demo-2"
	if d := buildDesired(c, time.Now()); d.MemberToReplace != 0 {
		t.Errorf("a name is no ID: %s", d.MemberToReplace)
	}
}

// TestPodOfOldRevision verifies that a pending pod of an old StatefulSet revision is outdated, and a running one is
// not. A container that a user added to that revision may be blocking the pod.
func TestPodOfOldRevision(t *testing.T) {
	withRevision := func(revision string, phase corev1.PodPhase) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Labels[appsv1.ControllerRevisionHashLabelKey], p.Status.Phase = revision, phase
			if phase == corev1.PodRunning {
				setRunning(p)
			}
		}
	}
	sts := newStatefulSet(3)
	sts.Status.UpdateRevision = "new"
	res := mustObserve(t, newTestObserver(nil, sts,
		newPod("demo-0", "set", withRevision("old", corev1.PodPending)),
		newPod("demo-1", "set", withRevision("new", corev1.PodPending)),
		newPod("demo-2", "set", withRevision("old", corev1.PodRunning)),
	), newCluster(setFormed))
	for i, want := range []bool{true, false, false} {
		if got := res.Observation.Members[i].PodOutdated; got != want {
			t.Errorf("demo-%d is outdated: %t, want %t", i, got, want)
		}
	}
}
