//go:build page

package page

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/walclient"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
)

const (
	newestLine = "3.7"
	agentHost  = "demo-0.demo-peers.prod.svc"
)

// agentProcess is cmd/member as the only member of a cluster, with the certificates that the operator would issue.
type agentProcess struct {
	address, volume string
	secrets         map[pki.Kind]pki.Content
	operator        *memberclient.Client
	report          memberapi.Report
	etcd            *clientv3.Client // has the certificate of root
	logs            *walclient.Client
}

func buildMember(t *testing.T, line string) string {
	binary := filepath.Join(t.TempDir(), "member")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", binary)
	if line != newestLine {
		build.Args = append(build.Args, "-modfile=hack/etcd/"+line+"/go.mod", "-tags=etcd"+strings.ReplaceAll(line, ".", ""))
		build.Env = append(os.Environ(), "GOWORK=off")
	}
	build.Args, build.Dir = append(build.Args, "./cmd/member"), filepath.Join("..", "..")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return binary
}

// runUntilCleanup starts a program, and logs the end of its output if the test fails.
func runUntilCleanup(t *testing.T, program string, args ...string) {
	cmd, output := exec.Command(program, args...), &strings.Builder{}
	cmd.Stderr = output
	plugintest.Must(t, cmd.Start())
	t.Cleanup(func() {
		_, _ = cmd.Process.Kill(), cmd.Wait()
		if t.Failed() {
			t.Log(output.String()[max(0, output.Len()-2000):])
		}
	})
}

func startAgent(t *testing.T, line string) *agentProcess {
	certs := realetcd.IssueCertificates(t, "prod")
	a := &agentProcess{address: fmt.Sprintf("127.240.%d.%d", rand.IntN(250), 1+rand.IntN(250)), volume: t.TempDir(), secrets: certs.Secrets}
	runUntilCleanup(t, buildMember(t, line), "run", "--name=demo-0", "--namespace=prod", "--cluster=demo", "--peers-service=demo-peers", "--drain=0",
		"--data="+a.volume, "--tls="+certs.Dir, "--listen="+a.address, "--plaintext=Anonymous", "--etcd=election-timeout=5000")

	config, err := pki.ControlTLS(a.secrets[pki.OperatorTLS])
	plugintest.Must(t, err)
	a.operator = memberclient.New(a.address, agentHost, config, 30*time.Second)
	t.Cleanup(a.operator.Close)
	a.waitForState(t, memberapi.StateWaiting)
	if !strings.HasPrefix(a.report.Binary, line+".") {
		t.Fatalf("the member has etcd %s, want %s", a.report.Binary, line)
	}
	_, err = a.operator.Authorize(t.Context(), memberapi.AuthorizeRequest{VolumeID: a.report.Volume.ID, Token: "one",
		Members: []memberapi.Peer{{Name: "demo-0", PeerURL: "https://" + agentHost + ":2380"}}})
	plugintest.Must(t, err)
	a.waitForState(t, memberapi.StateRunning)
	_, err = a.operator.Formed(t.Context(), memberapi.FormedRequest{VolumeID: a.report.Volume.ID, ClusterID: a.report.Etcd.ClusterID})
	plugintest.Must(t, err)
	config, err = pki.EtcdTLS(a.secrets[pki.OperatorTLS])
	plugintest.Must(t, err)
	a.etcd, err = clientv3.New(clientv3.Config{
		Endpoints: []string{"https://" + a.address + ":2379"}, TLS: config, DialOptions: []grpc.DialOption{grpc.WithAuthority(agentHost)}, Logger: zap.NewNop(),
	})
	plugintest.Must(t, err)
	t.Cleanup(func() { _ = a.etcd.Close() })

	// Kubernetes has no other Secret, so no other certificate can be used. demo-1 never answers.
	cluster := plugintest.NewCluster("demo-0", v1alpha1.MemberStatus{Name: "demo-0"}, v1alpha1.MemberStatus{Name: "demo-1"})
	kube := plugintest.NewSession(t, nil, cluster, &corev1.Secret{Name: "demo-wal-tls", Data: a.secrets[pki.WALTLS]})
	a.logs = walclient.New(kube, cluster, func(ctx context.Context, address string) (net.Conn, error) {
		port := map[bool]string{true: ":2382", false: ":1"}[address == agentHost+":2382"]
		return (&net.Dialer{}).DialContext(ctx, "tcp", a.address+port)
	})
	return a
}

func (a *agentProcess) waitForState(t *testing.T, state memberapi.State) {
	t.Helper()
	var err error
	if wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 30*time.Second, true, func(ctx context.Context) (bool, error) {
		a.report, err = a.operator.Report(ctx)
		return a.report.State == state, nil
	}) != nil {
		t.Fatalf("the member is not %s: %+v, %v", state, a.report, err)
	}
}

func (a *agentProcess) plaintextEndpoints() []string {
	return []string{"http://" + a.address + ":2379"}
}

func (a *agentProcess) connect(ctx context.Context) (*keyspace.Client, error) {
	return keyspace.Open(ctx, keyspace.Target{Endpoints: a.plaintextEndpoints()})
}

// browseTargets starts an explorer and opens it in a browser.
func browseTargets(t *testing.T, targets ...explorer.ResolvedTarget) *browser {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	plugintest.Must(t, err)
	server := &explorer.LocalServer{Listener: listener, Targets: targets}
	url := server.URL()
	go func() { _ = server.Serve(t.Context()) }()
	b := &browser{chromium.Launch(t, url)}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	return b
}
