package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// endpointPropagationDelay is how long new clients may still reach a member that was withdrawn from the Service, even
// if its endpoint is gone. The proxy on each node applies the change independently.
const endpointPropagationDelay = 500 * time.Millisecond

// observeClientRouting stores for each member in res whether clients are still routed or connected to it. It lists
// EndpointSlices only if a member was withdrawn from the client Service.
func (o *Observer) observeClientRouting(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	var endpointSlices *discoveryv1.EndpointSliceList
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		pod := res.Pods[m.Name]
		if pod == nil {
			m.ClientState = state.ClientsDrained
			continue
		}
		if resource.IsServing(pod) {
			m.ClientState = state.ClientsServed
			continue
		}
		if endpointSlices == nil {
			endpointSlices = &discoveryv1.EndpointSliceList{}
			if err := o.Cached.List(ctx, endpointSlices, client.InNamespace(c.Namespace), client.MatchingLabels{
				discoveryv1.LabelServiceName: names.ClientService(c.Name), resource.ManagedByLabel: resource.ManagedByValue,
			}); err != nil {
				return fmt.Errorf("list the endpoints of %s: %w", c.Name, err)
			}
		}
		switch {
		case hasServingEndpoint(endpointSlices, pod) || o.wasRecentlyWithdrawn(pod):
			m.ClientState = state.ClientsLeaving
		case mayHaveConnectedClients(m, pod):
			m.ClientState = state.ClientsConnected
		default:
			m.ClientState = state.ClientsDrained
		}
	}
	return nil
}

// hasServingEndpoint reports whether the Service routes clients to a pod: its endpoint is ready, or is terminating but
// still serving.
func hasServingEndpoint(endpointSlices *discoveryv1.EndpointSliceList, pod *corev1.Pod) bool {
	for _, slice := range endpointSlices.Items {
		for _, e := range slice.Endpoints {
			if isEndpointOfPod(e, pod) && (ptr.Deref(e.Conditions.Ready, true) || ptr.Deref(e.Conditions.Serving, true)) {
				return true
			}
		}
	}
	return false
}

func isEndpointOfPod(e discoveryv1.Endpoint, pod *corev1.Pod) bool {
	if e.TargetRef != nil && e.TargetRef.UID != "" {
		return e.TargetRef.UID == pod.UID
	}
	return slices.Contains(e.Addresses, pod.Status.PodIP)
}

// mayHaveConnectedClients reports whether the member is serving and has not drained its connections for the pod's
// current withdrawal. It returns false if the agent's report has no drain state.
func mayHaveConnectedClients(m *state.Member, pod *corev1.Pod) bool {
	if !m.IsRunning() || m.Agent.Etcd == nil || m.Agent.Etcd.Drained == nil {
		return false
	}
	return *m.Agent.Etcd.Drained != pod.Annotations[v1alpha1.AnnotationWithdrawn]
}

func (o *Observer) wasRecentlyWithdrawn(pod *corev1.Pod) bool {
	withdrawnAt, err := time.Parse(time.RFC3339Nano, pod.Annotations[v1alpha1.AnnotationWithdrawn])
	return err == nil && o.Now().Sub(withdrawnAt) < endpointPropagationDelay
}
