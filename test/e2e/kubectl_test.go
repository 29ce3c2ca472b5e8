//go:build e2e

package e2e

import (
	"context"
	"os/exec"
	"testing"
)

// kubectl runs the kubectl of this checkout against the suite's Kubernetes.
func kubectl(t testing.TB, args ...string) string {
	t.Helper()
	return runCommand(t, testEnv.toolPath("kubectl"), append([]string{"--kubeconfig", testEnv.kubeconfig}, args...)...)
}

// tryKubectl is like kubectl, but returns the error instead of failing the test.
func tryKubectl(t testing.TB, args ...string) (out string, err error) {
	t.Helper()
	return tryCommand(testEnv.toolPath("kubectl"), append([]string{"--kubeconfig", testEnv.kubeconfig}, args...)...)
}

// runCommand runs a command and returns its combined output. It fails the test if the command fails.
func runCommand(t testing.TB, binary string, args ...string) string {
	t.Helper()
	out, err := tryCommand(binary, args...)
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", binary, args, err, out)
	}
	return out
}

func tryCommand(binary string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), longTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, binary, args...).CombinedOutput()
	return string(out), err
}

// runMake runs make in a checkout. It has no timeout, because compiling can take long.
func runMake(t testing.TB, checkout string, args ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "make", append([]string{"-C", checkout}, args...)...).CombinedOutput(); err != nil {
		t.Fatalf("make %v: %v\n%s", args, err, out)
	}
}
