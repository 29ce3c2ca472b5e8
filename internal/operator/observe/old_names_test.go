package observe

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// movedCluster has the objects of a complete move. An object without a name does not exist.
type movedCluster struct {
	record            oldnames.Record
	set               appsv1.StatefulSet
	service, headless corev1.Service
	slice             discoveryv1.EndpointSlice
	endpoints         corev1.Endpoints //nolint:staticcheck // kube-dns reads no EndpointSlices.
	fence             etcd.Fence
	reported          string
	forbidden         []string
	reads             int
}

func metaOf(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "prod", Name: name, UID: "uid"}
}

func newMovedCluster() *movedCluster {
	m := &movedCluster{
		set:      appsv1.StatefulSet{ObjectMeta: metaOf("old"), Spec: appsv1.StatefulSetSpec{Replicas: new(int32(0))}},
		service:  corev1.Service{ObjectMeta: metaOf("old"), Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "new"}}},
		headless: corev1.Service{ObjectMeta: metaOf("old-headless")},
		slice:    discoveryv1.EndpointSlice{ObjectMeta: metaOf("old-headless-moved"), Endpoints: []discoveryv1.Endpoint{{Addresses: []string{"10.0.0.1"}}}},
	}
	m.record = oldnames.Record{StatefulSet: "old", UID: "uid", Services: []corev1.Service{m.service, m.headless}}
	return m
}

func (m *movedCluster) check(t *testing.T, after time.Duration, last OldNames) OldNames {
	t.Helper()
	target := &corev1.Service{ObjectMeta: metaOf("demo-client"), Spec: corev1.ServiceSpec{ClusterIP: "10.0.0.1"}}
	objects := []client.Object{target, m.set.DeepCopy(), m.service.DeepCopy(), m.headless.DeepCopy(), m.slice.DeepCopy(), m.endpoints.DeepCopy()}
	o := newTestObserver(m.forbidden, slices.DeleteFunc(objects, func(o client.Object) bool { return o.GetName() == "" })...)
	o.Cached, o.Now = nil, func() time.Time { return now.Add(after) }
	o.Live = interceptor.NewClient(o.Live.(client.WithWatch), interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
			m.reads++
			return c.Get(ctx, key, obj)
		},
	})
	c := newCluster()
	if m.record.StatefulSet != "" {
		annotation, err := json.Marshal(m.record)
		must(t, err)
		c.Annotations = map[string]string{v1alpha1.AnnotationMovedFrom: string(annotation)}
	}
	if m.reported != "" {
		c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionOldNamesBroken, Message: m.reported}}
	}
	return o.CheckOldNames(t.Context(), c, &Result{Observation: state.Observation{Record: state.Record{ClusterID: 1, Fence: m.fence}}}, last)
}

