//go:build envtest

package api

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// TestTenantFillsMemory: a tenant makes backups as large as they can be, more than the operator has memory. It goes on, looks after
// others, says why it does nothing for that tenant, and begins once they are gone.
func TestTenantFillsMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("fills the memory of an operator")
	}
	const backups, size = 60, 1300 << 10
	hostile, honest := makeNamespace(t, "hostile-"), makeNamespace(t, "honest-")
	operator := startOperator(t)
	for i := range backups {
		if err := server.client.Create(t.Context(), backup(hostile, i, size)); err != nil {
			t.Fatal(err)
		}
	}
	for _, namespace := range []string{hostile, honest} {
		c := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "demo"}}
		c.Spec = v1alpha1.EtcdClusterSpec{Replicas: 3, Version: "3.7.3", Storage: v1alpha1.Storage{Size: new(resource.MustParse("1Gi"))}}
		if err := server.client.Create(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	await(t, "the honest tenant's StatefulSet", func(ctx context.Context) error {
		return server.client.Get(ctx, client.ObjectKey{Namespace: honest, Name: "demo"}, &appsv1.StatefulSet{})
	})
	c := &v1alpha1.EtcdCluster{}
	await(t, "the cause on the hostile tenant's cluster", func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKey{Namespace: hostile, Name: "demo"}, c); err != nil {
			return err
		}
		if stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled); stalled == nil || stalled.Reason != string(reason.NamespaceTooLarge) {
			return fmt.Errorf("Stalled is %+v", stalled)
		}
		return nil
	})
	if mib := peakMiB(t, operator); mib > 150 {
		t.Errorf("the operator took %d MiB, and has 512", mib)
	} else {
		t.Logf("the operator took %d MiB at most", mib)
	}
	for i := range backups {
		if err := server.client.Delete(t.Context(), backup(hostile, i, 0)); err != nil {
			t.Fatal(err)
		}
	}
	await(t, "the StatefulSet, once the backups are gone", func(ctx context.Context) error {
		return server.client.Get(ctx, client.ObjectKey{Namespace: hostile, Name: "demo"}, &appsv1.StatefulSet{})
	})
}

// backup is one of about a size.
func backup(namespace string, i, size int) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprintf("b%d", i)}}
	b.Spec.ClusterName, b.Spec.Store.URL = "demo", "s3://backups/demo"
	b.Spec.Job.NodeSelector = map[string]string{"a": strings.Repeat("x", size)}
	return b
}

// startOperator runs the operator as a process of its own, on the kube-apiserver of the tests.
func startOperator(t *testing.T) (pid int) {
	t.Helper()
	program := filepath.Join(t.TempDir(), "operator")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", program, "./cmd/operator")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	log := &strings.Builder{}
	operator := exec.Command(program, "--metrics-bind-address=0", "--health-probe-bind-address=0")
	operator.Env = append(os.Environ(), "KUBECONFIG="+server.kubeconfig, "GOGC=", "GOMEMLIMIT=") // as in its pod
	operator.Stdout, operator.Stderr = log, log
	if err := operator.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = operator.Process.Kill()
		_ = operator.Wait()
		if t.Failed() {
			said := log.String()
			t.Logf("the operator said at its end:\n%s", said[max(0, len(said)-4000):])
		}
	})
	return operator.Process.Pid
}

// peakMiB is the most memory that a process has had.
func peakMiB(t *testing.T, pid int) int {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		t.Fatal(err)
	}
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	kib := 0
	if _, err := fmt.Sscanf(peak, "%d", &kib); err != nil {
		t.Fatalf("%v in %s", err, status)
	}
	return kib >> 10
}

// await waits until something is as it should be.
func await(t *testing.T, what string, check func(context.Context) error) {
	t.Helper()
	var err error
	for begun := time.Now(); time.Since(begun) < 2*time.Minute; time.Sleep(200 * time.Millisecond) {
		if err = check(t.Context()); err == nil {
			return
		}
	}
	t.Fatalf("%s: %v", what, err)
}
