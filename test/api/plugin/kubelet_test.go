//go:build envtest

package plugin

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/httpstream"      //nolint:staticcheck // client-go asks for these types still
	"k8s.io/apimachinery/pkg/util/httpstream/spdy" //nolint:staticcheck // as above
	"k8s.io/client-go/tools/portforward"
)

const nodeName = "node"

// kubelet is the state of the fake kubelet, which serves port-forwards and logs to the API server.
var kubelet struct {
	once sync.Once
	mu   sync.Mutex
	// ports maps "namespace/pod:port" to its connection handler.
	ports map[string]func(net.Conn)
	logs  map[string]string // keyed by "namespace/pod"
}

// startKubelet starts the fake kubelet and registers its Node, once for all tests.
func startKubelet(t *testing.T) {
	t.Helper()
	kubelet.once.Do(func() {
		kubelet.ports, kubelet.logs = map[string]func(net.Conn){}, map[string]string{}
		mux := http.NewServeMux()
		mux.HandleFunc("GET /containerLogs/{namespace}/{pod}/{container}", serveLogs)
		mux.HandleFunc("POST /portForward/{namespace}/{pod}", servePorts)
		httpServer := httptest.NewTLSServer(mux) // It is never closed, because all tests share it.
		_, port, _ := net.SplitHostPort(httpServer.Listener.Addr().String())
		portNumber, _ := strconv.Atoi(port)
		node := &corev1.Node{Name: nodeName}
		createObjects(t, node)
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "127.0.0.1"}}
		node.Status.DaemonEndpoints.KubeletEndpoint.Port = int32(portNumber)
		if err := server.Status().Update(t.Context(), node); err != nil {
			t.Fatal(err)
		}
	})
}

// setPortHandler registers the handler for connections that are forwarded to a port of the pod.
func setPortHandler(pod *corev1.Pod, port int, serve func(net.Conn)) {
	key := fmt.Sprintf("%s/%s:%d", pod.Namespace, pod.Name, port)
	kubelet.mu.Lock()
	defer kubelet.mu.Unlock()
	kubelet.ports[key] = serve
}

// setPodLog sets the log of a pod. The text is served as is, so it must include any timestamps.
func setPodLog(pod *corev1.Pod, log string) {
	kubelet.mu.Lock()
	defer kubelet.mu.Unlock()
	kubelet.logs[pod.Namespace+"/"+pod.Name] = log
}

func serveLogs(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("previous") == "true" {
		http.Error(w, "previous terminated container not found", http.StatusBadRequest)
		return
	}
	for sentBytes := 0; ; {
		kubelet.mu.Lock()
		log := kubelet.logs[r.PathValue("namespace")+"/"+r.PathValue("pod")]
		kubelet.mu.Unlock()
		_, _ = io.WriteString(w, log[sentBytes:])
		sentBytes = len(log)
		if r.URL.Query().Get("follow") != "true" {
			return
		}
		_ = http.NewResponseController(w).Flush()
		select {
		case <-time.After(20 * time.Millisecond):
		case <-r.Context().Done():
			return
		}
	}
}

func servePorts(w http.ResponseWriter, r *http.Request) {
	if _, err := httpstream.Handshake(r, w, []string{portforward.PortForwardProtocolV1Name}); err != nil {
		return
	}
	streams := make(chan httpstream.Stream, 8)
	connection := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(s httpstream.Stream, _ <-chan struct{}) error {
		streams <- s
		return nil
	})
	if connection == nil {
		return
	}
	defer func() { _ = connection.Close() }()
	errorStreams := map[string]httpstream.Stream{}
	for {
		select {
		case s := <-streams:
			requestID := s.Headers().Get(corev1.PortForwardRequestIDHeader)
			if s.Headers().Get(corev1.StreamType) == corev1.StreamTypeError {
				errorStreams[requestID] = s
				continue
			}
			key := fmt.Sprintf("%s/%s:%s", r.PathValue("namespace"), r.PathValue("pod"), s.Headers().Get(corev1.PortHeader))
			go forwardStream(key, s, errorStreams[requestID])
		case <-connection.CloseChan():
			return
		}
	}
}

func forwardStream(key string, dataStream, errorStream httpstream.Stream) {
	defer func() { _ = errorStream.Close() }()
	kubelet.mu.Lock()
	serve := kubelet.ports[key]
	kubelet.mu.Unlock()
	if serve == nil {
		_, _ = io.WriteString(errorStream, "no handler for "+key)
		_ = dataStream.Reset()
		return
	}
	streamEnd, podEnd := net.Pipe()
	go serve(podEnd)
	go func() { _, _ = io.Copy(streamEnd, dataStream); _ = streamEnd.Close() }()
	_, _ = io.Copy(dataStream, streamEnd)
	_ = dataStream.Close()
}

// terminateTLS returns a handler that terminates TLS like a member, and forwards the plaintext to address.
func terminateTLS(config *tls.Config, address string) func(net.Conn) {
	return func(conn net.Conn) {
		clientConn := tls.Server(conn, config)
		defer func() { _ = clientConn.Close() }()
		if clientConn.Handshake() != nil {
			return
		}
		upstream, err := net.Dial("tcp", strings.TrimPrefix(address, "http://"))
		if err != nil {
			return
		}
		defer func() { _ = upstream.Close() }()
		go func() { _, _ = io.Copy(upstream, clientConn); _ = upstream.Close() }()
		_, _ = io.Copy(clientConn, upstream)
	}
}
