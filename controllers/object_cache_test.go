//go:build envtest

package controllers

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// shrinkingClient returns objects as the cache would, and rejects writes that could store their incomplete content.
// Every testOperator uses it.
type shrinkingClient struct{ client.WithWatch }

func shrink(o runtime.Object) error {
	_, err := objectcache.Shrink(o)
	return err
}

func (c shrinkingClient) Get(ctx context.Context, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
	if err := c.WithWatch.Get(ctx, key, o, options...); err != nil {
		return err
	}
	return shrink(o)
}

func (c shrinkingClient) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if err := listWithStoreIndex(ctx, c.WithWatch, list, options); err != nil {
		return err
	}
	return meta.EachListItem(list, shrink)
}

func (c shrinkingClient) Update(ctx context.Context, o client.Object, options ...client.UpdateOption) error {
	if _, uncached := o.(*corev1.Secret); !uncached {
		return fmt.Errorf("an update of %T sends an object that may come from the cache", o)
	}
	return c.WithWatch.Update(ctx, o, options...)
}

var shrunkFields = regexp.MustCompile(`"(containers|initContainers|volumes|tolerations|topologySpreadConstraints|securityContext|template|selector)":`)

func (c shrinkingClient) Patch(ctx context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	switch o.(type) {
	case *corev1.Pod, *batchv1.Job:
		if body, _ := patch.Data(o); shrunkFields.Match(body) {
			return fmt.Errorf("a patch of %T sends a field that is incomplete in the cache: %s", o, body)
		}
	}
	return c.WithWatch.Patch(ctx, o, patch, options...)
}

// TestShrinkKeepsDecisions compares observations and decisions with and without the transform, at each step of some
// changes. The quota makes them depend on the resources of the pods.
func TestShrinkKeepsDecisions(t *testing.T) {
	t.Parallel()
	memory := func(size string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceMemory: quantity.MustParse(size)}
	}
	f, now := newClusterFixture(t, 3, nil), time.Now()
	f.Observer.Now = func() time.Time { return now }
	quota := &corev1.ResourceQuota{Namespace: f.cluster.Namespace, Name: "tight"}
	quota.Spec.Hard = memory("4Gi")
	create(t, quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: memory("4Gi"), Used: memory("3Gi")}
	updateStatus(t, quota)
	complete, podSpec := *f.Observer, f.getPod(0).Spec
	complete.Cached = apiServer
	for _, change := range []func(*v1alpha1.EtcdCluster){
		func(*v1alpha1.EtcdCluster) {},
		func(c *v1alpha1.EtcdCluster) { c.Spec.PodTemplate.Metadata.Labels = map[string]string{"team": "a"} },
		func(c *v1alpha1.EtcdCluster) { c.Spec.PodTemplate.Resources.Requests = memory("2Gi") },
		func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = 5 },
	} {
		f.updateCluster(change)
		for range 5 {
			got, gotErr := f.observeAndPlan(t.Context(), f.Observer, getCluster(t, f.cluster))
			want, wantErr := f.observeAndPlan(t.Context(), &complete, getCluster(t, f.cluster))
			if gotErr != nil || wantErr != nil {
				t.Fatal(gotErr, wantErr)
			}
			if !reflect.DeepEqual(got.decision, want.decision) || !reflect.DeepEqual(got.observed.Observation, want.observed.Observation) {
				t.Fatalf("got %+v\nfrom %+v\nwant %+v\nfrom %+v", got.decision, got.observed.Observation, want.decision, want.observed.Observation)
			}
			f.reconcile(t, f.cluster)
		}
	}
	if pod := f.getPod(0); pod.Labels["team"] != "a" || !reflect.DeepEqual(pod.Spec, podSpec) {
		t.Errorf("want the pod with a new label and the same spec, got %+v", pod)
	}
}

// listCounter counts the objects that lists return. For a cache, it also fails the test if a list uses no index.
type listCounter struct {
	client.Reader
	t       *testing.T
	isCache bool
	objects int
}

