package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/session"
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
func (m *move) planServices(ctx context.Context, redirect bool) (saved []savedService, _ error) {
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
			s.Redirect = m.chooseRedirection(ctx, s, hasPodNames)
		}
		saved = append(saved, s)
	}
	return saved, nil
}

// chooseRedirection keeps the names of pods if Kubernetes accepts the EndpointSlice. Not every user may write one.
func (m *move) chooseRedirection(ctx context.Context, s savedService, hasPodNames bool) redirection {
	if !hasPodNames {
		return bySelector
	}
	if m.target == nil { // A dry run has no address to try.
		return bySlice
	}
	slice, err := m.buildSlice(ctx, s.Name, s.Port.Name, m.workload.listPodNames())
	if err != nil || client.IgnoreAlreadyExists(m.sess.Create(ctx, slice, client.DryRunAll)) != nil || m.deleteOldEndpoints(ctx, s.Name, client.DryRunAll) != nil {
		return bySelector
	}
	return bySlice
}

// listPodNames returns the names of the StatefulSet's pods before the move.
func (w *workload) listPodNames() (pods []string) {
	first := ptr.Deref(w.set.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start
	for i := range max(1, w.claim.Replicas) {
		pods = append(pods, fmt.Sprintf("%s-%d", w.set.Name, first+i))
	}
	return pods
}

// buildSlice returns the EndpointSlice that leads a Service and the names of the old pods to the target.
func (m *move) buildSlice(ctx context.Context, name, port string, pods []string) (*discoveryv1.EndpointSlice, error) {
	service := &corev1.Service{}
	if err := m.sess.Get(ctx, client.ObjectKey{Namespace: m.sess.Namespace, Name: names.ClientService(m.manifest.Name)}, service); err != nil {
		return nil, err
	}
	slice := &discoveryv1.EndpointSlice{
		ObjectMeta: metav1.ObjectMeta{Namespace: m.sess.Namespace, Name: oldnames.SliceName(name), Labels: map[string]string{
			discoveryv1.LabelServiceName: name, discoveryv1.LabelManagedBy: v1alpha1.CreatedByPlugin,
		}},
		AddressType: discoveryv1.AddressTypeIPv4,
		Ports:       []discoveryv1.EndpointPort{{Name: &port, Port: new(int32(names.PortClient))}},
	}
	podsettings.AddMetadata(slice, m.manifest.Spec.CommonMetadata)
	if strings.Contains(service.Spec.ClusterIP, ":") {
		slice.AddressType = discoveryv1.AddressTypeIPv6
	}
	for _, pod := range pods {
		slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
			Addresses: []string{service.Spec.ClusterIP}, Hostname: &pod, Conditions: discoveryv1.EndpointConditions{Ready: new(true)},
		})
	}
	return slice, nil
}

// patchService sets the selector of a Service, the target of its port for clients, and publishNotReadyAddresses. A deleted Service is ignored.
func patchService(ctx context.Context, sess *session.Session, s savedService) error {
	service := &corev1.Service{}
	if err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: s.Name}, service); err != nil {
		return client.IgnoreNotFound(err)
	}
	before := service.DeepCopy()
	service.Spec.Selector, service.Spec.PublishNotReadyAddresses = s.Selector, s.PublishNotReady
	for i, p := range service.Spec.Ports {
		if p.Port == s.Port.Port {
			service.Spec.Ports[i].TargetPort = s.Port.TargetPort
		}
	}
	if equality.Semantic.DeepEqual(before, service) {
		return nil
	}
	return sess.Patch(ctx, service, client.MergeFrom(before), fieldOwner)
}

// clientPortOf returns the only port of a Service in an oldnames.Record, or the zero value.
func clientPortOf(service corev1.Service) corev1.ServicePort {
	return append(service.Spec.Ports, corev1.ServicePort{})[0]
}

