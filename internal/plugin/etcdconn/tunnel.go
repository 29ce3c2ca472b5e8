package etcdconn

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/httpstream" //nolint:staticcheck // client-go asks for these types still
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"

	"github.com/quorate/quorate/internal/plugin/session"
)

// dialPod connects to a port of a pod through the API server. Unlike `kubectl port-forward`, it opens no local port
// that other users of the machine could connect to.
func dialPod(ctx context.Context, sess *session.Session, namespace, pod string, port int) (net.Conn, error) {
	type dialResult struct {
		net.Conn
		error
	}
	results := make(chan dialResult, 1)
	go func() { // client-go's dialer does not take a context.
		conn, err := openTunnel(sess, namespace, pod, port)
		results <- dialResult{conn, err}
	}()
	select {
	case result := <-results:
		if result.error != nil {
			return nil, fmt.Errorf("forward port %d of pod %s: %w", port, pod, result.error)
		}
		return result.Conn, nil
	case <-ctx.Done():
		go func() {
			if result := <-results; result.Conn != nil {
				_ = result.Close()
			}
		}()
		return nil, ctx.Err()
	}
}

func openTunnel(sess *session.Session, namespace, pod string, port int) (net.Conn, error) {
	dialer, err := newPortForwardDialer(sess, namespace, pod)
	if err != nil {
		return nil, err
	}
	streamConn, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
	if err != nil {
		return nil, err
	}
	headers := http.Header{}
	headers.Set(corev1.PortHeader, strconv.Itoa(port))
	headers.Set(corev1.PortForwardRequestIDHeader, "0")
	headers.Set(corev1.StreamType, corev1.StreamTypeError)
	errorStream, err := streamConn.CreateStream(headers)
	if err != nil {
		return nil, errors.Join(err, streamConn.Close())
	}
	_ = errorStream.Close() // The error stream is only read.
	headers.Set(corev1.StreamType, corev1.StreamTypeData)
	dataStream, err := streamConn.CreateStream(headers)
	if err != nil {
		return nil, errors.Join(err, streamConn.Close())
	}
	// net.Pipe adds deadlines, which a stream does not support.
	callerEnd, tunnelEnd := net.Pipe()
	closeTunnel := func() { _ = tunnelEnd.Close(); _ = streamConn.Close() }
	go func() { _, _ = io.Copy(dataStream, tunnelEnd); closeTunnel() }()
	go func() { _, _ = io.Copy(tunnelEnd, dataStream); closeTunnel() }()
	go func() {
		if errorText, _ := io.ReadAll(errorStream); len(errorText) > 0 {
			closeTunnel() // For example, no process listens on the port.
		}
	}()
	return callerEnd, nil
}

// newPortForwardDialer returns a dialer that uses WebSocket, and falls back to SPDY for API servers and proxies that
// do not support it.
func newPortForwardDialer(sess *session.Session, namespace, pod string) (httpstream.Dialer, error) {
	url := sess.Clientset.CoreV1().RESTClient().Post().Namespace(namespace).Resource("pods").Name(pod).SubResource("portforward").URL()
	transport, upgrader, err := spdy.RoundTripperFor(sess.RESTConfig)
	if err != nil {
		return nil, err
	}
	spdyDialer := spdy.NewDialer(upgrader, &http.Client{Transport: transport}, http.MethodPost, url)
	websocketDialer, err := portforward.NewSPDYOverWebsocketDialer(url, sess.RESTConfig)
	if err != nil {
		return nil, err
	}
	// Fall back on any error, because WebSocket also needs the get permission on pods/portforward, which older Roles lack.
	return portforward.NewFallbackDialer(websocketDialer, spdyDialer, func(error) bool { return true }), nil
}

// NewPodDialer returns a function that connects to pods in the namespace through port-forwards. The first label of the
// host is the pod's name, as in demo-0.demo-peers.default.svc:2379.
func NewPodDialer(sess *session.Session, namespace string) func(context.Context, string) (net.Conn, error) {
	if sess.DialPod != nil {
		return sess.DialPod
	}
	return func(ctx context.Context, address string) (net.Conn, error) {
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			return nil, err
		}
		portNumber, err := strconv.Atoi(port)
		if err != nil {
			return nil, err
		}
		pod, _, _ := strings.Cut(host, ".")
		return dialPod(ctx, sess, namespace, pod, portNumber)
	}
}
