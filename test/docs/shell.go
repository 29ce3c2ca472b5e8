package docs

import (
	"context"
	"os/exec"
	"testing"
	"time"
)

// diagnosticsScript prints the state of Kubernetes after a failure, before the test deletes anything.
const diagnosticsScript = `set +e
kubectl get pods --all-namespaces -o wide
kubectl get pvc,jobs,quorate -o wide
kubectl describe quorate
kubectl get events --sort-by=.metadata.creationTimestamp | tail -n 60
kubectl -n quorate-system describe pods
kubectl -n quorate-system logs deployment/quorate-operator --tail=80
kubectl -n quorate-system logs deployment/quorate-operator --tail=40 --previous`

// Shell runs commands in bash, as a reader of the documentation does.
type Shell struct {
	Dir string
	Env []string
	// Timeout limits each call of Run.
	Timeout time.Duration
}

// Command returns a command that stops at the first failure, and traces each line on its standard error.
func (s Shell) Command(ctx context.Context, commands string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-euxo", "pipefail", "-c", commands)
	cmd.Dir, cmd.Env = s.Dir, s.Env
	cmd.WaitDelay = 5 * time.Second // A background port-forward would keep the output pipe open.
	return cmd
}

// Run returns the output and the trace of the commands. If one fails, Run logs the state of Kubernetes and fails the test.
func (s Shell) Run(t *testing.T, commands string) string {
	t.Helper()
	output, err := s.runWithTimeout(commands, s.Timeout)
	if err != nil {
		state, _ := s.runWithTimeout(diagnosticsScript, 2*time.Minute) // The script's errors are part of its output.
		t.Log(state)
		t.Fatalf("%v\n%s", err, output)
	}
	return output
}

// runWithTimeout does not use the test's context, which is already canceled when cleanup functions run.
func (s Shell) runWithTimeout(commands string, timeout time.Duration) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	output, err := s.Command(ctx, commands).CombinedOutput()
	return string(output), err
}
