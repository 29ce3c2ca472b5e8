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
)

// A pod with its member's certificates lies in every way: each pass ends in time and in
// good order, and the status is one that the API server takes.
func TestHostilePod(t *testing.T) {
	t.Parallel()
	f := &formed{t: t, operator: newOperator("system/a"), c: newCluster(t, nil)}
	f.settle(t, f.c)
	secret, folder := &corev1.Secret{}, t.TempDir()
	get(t, keyIn(f.c, pki.MemberTLS.SecretName("demo")), secret)
	for name, content := range secret.Data {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	address := fmt.Sprintf("127.12.%d.%d", os.Getpid()/250%250, 1+os.Getpid()%250) // another clone may run this test at the same time
	pod := f.addPod(0, waiting("demo-0", "v"))
	pod.Status.PodIP, pod.Status.PodIPs = address, []corev1.PodIP{{IP: address}}
	updateStatus(t, pod)
	go func() { t.Error(hostile.Pod(folder, address, "demo-0")) }() // it never returns
	said := map[string]bool{}
	for range 2 * len(hostile.Lies) { // every second answer is a lie, and etcd is asked when the agent tells none
		began := time.Now()
		f.reconcile(t, f.c)
		if took := time.Since(began); took > 20*time.Second {
			t.Errorf("a pass took %s", took)
		}
		_, sight := f.look()
		said[sight.Observation.Members[0].AgentFailure.Message] = true
		said[sight.Observation.Etcd.Error] = true
	}
	for s := range said {
		t.Logf("%.160q", s)
		if strings.ContainsAny(s, "\x1b\r\n\u202e") {
			t.Errorf("a condition would show %q", s)
		}
	}
	if len(said) < len(hostile.Lies)-1 { // some lies end alike
		t.Errorf("the operator was told %d different things", len(said))
	}
}
