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
	"os"
	"sync"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// agent stands for the agent of one pod: it reports what a test says it sees,
// on an address of its own.
type agent struct {
	address string
	mu      sync.Mutex
	report  memberapi.Report
	joins   []memberapi.JoinRequest
	drained string // the last withdrawal
	// onJoin, when set, answers an authorization in place of the agent.
	onJoin func(memberapi.JoinRequest) error
	server *http.Server
}

var addresses atomic.Int32

// nextAddress is one that no other agent has, not even of the program that has started this one.
func nextAddress() string {
	network, n := "127.10", addresses.Add(1)
	if os.Getenv(ownServer) != "" {
		network = "127.11"
	}
	return fmt.Sprintf("%s.%d.%d", network, n/250, n%250+1)
}

// newAgent serves the protocol with the certificate of the cluster's members.
func newAgent(t *testing.T, namespace string, report memberapi.Report) *agent {
	t.Helper()
	a := &agent{address: nextAddress(), report: report}
	listener, err := tls.Listen("tcp", net.JoinHostPort(a.address, fmt.Sprint(memberapi.Port)), &tls.Config{
		MinVersion:         tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return handshake(namespace) },
	})
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+memberapi.PathReport, func(w http.ResponseWriter, _ *http.Request) { a.answer(w) })
	mux.HandleFunc("POST "+memberapi.PathFormed, func(w http.ResponseWriter, _ *http.Request) { a.answer(w) })
	mux.HandleFunc("POST "+memberapi.PathJoin, a.join)
	mux.HandleFunc("POST "+memberapi.PathDrain, obey(a, a.drain))
	mux.HandleFunc("POST "+memberapi.PathPrepare, obey(a, a.prepare))
	mux.HandleFunc("POST "+memberapi.PathDefragment, obey(a, a.defragment))
	mux.HandleFunc("POST "+memberapi.PathHalt, obey(a, a.halt))
	mux.HandleFunc("POST "+memberapi.PathSurvive, obey(a, a.survive))
	a.server = &http.Server{Handler: mux} //nolint:gosec // a test
	go func() { _ = a.server.Serve(listener) }()
	t.Cleanup(func() { _ = a.server.Close() })
	return a
}

// handshake is what an agent goes by: the members' Secret as it is now.
func handshake(namespace string) (*tls.Config, error) {
	secret := &corev1.Secret{}
	key := client.ObjectKey{Namespace: namespace, Name: pki.MemberTLS.SecretName("demo")}
	if err := apiServer.Get(context.Background(), key, secret); err != nil {
		return nil, err
	}
	cert, err := tls.X509KeyPair(secret.Data["control.crt"], secret.Data["control.key"])
	clients := x509.NewCertPool()
	clients.AppendCertsFromPEM(secret.Data["control-ca.crt"])
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert,
	}, err
}

// stop ends the agent with its pod and returns what it saw last.
func (a *agent) stop() memberapi.Report {
	_ = a.server.Close()
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.report
}

func (a *agent) answer(w http.ResponseWriter) {
	a.mu.Lock()
	defer a.mu.Unlock()
	report := a.report
	if report.Etcd != nil {
		etcd, drained := *report.Etcd, a.drained
		etcd.Drained = &drained
		report.Etcd = &etcd
	}
	_ = json.NewEncoder(w).Encode(report)
}

// obey serves a request that changes the agent, and answers with its report.
func obey[T any](a *agent, change func(T)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var request T
		_ = json.NewDecoder(r.Body).Decode(&request)
		a.mu.Lock()
		change(request)
		a.mu.Unlock()
		a.answer(w)
	}
}

func (a *agent) drain(r memberapi.DrainRequest) { a.drained = r.Withdrawal }

func (a *agent) defragment(memberapi.DefragmentRequest) {
	e := *a.report.Etcd
	e.Defragmenting = true
	a.report.Etcd = &e
}

func (a *agent) prepare(r memberapi.PrepareRequest) {
	a.report.Step = nil
	if r.To != "" {
		a.report.Step = &memberapi.Step{To: r.To, State: memberapi.StepWorking}
	}
}

func (a *agent) halt(r memberapi.HaltRequest) {
	a.report.State, a.report.Etcd, a.report.Log = memberapi.StateHalted, nil, &memberapi.LogPosition{Term: 2, Index: 10}
	a.report.Volume.Halted = r.Grant
}

func (a *agent) survive(r memberapi.SurviveRequest) { a.report.Volume.Survived = r.Grant }

func (a *agent) join(w http.ResponseWriter, r *http.Request) {
	var request memberapi.JoinRequest
	_ = json.NewDecoder(r.Body).Decode(&request)
	a.mu.Lock()
	a.joins = append(a.joins, request)
	onJoin := a.onJoin
	a.mu.Unlock()
	if onJoin != nil {
		if err := onJoin(request); errors.Is(err, errHarm) {
			panic(http.ErrAbortHandler)
		} else if err != nil {
			w.WriteHeader(http.StatusConflict)
			_ = json.NewEncoder(w).Encode(memberapi.Refusal{Message: err.Error()})
			return
		}
	}
	a.answer(w)
}

// set changes what the agent reports.
func (a *agent) set(change func(*memberapi.Report)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change(&a.report)
}

func (a *agent) joined() []memberapi.JoinRequest {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.joins
}
