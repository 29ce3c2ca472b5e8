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
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/test/cure"
)

// TestTenantFillsMemory verifies that a tenant cannot exhaust the operator's memory with EtcdBackups of maximum size.
// The operator keeps serving other namespaces, reports why it skips this one, and resumes once the backups are deleted.
func TestTenantFillsMemory(t *testing.T) {
	testFullBudget(t, 60, 1300<<10)
}

// TestSmallMemoryBudget verifies the same for objects that would fit the default limit, but not this operator's.
func TestSmallMemoryBudget(t *testing.T) {
	testFullBudget(t, 20, 500<<10, "GOMEMLIMIT=64MiB")
}

func testFullBudget(t *testing.T, backupCount, backupBytes int, env ...string) {
	if testing.Short() {
		t.Skip("fills the memory of an operator")
	}
	hostileNamespace, otherNamespace := createNamespace(t, "hostile-"), createNamespace(t, "honest-")
	operatorPID := startOperator(t, env...)
	for i := range backupCount {
		if err := server.client.Create(t.Context(), newLargeBackup(hostileNamespace, i, backupBytes)); err != nil {
			t.Fatal(err)
		}
	}
	for _, namespace := range []string{hostileNamespace, otherNamespace} {
		c := &v1alpha1.EtcdCluster{Namespace: namespace, Name: "demo"}
		c.Spec = v1alpha1.EtcdClusterSpec{Replicas: 3, Version: "3.7.3", Storage: v1alpha1.Storage{Size: resource.MustParse("1Gi")}}
		if err := server.client.Create(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	waitFor(t, "the other tenant's StatefulSet", func(ctx context.Context) error {
		return server.client.Get(ctx, client.ObjectKey{Namespace: otherNamespace, Name: "demo"}, &appsv1.StatefulSet{})
	})
	c := &v1alpha1.EtcdCluster{}
	waitFor(t, "the cause on the hostile tenant's cluster", func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKey{Namespace: hostileNamespace, Name: "demo"}, c); err != nil {
			return err
		}
		if stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled); stalled == nil || stalled.Reason != string(reason.NamespaceTooLarge) {
			return fmt.Errorf("Stalled is %+v", stalled)
		}
		return nil
	})
	if message := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled).Message; !strings.Contains(message, "resources.limits.memory") {
		t.Errorf("the message does not name the setting: %s", message)
	}
	shrink := cure.Follow(t, advice.ShrinkNamespace).Reached(diagnosis.Read(c.Status.Conditions, c.Status.Diagnoses, v1alpha1.ConditionStalled))
	if mib := peakMemoryMiB(t, operatorPID); mib > 150 {
		t.Errorf("the operator used %d MiB, want at most 150 of its limit of 512", mib)
	} else {
		t.Logf("the operator took %d MiB at most", mib)
	}
	for i := range backupCount {
		if err := server.client.Delete(t.Context(), newLargeBackup(hostileNamespace, i, 0)); err != nil {
			t.Fatal(err)
		}
	}
	waitFor(t, "the StatefulSet, once the backups are gone", func(ctx context.Context) error {
		return server.client.Get(ctx, client.ObjectKey{Namespace: hostileNamespace, Name: "demo"}, &appsv1.StatefulSet{})
	})
	waitFor(t, "the end of the stall", func(ctx context.Context) error {
		err := server.client.Get(ctx, client.ObjectKeyFromObject(c), c)
		if conditions := c.Status.Conditions; meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled) ||
			!meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionCertificatesValid) {
			return fmt.Errorf("the conditions are %v", conditions)
		}
		return err
	})
	shrink.Cured(meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCertificatesValid).Reason) // No kubelet runs here.
}

// newLargeBackup returns an EtcdBackup object of about size bytes.
func newLargeBackup(namespace string, i, size int) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{Namespace: namespace, Name: fmt.Sprintf("b%d", i)}
	b.Spec.ClusterName = "demo"
	b.Spec.Job.Tolerations = []corev1.Toleration{{Key: "a", Value: strings.Repeat("x", size)}}
	return b
}

// startOperator runs the operator as a separate process against the shared kube-apiserver.
func startOperator(t *testing.T, env ...string) (pid int) {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "operator")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", binary, "./cmd/operator")
	build.Dir = repoRoot
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	log := &strings.Builder{}
	operator := exec.Command(binary, "--metrics-bind-address=0", "--health-probe-bind-address=0")
	operator.Env = append(os.Environ(), "KUBECONFIG="+server.kubeconfig, "GOGC=", "GOMEMLIMIT=") // as in the operator's pod
	operator.Env = append(operator.Env, env...)
	operator.Stdout, operator.Stderr = log, log
	if err := operator.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = operator.Process.Kill()
		_ = operator.Wait()
		if t.Failed() {
			output := log.String()
			t.Logf("end of the operator's log:\n%s", output[max(0, len(output)-4000):])
		}
	})
	return operator.Process.Pid
}

// peakMemoryMiB returns the peak resident set size of a process.
func peakMemoryMiB(t *testing.T, pid int) int {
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

// waitFor polls until check succeeds, and fails the test after two minutes.
func waitFor(t *testing.T, description string, check func(context.Context) error) {
	t.Helper()
	var err error
	for start := time.Now(); time.Since(start) < 2*time.Minute; time.Sleep(200 * time.Millisecond) {
		if err = check(t.Context()); err == nil {
			return
		}
	}
	t.Fatalf("%s: %v", description, err)
}
