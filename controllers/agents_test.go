//go:build envtest

package controllers

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// fakeAgent simulates the agent of one pod. It serves the report that the test sets, on its own loopback address.
type fakeAgent struct {
	address        string
	mu             sync.Mutex
	report         memberapi.Report
	joins          []memberapi.JoinRequest
	lastWithdrawal string // Withdrawal of the last drain request
	fullStops      []memberapi.FullStopRequest
	// onJoin, if set, decides the result of a join request.
	onJoin func(memberapi.JoinRequest) error
	server *http.Server
	// delay is the time.Duration that a request for the report takes.
	delay                 atomic.Int64
	requests, connections atomic.Int32
}

var addressCounter atomic.Int32

// nextAddress returns a loopback address that no other agent uses, not even in another test process.
func nextAddress() string {
	n := addressCounter.Add(1)
	return fmt.Sprintf("%s.%d.%d", reservedNetwork().prefix, n/250, n%250+1)
}

// loopbackNetwork is a /16 network that belongs to the process that listens on its first address.
type loopbackNetwork struct {
	prefix      string
	reservation net.Listener
}

var reservedNetwork = sync.OnceValue(func() loopbackNetwork {
	for i := 220; i < 240; i++ { // The real members of other packages use 127.16 to 127.216, and the fleet those from 127.241.
		prefix := fmt.Sprintf("127.%d", i)
		if listener, err := net.Listen("tcp", net.JoinHostPort(prefix+".0.1", fmt.Sprint(memberapi.Port))); err == nil {
			return loopbackNetwork{prefix: prefix, reservation: listener}
		}
	}
	panic("other processes have reserved all loopback networks from 127.220 to 127.239")
})

// startFakeAgent serves the agent protocol with the cluster's member certificate.
func startFakeAgent(t *testing.T, namespace string, report memberapi.Report) *fakeAgent {
	t.Helper()
	a := &fakeAgent{address: nextAddress(), report: report}
	listener, err := tls.Listen("tcp", net.JoinHostPort(a.address, fmt.Sprint(memberapi.Port)), &tls.Config{
		MinVersion:         tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return loadAgentTLSConfig(namespace) },
	})
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+memberapi.PathReport, a.serveReport)
	mux.HandleFunc("POST "+memberapi.PathFormed, func(w http.ResponseWriter, _ *http.Request) { a.writeReport(w) })
	mux.HandleFunc("POST "+memberapi.PathJoin, a.serveJoin)
	mux.HandleFunc("POST "+memberapi.PathDrain, commandHandler(a, a.drain))
	mux.HandleFunc("POST "+memberapi.PathFullStop, commandHandler(a, func(r memberapi.FullStopRequest) { a.fullStops = append(a.fullStops, r) }))
	mux.HandleFunc("POST "+memberapi.PathPrepare, commandHandler(a, a.prepare))
	mux.HandleFunc("POST "+memberapi.PathDefragment, commandHandler(a, a.defragment))
	mux.HandleFunc("POST "+memberapi.PathCompare, commandHandler(a, a.compare))
	mux.HandleFunc("POST "+memberapi.PathHalt, commandHandler(a, a.halt))
	mux.HandleFunc("POST "+memberapi.PathForceNewCluster, commandHandler(a, a.survive))
	a.server = &http.Server{Handler: mux, ConnState: a.countConnection} //nolint:gosec // a test
	go func() { _ = a.server.Serve(listener) }()
	t.Cleanup(func() { _ = a.server.Close() })
	return a
}

// loadAgentTLSConfig builds the agent's TLS configuration from the current member Secret.
func loadAgentTLSConfig(namespace string) (*tls.Config, error) {
	secret := &corev1.Secret{}
	key := client.ObjectKey{Namespace: namespace, Name: pki.MemberTLS.SecretName("demo")}
	if err := apiServer.Get(context.Background(), key, secret); err != nil {
		return nil, err
	}
	cert, err := tls.X509KeyPair(secret.Data["control.crt"], secret.Data["control.key"])
	clientCAs := x509.NewCertPool()
	clientCAs.AppendCertsFromPEM(secret.Data["control-ca.crt"])
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, ClientCAs: clientCAs, ClientAuth: tls.RequireAndVerifyClientCert,
	}, err
}

