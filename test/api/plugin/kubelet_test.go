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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/httpstream"      //nolint:staticcheck // client-go asks for these types still
	"k8s.io/apimachinery/pkg/util/httpstream/spdy" //nolint:staticcheck // as above
	"k8s.io/client-go/tools/portforward"
)

const nodeName = "node"

// kubelet answers the API server in place of a node: it forwards ports and has logs.
var kubelet struct {
	once sync.Once
	mu   sync.Mutex
	// ports answer in place of a pod: "namespace/pod:port".
	ports map[string]func(net.Conn)
	logs  map[string]string // of "namespace/pod"
}

// startKubelet makes the node that the tests' pods are on.
func startKubelet(t *testing.T) {
	t.Helper()
	kubelet.once.Do(func() {
		kubelet.ports, kubelet.logs = map[string]func(net.Conn){}, map[string]string{}
		mux := http.NewServeMux()
		mux.HandleFunc("GET /containerLogs/{namespace}/{pod}/{container}", serveLogs)
		mux.HandleFunc("POST /portForward/{namespace}/{pod}", servePorts)
		served := httptest.NewTLSServer(mux) // for as long as the API server runs
		_, port, _ := net.SplitHostPort(served.Listener.Addr().String())
		number, _ := strconv.Atoi(port)
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeName}}
		create(t, node)
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "127.0.0.1"}}
		node.Status.DaemonEndpoints.KubeletEndpoint.Port = int32(number)
		if err := server.Status().Update(t.Context(), node); err != nil {
			t.Fatal(err)
		}
	})
}

// answers lets a port of a pod be served by a function.
func answers(pod *corev1.Pod, port int, serve func(net.Conn)) {
	key := fmt.Sprintf("%s/%s:%d", pod.Namespace, pod.Name, port)
	kubelet.mu.Lock()
	defer kubelet.mu.Unlock()
	kubelet.ports[key] = serve
}

// writes gives a pod its log, with the time before each line.
func writes(pod *corev1.Pod, log string) {
	kubelet.mu.Lock()
	defer kubelet.mu.Unlock()
	kubelet.logs[pod.Namespace+"/"+pod.Name] = log
}

func serveLogs(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("previous") == "true" {
		http.Error(w, "previous terminated container not found", http.StatusBadRequest)
		return
	}
	for shown := 0; ; {
		kubelet.mu.Lock()
		log := kubelet.logs[r.PathValue("namespace")+"/"+r.PathValue("pod")]
		kubelet.mu.Unlock()
		_, _ = io.WriteString(w, log[shown:])
		shown = len(log)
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
	complaints := map[string]httpstream.Stream{}
	for {
		select {
		case s := <-streams:
			request := s.Headers().Get(corev1.PortForwardRequestIDHeader)
			if s.Headers().Get(corev1.StreamType) == corev1.StreamTypeError {
				complaints[request] = s
				continue
			}
			key := fmt.Sprintf("%s/%s:%s", r.PathValue("namespace"), r.PathValue("pod"), s.Headers().Get(corev1.PortHeader))
			go forward(key, s, complaints[request])
		case <-connection.CloseChan():
			return
		}
	}
}

func forward(key string, data, complaints httpstream.Stream) {
	defer func() { _ = complaints.Close() }()
	kubelet.mu.Lock()
	serve := kubelet.ports[key]
	kubelet.mu.Unlock()
	if serve == nil {
		_, _ = io.WriteString(complaints, "nobody listens at "+key)
		_ = data.Reset()
		return
	}
	near, far := net.Pipe()
	go serve(far)
	go func() { _, _ = io.Copy(near, data); _ = near.Close() }()
	_, _ = io.Copy(data, near)
	_ = data.Close()
}

// withTLS ends TLS as a member does, and hands the rest to a plain address.
func withTLS(config *tls.Config, address string) func(net.Conn) {
	return func(conn net.Conn) {
		visitor := tls.Server(conn, config)
		defer func() { _ = visitor.Close() }()
		if visitor.Handshake() != nil {
			return
		}
		to, err := net.Dial("tcp", strings.TrimPrefix(address, "http://"))
		if err != nil {
			return
		}
		defer func() { _ = to.Close() }()
		go func() { _, _ = io.Copy(to, visitor); _ = to.Close() }()
		_, _ = io.Copy(visitor, to)
	}
}
