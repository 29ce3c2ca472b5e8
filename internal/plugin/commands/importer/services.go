package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
)

// redirection is the way in which a Service of the source will lead to the target. It is empty if the Service cannot.
type redirection string

const (
	// bySelector selects the target's members.
	bySelector redirection = "Selector"
	// bySlice resolves a headless Service, and the name of each old pod in it, to the address of the target's client Service.
	bySlice redirection = "EndpointSlice"
)

// savedService is a Service of a StatefulSet as it was before the move.
type savedService struct {
	Name            string            `json:"name"`
	Selector        map[string]string `json:"selector"`
	PublishNotReady bool              `json:"publishNotReady,omitempty"`
	// Port is the port for clients.
	Port     corev1.ServicePort `json:"port"`
	Redirect redirection        `json:"redirect,omitempty"`
}

// planServices returns the Services that lead to the source's members. Unless redirect is false, it chooses their redirections.
func (m *move) planServices(ctx context.Context, target *v1alpha1.EtcdCluster, redirect bool) (saved []savedService, _ error) {
	w, services := m.workload, &corev1.ServiceList{}
	if err := w.sess.List(ctx, services, client.InNamespace(w.set.Namespace)); err != nil {
		return nil, err
	}
	port := etcdPort(w.pod)
	for _, service := range services.Items {
		spec, isHeadless := service.Spec, service.Spec.ClusterIP == corev1.ClusterIPNone
		i := slices.IndexFunc(spec.Ports, func(p corev1.ServicePort) bool {
			return p.TargetPort.IntVal == port.ContainerPort || port.Name != "" && p.TargetPort.StrVal == port.Name
		})
		selects := func(p corev1.Pod) bool { return labels.SelectorFromSet(spec.Selector).Matches(labels.Set(p.Labels)) }
		hasPodNames := isHeadless && service.Name == w.set.Spec.ServiceName // DNS does not depend on its ports.
		if len(spec.Selector) == 0 || !slices.ContainsFunc(w.pods, selects) || i < 0 && !hasPodNames {
			continue
		}
		s := savedService{Name: service.Name, Selector: spec.Selector, PublishNotReady: spec.PublishNotReadyAddresses}
		if i >= 0 {
			s.Port = spec.Ports[i]
		}
		if j := slices.IndexFunc(w.claim.Services, func(c savedService) bool { return c.Name == s.Name }); j >= 0 && !w.claim.Open {
			s.PublishNotReady = w.claim.Services[j].PublishNotReady // An earlier run has changed it.
		}
		if redirect && (!isHeadless || port.ContainerPort == names.PortClient) { // A headless Service cannot map ports.
			s.Redirect = m.chooseRedirection(ctx, target, s, hasPodNames)
		}
		saved = append(saved, s)
	}
	return saved, nil
}

// chooseRedirection keeps the names of pods if Kubernetes accepts the EndpointSlice. Not every user may write one.
func (m *move) chooseRedirection(ctx context.Context, target *v1alpha1.EtcdCluster, s savedService, hasPodNames bool) redirection {
	if !hasPodNames {
		return bySelector
	}
	if m.target == nil { // A dry run has no address to try.
		return bySlice
	}
	slice, err := m.buildSlice(ctx, target, s)
	if err != nil || client.IgnoreAlreadyExists(m.sess.Create(ctx, slice, client.DryRunAll)) != nil || m.deleteOldEndpoints(ctx, s.Name, client.DryRunAll) != nil {
		return bySelector
	}
	return bySlice
}

func sliceName(service string) string { return service + "-moved" }

func (m *move) buildSlice(ctx context.Context, target *v1alpha1.EtcdCluster, s savedService) (*discoveryv1.EndpointSlice, error) {
	set, service := m.workload.set, &corev1.Service{}
	if err := m.sess.Get(ctx, client.ObjectKey{Namespace: target.Namespace, Name: names.ClientService(target.Name)}, service); err != nil {
		return nil, err
	}
	slice := &discoveryv1.EndpointSlice{
		ObjectMeta: metav1.ObjectMeta{Namespace: target.Namespace, Name: sliceName(s.Name), Labels: map[string]string{
			discoveryv1.LabelServiceName: s.Name, discoveryv1.LabelManagedBy: v1alpha1.CreatedByPlugin,
		}},
		AddressType: discoveryv1.AddressTypeIPv4,
		Ports:       []discoveryv1.EndpointPort{{Name: &s.Port.Name, Port: new(int32(names.PortClient))}},
	}
	podsettings.AddMetadata(slice, target.Spec.CommonMetadata)
	if strings.Contains(service.Spec.ClusterIP, ":") {
		slice.AddressType = discoveryv1.AddressTypeIPv6
	}
	var first int32
	if set.Spec.Ordinals != nil {
		first = set.Spec.Ordinals.Start
	}
	for i := range max(1, m.workload.claim.Replicas) {
		slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
			Addresses: []string{service.Spec.ClusterIP}, Hostname: new(fmt.Sprintf("%s-%d", set.Name, first+i)),
			Conditions: discoveryv1.EndpointConditions{Ready: new(true)},
		})
	}
	return slice, nil
}

// patchService sets the selector of a Service, the target of its port for clients, and publishNotReadyAddresses. A deleted Service is ignored.
func (w *workload) patchService(ctx context.Context, s savedService) error {
	service := &corev1.Service{}
	if err := w.sess.Get(ctx, client.ObjectKey{Namespace: w.sess.Namespace, Name: s.Name}, service); err != nil {
		return client.IgnoreNotFound(err)
	}
	before := service.DeepCopy()
	service.Spec.Selector, service.Spec.PublishNotReadyAddresses = s.Selector, s.PublishNotReady
	for i, p := range service.Spec.Ports {
		if p.Port == s.Port.Port {
			service.Spec.Ports[i].TargetPort = s.Port.TargetPort
		}
	}
	return w.sess.Patch(ctx, service, client.MergeFrom(before), fieldOwner)
}

