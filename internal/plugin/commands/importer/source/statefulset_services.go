package source

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/redirect"
)

// servicePlan is what a move will do to the Services that lead to the source's members.
type servicePlan struct {
	services []redirect.Service
	// obstacle is why no client could connect to the target under an old name, or "". No Service is redirected then.
	obstacle string
	// lostNames are the names in the source's certificate that the target's lacks.
	lostNames []string
	// lacksEndpoints is true if the user may write the EndpointSlice for the names of the pods, but no Endpoints.
	lacksEndpoints bool
}

func (s *StatefulSet) planServices(ctx context.Context, target *v1alpha1.EtcdCluster, isCreated bool) (plan servicePlan, _ error) {
	plan.obstacle, plan.lostNames = s.checkClients(ctx, target, isCreated)

	list := &corev1.ServiceList{}
	if err := s.sess.List(ctx, list, client.InNamespace(s.object.Namespace)); err != nil {
		return plan, err
	}
	for _, service := range list.Items {
		saved, leadsToMembers := s.saveService(service)
		if !leadsToMembers {
			continue
		}

		cannotMapPort := service.Spec.ClusterIP == corev1.ClusterIPNone && etcdPort(s.pod).ContainerPort != names.PortClient
		switch {
		case plan.obstacle != "" || cannotMapPort:
		case !s.hasPodNames(service):
			saved.Redirect = redirect.BySelector
		case !isCreated: // A dry run has no address to try.
			saved.Redirect = redirect.BySlice
		default:
			var hasEndpoints bool
			saved.Redirect, hasEndpoints = redirect.TryPodNames(ctx, s.sess, target, saved, s.listPodNames())
			plan.lacksEndpoints = saved.Redirect == redirect.BySlice && !hasEndpoints
		}
		plan.services = append(plan.services, saved)
	}
	return plan, nil
}

func (s *StatefulSet) checkClients(ctx context.Context, target *v1alpha1.EtcdCluster, isCreated bool) (obstacle string, lostNames []string) {
	obstacle, newCertificate := s.etcd.findClientObstacle(ctx, s.sess, s.secret, target, isCreated)
	if newCertificate == nil {
		return obstacle, nil
	}

	hosts := hostNames(s.serverCert.Load(), s.pod.Name)
	lostNames = slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return newCertificate.VerifyHostname(host) == nil })
	if len(lostNames) == len(hosts) {
		return "the new certificate has none of the old names", nil
	}
	return "", lostNames
}

// hasPodNames reports whether DNS has the names of the pods in a Service. That does not depend on its ports.
func (s *StatefulSet) hasPodNames(service corev1.Service) bool {
	return service.Spec.ClusterIP == corev1.ClusterIPNone && service.Name == s.object.Spec.ServiceName
}

// saveService returns a Service as it was before the move.
func (s *StatefulSet) saveService(service corev1.Service) (_ redirect.Service, leadsToMembers bool) {
	spec, port := service.Spec, etcdPort(s.pod)
	saved := redirect.Service{Name: service.Name, Selector: spec.Selector, PublishNotReady: spec.PublishNotReadyAddresses}

	isForClients := func(p corev1.ServicePort) bool {
		return p.TargetPort.IntVal == port.ContainerPort || port.Name != "" && p.TargetPort.StrVal == port.Name
	}
	clientPort := slices.IndexFunc(spec.Ports, isForClients)
	if clientPort >= 0 {
		saved.Port = spec.Ports[clientPort]
	}

	claim := s.Claim()
	if i := slices.IndexFunc(claim.Services, func(c redirect.Service) bool { return c.Name == saved.Name }); i >= 0 && !claim.Open {
		saved.PublishNotReady = claim.Services[i].PublishNotReady // An earlier run has changed it.
	}

	isSelected := func(p corev1.Pod) bool { return labels.SelectorFromSet(spec.Selector).Matches(labels.Set(p.Labels)) }
	selectsMembers := len(spec.Selector) > 0 && slices.ContainsFunc(s.pods, isSelected)
	return saved, selectsMembers && (clientPort >= 0 || s.hasPodNames(service))
}

// listPodNames returns the names of the pods before the move.
func (s *StatefulSet) listPodNames() (pods []string) {
	first := ptr.Deref(s.object.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start
	for i := range max(1, s.Claim().Replicas) {
		pods = append(pods, fmt.Sprintf("%s-%d", s.object.Name, first+i))
	}
	return pods
}

// OldNames implements Controller.
func (s *StatefulSet) OldNames(ctx context.Context, record moveplan.Record) (oldnames.Record, error) {
	if s.isDeleted {
		return oldnames.Record{}, nil
	}

	services, err := redirect.Describe(ctx, s.sess, s.destination.Manifest, s.Claim().Services)
	return oldnames.Record{
		StatefulSet: s.object.Name, UID: s.object.UID, Fence: record.Fence, Revision: record.Revision, Services: services, Pods: s.listPodNames(),
		User: s.credentials.User, PasswordSecret: s.credentials.PasswordSecret, TLSSecret: s.credentials.TLSSecret,
	}, err
}

// RestorePeerService implements Controller. The other Services lead to the target until the source has shown its data.
func (s *StatefulSet) RestorePeerService(ctx context.Context) error {
	peers := slices.DeleteFunc(s.Claim().Services, func(service redirect.Service) bool { return service.Name != s.object.Spec.ServiceName })
	return redirect.Restore(ctx, s.sess, s.object.Namespace, peers, true)
}
