//go:build envtest

package controllers

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/test/promise"
)

// untouched fails the test when the claim or the pod of an ordinal is being
// deleted, or is another one than was seen.
func (f *formed) untouched(n int) {
	f.t.Helper()
	claim, pod := f.claim(n), f.pod(n)
	if claim.DeletionTimestamp != nil {
		promise.Broken(f.t, "claim %s is being deleted", claim.Name)
	}
	if pod.DeletionTimestamp != nil {
		f.t.Errorf("pod %s is being deleted", pod.Name)
	}
}

// No volume goes while anything says that the cluster counts its member: the
// list by the pod's address, the claim's mark, the agent before the volume.
func TestClearOnlyWhatIsNotCounted(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	action := action.DeleteStaleClaim{Name: "demo-2"}
	f.refuses(action, "still shows demo-2 as a2")
	f.etcd.Fail("MemberList", fake.Before, context.DeadlineExceeded)
	// The first question is the observation's.
	f.etcd.Fail("MemberList", fake.Before, context.DeadlineExceeded)
	f.refuses(action, "not yet")

	f.removeMember(0xa2)
	f.annotateClaim(2, v1alpha1.AnnotationMember, "a1")
	f.refuses(action, "holds a1, which the member list still shows")
	f.annotateClaim(2, v1alpha1.AnnotationMember, "what?")
	f.refuses(action, "what?")
	f.annotateClaim(2, v1alpha1.AnnotationMember, "a2")
	f.annotateClaim(2, v1alpha1.AnnotationFormed, "c2")
	f.refuses(action, "belongs to cluster c2")
	f.annotateClaim(2, v1alpha1.AnnotationFormed, clusterID.String())
	f.agents[2].set(func(r *memberapi.Report) { r.Volume.Authorization.MemberID = 0xa0 })
	f.refuses(action, "holds a0, which the member list still shows")
	f.untouched(2)

	f.agents[2].set(func(r *memberapi.Report) { r.Volume.Authorization.MemberID = 0xa2 })
	f.succeeds(action)
	if f.claim(2).DeletionTimestamp == nil || f.pod(2).DeletionTimestamp == nil {
		t.Error("the claim or the pod stayed")
	}
	f.untouched(1)
	f.wantWrites(t, 1, "the intent to delete what is going already", func() { f.succeeds(action) })
}

// Another cluster's answer is no answer.
func TestClearAsksTheRecordedCluster(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	c, sight := f.look()
	sight.Etcd = fake.New(0xc2, etcd.Member{ID: 1, PeerURLs: []string{"https://elsewhere:2380"}, ClientURLs: []string{"https://elsewhere:2379"}})
	f.refusesOn(c, sight, action.DeleteStaleClaim{Name: "demo-2"}, "of cluster c2")
	c, sight = f.look()
	sight.Etcd = nil
	f.refusesOn(c, sight, action.DeleteStaleClaim{Name: "demo-2"}, "no member was there")
	f.untouched(2)
}

// What came in the place of what was seen stays.
func TestOnlyWhatWasSeen(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	f.removeMember(0xa2)
	_, sight := f.look()
	f.replace(f.pod(2))
	for _, action := range []action.Action{
		action.DeleteStaleClaim{Name: "demo-2"}, action.ForceDeletePod{Name: "demo-2"},
		action.LeaveService{Members: []etcd.MemberName{"demo-2"}}, action.JoinService{Members: []etcd.MemberName{"demo-2"}},
	} {
		f.refusesOn(fresh(t, f.c), sight, action, `pod "demo-2" is not the one that was seen`)
	}
	f.replace(f.claim(2))
	for _, action := range []action.Action{
		action.DeleteStaleClaim{Name: "demo-2"}, action.ExpandVolumes{Claims: []string{"data-demo-2"}, Size: 9 << 30},
		action.MarkVolumes{ClusterID: clusterID, Claims: []string{"data-demo-2"}},
	} {
		f.refusesOn(fresh(t, f.c), sight, action, "claim data-demo-2 is not the one that was seen")
	}
	f.untouched(2)
}

// replace deletes an object and makes one that looks the same.
func (f *formed) replace(o client.Object) {
	f.t.Helper()
	again := o.DeepCopyObject().(client.Object)
	o.SetFinalizers(nil)
	update(f.t, o)
	remove(f.t, o, client.GracePeriodSeconds(0))
	again.SetUID("")
	again.SetResourceVersion("")
	create(f.t, again)
}

// A pod is dropped by force only when its node does not exist.
func TestForceDeletePod(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 1, nil)
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: f.pod(0).Spec.NodeName}}
	create(t, node)
	f.refuses(action.ForceDeletePod{Name: "demo-0"}, "exists")
	f.untouched(0)
	remove(t, node)
	f.succeeds(action.ForceDeletePod{Name: "demo-0"})
	wantGone[corev1.Pod](t, keyIn(f.c, "demo-0"))
	f.succeeds(action.ForceDeletePod{Name: "demo-0"})
}

// Without a member list a volume goes only while its claim and its agent both say that it never held a member.
func TestDeleteOnlyEmptyClaims(t *testing.T) {
	t.Parallel()
	f := growing(t)
	f.refuses(action.DeleteEmptyClaim{Name: "demo-1"}, "has the annotation")
	f.untouched(1)
	f.refuses(action.DeleteEmptyClaim{Name: "demo-3", VolumeID: "another"}, "does not wait on the empty volume")

	action := action.DeleteEmptyClaim{Name: "demo-3", VolumeID: "new-demo-3"}
	c, sight := f.look()
	claim := f.claim(3)
	claim.Annotations = map[string]string{v1alpha1.AnnotationJoining: "a3"}
	update(t, claim)
	f.refusesOn(c, sight, action, v1alpha1.AnnotationJoining)
	if _, sight := f.look(); !sight.Observation.Members[3].Claim.Joining {
		t.Error("the annotation is not observed")
	}
	claim.Annotations = nil
	update(t, claim)
	f.agents[3].set(func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsData })
	f.refuses(action, "does not wait on the empty volume")
	f.untouched(3)

	f.agents[3].set(func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsEmpty })
	f.succeeds(action)
	for _, o := range []client.Object{claim, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "demo-3"}}} {
		if err := apiServer.Get(t.Context(), client.ObjectKeyFromObject(o), o); err == nil && o.GetDeletionTimestamp() == nil {
			t.Errorf("%s stays", o.GetName())
		}
	}
}
