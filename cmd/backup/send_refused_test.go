package main

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/realetcd"
)

// startRefusingAgent serves a control port that answers each snapshot with the refusal. It returns a request that sends to it.
func startRefusingAgent(t *testing.T, refusal *atomic.Pointer[memberapi.Refusal]) request {
	host := fmt.Sprintf("127.250.%d.%d", rand.IntN(250), 1+rand.IntN(250))
	address := fmt.Sprintf("%s:%d", host, memberapi.Port)
	files, err := transport.SelfCert(zap.NewNop(), t.TempDir(), []string{address}, 1)
	must(t, err)
	cert, err := os.ReadFile(files.CertFile)
	must(t, err)
	key, err := os.ReadFile(files.KeyFile)
	must(t, err)
	pair, err := tls.X509KeyPair(cert, key)
	must(t, err)
	listener, err := tls.Listen("tcp", address, &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS13})
	must(t, err)
	server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if encoding := r.Header.Get("Content-Encoding"); encoding != "" {
			t.Errorf("an agent that accepts no encoding has received %s", encoding)
		}
		if refusal.Load().Reason != memberapi.ReasonNoRoom { // That refusal precedes the upload.
			_, _ = io.Copy(io.Discard, r.Body)
		}
		w.WriteHeader(http.StatusConflict)
		_ = json.NewEncoder(w).Encode(refusal.Load())
	})}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	secret := map[string]string{"control-ca.crt": string(cert), "restore.crt": string(cert), "restore.key": string(key)}
	return request{Paths: backupformat.Paths{Control: mountSecret(t, secret)}, Send: &backupformat.Send{Volumes: map[string]string{host: "v"}}}
}

// TestSendRefused verifies that a member's permanent refusal fails the Job at its first attempt, and that a busy member does not.
func TestSendRefused(t *testing.T) {
	url := realetcd.StartCluster(t, "a")[0].ClientURL
	save := saveExternal(t, t.TempDir(), "first", url, map[string]string{"endpoints": url})
	runRequest(t, 0, save)
	var refusal atomic.Pointer[memberapi.Refusal]
	send := startRefusingAgent(t, &refusal)
	send.Store, send.Selection = save.Store, save.Selection
	for _, reason := range []memberapi.Reason{memberapi.ReasonOlderData, memberapi.ReasonNewerData, memberapi.ReasonNoRoom, ""} {
		code, want := backupformat.ExitRefused, backupformat.SnapshotRefused
		if reason == "" {
			code, want = 1, backupformat.SnapshotNotDelivered
		}
		refusal.Store(memberapi.Refuse(reason, "No."))
		if result := runRequest(t, code, send); result.Reason != want {
			t.Errorf("%q: got %+v", reason, result)
		}
	}
}
