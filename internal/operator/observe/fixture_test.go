package observe

import (
	"context"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

var now = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// newTestObserver returns an Observer for a fake API server that has the objects and rejects reads of forbiddenKinds.
func newTestObserver(forbiddenKinds []string, objects ...client.Object) *Observer {
	scheme := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(scheme))
	utilruntime.Must(v1alpha1.AddToScheme(scheme))
	checkPermission := func(o runtime.Object) error {
		kinds, _, _ := scheme.ObjectKinds(o)
		for _, f := range forbiddenKinds {
			if kinds[0].Kind == f || kinds[0].Kind == f+"List" {
				return apierrors.NewForbidden(schema.GroupResource{Resource: f}, "", nil)
			}
		}
		return nil
	}
	// Events are listed with field selectors, for which the fake client needs indexes.
	index := func(field func(*corev1.Event) string) client.IndexerFunc {
		return func(o client.Object) []string { return []string{field(o.(*corev1.Event))} }
	}
	builder := fake.NewClientBuilder().WithScheme(scheme)
	for _, index := range objectcache.Indexes {
		builder.WithIndex(index.Kind, index.Name, index.Extract)
	}
	server := builder.WithObjects(objects...).
		WithIndex(&corev1.Event{}, "involvedObject.kind", index(func(e *corev1.Event) string { return e.InvolvedObject.Kind })).
		WithIndex(&corev1.Event{}, "involvedObject.name", index(func(e *corev1.Event) string { return e.InvolvedObject.Name })).
		WithInterceptorFuncs(interceptor.Funcs{
			Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
				if err := checkPermission(o); err != nil {
					return err
				}
				return c.Get(ctx, key, o, opts...)
			},
			List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
				if err := checkPermission(list); err != nil {
					return err
				}
				return c.List(ctx, list, objectcache.WithIndex(list, opts)...)
			},
		}).Build()
	return &Observer{
		Cached: server, Live: server, Secrets: NewSecretCache(server, time.Hour), Agents: memberclient.NewPool(), Etcd: etcdclient.NewPool(),
		Renderer: resource.Renderer{MemberImage: "member:{version}", OperatorNamespace: "quorate-system"},
		Self:     "system/a", Now: func() time.Time { return now },
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// applyOptions modifies o with each option and returns it.
func applyOptions[T any](o T, options []func(T)) T {
	for _, f := range options {
		f(o)
	}
	return o
}

func newCluster(options ...func(*v1alpha1.EtcdCluster)) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{
		Name: "demo", Namespace: "prod", UID: "cluster",
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: 3, Version: "3.7.3", StoreName: "backups",
			Storage: v1alpha1.Storage{Size: quantity.MustParse("2Gi")},
		},
	}
	return applyOptions(c, options)
}

func setFormed(c *v1alpha1.EtcdCluster) { c.Status.ClusterID = "abc" }

// withOwner gives an object the test cluster's namespace and labels and, unless owner is empty, a controller reference.
func withOwner[T client.Object](o T, owner types.UID) T {
	o.SetNamespace("prod")
	o.SetLabels(resource.Labels("demo"))
	if owner != "" {
		o.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "v1", Kind: "Owner", Name: "demo", UID: owner, Controller: new(true)}})
	}
	return o
}

func newStatefulSet(replicas int32) *appsv1.StatefulSet {
	return withOwner(&appsv1.StatefulSet{
		Name: "demo", UID: "set", CreationTimestamp: metav1.NewTime(now.Add(-time.Hour)),
		Spec: appsv1.StatefulSetSpec{Replicas: new(replicas)},
	}, "cluster")
}

func newPod(name string, owner types.UID, options ...func(*corev1.Pod)) *corev1.Pod {
	p := withOwner(&corev1.Pod{
		Name: name, UID: types.UID("uid-" + name), CreationTimestamp: metav1.NewTime(now.Add(-time.Hour)),
	}, owner)
	p.Labels[v1alpha1.LabelServing] = "true"
	return applyOptions(p, options)
}

func newPVC(name string, options ...func(*corev1.PersistentVolumeClaim)) *corev1.PersistentVolumeClaim {
	c := withOwner(&corev1.PersistentVolumeClaim{
		Name: name, Annotations: map[string]string{v1alpha1.AnnotationFormed: "abc"},
		Spec: corev1.PersistentVolumeClaimSpec{
			VolumeName:       "pv",
			StorageClassName: new("fast"),
			Resources:        corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: quantity.MustParse("2Gi")}},
		},
		Status: corev1.PersistentVolumeClaimStatus{
			Phase: corev1.ClaimBound, Capacity: corev1.ResourceList{corev1.ResourceStorage: quantity.MustParse("2Gi")},
		},
	}, "")
	return applyOptions(c, options)
}

// newSecret returns a Secret with a placeholder value for each key.
func newSecret(name string, keys ...string) *corev1.Secret {
	s := &corev1.Secret{Namespace: "prod", Name: name, Data: map[string][]byte{}}
	for _, key := range keys {
		s.Data[key] = []byte("x")
	}
	return s
}

// newUnreachableResult returns the Result for a formed cluster with one unreachable member. The pod and the PVC may be nil.
func newUnreachableResult(p *corev1.Pod, c *corev1.PersistentVolumeClaim) *Result {
	res := &Result{
		Pods: map[etcd.MemberName]*corev1.Pod{}, PVCs: map[etcd.MemberName]*corev1.PersistentVolumeClaim{},
		Observation: state.Observation{Record: state.Record{ClusterID: 0xabc}, Members: []state.Member{{Name: "demo-0", Pod: state.PodAbsent}}},
	}
	if p != nil {
		res.Pods["demo-0"], res.Observation.Members[0].Pod = p, podState(p)
	}
	if c != nil {
		res.PVCs["demo-0"] = c
	}
	return res
}

func newAuthorizedReport(id etcd.ClusterID, member etcd.MemberID) *memberapi.Report {
	return &memberapi.Report{Volume: memberapi.Volume{Authorization: &memberapi.Authorization{ClusterID: id, MemberID: member}}}
}

func mustObserve(t *testing.T, o *Observer, c *v1alpha1.EtcdCluster) *Result {
	t.Helper()
	c.Status.Operator = "system/a"
	res, err := o.Observe(t.Context(), c)
	must(t, err)
	return res
}

// newStore returns the EtcdBackupStore that newCluster names.
func newStore(url, secret string) *v1alpha1.EtcdBackupStore {
	return &v1alpha1.EtcdBackupStore{
		Namespace: "prod", Name: "backups", Spec: v1alpha1.EtcdBackupStoreSpec{URL: url, SecretName: secret},
	}
}
