// Package redirect leads the Services of a StatefulSet to the cluster that replaces it, and back. Each function can be repeated.
package redirect

import (
	"context"
	"maps"
	"regexp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
)

// Method is the way in which a Service of the source will lead to the target. It is empty if the Service cannot.
type Method string

const (
	// BySelector selects the target's members.
	BySelector Method = "Selector"
	// BySlice resolves a headless Service, and the name of each old pod in it, to the address of the target's client Service.
	BySlice Method = "EndpointSlice"
)

// Service is a Service of a StatefulSet as it was before the move. It is part of the claim, so its JSON must not change.
type Service struct {
	Name            string            `json:"name"`
	Selector        map[string]string `json:"selector"`
	PublishNotReady bool              `json:"publishNotReady,omitempty"`
	// Port is the port for clients.
	Port     corev1.ServicePort `json:"port"`
	Redirect Method             `json:"redirect,omitempty"`

	// replacedBy names the target while the Service should lead there. It is empty in a claim.
	replacedBy string
}

// toolAnnotation matches the annotations by which a deployment tool would claim a Service for the old release.
var toolAnnotation = regexp.MustCompile(`(helm\.sh|argoproj\.io|fluxcd\.io|kubectl\.kubernetes\.io)/`)

// Describe returns the redirected Services as they should be, complete enough to create them again.
func Describe(ctx context.Context, api client.Client, target *v1alpha1.EtcdCluster, services []Service) (described []corev1.Service, _ error) {
	for _, s := range services {
		if s.Redirect == "" {
			continue
		}
		live := &corev1.Service{}
		if err := api.Get(ctx, client.ObjectKey{Namespace: target.Namespace, Name: s.Name}, live); client.IgnoreNotFound(err) != nil {
			return nil, err
		}

		// Without its class, source ranges or annotations, a private load balancer would become public.
		spec := live.Spec
		maps.DeleteFunc(live.Annotations, func(key, _ string) bool { return toolAnnotation.MatchString(key) })

		spec.Selector, spec.Ports, spec.ClusterIP, spec.ClusterIPs, spec.HealthCheckNodePort, spec.PublishNotReadyAddresses = nil, nil, "", nil, 0, false
		if s.Redirect == BySelector {
			spec.Selector = labels.Merge(etcdcluster.MemberLabels(target.Name), labels.Set{v1alpha1.LabelServing: "true"})
		}
		if s.Port.TargetPort = intstr.FromInt32(names.PortClient); s.Port.Port != 0 {
			spec.Ports = []corev1.ServicePort{s.Port}
		}
		if live.Spec.ClusterIP == corev1.ClusterIPNone || s.Redirect == BySlice {
			spec.ClusterIP = corev1.ClusterIPNone
		}
		described = append(described, corev1.Service{Name: s.Name, Annotations: live.Annotations, Spec: spec})
	}
	return described, nil
}

// Outcome tells where Apply has published the names of the old pods. Both fields are false if no Service has such names.
type Outcome struct {
	HasEndpoints bool
	// LacksEndpoints is true if the user may write only the EndpointSlice.
	LacksEndpoints bool
}

// Apply leads the old Services to the target.
func Apply(ctx context.Context, api client.Client, target *v1alpha1.EtcdCluster, old oldnames.Record) (outcome Outcome, _ error) {
	for _, want := range old.Services {
		s := Service{Name: want.Name, Selector: want.Spec.Selector, Port: clientPortOf(want), replacedBy: target.Name}
		if len(s.Selector) > 0 {
			if err := patchService(ctx, api, target.Namespace, s); err != nil {
				return outcome, err
			}
			continue
		}

		pods, err := newPodNames(ctx, api, target, s, old.Pods)
		if err != nil {
			return outcome, err
		}
		// The slice comes first, so that the names always resolve. Kubernetes owns the Endpoints until the selector is gone.
		if err := pods.writeSlice(ctx, api); err != nil {
			return outcome, err
		}
		if err := patchService(ctx, api, target.Namespace, s); err != nil {
			return outcome, err
		}
		if outcome.HasEndpoints, err = pods.replaceOldAddresses(ctx, api, s); err != nil {
			return outcome, err
		}
		outcome.LacksEndpoints = !outcome.HasEndpoints
	}
	return outcome, nil
}

// Restore leads Services to the source. While that is fenced, they must keep the pods that are not ready. It writes only what differs.
func Restore(ctx context.Context, api client.Client, namespace string, services []Service, keepsUnreadyPods bool) error {
	for _, s := range services {
		s.PublishNotReady = s.PublishNotReady || keepsUnreadyPods
		if err := patchService(ctx, api, namespace, s); err != nil {
			return err
		}

		if s.Redirect != BySlice {
			continue
		}
		if err := deletePodNames(ctx, api, namespace, s.Name); err != nil {
			return err
		}
	}
	return nil
}

// patchService sets the selector of a Service, the target of its port for clients, publishNotReadyAddresses, and the label for the
// admission policy. A deleted Service is ignored.
func patchService(ctx context.Context, api client.Client, namespace string, s Service) error {
	service := &corev1.Service{}
	if err := api.Get(ctx, client.ObjectKey{Namespace: namespace, Name: s.Name}, service); err != nil {
		return client.IgnoreNotFound(err)
	}

	before := service.DeepCopy()
	annotation.SetReplacedBy(service, s.replacedBy)
	service.Spec.Selector, service.Spec.PublishNotReadyAddresses = s.Selector, s.PublishNotReady
	for i, p := range service.Spec.Ports {
		if p.Port == s.Port.Port {
			service.Spec.Ports[i].TargetPort = s.Port.TargetPort
		}
	}
	if equality.Semantic.DeepEqual(before, service) {
		return nil
	}
	return client.IgnoreNotFound(api.Patch(ctx, service, client.MergeFrom(before), annotation.FieldOwner))
}

// clientPortOf returns the only port of a Service in an oldnames.Record, or the zero value.
func clientPortOf(service corev1.Service) corev1.ServicePort {
	return append(service.Spec.Ports, corev1.ServicePort{})[0]
}
