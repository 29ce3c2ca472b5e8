//nolint:staticcheck // Endpoints are deprecated, but kube-dns reads nothing else.
package redirect

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/lib/podsettings"
)

const (
	drainInterval = 50 * time.Millisecond
	drainTimeout  = 30 * time.Second
)

// podNames leads a headless Service without a selector, and the name of each old pod in it, to the target's client Service.
// CoreDNS reads the slice. kube-dns, which GKE Standard runs up to 1.35, reads only the Endpoints (kubernetes/dns#504).
type podNames struct {
	slice     *discoveryv1.EndpointSlice
	endpoints *corev1.Endpoints
}

func newPodNames(ctx context.Context, api client.Client, target *v1alpha1.EtcdCluster, s Service, pods []string) (podNames, error) {
	service := &corev1.Service{}
	if err := api.Get(ctx, client.ObjectKey{Namespace: target.Namespace, Name: names.ClientService(target.Name)}, service); err != nil {
		return podNames{}, err
	}
	address := service.Spec.ClusterIP

	slice := &discoveryv1.EndpointSlice{
		Namespace: target.Namespace, Name: oldnames.SliceName(s.Name), Labels: map[string]string{
			discoveryv1.LabelServiceName: s.Name, discoveryv1.LabelManagedBy: v1alpha1.CreatedByPlugin,
		},
		AddressType: discoveryv1.AddressTypeIPv4,
		Ports:       []discoveryv1.EndpointPort{{Name: &s.Port.Name, Port: new(int32(names.PortClient))}},
	}
	if strings.Contains(address, ":") {
		slice.AddressType = discoveryv1.AddressTypeIPv6
	}

	// Without the label, Kubernetes would copy the Endpoints to a second slice.
	endpoints := &corev1.Endpoints{
		Namespace: target.Namespace, Name: s.Name, Labels: map[string]string{
			discoveryv1.LabelSkipMirror: "true", v1alpha1.LabelCreatedBy: v1alpha1.CreatedByPlugin,
		},
		Subsets: []corev1.EndpointSubset{{Ports: []corev1.EndpointPort{{Name: s.Port.Name, Port: names.PortClient, Protocol: corev1.ProtocolTCP}}}},
	}

	for _, pod := range pods {
		slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
			Addresses: []string{address}, Hostname: &pod, Conditions: discoveryv1.EndpointConditions{Ready: new(true)},
		})
		endpoints.Subsets[0].Addresses = append(endpoints.Subsets[0].Addresses, corev1.EndpointAddress{IP: address, Hostname: pod})
	}
	podsettings.AddMetadata(slice, target.Spec.CommonMetadata)
	podsettings.AddMetadata(endpoints, target.Spec.CommonMetadata)
	return podNames{slice, endpoints}, nil
}

// TryPodNames returns the best way to redirect the headless Service of a StatefulSet that Kubernetes accepts from this user, and
// whether the user may also write its Endpoints. It changes nothing.
func TryPodNames(ctx context.Context, api client.Client, target *v1alpha1.EtcdCluster, s Service, pods []string) (_ Method, hasEndpoints bool) {
	dryRun := client.NewDryRunClient(api)
	wanted, err := newPodNames(ctx, api, target, s, pods)
	if err != nil || wanted.writeSlice(ctx, dryRun) != nil || wanted.deleteOldSlices(ctx, dryRun) != nil {
		return BySelector, false
	}

	err = wanted.writeEndpoints(ctx, dryRun)
	if hasEndpoints = err == nil; apierrors.IsForbidden(err) { // drainEndpoints only reads them.
		err = client.IgnoreNotFound(api.Get(ctx, client.ObjectKeyFromObject(wanted.endpoints), &corev1.Endpoints{}))
	}
	if err != nil {
		return BySelector, false
	}
	return BySlice, hasEndpoints
}

func (p podNames) writeSlice(ctx context.Context, api client.Client) error {
	slice := p.slice.DeepCopy()
	_, err := controllerutil.CreateOrUpdate(ctx, api, slice, func() error { slice.Endpoints = p.slice.Endpoints; return nil })
	return err
}

// replaceOldAddresses removes the addresses that Kubernetes leaves behind when a Service loses its selector.
func (p podNames) replaceOldAddresses(ctx context.Context, api client.Client, s Service) (hasEndpoints bool, err error) {
	err = p.writeEndpoints(ctx, api)
	if hasEndpoints = err == nil; apierrors.IsForbidden(err) {
		err = p.drainEndpoints(ctx, api, s)
	}
	return hasEndpoints, cmp.Or(err, p.deleteOldSlices(ctx, api))
}

// drainEndpoints lets Kubernetes empty the Endpoints for a user who may only read them. It would copy their old addresses to a slice.
func (p podNames) drainEndpoints(ctx context.Context, api client.Client, s Service) error {
	isDrained := func(ctx context.Context) (bool, error) {
		endpoints := &corev1.Endpoints{}
		err := api.Get(ctx, client.ObjectKeyFromObject(p.endpoints), endpoints)
		isFromMove := endpoints.Labels[discoveryv1.LabelSkipMirror] == "true"
		return isFromMove || len(endpoints.Subsets) == 0, client.IgnoreNotFound(err)
	}
	if done, err := isDrained(ctx); done || err != nil {
		return err
	}

	withoutPods := s
	withoutPods.Selector = map[string]string{v1alpha1.GroupName + "/no-pod": "true"}
	if err := patchService(ctx, api, p.endpoints.Namespace, withoutPods); err != nil {
		return err
	}
	if err := wait.PollUntilContextTimeout(ctx, drainInterval, drainTimeout, true, isDrained); err != nil {
		return fmt.Errorf("wait for Kubernetes to remove the old pods from Endpoints %s: %w", s.Name, err)
	}
	return patchService(ctx, api, p.endpoints.Namespace, s)
}

func (p podNames) deleteOldSlices(ctx context.Context, api client.Client) error {
	slices := &discoveryv1.EndpointSliceList{}
	ofService := client.MatchingLabels{discoveryv1.LabelServiceName: p.endpoints.Name}
	err := api.List(ctx, slices, client.InNamespace(p.endpoints.Namespace), ofService)

	for _, slice := range slices.Items {
		if strings.HasSuffix(slice.Labels[discoveryv1.LabelManagedBy], "-controller.k8s.io") {
			err = cmp.Or(err, client.IgnoreNotFound(api.Delete(ctx, &slice)))
		}
	}
	return err
}

// writeEndpoints may race with Kubernetes' controller, which follows the old pods until it sees that the selector is gone.
func (p podNames) writeEndpoints(ctx context.Context, api client.Client) error {
	hasLostRace := func(err error) bool { return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) }
	return retry.OnError(retry.DefaultBackoff, hasLostRace, func() error {
		endpoints := p.endpoints.DeepCopy()
		_, err := controllerutil.CreateOrUpdate(ctx, api, endpoints, func() error {
			endpoints.Labels, endpoints.Subsets = p.endpoints.Labels, p.endpoints.Subsets
			return nil
		})
		return err
	})
}

// deletePodNames deletes the slice of a Service that has its selector again. Kubernetes then overwrites the Endpoints, with their labels.
func deletePodNames(ctx context.Context, api client.Client, namespace, service string) error {
	slice := &discoveryv1.EndpointSlice{}
	err := api.Get(ctx, client.ObjectKey{Namespace: namespace, Name: oldnames.SliceName(service)}, slice)
	if err == nil {
		err = api.Delete(ctx, slice)
	}
	return client.IgnoreNotFound(err)
}