// redirected returns the Service as it is after the move.
func (s savedService) redirected(target string) savedService {
	s.Selector, s.PublishNotReady, s.Port.TargetPort = nil, false, intstr.FromInt32(names.PortClient)
	if s.Redirect == bySelector {
		s.Selector = labels.Merge(etcdcluster.MemberLabels(target), labels.Set{v1alpha1.LabelServing: "true"})
	}
	return s
}

// redirectServices leads the Services in the claim to the target. It can be repeated.
func (m *move) redirectServices(ctx context.Context) error {
	for _, s := range m.workload.claim.Services {
		if s.Redirect == bySlice {
			slice, err := m.buildSlice(ctx, m.target, s)
			if err == nil {
				err = client.IgnoreAlreadyExists(m.sess.Create(ctx, slice, fieldOwner))
			}
			if err != nil {
				return err
			}
		}
		if s.Redirect == "" {
			continue
		}
		if err := m.workload.patchService(ctx, s.redirected(m.target.Name)); err != nil {
			return err
		}
		if s.Redirect == bySlice {
			if err := m.deleteOldEndpoints(ctx, s.Name); err != nil {
				return err
			}
		}
	}
	return nil
}

// deleteOldEndpoints deletes the addresses that Kubernetes leaves behind when a Service loses its selector.
func (m *move) deleteOldEndpoints(ctx context.Context, service string, options ...client.DeleteOption) error {
	endpoints := &corev1.Endpoints{} //nolint:staticcheck // Kubernetes would mirror it to an EndpointSlice
	endpoints.Namespace, endpoints.Name = m.sess.Namespace, service
	err, list := client.IgnoreNotFound(m.sess.Delete(ctx, endpoints, options...)), &discoveryv1.EndpointSliceList{}
	err = cmp.Or(err, m.sess.List(ctx, list, client.InNamespace(m.sess.Namespace), client.MatchingLabels{discoveryv1.LabelServiceName: service}))
	for _, slice := range list.Items {
		if strings.HasSuffix(slice.Labels[discoveryv1.LabelManagedBy], "-controller.k8s.io") {
			err = cmp.Or(err, client.IgnoreNotFound(m.sess.Delete(ctx, &slice, options...)))
		}
	}
	return err
}

// restoreServices leads the Services in the claim to the source. While that is fenced, they include pods that are not ready.
func (w *workload) restoreServices(ctx context.Context, isFenced bool) error {
	for _, s := range w.claim.Services {
		s.PublishNotReady = s.PublishNotReady || isFenced
		err := w.patchService(ctx, s)
		if err == nil && s.Redirect == bySlice {
			err = w.sess.Delete(ctx, &discoveryv1.EndpointSlice{ObjectMeta: metav1.ObjectMeta{Namespace: w.sess.Namespace, Name: sliceName(s.Name)}})
		}
		if err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	}
	return nil
}

// formatOldNames returns a manifest with the redirected Services, or "" if there are none.
func (m *move) formatOldNames(ctx context.Context, target *v1alpha1.EtcdCluster) (manifest string, _ error) {
	for _, s := range m.workload.claim.Services {
		if s.Redirect == "" {
			continue
		}
		live := &corev1.Service{}
		if err := m.sess.Get(ctx, client.ObjectKey{Namespace: target.Namespace, Name: s.Name}, live); client.IgnoreNotFound(err) != nil {
			return "", err
		}
		s = s.redirected(target.Name)
		spec := live.Spec // Without its class or source ranges, a private load balancer would become public.
		spec.Selector, spec.ClusterIP, spec.ClusterIPs, spec.HealthCheckNodePort = s.Selector, "", nil, 0
		if spec.Ports = []corev1.ServicePort{s.Port}; s.Port.Port == 0 {
			spec.Ports = nil
		}
		if live.Spec.ClusterIP == corev1.ClusterIPNone || s.Redirect == bySlice {
			spec.ClusterIP = corev1.ClusterIPNone
		}
		// An annotation may keep a load balancer private. Those of deployment tools would claim the Service for the old release.
		maps.DeleteFunc(live.Annotations, func(key, _ string) bool { return toolAnnotation.MatchString(key) })
		manifest += formatObject("v1", "Service", metav1.ObjectMeta{Name: s.Name, Annotations: live.Annotations}, map[string]any{"spec": spec})
		if s.Redirect == bySlice {
			slice, err := m.buildSlice(ctx, target, s)
			if err != nil {
				return "", err
			}
			manifest += formatObject(discoveryv1.SchemeGroupVersion.String(), "EndpointSlice", metav1.ObjectMeta{Name: slice.Name, Labels: slice.Labels},
				map[string]any{"addressType": slice.AddressType, "ports": slice.Ports, "endpoints": slice.Endpoints})
		}
	}
	return manifest, nil
}

var toolAnnotation = regexp.MustCompile(`(helm\.sh|argoproj\.io|fluxcd\.io|kubectl\.kubernetes\.io)/`)

// formatObject returns a YAML document.
func formatObject(apiVersion, kind string, metadata metav1.ObjectMeta, fields map[string]any) string {
	fields["apiVersion"], fields["kind"], fields["metadata"] = apiVersion, kind, metadata
	text, _ := yaml.Marshal(fields) // Kubernetes' types can always be encoded.
	return "---\n" + string(text)
}
