package observe

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

type claimChanges = []func(*corev1.PersistentVolumeClaim)

func asks(size string) func(*corev1.PersistentVolumeClaim) {
	return func(c *corev1.PersistentVolumeClaim) {
		c.Spec.Resources.Requests[corev1.ResourceStorage] = quantity.MustParse(size)
	}
}

func is(kind corev1.PersistentVolumeClaimConditionType, message string) func(*corev1.PersistentVolumeClaim) {
	return func(c *corev1.PersistentVolumeClaim) {
		c.Status.Conditions = append(c.Status.Conditions, corev1.PersistentVolumeClaimCondition{Type: kind, Status: corev1.ConditionTrue, Message: message})
	}
}

func TestGrowing(t *testing.T) {
	for _, tc := range []struct {
		name   string
		change claimChanges
		want   string
	}{
		{"at rest", nil, ""},
		{"larger than asked for", claimChanges{asks("1Gi")}, ""},
		{"asked for", claimChanges{asks("3Gi")}, "2Gi of 3Gi, and its provisioner has yet to begin"},
		{"begun", claimChanges{asks("3Gi"), is(corev1.PersistentVolumeClaimResizing, "")}, "2Gi of 3Gi, and its provisioner is at work"},
		{"the node's turn", claimChanges{asks("3Gi"), is(corev1.PersistentVolumeClaimResizing, ""), is(corev1.PersistentVolumeClaimFileSystemResizePending, "")}, "its node has yet to expand"},
		{"refused", claimChanges{asks("3Gi"), is(corev1.PersistentVolumeClaimControllerResizeError, "out of space.")}, "2Gi of 3Gi, but it cannot expand: out of space"},
		{"not bound yet", claimChanges{asks("3Gi"), func(c *corev1.PersistentVolumeClaim) {
			c.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}
		}}, ""},
	} {
		if got := growing(claimOf("data-demo-0", tc.change...)); got != tc.want && (tc.want == "" || !strings.Contains(got, tc.want)) {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

func TestGrowable(t *testing.T) {
	class := func(expands *bool) *storagev1.StorageClass {
		return &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "fast"}, AllowVolumeExpansion: expands}
	}
	for _, tc := range []struct {
		name      string
		wanted    int64
		forbidden []string
		objects   []client.Object
		want      bool
	}{
		{"it may", 3 << 30, nil, []client.Object{class(new(true))}, true},
		{"it may not", 3 << 30, nil, []client.Object{class(new(false))}, false},
		{"it does not say", 3 << 30, nil, []client.Object{class(nil)}, false},
		{"no such class", 3 << 30, nil, nil, false},
		{"not to be read: it is tried", 3 << 30, []string{"StorageClass"}, nil, true},
		{"large enough: nobody asks", 2 << 30, []string{"StorageClass"}, nil, false},
	} {
		s := missed(nil, claimOf("data-demo-0"))
		s.Desired.StorageSize = tc.wanted
		must(t, observer(tc.forbidden, tc.objects...).claims(t.Context(), cluster(), s))
		c := s.Observation.Members[0].Claim
		if c.Growable != tc.want || c.Size != 2<<30 || c.Class != "fast" {
			t.Errorf("%s: %+v", tc.name, c)
		}
	}
}

func TestInherited(t *testing.T) {
	c := cluster()
	c.CreationTimestamp = metav1.Unix(1000, 0)
	for _, tc := range []struct {
		name         string
		made         time.Duration // after the EtcdCluster
		volume, mark string
		want         bool
	}{
		{"older, without marks", -time.Second, "pv", "", true},
		{"made for this EtcdCluster", 0, "pv", "", false},
		{"it never got a volume", -time.Second, "", "", false},
		{"it was a learner's", -time.Second, "pv", v1alpha1.AnnotationJoining, false},
		{"it names its cluster", -time.Second, "pv", v1alpha1.AnnotationFormed, false},
	} {
		live := claimOf("data-demo-0")
		live.CreationTimestamp, live.Spec.VolumeName = metav1.NewTime(c.CreationTimestamp.Add(tc.made)), tc.volume
		live.Labels, live.Annotations = resource.CachedBy(c.Name), map[string]string{tc.mark: "c01"}
		if got := claim(c, live, &state.Member{}); got.Inherited != tc.want || got.ByHand {
			t.Errorf("%s: %+v", tc.name, got)
		}
	}
}

func TestMarked(t *testing.T) {
	marked := func(formed, member string) func(*corev1.PersistentVolumeClaim) {
		return func(c *corev1.PersistentVolumeClaim) {
			c.Annotations = map[string]string{v1alpha1.AnnotationFormed: formed, v1alpha1.AnnotationMember: member}
		}
	}
	ours := func(c *corev1.PersistentVolumeClaim) {
		c.OwnerReferences = resource.RetainedOwners(cluster(deleteVolumes))
	}
	for _, tc := range []struct {
		name    string
		cluster *v1alpha1.EtcdCluster
		change  claimChanges
		agent   *memberapi.Report
		want    bool
	}{
		{"as its agent says", cluster(), claimChanges{marked("abc", "a0")}, authorized(0xabc, 0xa0), true},
		{"another member", cluster(), claimChanges{marked("abc", "a0")}, authorized(0xabc, 0xa1), false},
		{"another cluster", cluster(), claimChanges{marked("abd", "a0")}, authorized(0xabc, 0xa0), false},
		{"without its member", cluster(), claimChanges{marked("abc", "")}, authorized(0xabc, 0xa0), false},
		{"its agent is silent", cluster(), claimChanges{marked("abc", "a0")}, nil, true},
		{"its agent is silent, and nobody else knows the member", cluster(), claimChanges{marked("abc", "")}, nil, true},
		{"its volume is empty", cluster(), claimChanges{marked("abc", "a0")}, &memberapi.Report{}, true},
		{"not at all", cluster(), claimChanges{marked("", "")}, authorized(0xabc, 0xa0), false},
		{"without the owner that it shall have", cluster(deleteVolumes), claimChanges{marked("abc", "a0")}, nil, false},
		{"with it", cluster(deleteVolumes), claimChanges{marked("abc", "a0"), ours}, nil, true},
		{"with an owner that it shall not have", cluster(), claimChanges{marked("abc", "a0"), ours}, nil, false},
	} {
		s := missed(nil, claimOf("data-demo-0", tc.change...))
		s.Observation.Members[0].Agent = tc.agent
		must(t, observer(nil).claims(t.Context(), tc.cluster, s))
		if c := s.Observation.Members[0].Claim; c.Marked != tc.want {
			t.Errorf("%s: %+v", tc.name, c)
		}
	}
}

func deleteVolumes(c *v1alpha1.EtcdCluster) {
	c.Spec.Storage.WhenDeleted = v1alpha1.RetentionDelete
}
