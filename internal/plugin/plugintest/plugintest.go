package plugintest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewSession returns a session with buffered streams and a fake client that holds the objects in the namespace
// "prod". If reconcile is not nil, it plays the operator: it sets the status of each object right after its creation.
func NewSession(t *testing.T, reconcile func(client.Client, client.Object), objects ...client.Object) *session.Session {
	t.Helper()
	scheme := runtime.NewScheme()
	Must(t, errors.Join(appsv1.AddToScheme(scheme), batchv1.AddToScheme(scheme), corev1.AddToScheme(scheme), discoveryv1.AddToScheme(scheme),
		networkingv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	for _, o := range objects {
		o.SetNamespace("prod")
	}
	c := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).
		WithStatusSubresource(&v1alpha1.EtcdCluster{}, &v1alpha1.EtcdBackup{}, &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdRestore{}).
		WithInterceptorFuncs(interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
			o.SetUID(uuid.NewUUID())
			if err := c.Create(ctx, o, options...); err != nil || reconcile == nil {
				return err
			}
			stored := o.DeepCopyObject().(client.Object)
			reconcile(c, stored)
			Must(t, c.Status().Update(ctx, stored))
			return nil
		}}).Build()
	return &session.Session{Client: c, Namespace: "prod", GracePeriod: session.PollInterval, IOStreams: genericiooptions.IOStreams{
		In:     &bytes.Buffer{},
		Out:    &bytes.Buffer{},
		ErrOut: &bytes.Buffer{},
	}}
}

// CountObjects returns the number of objects of the list's kind.
func CountObjects(t *testing.T, sess *session.Session, list client.ObjectList) int {
	t.Helper()
	Must(t, sess.List(t.Context(), list))
	return meta.LenList(list)
}

// NewCondition returns a condition for generation 0.
func NewCondition(conditionType string, status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Type: conditionType, Status: status, Reason: reason, Message: message}
}

// RequireExitCode fails the test unless err has the exit code and contains all substrings.
func RequireExitCode(t *testing.T, err error, code int, substrings ...string) {
	t.Helper()
	if got := exit.Code(err); got != code {
		t.Fatalf("got exit code %d, want %d: %v", got, code, err)
	}
	for _, part := range substrings {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("the error lacks %q: %v", part, err)
		}
	}
}

// Must stops the test if err is not nil.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// RecordWrites returns a log of the session's writes from now on: "create TYPE", "update TYPE", "delete TYPE" or "patch BODY".
func RecordWrites(sess *session.Session) *[]string {
	var writes []string
	sess.Client = interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
			writes = append(writes, fmt.Sprintf("create %T", o))
			return c.Create(ctx, o, options...)
		},
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.UpdateOption) error {
			writes = append(writes, fmt.Sprintf("update %T", o))
			return c.Update(ctx, o, options...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.DeleteOption) error {
			writes = append(writes, fmt.Sprintf("delete %T", o))
			return c.Delete(ctx, o, options...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
			body, err := patch.Data(o)
			writes = append(writes, "patch "+string(body))
			return errors.Join(err, c.Patch(ctx, o, patch, options...))
		},
	})
	return &writes
}

// NewCluster returns an EtcdCluster named demo with the given status.
func NewCluster(leader string, members ...v1alpha1.MemberStatus) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{}
	c.Name, c.Status.Leader, c.Status.Members = "demo", leader, members
	return c
}

// WriterFunc is a stream that lets a test react to what a command prints.
type WriterFunc func(text string)

func (f WriterFunc) Write(text []byte) (int, error) {
	f(string(text))
	return len(text), nil
}

// LateYes is a stdin that lets a test change the world while a prompt waits, and then confirms.
type LateYes func()

func (change LateYes) Read(answer []byte) (int, error) {
	change()
	return copy(answer, "y\n"), nil
}

// Recreate deletes o, and creates it again with another UID.
func Recreate(t *testing.T, api client.Client, o client.Object) {
	t.Helper()
	fresh := o.DeepCopyObject().(client.Object)
	fresh.SetResourceVersion("")
	Must(t, errors.Join(api.Delete(t.Context(), o), api.Create(t.Context(), fresh)))
}
