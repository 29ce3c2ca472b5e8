package observe

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func newEndpointSlice(service string, conditions discoveryv1.EndpointConditions, ref *corev1.ObjectReference, address string) client.Object {
	slice := withOwner(&discoveryv1.EndpointSlice{Name: service + "-x"}, "")
	slice.Labels[discoveryv1.LabelServiceName] = service
	slice.Endpoints = []discoveryv1.Endpoint{{Addresses: []string{address}, Conditions: conditions, TargetRef: ref}}
	return slice
}

func withServiceLabelRemovedAgo(ago time.Duration) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Labels[v1alpha1.LabelServing], p.Status.PodIP = "false", "10.0.0.1"
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, v1alpha1.AnnotationWithdrawn, now.Add(-ago).Format(time.RFC3339Nano))
	}
}

func TestClients(t *testing.T) {
	no, yes := new(false), new(true)
	ready := discoveryv1.EndpointConditions{Ready: yes, Serving: yes}
	podRef := func(uid types.UID) *corev1.ObjectReference { return &corev1.ObjectReference{Kind: "Pod", UID: uid} }
	withdrawnLongAgo := withServiceLabelRemovedAgo(time.Minute)
	for _, tc := range []struct {
		name    string
		pod     *corev1.Pod
		objects []client.Object
		want    state.ClientState
	}{
		{"no pod", nil, nil, state.ClientsDrained},
		{"in the Service", newPod("demo-0", "set"), nil, state.ClientsServed},
		{"just withdrawn", newPod("demo-0", "set", withServiceLabelRemovedAgo(499*time.Millisecond)), nil, state.ClientsLeaving},
		{"withdrawn", newPod("demo-0", "set", withServiceLabelRemovedAgo(501*time.Millisecond)), nil, state.ClientsDrained},
		{"withdrawn by somebody else", newPod("demo-0", "set", func(p *corev1.Pod) { delete(p.Labels, v1alpha1.LabelServing) }), nil, state.ClientsDrained},
		{
			"still listed", newPod("demo-0", "set", withdrawnLongAgo),
			[]client.Object{newEndpointSlice("demo-client", ready, podRef("uid-demo-0"), "10.0.0.1")}, state.ClientsLeaving,
		},
		{
			"listed by its address", newPod("demo-0", "set", withdrawnLongAgo),
			[]client.Object{newEndpointSlice("demo-client", ready, nil, "10.0.0.1")}, state.ClientsLeaving,
		},
		{
			"listed, serving while terminating", newPod("demo-0", "set", withdrawnLongAgo),
			[]client.Object{newEndpointSlice("demo-client",
				discoveryv1.EndpointConditions{Ready: no, Serving: yes, Terminating: yes}, podRef("uid-demo-0"), "10.0.0.1")},
			state.ClientsLeaving,
		},
		{
			"listed, no conditions", newPod("demo-0", "set", withdrawnLongAgo),
			[]client.Object{newEndpointSlice("demo-client", discoveryv1.EndpointConditions{}, podRef("uid-demo-0"), "10.0.0.1")},
			state.ClientsLeaving,
		},
		{
			"listed and neither ready nor serving", newPod("demo-0", "set", withdrawnLongAgo),
			[]client.Object{newEndpointSlice("demo-client", discoveryv1.EndpointConditions{Ready: no, Serving: no}, podRef("uid-demo-0"), "10.0.0.1")},
			state.ClientsDrained,
		},
		{
			"another pod has its address", newPod("demo-0", "set", withdrawnLongAgo),
			[]client.Object{newEndpointSlice("demo-client", ready, podRef("uid-demo-1"), "10.0.0.1")}, state.ClientsDrained,
		},
		{
			"listed for its peers", newPod("demo-0", "set", withdrawnLongAgo),
			[]client.Object{newEndpointSlice("demo-peers", ready, podRef("uid-demo-0"), "10.0.0.1")}, state.ClientsDrained,
		},
	} {
		res := newUnreachableResult(tc.pod, nil)
		must(t, newTestObserver(nil, tc.objects...).observeClientRouting(t.Context(), newCluster(), res))
		if got := res.Observation.Members[0].ClientState; got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

// TestConnectedClients verifies that clients count as connected until the member has drained them for the current
// withdrawal, and that a member that is not serving has no clients.
func TestConnectedClients(t *testing.T) {
	withdrawnAt := now.Add(-time.Minute).Format(time.RFC3339Nano)
	for _, tc := range []struct {
		name  string
		agent *memberapi.Report
		want  state.ClientState
	}{
		{"never drained", &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{Drained: new("")}}, state.ClientsConnected},
		{"drained for an earlier withdrawal", &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{Drained: new("once")}}, state.ClientsConnected},
		{"drained", &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{Drained: new(withdrawnAt)}}, state.ClientsDrained},
		{"it does not run", &memberapi.Report{State: memberapi.StateStarting, Etcd: &memberapi.Etcd{Drained: new("")}}, state.ClientsDrained},
		{"incomplete report", &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{}}, state.ClientsDrained},
		{"it is not reached", nil, state.ClientsDrained},
	} {
		res := newUnreachableResult(newPod("demo-0", "set", withServiceLabelRemovedAgo(time.Minute)), nil)
		res.Observation.Members[0].Agent = tc.agent
		must(t, newTestObserver(nil).observeClientRouting(t.Context(), newCluster(), res))
		if got := res.Observation.Members[0].ClientState; got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

// TestNoEndpointReadsInSteadyState verifies that EndpointSlices are not read while every member is in the Service.
func TestNoEndpointReadsInSteadyState(t *testing.T) {
	res := newUnreachableResult(newPod("demo-0", "set"), nil)
	if err := newTestObserver([]string{"EndpointSlice"}).observeClientRouting(t.Context(), newCluster(), res); err != nil {
		t.Error(err)
	}
}
