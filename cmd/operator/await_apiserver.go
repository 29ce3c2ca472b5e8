package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/quorate/quorate/api/v1alpha1"
)

// awaitAPIServer returns once the API server can read its database. An operator that exits during an outage would be in the kubelet's
// back-off for minutes after it. Meanwhile, the probes report that the operator is alive and not ready.
func awaitAPIServer(ctx context.Context, config *rest.Config, o *options) error {
	config = rest.CopyConfig(config)
	config.Timeout = leaseRequestTimeout
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return fmt.Errorf("create a client: %w", err)
	}

	if o.probeAddress != disabledAddress {
		probes, err := newHTTPServer("probes", o.probeAddress, newProbeHandler(http.StatusServiceUnavailable), nil)
		if err != nil {
			return err
		}
		go func() { _ = probes.Server.Serve(probes.Listener) }()
		defer func() { _, _ = probes.Listener.Close(), probes.Server.Close() }() // The manager listens on the same address next.
	}

	// The API server answers for its version even without its database. A refusal of this request is reported by the later checks.
	list := client.RESTClient().Get().AbsPath("apis", v1alpha1.GroupVersion.String()).Resource("etcdclusters").Param("limit", "1")
	if len(o.watchNamespaces) > 0 {
		list = list.Namespace(o.watchNamespaces[0])
	}

	var reportedAt time.Time
	return wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		err := list.Do(ctx).Error()
		if !isOutage(err) {
			return true, nil
		}

		if time.Since(reportedAt) > time.Minute {
			ctrl.Log.Info("waiting for the API server; the etcd clusters serve meanwhile", "server", config.Host, "cause", err.Error())
			reportedAt = time.Now()
		}
		return false, nil
	})
}

// isOutage reports whether waiting can cure the error of a request, which may be nil.
func isOutage(err error) bool {
	if answer, ok := errors.AsType[*apierrors.StatusError](err); ok {
		return answer.Status().Code >= http.StatusInternalServerError || apierrors.IsTooManyRequests(err)
	}
	_, hasWrongCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	return err != nil && !hasWrongCertificate
}
