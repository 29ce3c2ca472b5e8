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
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin"
)

// person types commands, with the rights of one verb.
type person struct {
	t          *testing.T
	kubeconfig string
	namespace  string
}

func (c *cluster) personFor(verb string) *person {
	c.t.Helper()
	return &person{c.t, userWith(c.t, c.namespace, verb), c.namespace}
}

// administrator may do everything, and so reaches pods by WebSocket.
func (c *cluster) administrator() *person {
	c.t.Helper()
	return &person{c.t, kubeconfigOf(c.t, envtest.User{Name: "admin", Groups: []string{"system:masters"}}), c.namespace}
}

func (p *person) flags(args []string) []string {
	return append([]string{args[0], "--kubeconfig", p.kubeconfig, "-n", p.namespace}, args[1:]...)
}

// types runs a command that ends by itself, and returns what it printed.
func (p *person) types(want int, answer string, args ...string) string {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), 3*time.Minute)
	defer cancel()
	out := &output{}
	code := plugin.Run(ctx, p.flags(args), genericiooptions.IOStreams{In: strings.NewReader(answer), Out: out, ErrOut: out})
	if code != want {
		p.t.Fatalf("%s ends with %d, not %d:\n%s", strings.Join(args, " "), code, want, out)
	}
	return out.String()
}

// process prepares a command that runs in a process of its own.
func (p *person) process(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(p.t.Context(), os.Args[0], p.flags(args)...)
	cmd.Env = append(os.Environ(), asPlugin+"=1")
	return cmd
}

// output may be read while it is written.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(b)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// wants fails the test for each part that a text lacks.
func wants(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("it lacks %q:\n%s", part, text)
		}
	}
}

// operator answers changes of an object until the test ends: act returns whether it has changed the status.
func operator[T client.Object](t *testing.T, o T, list client.ObjectList, act func(T) bool) {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan struct{})
	t.Cleanup(func() { stop(); <-ended })
	namespace := o.GetNamespace()
	go func() {
		defer close(ended)
		for ctx.Err() == nil {
			if err := server.List(ctx, list, client.InNamespace(namespace)); err == nil {
				_ = meta.EachListItem(list, func(item runtime.Object) error {
					if item := item.(T); act(item) {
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

func withCondition(all []metav1.Condition, kind string, is metav1.ConditionStatus, reason, message string, generation int64) []metav1.Condition {
	meta.SetStatusCondition(&all, metav1.Condition{Type: kind, Status: is, Reason: reason, Message: message, ObservedGeneration: generation})
	return all
}

// operated answers changes of the EtcdCluster.
func (c *cluster) operated(act func(*v1alpha1.EtcdCluster) bool) {
	c.t.Helper()
	operator(c.t, &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace}}, &v1alpha1.EtcdClusterList{}, act)
}

// suggestion is a command as a message prints it: with the flags that this person types.
func (p *person) suggestion(command string) string {
	return "kubectl quorate --kubeconfig " + p.kubeconfig + " -n " + p.namespace + " " + command
}
