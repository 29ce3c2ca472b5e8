//go:build envtest

package plugin

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin"
)

// pluginUser runs plugin commands with its own kubeconfig.
type pluginUser struct {
	t          *testing.T
	kubeconfig string
	namespace  string
}

func (c *cluster) newUserFor(command string) *pluginUser {
	c.t.Helper()
	return &pluginUser{c.t, createUserForCommand(c.t, c.namespace, command), c.namespace}
}

// newAdmin returns a user with all permissions, whose port-forwards therefore use WebSocket instead of SPDY.
func (c *cluster) newAdmin() *pluginUser {
	c.t.Helper()
	return &pluginUser{c.t, server.env.WriteKubeconfig(c.t, "admin", "system:masters"), c.namespace}
}

func (u *pluginUser) withConnectionFlags(args []string) []string {
	return append([]string{args[0], "--kubeconfig", u.kubeconfig, "-n", u.namespace}, args[1:]...)
}

// run runs a command to completion, checks its exit code, and returns its combined output.
func (u *pluginUser) run(wantCode int, stdin string, args ...string) string {
	u.t.Helper()
	ctx, cancel := context.WithTimeout(u.t.Context(), 3*time.Minute)
	defer cancel()
	out := &syncBuffer{}
	code := plugin.Run(ctx, u.withConnectionFlags(args), genericiooptions.IOStreams{In: strings.NewReader(stdin), Out: out, ErrOut: out})
	if code != wantCode {
		u.t.Fatalf("%s exited with %d, want %d:\n%s", strings.Join(args, " "), code, wantCode, out)
	}
	return out.String()
}

// newSubprocess prepares a command that runs in a separate process.
func (u *pluginUser) newSubprocess(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(u.t.Context(), os.Args[0], u.withConnectionFlags(args)...)
	cmd.Env = append(os.Environ(), runAsPluginEnv+"=1")
	return cmd
}

// syncBuffer is a buffer that is safe for concurrent use.
type syncBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (s *syncBuffer) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(b)
}

func (s *syncBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

// assertContains reports an error for each substring that text lacks.
func assertContains(t *testing.T, text string, substrings ...string) {
	t.Helper()
	for _, part := range substrings {
		if !strings.Contains(text, part) {
			t.Errorf("the output lacks %q:\n%s", part, text)
		}
	}
}

// startFakeController calls reconcile repeatedly for each object of the list's kind in the namespace of o, until the
// test ends. If reconcile returns true, the object's status is written.
func startFakeController[T client.Object](t *testing.T, o T, list client.ObjectList, reconcile func(T) bool) {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan struct{})
	t.Cleanup(func() { stop(); <-done })
	namespace := o.GetNamespace()
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			if err := server.List(ctx, list, client.InNamespace(namespace)); err == nil {
				_ = meta.EachListItem(list, func(item runtime.Object) error {
					if item := item.(T); reconcile(item) {
						_ = server.Status().Update(ctx, item)
					}
					return nil
				})
			}
			select {
			case <-time.After(20 * time.Millisecond):
			case <-ctx.Done():
			}
		}
	}()
}

func withCondition(
	conditions []metav1.Condition, conditionType string, status metav1.ConditionStatus, reason, message string, generation int64,
) []metav1.Condition {
	meta.SetStatusCondition(&conditions, metav1.Condition{Type: conditionType, Status: status, Reason: reason, Message: message, ObservedGeneration: generation})
	return conditions
}

// startFakeOperator runs startFakeController for the EtcdClusters in the namespace.
func (c *cluster) startFakeOperator(reconcile func(*v1alpha1.EtcdCluster) bool) {
	c.t.Helper()
	startFakeController(c.t, &v1alpha1.EtcdCluster{Namespace: c.namespace}, &v1alpha1.EtcdClusterList{}, reconcile)
}

// suggestedCommand returns a command as the plugin suggests it, including this user's connection flags.
func (u *pluginUser) suggestedCommand(command string) string {
	return "kubectl quorate --kubeconfig " + u.kubeconfig + " -n " + u.namespace + " " + command
}
