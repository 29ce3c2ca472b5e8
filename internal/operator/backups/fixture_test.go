package backups

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

var now = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// newTestObserver returns an Observer for a fake API server that has the objects.
func newTestObserver(objects ...client.Object) Observer {
	scheme := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(scheme))
	utilruntime.Must(v1alpha1.AddToScheme(scheme))
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...)
	for _, index := range objectcache.Indexes {
		builder.WithIndex(index.Kind, index.Name, index.Extract)
	}
	server := builder.WithInterceptorFuncs(interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			return c.List(ctx, list, objectcache.WithIndex(list, opts)...)
		},
	}).Build()
	return Observer{&observe.Observer{
		Cached: server, Live: server, Secrets: observe.NewSecretCache(server, time.Hour), Self: "system/a", Now: func() time.Time { return now },
	}}
}

func newCluster(options ...func(*v1alpha1.EtcdCluster)) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{Name: "demo", Namespace: "prod", UID: "cluster"}
	c.Spec.StoreName = "backups"
	for _, change := range options {
		change(c)
	}
	return c
}

func setFormed(c *v1alpha1.EtcdCluster) { c.Status.ClusterID = "abc" }

// newStore returns the EtcdBackupStore that newCluster names.
func newStore(url, secret string) *v1alpha1.EtcdBackupStore {
	return &v1alpha1.EtcdBackupStore{
		Namespace: "prod", Name: "backups", Spec: v1alpha1.EtcdBackupStoreSpec{URL: url, SecretName: secret},
	}
}

// newSecret returns a Secret with a placeholder value for each key.
func newSecret(name string, keys ...string) *corev1.Secret {
	s := &corev1.Secret{Namespace: "prod", Name: name, Data: map[string][]byte{}}
	for _, key := range keys {
		s.Data[key] = []byte("x")
	}
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// observeSchedule returns the plan for a schedule on a fake API server that has the objects.
func observeSchedule(t *testing.T, s *v1alpha1.EtcdBackupSchedule, objects ...client.Object) *Plan {
	t.Helper()
	p, err := ObserveSchedule(t.Context(), newTestObserver(objects...).Observer, s, resource.JobInputs{})
	must(t, err)
	return p
}
