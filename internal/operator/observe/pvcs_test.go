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

type pvcOptions = []func(*corev1.PersistentVolumeClaim)

func withRequest(size string) func(*corev1.PersistentVolumeClaim) {
	return func(c *corev1.PersistentVolumeClaim) {
		c.Spec.Resources.Requests[corev1.ResourceStorage] = quantity.MustParse(size)
	}
}

func withCondition(conditionType corev1.PersistentVolumeClaimConditionType, message string) func(*corev1.PersistentVolumeClaim) {
	return func(c *corev1.PersistentVolumeClaim) {
		c.Status.Conditions = append(c.Status.Conditions, corev1.PersistentVolumeClaimCondition{Type: conditionType, Status: corev1.ConditionTrue, Message: message})
	}
}

func TestDescribeExpansion(t *testing.T) {
	for _, tc := range []struct {
		name   string
		change pvcOptions
		want   string
	}{
		{"steady state", nil, ""},
		{"larger than asked for", pvcOptions{withRequest("1Gi")}, ""},
		{"requested", pvcOptions{withRequest("3Gi")}, "2Gi of 3Gi, and its provisioner has yet to begin"},
		{"started", pvcOptions{withRequest("3Gi"), withCondition(corev1.PersistentVolumeClaimResizing, "")}, "2Gi of 3Gi, and its provisioner is at work"},
		{
			"file system resize pending",
			pvcOptions{
				withRequest("3Gi"),
				withCondition(corev1.PersistentVolumeClaimResizing, ""),
				withCondition(corev1.PersistentVolumeClaimFileSystemResizePending, ""),
			},
			"its node has yet to expand",
		},
		{
			"failed", pvcOptions{withRequest("3Gi"), withCondition(corev1.PersistentVolumeClaimControllerResizeError, "out of space.")},
			"2Gi of 3Gi, but it cannot expand: out of space",
		},
		{"not bound yet", pvcOptions{withRequest("3Gi"), func(c *corev1.PersistentVolumeClaim) {
			c.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}
		}}, ""},
	} {
		if got := describeExpansion(newPVC("data-demo-0", tc.change...)); got != tc.want && (tc.want == "" || !strings.Contains(got, tc.want)) {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

func TestExpandableStorageClass(t *testing.T) {
	newClass := func(allowExpansion *bool) *storagev1.StorageClass {
		return &storagev1.StorageClass{Name: "fast", AllowVolumeExpansion: allowExpansion}
	}
	for _, tc := range []struct {
		name         string
		desiredBytes int64
		forbidden    []string
		objects      []client.Object
		want         bool
	}{
		{"expansion allowed", 3 << 30, nil, []client.Object{newClass(new(true))}, true},
		{"expansion not allowed", 3 << 30, nil, []client.Object{newClass(new(false))}, false},
		{"allowVolumeExpansion unset", 3 << 30, nil, []client.Object{newClass(nil)}, false},
		{"no such class", 3 << 30, nil, nil, false},
		{"unreadable class, so expansion is attempted", 3 << 30, []string{"StorageClass"}, nil, true},
		{"large enough, so the class is not read", 2 << 30, []string{"StorageClass"}, nil, false},
	} {
		res := newUnreachableResult(nil, newPVC("data-demo-0"))
		res.Desired.StorageSize = tc.desiredBytes
		must(t, newTestObserver(tc.forbidden, tc.objects...).observePVCs(t.Context(), newCluster(), res))
		c := res.Observation.Members[0].PVC
		if c.Expandable != tc.want || c.SizeBytes != 2<<30 || c.StorageClass != "fast" {
			t.Errorf("%s: %+v", tc.name, c)
		}
	}
}

// TestExpandableBeforeAdvice verifies that the StorageClass is known when the planner advises a larger volume, before the spec asks for one.
func TestExpandableBeforeAdvice(t *testing.T) {
	class := &storagev1.StorageClass{Name: "fast", AllowVolumeExpansion: new(true)}
	for _, status := range []memberapi.Etcd{{VolumeNearlyFull: true}, {DBSize: 240 << 20, Quota: 256 << 20}} {
		res := newUnreachableResult(nil, newPVC("data-demo-0"))
		res.Observation.Members[0].Agent, res.Desired.NewVolumeQuota = &memberapi.Report{Etcd: &status}, 256<<20
		must(t, newTestObserver(nil, class).observePVCs(t.Context(), newCluster(), res))
		if !res.Observation.Members[0].PVC.Expandable {
			t.Errorf("the PVC is not expandable with %+v", status)
		}
	}
}

func TestInheritedPVC(t *testing.T) {
	c := newCluster()
	c.CreationTimestamp = metav1.Unix(1000, 0)
	for _, tc := range []struct {
		name               string
		createdAfter       time.Duration // Relative to the creation of the EtcdCluster.
		volume, annotation string
		want               bool
	}{
		{"older, without marks", -time.Second, "pv", "", true},
		{"made for this EtcdCluster", 0, "pv", "", false},
		{"it never got a volume", -time.Second, "", "", false},
		{"it was a learner's", -time.Second, "pv", v1alpha1.AnnotationJoining, false},
		{"it names its cluster", -time.Second, "pv", v1alpha1.AnnotationFormed, false},
	} {
		pvc := newPVC("data-demo-0")
		pvc.CreationTimestamp, pvc.Spec.VolumeName = metav1.NewTime(c.CreationTimestamp.Add(tc.createdAfter)), tc.volume
		pvc.Labels, pvc.Annotations = resource.CacheLabels(c.Name), map[string]string{tc.annotation: "c01"}
		if got := summarizePVC(c, pvc, &state.Member{}); got.Inherited != tc.want || got.UserCreated {
			t.Errorf("%s: %+v", tc.name, got)
		}
	}
}

func TestPVCMetadataIsCurrent(t *testing.T) {
	withIDs := func(clusterID, memberID string) func(*corev1.PersistentVolumeClaim) {
		return func(c *corev1.PersistentVolumeClaim) {
			c.Annotations = map[string]string{v1alpha1.AnnotationFormed: clusterID, v1alpha1.AnnotationMember: memberID}
		}
	}
	withOwnerRef := func(c *corev1.PersistentVolumeClaim) {
		c.OwnerReferences = resource.VolumeOwnerRefs(newCluster(withDeletePolicy))
	}
	for _, tc := range []struct {
		name    string
		cluster *v1alpha1.EtcdCluster
		change  pvcOptions
		agent   *memberapi.Report
		want    bool
	}{
		{"matches the agent's report", newCluster(), pvcOptions{withIDs("abc", "a0")}, newAuthorizedReport(0xabc, 0xa0), true},
		{"another member", newCluster(), pvcOptions{withIDs("abc", "a0")}, newAuthorizedReport(0xabc, 0xa1), false},
		{"another cluster", newCluster(), pvcOptions{withIDs("abd", "a0")}, newAuthorizedReport(0xabc, 0xa0), false},
		{"without its member", newCluster(), pvcOptions{withIDs("abc", "")}, newAuthorizedReport(0xabc, 0xa0), false},
		{"agent unreachable", newCluster(), pvcOptions{withIDs("abc", "a0")}, nil, true},
		{"agent unreachable and member unknown", newCluster(), pvcOptions{withIDs("abc", "")}, nil, true},
		{"its volume is empty", newCluster(), pvcOptions{withIDs("abc", "a0")}, &memberapi.Report{}, true},
		{"no annotations", newCluster(), pvcOptions{withIDs("", "")}, newAuthorizedReport(0xabc, 0xa0), false},
		{"required owner missing", newCluster(withDeletePolicy), pvcOptions{withIDs("abc", "a0")}, nil, false},
		{"required owner present", newCluster(withDeletePolicy), pvcOptions{withIDs("abc", "a0"), withOwnerRef}, nil, true},
		{"unwanted owner", newCluster(), pvcOptions{withIDs("abc", "a0"), withOwnerRef}, nil, false},
	} {
		res := newUnreachableResult(nil, newPVC("data-demo-0", tc.change...))
		res.Observation.Members[0].Agent = tc.agent
		must(t, newTestObserver(nil).observePVCs(t.Context(), tc.cluster, res))
		if c := res.Observation.Members[0].PVC; c.Marked != tc.want {
			t.Errorf("%s: %+v", tc.name, c)
		}
	}
}

func withDeletePolicy(c *v1alpha1.EtcdCluster) {
	c.Spec.Storage.WhenDeleted = v1alpha1.RetentionDelete
}
