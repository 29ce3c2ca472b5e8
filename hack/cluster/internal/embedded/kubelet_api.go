package embedded

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/cert"
	"k8s.io/cri-streaming/pkg/streaming/portforward"

	"github.com/quorate/quorate/hack/cluster/internal/config"
	"github.com/quorate/quorate/hack/cluster/internal/forward"
	"github.com/quorate/quorate/hack/cluster/internal/network"
)

// serveKubeletAPI serves logs and port forwarding until ctx ends. It accepts only the API server, which has authorized the user.
func (n *nodeRuntime) serveKubeletAPI(ctx context.Context) error {
	clientCAs, err := cert.NewPool(n.layout.PKI("ca.crt"))
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.Handle("/containerLogs/{namespace}/{pod}/{container}", n.podHandler((*podWorker).serveLogs))
	mux.Handle("/portForward/{namespace}/{pod}", n.podHandler((*podWorker).servePortForward))
	mux.HandleFunc("/", rejectUnsupported)
	server := &http.Server{
		Addr: n.cluster.ControlPlaneAddress(network.LoopbackKubeletPort).String(), Handler: mux, ReadHeaderTimeout: 10 * time.Second,
		TLSConfig: &tls.Config{
			ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: clientCAs,
			VerifyConnection: func(conn tls.ConnectionState) error {
				if conn.PeerCertificates[0].Subject.CommonName != config.KubeletClientName {
					return errors.New("the client is not the API server")
				}
				return nil
			},
		},
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	// All nodes share the API server's address, and so its serving certificate.
	if err := server.ListenAndServeTLS(n.layout.PKI("apiserver.crt"), n.layout.PKI("apiserver.key")); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// rejectUnsupported answers with a Status, the only form of error that reaches the user of kubectl exec.
func rejectUnsupported(out http.ResponseWriter, _ *http.Request) {
	status := apierrors.NewBadRequest("the embedded Kubernetes supports only logs and port-forward; for more, run make demo CLUSTER=kind").Status()
	status.APIVersion, status.Kind = "v1", "Status"
	out.WriteHeader(int(status.Code))
	_ = json.NewEncoder(out).Encode(status)
}

func (n *nodeRuntime) podHandler(serve func(*podWorker, http.ResponseWriter, *http.Request)) http.HandlerFunc {
	return func(out http.ResponseWriter, request *http.Request) {
		worker := n.findWorker(request.PathValue("namespace"), request.PathValue("pod"))
		if worker == nil || worker.ip == "" {
			http.NotFound(out, request)
			return
		}
		serve(worker, out, request)
	}
}

func (w *podWorker) servePortForward(out http.ResponseWriter, request *http.Request) {
	const idleTimeout, streamCreationTimeout = 4 * time.Hour, 30 * time.Second // the kubelet's defaults
	options, err := portforward.NewV4Options(request)
	if err != nil {
		http.Error(out, err.Error(), http.StatusBadRequest)
		return
	}
	portforward.ServePortForward(out, request, w, w.pod().Name, string(w.pod().UID), options, idleTimeout, streamCreationTimeout, portforward.SupportedProtocols)
}

// PortForward implements portforward.PortForwarder.
func (w *podWorker) PortForward(ctx context.Context, _, _ string, port int32, stream io.ReadWriteCloser) error {
	return forward.Proxy(ctx, stream, podAddress(w.ip, port))
}
