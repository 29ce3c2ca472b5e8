//go:build envtest

package controllers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/apiserver"
)

// apiServer is a client of the kube-apiserver that all tests of this package share. There is no kubelet and no
// controller manager, so only the operator and the tests change objects.
var apiServer client.WithWatch

// testEnv runs the kube-apiserver and its etcd.
var testEnv *apiserver.Server

func TestMain(m *testing.M) {
	os.Exit(runWithAPIServer(m))
}

func runWithAPIServer(m *testing.M) int {
	ctrl.SetLogger(logr.Discard())

	var err error
	testEnv, err = apiserver.Start(apiserver.Options{Flags: map[string]string{
		// No controller deletes the Services of finished tests, and the default range has only 254 addresses.
		"service-cluster-ip-range": "10.0.0.0/16",
		// These operators list without a cache. The watch cache would delay such lists until etcd has reported its progress.
		"watch-cache": "false",
	}})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = testEnv.Stop() }()

	apiServer = testEnv.Client
	return m.Run()
}

// isKubernetesBefore reports whether the API server is older than a release such as "1.33".
func isKubernetesBefore(t *testing.T, release string) bool {
	t.Helper()
	running, err := discovery.NewDiscoveryClientForConfigOrDie(testEnv.Config).ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	return utilversion.MustParseGeneric(running.GitVersion).LessThan(utilversion.MustParseGeneric(release))
}

// testOperator is an operator that reads without a cache and counts its writes.
type testOperator struct {
	*EtcdClusterReconciler
	writes atomic.Int64
	// beforeWrite and afterWrite are optional hooks. An error from beforeWrite prevents the write. An error from
	// afterWrite simulates a lost response.
	beforeWrite, afterWrite func(verb string, o runtime.Object) error
}

func newTestOperator(operatorID string) *testOperator {
	o := &testOperator{}
	countingClient := interceptor.NewClient(shrinkingClient{apiServer}, o.interceptorFuncs())
	secrets := observe.NewSecretCache(apiServer, time.Hour)
	agents := memberclient.NewPool()
	o.EtcdClusterReconciler = &EtcdClusterReconciler{Operator: Operator{
		Client: countingClient,
		Observer: &observe.Observer{
			Cached: shrinkingClient{apiServer}, Live: apiServer, DryRun: apiServer, Secrets: secrets, Agents: agents, Etcd: etcdclient.NewPool(),
			Renderer: builders.Renderer{MemberImage: "member:{version}", OperatorNamespace: "quorate-system"},
			Domains:  []string{"cluster.local"}, Self: operatorID, Now: time.Now,
		},
		Actor: &act.Actor{
			Client: countingClient, APIReader: apiServer, DryRun: apiServer, Agents: agents, InvalidateSecret: secrets.Forget,
			BackupImage: "backup:test", Self: operatorID, Now: time.Now,
		},
		Recorder: events.NewFakeRecorder(1000), CacheBudget: NewCacheBudget(),
	}}
	return o
}

// interceptWrite counts one write and sends it between the two hooks.
func (o *testOperator) interceptWrite(verb string, object runtime.Object, send func() error) error {
	o.writes.Add(1)
	if o.beforeWrite != nil {
		if err := o.beforeWrite(verb, object); err != nil {
			return err
		}
	}
	if err := send(); err != nil {
		return err
	}
	if o.afterWrite != nil {
		return o.afterWrite(verb, object)
	}
	return nil
}

func (o *testOperator) interceptorFuncs() interceptor.Funcs {
	return interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
			return o.interceptWrite("create", obj, func() error { return c.Create(ctx, obj, opts...) })
		},
		Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			return o.interceptWrite("delete", obj, func() error { return c.Delete(ctx, obj, opts...) })
		},
		Update: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.UpdateOption) error {
			return o.interceptWrite("update", obj, func() error { return c.Update(ctx, obj, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			return o.interceptWrite("patch", obj, func() error { return c.Patch(ctx, obj, patch, opts...) })
		},
		Apply: func(ctx context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			return o.interceptWrite("apply", nil, func() error { return c.Apply(ctx, obj, opts...) })
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, sub string, obj client.Object, patch client.Patch, opts ...client.SubResourcePatchOption) error {
			return o.interceptWrite("patch "+sub, obj, func() error { return c.SubResource(sub).Patch(ctx, obj, patch, opts...) })
		},
		SubResourceApply: func(ctx context.Context, c client.Client, sub string, obj runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			return o.interceptWrite("apply "+sub, nil, func() error { return c.SubResource(sub).Apply(ctx, obj, opts...) })
		},
	}
}

// settle reconciles until a reconcile writes nothing, and returns the cluster.
func (o *testOperator) settle(t *testing.T, c *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	t.Helper()
	for range 50 {
		before := o.writes.Load()
		o.reconcile(t, c)
		if o.writes.Load() == before {
			return getCluster(t, c)
		}
	}
	t.Fatalf("the operator was still writing after 50 reconciles; the status is %+v", getCluster(t, c).Status)
	return nil
}

func (o *testOperator) reconcile(t *testing.T, c *v1alpha1.EtcdCluster) {
	t.Helper()
	reconcileOnce(t, o, c)
}

func getCluster(t *testing.T, c *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	t.Helper()
	return getAs[v1alpha1.EtcdCluster](t, client.ObjectKeyFromObject(c))
}

// createCluster creates an EtcdCluster in a new namespace.
func createCluster(t *testing.T, change func(*v1alpha1.EtcdCluster)) *v1alpha1.EtcdCluster {
	t.Helper()
	ns := &corev1.Namespace{GenerateName: "controllers-"}
	create(t, ns)
	size := resource.MustParse("2Gi")
	c := &v1alpha1.EtcdCluster{
		Namespace: ns.Name, Name: "demo",
		Spec: v1alpha1.EtcdClusterSpec{Replicas: 3, Version: "3.7.3", Storage: v1alpha1.Storage{Size: size}},
	}
	if change != nil {
		change(c)
	}
	create(t, c)
	return c
}

// wantWrites checks the number of writes that the operator makes during fn.
func (o *testOperator) wantWrites(t *testing.T, want int64, description string, fn func()) {
	t.Helper()
	before := o.writes.Load()
	fn()
	if n := o.writes.Load() - before; n != want {
		t.Errorf("%s caused %d writes, want %d", description, n, want)
	}
}

// failCreation makes every creation of a T fail with err.
func failCreation[T client.Object](o *testOperator, err error) {
	o.beforeWrite = func(verb string, object runtime.Object) error {
		if _, ok := object.(T); ok && verb == "create" {
			return err
		}
		return nil
	}
}

// errNoLimits is the error of an admission policy that rejects a Job.
var errNoLimits = apierrors.NewForbidden(batchv1.Resource("jobs"), "any", errors.New("limits are required"))