func TestOldNameFaults(t *testing.T) {
	const runs, service, headless = `StatefulSet "old" runs again`, `Service "old" does not lead`, `Service "old-headless" does not lead`
	oldPods := map[string]string{"app": "old"}
	for name, test := range map[string]struct {
		change func(*movedCluster)
		want   string
	}{
		"complete move":       {func(*movedCluster) {}, ""},
		"scaled up":           {func(m *movedCluster) { *m.set.Spec.Replicas = 3 }, runs},
		"a pod is left":       {func(m *movedCluster) { m.set.Status.Replicas, m.reported = 1, "earlier" }, runs},
		"old selector":        {func(m *movedCluster) { m.service.Spec.Selector = oldPods }, service},
		"selector is back":    {func(m *movedCluster) { m.headless.Spec.Selector = oldPods }, headless},
		"slice deleted":       {func(m *movedCluster) { m.slice.Name = "" }, headless},
		"outdated address":    {func(m *movedCluster) { m.slice.Endpoints[0].Addresses[0] = "10.0.0.2" }, headless},
		"Services deleted":    {func(m *movedCluster) { m.service.Name, m.headless.Name, m.slice.Name = "", "", "" }, ""},
		"StatefulSet deleted": {func(m *movedCluster) { m.set.Name, m.slice.Name, m.reported = "", "", "earlier" }, ""},
		"another StatefulSet": {func(m *movedCluster) { m.set.UID, m.set.Status.Replicas = "other", 3 }, ""},
		"still fenced":        {func(m *movedCluster) { m.fence, m.set.Status.Replicas = etcd.FenceOf("cluster"), 3 }, ""},
		"repaired":            {func(m *movedCluster) { m.reported = "earlier" }, ""},

		"a failed read is no fault":      {func(m *movedCluster) { m.forbidden = []string{"EndpointSlice"} }, ""},
		"a failed read hides no fault":   {func(m *movedCluster) { m.forbidden, *m.set.Spec.Replicas = []string{"Service"}, 1 }, runs},
		"StatefulSet unread, fault kept": {func(m *movedCluster) { m.forbidden, m.reported = []string{"StatefulSet"}, "earlier" }, "earlier"},
		"Service unread, fault kept":     {func(m *movedCluster) { m.forbidden, m.reported = []string{"Service"}, "earlier" }, "earlier"},
	} {
		m := newMovedCluster()
		test.change(m)
		if got := m.check(t, 0, OldNames{}).Problem.String(); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// TestOldEndpoints verifies that Endpoints count only if the move has written them, and only if the operator may read them.
func TestOldEndpoints(t *testing.T) {
	const headless = `Service "old-headless" does not lead`
	forbidden := []string{"Endpoints"}
	for name, test := range map[string]struct {
		change func(*movedCluster)
		want   string
	}{
		"complete move":    {func(*movedCluster) {}, ""},
		"deleted":          {func(m *movedCluster) { m.endpoints.Name = "" }, headless},
		"outdated address": {func(m *movedCluster) { m.endpoints.Subsets[0].Addresses[0].IP = "10.0.0.2" }, headless},
		"never written":    {func(m *movedCluster) { m.endpoints.Name, m.record.Endpoints = "", false }, ""},
		"slice deleted":    {func(m *movedCluster) { m.slice.Name = "" }, headless},

		"forbidden":                {func(m *movedCluster) { m.forbidden = forbidden }, ""},
		"forbidden, slice deleted": {func(m *movedCluster) { m.forbidden, m.slice.Name = forbidden, "" }, headless},
		"forbidden, another fault": {func(m *movedCluster) { m.forbidden, m.reported, *m.set.Spec.Replicas = forbidden, "earlier", 1 }, "runs again"},
		"forbidden, repaired":      {func(m *movedCluster) { m.forbidden, m.reported = forbidden, "earlier" }, ""},
	} {
		m := newMovedCluster()
		m.record.Endpoints, m.endpoints.ObjectMeta = true, metaOf("old-headless")
		m.endpoints.Subsets = []corev1.EndpointSubset{{Addresses: []corev1.EndpointAddress{{IP: "10.0.0.1"}}}} //nolint:staticcheck // as above
		test.change(m)

		if got := m.check(t, 0, OldNames{}).Problem.String(); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// TestStoppedOldPods verifies that the pods that a move has just stopped are no fault, unless they stay until the next check.
func TestStoppedOldPods(t *testing.T) {
	m := newMovedCluster()
	m.set.Status.Replicas = 3
	first := m.check(t, 0, OldNames{})
	if second := m.check(t, oldNamesInterval, first); first.Problem.String() != "" || !strings.Contains(second.Problem.String(), "runs again") {
		t.Errorf("got %q, and then %q", first.Problem.String(), second.Problem.String())
	}
}

// TestOldNameReads verifies how many requests an annotation causes: at first, just before the next check, and when that is due.
func TestOldNameReads(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*movedCluster)
		want   [3]int
	}{
		"complete move":       {func(*movedCluster) {}, [3]int{5, 0, 5}},
		"no annotation":       {func(m *movedCluster) { m.record.StatefulSet = "" }, [3]int{}},
		"StatefulSet deleted": {func(m *movedCluster) { m.set.Name = "" }, [3]int{1, 0, 0}},
		"failed read":         {func(m *movedCluster) { m.forbidden = []string{"StatefulSet"} }, [3]int{1, 0, 1}},
		"invalid StatefulSet": {func(m *movedCluster) { m.record.StatefulSet = "old; rm -r" }, [3]int{}},
		"invalid Service":     {func(m *movedCluster) { m.record.Services[1].Name = "../secrets/x" }, [3]int{2, 0, 2}},
		"many Services": {func(m *movedCluster) {
			m.record.Services = nil
			for i := range 100 {
				m.record.Services = append(m.record.Services, corev1.Service{ObjectMeta: metaOf(fmt.Sprint("old-", i))})
			}
		}, [3]int{1 + maxOldServices, 0, 1 + maxOldServices}},
	} {
		m, last, got := newMovedCluster(), OldNames{}, [3]int{}
		test.change(m)
		for i, after := range []time.Duration{0, oldNamesInterval - time.Second, oldNamesInterval} {
			m.reads = 0
			last = m.check(t, after, last)
			got[i] = m.reads
		}
		if got != test.want {
			t.Errorf("%s: got %v reads, want %v", name, got, test.want)
		}
	}
}
