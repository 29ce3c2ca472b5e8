package fleet

import (
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// Proxy is one operator's route to the API server. It records requests, and can delay them.
type Proxy struct {
	server *httptest.Server

	mu                sync.Mutex
	delay, leaseDelay time.Duration
	traffic           Traffic
}

// Traffic describes the requests of an operator that the API server has answered.
type Traffic struct {
	Requests int
	// Writes omits Leases and dry runs.
	Writes []Write
	// LeaseRenewals holds the time of each successful write to a Lease. The first one acquired it.
	LeaseRenewals []time.Time
}

// Write is a request that modifies an object, with the status code of its response.
type Write struct {
	Method, Path string
	Code         int
}

func startProxy(upstream *rest.Config) (*Proxy, error) {
	p := &Proxy{}
	leases, leasesErr := p.newForwarder(*upstream)
	others, othersErr := p.newForwarder(*upstream)
	if err := errors.Join(leasesErr, othersErr); err != nil {
		return nil, err
	}
	p.server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.mu.Lock()
		forwarder, delay := others, p.delay
		if isLeaseRequest(r) {
			forwarder, delay = leases, p.leaseDelay
		}
		p.mu.Unlock()
		select {
		case <-time.After(delay):
			forwarder.ServeHTTP(w, r)
		case <-r.Context().Done():
		}
	}))
	p.server.EnableHTTP2, p.server.Config.ErrorLog = true, others.ErrorLog
	p.server.StartTLS()
	return p, nil
}

// newForwarder returns a handler with its own connection, so that Leases do not queue behind other requests here.
func (p *Proxy) newForwarder(upstream rest.Config) (*httputil.ReverseProxy, error) {
	target, err := url.Parse(upstream.Host)
	if err != nil {
		return nil, err
	}
	upstream.Dial = (&net.Dialer{}).DialContext
	forwarder := httputil.NewSingleHostReverseProxy(target)
	forwarder.ModifyResponse, forwarder.ErrorLog = p.recordResponse, log.New(io.Discard, "", 0)
	forwarder.Transport, err = rest.TransportFor(&upstream)
	return forwarder, err
}

func (p *Proxy) writeKubeconfig(path string) error {
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: p.server.Certificate().Raw})
	return clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"fleet": {Server: p.server.URL, CertificateAuthorityData: ca}},
		Contexts:       map[string]*clientcmdapi.Context{"fleet": {Cluster: "fleet"}},
		CurrentContext: "fleet",
	}, path)
}

func isLeaseRequest(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, "/apis/coordination.k8s.io/")
}

// SetDelays sets how long new requests for Leases, and all other new requests, wait before they are forwarded.
func (p *Proxy) SetDelays(leases, others time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.leaseDelay, p.delay = leases, others
}

func (p *Proxy) recordResponse(response *http.Response) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.traffic.Requests++
	switch r := response.Request; {
	case r.Method == http.MethodGet || r.URL.Query().Has("dryRun"):
	case !isLeaseRequest(r):
		p.traffic.Writes = append(p.traffic.Writes, Write{r.Method, r.URL.Path, response.StatusCode})
	case response.StatusCode < http.StatusMultipleChoices:
		p.traffic.LeaseRenewals = append(p.traffic.LeaseRenewals, time.Now())
	}
	return nil
}

// Traffic returns the requests since the start of the operator.
func (p *Proxy) Traffic() Traffic {
	p.mu.Lock()
	defer p.mu.Unlock()
	return Traffic{p.traffic.Requests, slices.Clone(p.traffic.Writes), slices.Clone(p.traffic.LeaseRenewals)}
}
