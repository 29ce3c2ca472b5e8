package main

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
)

// TestOperatorWaitsForAPIServer has an API server that first drops connections, then lacks its database, and then answers.
func TestOperatorWaitsForAPIServer(t *testing.T) {
	t.Parallel()
	var status, requests atomic.Int64
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1); status.Load() == 0 {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(int(status.Load()))
	}))
	defer api.Close()

	o, result := defaultOptions(), make(chan error, 1)
	o.probeAddress = listenBriefly(t, "127.0.0.1:0")
	go func() { result <- awaitAPIServer(t.Context(), &rest.Config{Host: api.URL}, o) }()

	for _, outage := range []int64{0, http.StatusGatewayTimeout} {
		status.Store(outage)
		repeated := requests.Load() + 2
		hasRetried := func(context.Context) (bool, error) { return requests.Load() >= repeated || len(result) > 0, nil }
		if err := wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true, hasRetried); err != nil || len(result) > 0 {
			t.Fatalf("the operator does not wait after the status %d: %v", outage, err)
		}
	}

	for path, want := range map[string]int{"/healthz": http.StatusOK, "/readyz": http.StatusServiceUnavailable} {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+o.probeAddress+path, nil)
		response, err := http.DefaultClient.Do(request)
		if err != nil || response.StatusCode != want {
			t.Fatalf("%s gives %v and %v, want %d", path, response, err, want)
		}
		_ = response.Body.Close()
	}

	status.Store(http.StatusForbidden)
	if err := <-result; err != nil {
		t.Errorf("after the API server has answered: %v", err)
	}
	listenBriefly(t, o.probeAddress)
}

func TestOperatorDoesNotWaitForWrongCertificate(t *testing.T) {
	t.Parallel()
	api := httptest.NewTLSServer(http.NotFoundHandler())
	defer api.Close()

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := awaitAPIServer(ctx, &rest.Config{Host: api.URL}, &options{probeAddress: disabledAddress}); err != nil {
		t.Error(err)
	}
}

// listenBriefly fails unless an address is free, and returns it with its port.
func listenBriefly(t *testing.T, address string) string {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	return listener.Addr().String()
}
