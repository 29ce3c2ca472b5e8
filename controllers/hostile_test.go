//go:build envtest

package controllers

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/hostile"
	"github.com/quorate/quorate/test/simcluster"
)

// TestHostilePod verifies that malicious responses from a pod with valid member certificates do no harm. Each
// reconcile succeeds in time, and the API server accepts the status.
func TestHostilePod(t *testing.T) {
	t.Parallel()
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: createCluster(t, nil)}
	f.settle(t, f.cluster)
	secret, dir := &corev1.Secret{}, t.TempDir()
	get(t, keyIn(f.cluster, pki.MemberTLS.SecretName("demo")), secret)
	for name, content := range secret.Data {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	address := fmt.Sprintf("127.12.%d.%d", os.Getpid()/250%250, 1+os.Getpid()%250) // unique for each process, because test runs may overlap
	pod := f.addPod(0, simcluster.WaitingReport("demo-0", "v"))
	pod.Status.PodIP, pod.Status.PodIPs = address, []corev1.PodIP{{IP: address}}
	updateStatus(t, pod)
	go func() { t.Error(hostile.RunPod(dir, address, "demo-0")) }() // The call returns only on failure.
	messages := map[string]bool{}
	wantMessages := len(hostile.Attacks) - 1 // Some malicious responses cause the same error.
	// Every second response is malicious. etcd is queried when the agent's response is valid. On a busy machine a
	// timeout hides some errors, so the attacks repeat until enough were seen.
	deadline := time.Now().Add(5 * time.Minute)
	for round := 0; round < 2*len(hostile.Attacks) || len(messages) < wantMessages && time.Now().Before(deadline); round++ {
		start := time.Now()
		f.reconcile(t, f.cluster)
		if elapsed := time.Since(start); elapsed > 20*time.Second {
			t.Errorf("a reconcile took %s", elapsed)
		}
		for range 1 + round/(2*len(hostile.Attacks)) { // A fixed rhythm could leave every malicious response to the reconcile.
			_, observed := f.observeCluster()
			messages[observed.Observation.Members[0].AgentFailure.Message] = true
			messages[observed.Observation.Etcd.Error] = true
		}
	}
	for s := range messages {
		t.Logf("%.160q", s)
		if strings.ContainsAny(s, "\x1b\r\n\u202e") {
			t.Errorf("a condition would show %q", s)
		}
	}
	if len(messages) < wantMessages {
		t.Errorf("the operator observed only %d distinct errors", len(messages))
	}
}