func (c *listCounter) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if c.isCache && (&client.ListOptions{}).ApplyOptions(objectcache.WithIndex(list, options)).FieldSelector == nil {
		c.t.Errorf("%T is listed without an index: %v", list, options)
	}
	err := c.Reader.List(ctx, list, options...)
	c.objects += meta.LenList(list)
	return err
}

// TestCrowdedNamespace verifies that 500 clusters with backups in the same namespace add no object to the lists for a
// cluster, a new cluster and a schedule, from the cache or from the API server.
func TestCrowdedNamespace(t *testing.T) {
	neighbours := 500
	if testing.Short() {
		neighbours = 3
	}
	s := newScheduleFixture(t, nil)
	s.runBackup(true)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Drill = &v1alpha1.BackupDrill{} })
	namespace := s.cluster.Namespace
	objectMeta := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }
	unformed := &v1alpha1.EtcdCluster{ObjectMeta: objectMeta("new"), Spec: s.cluster.Spec}
	create(t, unformed)
	t.Cleanup(func() {
		_ = apiServer.DeleteAllOf(context.Background(), &v1alpha1.EtcdCluster{}, client.InNamespace(namespace))
	})

	countListed := func() [2]int {
		options := CacheOptions([]string{namespace}, s.CacheBudget)
		options.Scheme = apiServer.Scheme()
		informers, err := objectcache.New(testEnv.Config, options)
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = informers.Start(t.Context()) }()
		informers.WaitForCacheSync(t.Context())
		observer, cached, live := *s.Observer, &listCounter{Reader: informers, t: t, isCache: true}, &listCounter{Reader: apiServer}
		observer.Cached, observer.Live = cached, live
		for _, o := range []*observe.Observer{&observer, observer.WithLiveReads()} {
			_, clusterErr := o.Observe(t.Context(), getCluster(t, s.cluster))
			health, healthErr := backups.Observer{Observer: o}.ObserveHealth(t.Context(), getCluster(t, s.cluster))
			_, unformedErr := o.Observe(t.Context(), unformed)
			planned, scheduleErr := s.controller.observeAndPlan(t.Context(), o, client.ObjectKeyFromObject(s.schedule))
			if err := errors.Join(clusterErr, healthErr, unformedErr, scheduleErr); err != nil {
				t.Fatal(err)
			}
			if health.LastVerifiedName == "" || len(planned.Scope.Backups) != 1 {
				t.Errorf("the cluster's own backup was not found: %+v", health)
			}
		}
		return [2]int{cached.objects, live.objects}
	}
	alone := countListed()
	podSpec, pvcSpec, backupSpec := s.getPod(0).Spec, s.getPVC(0).Spec, s.getBackup(s.listBackupNames()[0]).Spec
	for i := range neighbours {
		name := fmt.Sprint("other", i)
		c := &v1alpha1.EtcdCluster{ObjectMeta: objectMeta(name), Spec: s.cluster.Spec}
		pod := &corev1.Pod{ObjectMeta: objectMeta(name + "-0"), Spec: podSpec}
		pvc := &corev1.PersistentVolumeClaim{ObjectMeta: objectMeta(resource.PVCName(1, names.Pod(name, 0))), Spec: pvcSpec}
		hourly, backup := newHourlySchedule(c), &v1alpha1.EtcdBackup{ObjectMeta: objectMeta(timetable.Name(name, s.now)), Spec: backupSpec}
		pod.Labels, pvc.Labels, hourly.Name, backup.Spec.ClusterName = resource.CacheLabels(name), resource.CacheLabels(name), name, name
		for _, o := range []client.Object{c, pod, pvc, hourly, backup} {
			create(t, o)
		}
		c.Status.ClusterID = "c2"
		updateStatus(t, c)
	}
	if crowded := countListed(); crowded != alone {
		t.Errorf("objects from the cache and the API server: %v alone, but %v with %d other clusters", alone, crowded, neighbours)
	}
	if stubs := s.CacheBudget.describeStubs(namespace); stubs != "" {
		t.Errorf("the budget has no room for %s", stubs)
	}
}
