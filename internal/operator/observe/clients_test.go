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

func endpoints(service string, conditions discoveryv1.EndpointConditions, ref *corev1.ObjectReference, address string) client.Object {
	slice := owned(&discoveryv1.EndpointSlice{ObjectMeta: metav1.ObjectMeta{Name: service + "-x"}}, "")
	slice.Labels[discoveryv1.LabelServiceName] = service
	slice.Endpoints = []discoveryv1.Endpoint{{Addresses: []string{address}, Conditions: conditions, TargetRef: ref}}
	return slice
}

func withdrawn(ago time.Duration) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Labels[v1alpha1.LabelServing], p.Status.PodIP = "false", "10.0.0.1"
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, v1alpha1.AnnotationWithdrawn, now.Add(-ago).Format(time.RFC3339Nano))
	}
}

func TestClients(t *testing.T) {
	no, yes := new(false), new(true)
	ready := discoveryv1.EndpointConditions{Ready: yes, Serving: yes}
	ref := func(uid types.UID) *corev1.ObjectReference { return &corev1.ObjectReference{Kind: "Pod", UID: uid} }
	long := withdrawn(time.Minute)
	for _, tc := range []struct {
		name    string
		pod     *corev1.Pod
		objects []client.Object
		want    state.Clients
	}{
		{"no pod", nil, nil, state.ClientsGone},
		{"in the Service", pod("demo-0", "set"), nil, state.ClientsServed},
		{"just withdrawn", pod("demo-0", "set", withdrawn(499*time.Millisecond)), nil, state.ClientsLeaving},
		{"withdrawn", pod("demo-0", "set", withdrawn(501*time.Millisecond)), nil, state.ClientsGone},
		{"withdrawn by somebody else", pod("demo-0", "set", func(p *corev1.Pod) { delete(p.Labels, v1alpha1.LabelServing) }), nil, state.ClientsGone},
		{"still listed", pod("demo-0", "set", long), []client.Object{endpoints("demo-client", ready, ref("uid-demo-0"), "10.0.0.1")}, state.ClientsLeaving},
		{"listed by its address", pod("demo-0", "set", long), []client.Object{endpoints("demo-client", ready, nil, "10.0.0.1")}, state.ClientsLeaving},
		{"listed, serves while it ends", pod("demo-0", "set", long), []client.Object{endpoints("demo-client", discoveryv1.EndpointConditions{Ready: no, Serving: yes, Terminating: yes}, ref("uid-demo-0"), "10.0.0.1")}, state.ClientsLeaving},
		{"listed, nothing is said of it", pod("demo-0", "set", long), []client.Object{endpoints("demo-client", discoveryv1.EndpointConditions{}, ref("uid-demo-0"), "10.0.0.1")}, state.ClientsLeaving},
		{"listed and neither ready nor serving", pod("demo-0", "set", long), []client.Object{endpoints("demo-client", discoveryv1.EndpointConditions{Ready: no, Serving: no}, ref("uid-demo-0"), "10.0.0.1")}, state.ClientsGone},
		{"another pod has its address", pod("demo-0", "set", long), []client.Object{endpoints("demo-client", ready, ref("uid-demo-1"), "10.0.0.1")}, state.ClientsGone},
		{"listed for its peers", pod("demo-0", "set", long), []client.Object{endpoints("demo-peers", ready, ref("uid-demo-0"), "10.0.0.1")}, state.ClientsGone},
	} {
		s := missed(tc.pod, nil)
		must(t, observer(nil, tc.objects...).clients(t.Context(), cluster(), s))
		if got := s.Observation.Members[0].Clients; got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

// Clients that came before the withdrawal stay until the member has told them,
// for this very withdrawal; one that does not serve has none.
func TestConnectedClients(t *testing.T) {
	at := now.Add(-time.Minute).Format(time.RFC3339Nano)
	for _, tc := range []struct {
		name  string
		agent *memberapi.Report
		want  state.Clients
	}{
		{"it has told nobody", &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{Drained: new("")}}, state.ClientsConnected},
		{"it told them another time", &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{Drained: new("once")}}, state.ClientsConnected},
		{"it has told them", &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{Drained: new(at)}}, state.ClientsGone},
		{"it does not run", &memberapi.Report{State: memberapi.StateStarting, Etcd: &memberapi.Etcd{Drained: new("")}}, state.ClientsGone},
		{"it cannot tell them", &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{}}, state.ClientsGone},
		{"it is not reached", nil, state.ClientsGone},
	} {
		s := missed(pod("demo-0", "set", withdrawn(time.Minute)), nil)
		s.Observation.Members[0].Agent = tc.agent
		must(t, observer(nil).clients(t.Context(), cluster(), s))
		if got := s.Observation.Members[0].Clients; got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

// While every member serves, the endpoints are not read.
func TestClientsAtRestCostNothing(t *testing.T) {
	s := missed(pod("demo-0", "set"), nil)
	if err := observer([]string{"EndpointSlice"}).clients(t.Context(), cluster(), s); err != nil {
		t.Error(err)
	}
}
