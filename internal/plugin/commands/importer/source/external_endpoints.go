package source

import (
	"context"
	"net"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Check returns an error if Quorate runs the source, or an endpoint is a Service that routes only to ready pods. A fenced
// member fails its readiness probe, so neither the last copy nor --undo could reach it.
func (e *External) Check(ctx context.Context) error {
	if e.etcd.identity.IsQuorate {
		return exit.UsageErrorf("%s is managed by Quorate, so nothing was done. Move it with --from NAMESPACE/NAME", e.etcd.Name)
	}
	for _, address := range e.relay.addresses {
		host, _, _ := net.SplitHostPort(address)
		if service, found := findReadyOnlyService(ctx, e.destination.Session, host); found {
			return exit.UsageErrorf("%s is an address of the Service %s, which may drop the members once they refuse writes, so nothing was done. "+
				"In the key endpoints of Secret %s, list each pod's IP address, or its name in a headless Service with publishNotReadyAddresses: true",
				host, service, e.secretName)
		}
	}
	return nil
}

// findReadyOnlyService resolves a host of the form [POD.]SERVICE[.NAMESPACE[.svc[.DOMAIN]]]. If the user cannot read the Service,
// only the name decides: SERVICE.NAMESPACE.svc is the usual address for applications.
func findReadyOnlyService(ctx context.Context, sess *session.Session, host string) (_ client.ObjectKey, found bool) {
	labels := strings.Split(host, ".")
	svcIndex := slices.Index(labels, "svc")
	if svcIndex >= 2 {
		labels = labels[:svcIndex]
	}
	var candidates []client.ObjectKey
	if len(labels) <= 2 && svcIndex < 2 {
		candidates = append(candidates, client.ObjectKey{Namespace: sess.Namespace, Name: labels[len(labels)-1]})
	}
	if n := len(labels); n == 2 || n == 3 {
		candidates = append(candidates, client.ObjectKey{Namespace: labels[n-1], Name: labels[n-2]})
	}
	for _, key := range candidates {
		service := &corev1.Service{}
		switch err := sess.Get(ctx, key, service); {
		case err == nil:
			return key, len(service.Spec.Selector) > 0 && !service.Spec.PublishNotReadyAddresses
		case apierrors.IsForbidden(err) && svcIndex == 2:
			return key, true
		}
	}
	return client.ObjectKey{}, false
}
