package main

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/util/flowcontrol"
	ctrl "sigs.k8s.io/controller-runtime"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

// leaseServer stores one Lease, and records the client address of the last request for it and of the last other request.
type leaseServer struct {
	mu                       sync.Mutex
	lease                    []byte
	contentType              string
	leaseClient, otherClient string
	hangs                    bool
	hungReads                int
}

func (s *leaseServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil { // A shutdown has canceled the renewal.
		return
	}
	s.mu.Lock()
	if s.hangs {
		if r.Method == http.MethodGet {
			s.hungReads++
		}
		s.mu.Unlock()
		<-r.Context().Done()
		return
	}
	defer s.mu.Unlock()
	if !strings.Contains(r.URL.Path, "/leases") {
		s.otherClient = r.RemoteAddr
		return
	}
	if s.leaseClient = r.RemoteAddr; r.Method != http.MethodGet {
		s.lease, s.contentType = body, r.Header.Get("Content-Type")
	}
	if s.lease == nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", s.contentType)
	_, _ = w.Write(s.lease)
}

// startLeader starts a manager whose other requests have used up their rate limit, and waits until it has the Lease.
func startLeader(ctx context.Context, t *testing.T) (*leaseServer, resourcelock.Interface, <-chan error) {
	t.Helper()
	s := &leaseServer{}
	server := httptest.NewUnstartedServer(s)
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	config := &rest.Config{Host: server.URL, TLSClientConfig: rest.TLSClientConfig{Insecure: true}, RateLimiter: flowcontrol.NewFakeNeverRateLimiter()}
	lock, err := newLeaderElectionLock(config, defaultOptions())
	if err != nil {
		t.Fatal(err)
	}
	mgr, err := newElectedManager(config, ctrl.Options{
		Metrics: metricsserver.Options{BindAddress: disabledAddress}, RenewDeadline: new(2 * time.Second), RetryPeriod: new(100 * time.Millisecond),
	}, lock)
	if err != nil {
		t.Fatal(err)
	}
	response, err := mgr.GetHTTPClient().Get(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	stopped := make(chan error, 1)
	go func() { stopped <- mgr.Start(ctx) }()
	select {
	case <-mgr.Elected():
	case <-time.After(30 * time.Second):
		t.Fatal("the manager did not get the Lease")
	}
	return s, lock, stopped
}

// TestLeaseSharesNothing verifies that the Lease has its own rate limit and connection, and is released at shutdown.
func TestLeaseSharesNothing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	s, lock, stopped := startLeader(ctx, t)
	cancel()
	if err := <-stopped; err != nil {
		t.Fatal(err)
	}
	if record, _, err := lock.Get(t.Context()); err != nil || record.HolderIdentity != "" {
		t.Errorf("the Lease was not released: %+v, %v", record, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leaseClient == s.otherClient {
		t.Errorf("all requests use the connection from %s", s.leaseClient)
	}
}

// TestOperatorStopsWithoutRenewal verifies that the manager stops at the deadline, without waiting for a release.
func TestOperatorStopsWithoutRenewal(t *testing.T) {
	s, _, stopped := startLeader(t.Context(), t)
	s.mu.Lock()
	s.hangs = true
	s.mu.Unlock()
	if err := <-stopped; err == nil {
		t.Error("the manager stopped without an error")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hungReads > 0 { // A renewal begins with a write, and a release with a read.
		t.Error("the manager kept running while it tried to release the Lease")
	}
}
