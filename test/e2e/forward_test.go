//go:build e2e

package e2e

import (
	"bytes"
	"fmt"
	"net/http"
	"testing"
	"time"

	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
)

// portForward forwards a pod's port to 127.0.0.1 until the test ends, and returns the local address.
func (ns *namespace) portForward(pod string, port int) string {
	ns.t.Helper()
	return portForward(ns.t, ns.name, pod, port)
}

func portForward(t testing.TB, namespace, pod string, port int) string {
	t.Helper()
	address, stop, err := startPortForward(namespace, pod, port)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)
	return address
}

// startPortForward forwards a pod's port to 127.0.0.1 until stop is called.
func startPortForward(namespace, pod string, port int) (address string, stop func(), err error) {
	fail := func(err error) (string, func(), error) {
		return "", nil, fmt.Errorf("forward port %d of pod %s: %w", port, pod, err)
	}
	transport, upgrader, err := spdy.RoundTripperFor(testEnv.config)
	if err != nil {
		return fail(err)
	}
	url := testEnv.clientset.CoreV1().RESTClient().Post().Namespace(namespace).Resource("pods").Name(pod).SubResource("portforward").URL()
	dialer := spdy.NewDialer(upgrader, &http.Client{Transport: transport}, http.MethodPost, url)
	done, ready, out := make(chan struct{}), make(chan struct{}), &bytes.Buffer{}
	newForwarder := func(localPort uint16, ready chan struct{}) (*portforward.PortForwarder, error) {
		return portforward.NewOnAddresses(dialer, []string{"127.0.0.1"}, []string{fmt.Sprintf("%d:%d", localPort, port)}, done, ready, nil, nil)
	}
	forwarder, err := newForwarder(0, ready)
	if err != nil {
		return fail(err)
	}
	forwardErr := make(chan error, 1)
	go func() { forwardErr <- forwarder.ForwardPorts() }()
	select {
	case <-ready:
	case err := <-forwardErr:
		return fail(fmt.Errorf("%w %s", err, out))
	case <-time.After(shortTimeout):
		close(done)
		return fail(fmt.Errorf("no answer within %s", shortTimeout))
	}
	ports, err := forwarder.GetPorts()
	if err != nil {
		close(done)
		return fail(err)
	}
	go func() {
		for err := <-forwardErr; err != nil; { // Forwarding stops when the pod refuses a connection. The pod may not be listening yet, so start it again.
			select {
			case <-done:
				return // otherwise the loop would dial a deleted pod until the suite exits
			case <-time.After(200 * time.Millisecond):
			}
			if forwarder, err = newForwarder(ports[0].Local, make(chan struct{})); err == nil {
				err = forwarder.ForwardPorts()
			}
		}
	}()
	return fmt.Sprintf("127.0.0.1:%d", ports[0].Local), func() { close(done) }, nil
}