// redirectServices leads the old Services to the target. It can be repeated.
func (m *move) redirectServices(ctx context.Context, old oldnames.Record) error {
	for _, want := range old.Services {
		s := savedService{Name: want.Name, Selector: want.Spec.Selector, Port: clientPortOf(want)}
		if len(s.Selector) == 0 {
			slice, err := m.buildSlice(ctx, s.Name, s.Port.Name, old.Pods)
			if err != nil {
				return err
			}
			endpoints := slice.Endpoints
			if _, err := controllerutil.CreateOrUpdate(ctx, m.sess, slice, func() error { slice.Endpoints = endpoints; return nil }); err != nil {
				return err
			}
		}
		err := patchService(ctx, m.sess, s)
		if err == nil && len(s.Selector) == 0 {
			err = m.deleteOldEndpoints(ctx, s.Name)
		}
		if err != nil {
			return err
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

// restoreServices leads Services of the claim to the source. While that is fenced, they include pods that are not ready. It writes only
// what differs.
func (w *workload) restoreServices(ctx context.Context, services []savedService, isFenced bool) error {
	for _, s := range services {
		s.PublishNotReady = s.PublishNotReady || isFenced
		err, slice := patchService(ctx, w.sess, s), &discoveryv1.EndpointSlice{}
		if err == nil && s.Redirect == bySlice {
			if err = w.sess.Get(ctx, client.ObjectKey{Namespace: w.sess.Namespace, Name: oldnames.SliceName(s.Name)}, slice); err == nil {
				err = w.sess.Delete(ctx, slice)
			}
		}
		if client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

// buildOldNames returns the redirected Services of the claim, complete enough to create them again. It is zero unless the source is a StatefulSet.
func (m *move) buildOldNames(ctx context.Context, r record) (oldnames.Record, error) {
	w, credentials := m.workload, m.options.credentials
	if w.set == nil {
		return oldnames.Record{}, nil
	}
	old := oldnames.Record{
		StatefulSet: w.set.Name, UID: w.uid, Fence: r.Fence, Revision: r.Revision, Pods: w.listPodNames(),
		User: credentials.user, PasswordSecret: credentials.passwordSecret, TLSSecret: credentials.tlsSecret,
	}
	for _, s := range w.claim.Services {
		if s.Redirect == "" {
			continue
		}
		live := &corev1.Service{}
		if err := m.sess.Get(ctx, client.ObjectKey{Namespace: m.sess.Namespace, Name: s.Name}, live); client.IgnoreNotFound(err) != nil {
			return old, err
		}
		spec := live.Spec // Without its class or source ranges, a private load balancer would become public.
		spec.Selector, spec.Ports, spec.ClusterIP, spec.ClusterIPs, spec.HealthCheckNodePort, spec.PublishNotReadyAddresses = nil, nil, "", nil, 0, false
		if s.Redirect == bySelector {
			spec.Selector = labels.Merge(etcdcluster.MemberLabels(m.manifest.Name), labels.Set{v1alpha1.LabelServing: "true"})
		}
		if s.Port.TargetPort = intstr.FromInt32(names.PortClient); s.Port.Port != 0 {
			spec.Ports = []corev1.ServicePort{s.Port}
		}
		if live.Spec.ClusterIP == corev1.ClusterIPNone || s.Redirect == bySlice {
			spec.ClusterIP = corev1.ClusterIPNone
		}
		// An annotation may keep a load balancer private. Those of deployment tools would claim the Service for the old release.
		maps.DeleteFunc(live.Annotations, func(key, _ string) bool { return toolAnnotation.MatchString(key) })
		old.Services = append(old.Services, corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: s.Name, Annotations: live.Annotations}, Spec: spec})
	}
	return old, nil
}

var toolAnnotation = regexp.MustCompile(`(helm\.sh|argoproj\.io|fluxcd\.io|kubectl\.kubernetes\.io)/`)

// formatObject returns a YAML document.
func formatObject(apiVersion, kind string, metadata metav1.ObjectMeta, fields map[string]any) string {
	fields["apiVersion"], fields["kind"], fields["metadata"] = apiVersion, kind, metadata
	text, _ := yaml.Marshal(fields) // Kubernetes' types can always be encoded.
	return "---\n" + string(text)
}