// stop stops the agent, as the termination of its pod would, and returns its last report.
func (a *fakeAgent) stop() memberapi.Report {
	_ = a.server.Close()
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.report
}

func (a *fakeAgent) countConnection(_ net.Conn, state http.ConnState) {
	a.connections.Add(map[http.ConnState]int32{http.StateNew: 1, http.StateClosed: -1}[state])
}

func (a *fakeAgent) serveReport(w http.ResponseWriter, r *http.Request) {
	a.requests.Add(1)
	select {
	case <-time.After(time.Duration(a.delay.Load())):
		a.writeReport(w)
	case <-r.Context().Done():
	}
}

func (a *fakeAgent) writeReport(w http.ResponseWriter) {
	a.mu.Lock()
	defer a.mu.Unlock()
	report := a.report
	if report.Etcd != nil {
		etcd, drained := *report.Etcd, a.lastWithdrawal
		etcd.Drained = &drained
		report.Etcd = &etcd
	}
	_ = json.NewEncoder(w).Encode(report)
}

// commandHandler returns a handler that applies a request to the agent and responds with the agent's report.
func commandHandler[T any](a *fakeAgent, apply func(T)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var request T
		_ = json.NewDecoder(r.Body).Decode(&request)
		a.mu.Lock()
		apply(request)
		a.mu.Unlock()
		a.writeReport(w)
	}
}

func (a *fakeAgent) drain(r memberapi.DrainRequest) { a.lastWithdrawal = r.DrainID }

func (a *fakeAgent) defragment(memberapi.DefragmentRequest) {
	e := *a.report.Etcd
	e.Defragmenting = true
	a.report.Etcd = &e
}

func (a *fakeAgent) compare(r memberapi.CompareRequest) {
	a.report.Etcd.Comparing = &memberapi.ComparisonStatus{Round: r.Round}
	a.report.Etcd.Hashes = []memberapi.KeysHash{{Revision: r.Revision, Round: r.Round, Hash: 1}}
}

func (a *fakeAgent) prepare(r memberapi.PrepareRequest) {
	a.report.Upgrade = nil
	if r.To != "" {
		a.report.Upgrade = &memberapi.UpgradePreparation{To: r.To, State: memberapi.PreparationWorking}
	}
}

func (a *fakeAgent) halt(r memberapi.HaltRequest) {
	a.report.State, a.report.Etcd, a.report.Log = memberapi.StateHalted, nil, &memberapi.LogPosition{Term: 2, Index: 10}
	a.report.Volume.Halted = r.Grant
}

// survive forks the timeline, as member d0 of the cluster with the next ID.
func (a *fakeAgent) survive(r memberapi.ForceNewClusterRequest) {
	v, id := &a.report.Volume, r.ClusterID+1
	r.Origin.Parent = &v.Authorization.Timeline
	v.Authorization = &memberapi.Authorization{ClusterID: id, MemberID: 0xd0, Formed: true, Gate: r.Gate, Timeline: r.Origin.Begin(id, 5)}
	v.Halted, v.Survived = "", r.Grant
	a.report.State, a.report.Log, a.report.LocalMembers, a.report.Etcd = memberapi.StateRunning, nil, nil, runningReport("", 0xd0).Etcd
	a.report.Etcd.ClusterID, a.report.Etcd.Leader = id, 0xd0
}

func (a *fakeAgent) serveJoin(w http.ResponseWriter, r *http.Request) {
	var request memberapi.JoinRequest
	_ = json.NewDecoder(r.Body).Decode(&request)
	a.mu.Lock()
	a.joins = append(a.joins, request)
	onJoin := a.onJoin
	a.mu.Unlock()
	if onJoin != nil {
		if err := onJoin(request); errors.Is(err, errInjected) {
			panic(http.ErrAbortHandler)
		} else if err != nil {
			w.WriteHeader(http.StatusConflict)
			_ = json.NewEncoder(w).Encode(memberapi.Refusal{Message: err.Error()})
			return
		}
	}
	a.writeReport(w)
}

// updateReport modifies the agent's report under its lock.
func (a *fakeAgent) updateReport(change func(*memberapi.Report)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change(&a.report)
}

func (a *fakeAgent) joinRequests() []memberapi.JoinRequest {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.joins
}
