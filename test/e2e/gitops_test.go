//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestStatusForGitOps: Flux and Helm wait until an object is Current, and give up when it has
// Failed. They ask kstatus, which is asked here at every change that a watch shows over the life of
// each kind: in progress until all is done, Current once, and Failed only where a person is needed.
func TestStatusForGitOps(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	g := s.gitops()
	const inProgress, current, failed = status.InProgressStatus, status.CurrentStatus, status.FailedStatus
	s.create(volumeStore())
	st := s.store("store")
	wrong := st.at()
	wrong.SecretName = st.otherSecret("wrong", func(d map[string][]byte) { d[secretAccessKey] = []byte("wrong") })

	// All is applied at once, and the cluster last: the others wait for it.
	c := &cluster{s, "demo"}
	c.schedule("yearly", "0 0 1 1 *", intoVolume)
	c.backup("first", intoVolume)
	c.restoreFrom("first", "early")
	g.looked("EtcdBackupSchedule/yearly", "EtcdBackup/first", "EtcdRestore/early")
	c.etcd("demo", 1, version(patchBefore))
	for _, name := range []string{"EtcdCluster/demo", "EtcdBackup/first", "EtcdBackupSchedule/yearly", "EtcdRestore/early"} {
		g.goes(name, inProgress, current)
	}
	g.goes("EtcdCluster/demo", inProgress, current) // for the restore
	c.backup("refused", wrong, shortly)
	w := c.writer("")

	c.scaleTo(3)
	g.goes("EtcdCluster/demo", inProgress, current)
	c.change(version(etcdVersion))
	g.goes("EtcdCluster/demo", inProgress, current)
	c.deletePod(c.member(1))
	g.goes("EtcdCluster/demo", inProgress, current)
	w.progress(50)
	w.verify(c.client())
	g.goes("EtcdBackup/refused", inProgress, failed)

	c.restoreFrom("first", "preview", func(r *v1alpha1.EtcdRestore) { r.Spec.DryRun = true })
	g.goes("EtcdRestore/preview", inProgress, current)
	c.restoreFrom("missing", "impossible")
	g.goes("EtcdRestore/impossible", inProgress, failed)
	s.remove(&v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Name: "impossible"}})
	c.restoreFrom("first", "back")
	g.goes("EtcdRestore/back", inProgress, current)
	g.goes("EtcdCluster/demo", inProgress, current)

	c.change(hibernated(true))
	c.asleep()
	c.change(hibernated(false))
	g.goes("EtcdCluster/demo", inProgress, current)
	for name, seen := range g.rest() {
		t.Errorf("%s changed once more: %v", name, seen)
	}

	// Without their cluster the others wait for it again: they may have been applied before it.
	s.remove(c.object())
	s.gone(&v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo"}})
	g.goes("EtcdBackupSchedule/yearly", inProgress)
}

// gitops remembers what kstatus says of a namespace's objects.
type gitops struct {
	s    *space
	lock sync.Mutex
	seen map[string][]verdict // what is new since the last call of goes
	last map[string]status.Status
	// generations are those of which the objects' status speaks.
	generations map[string]int64
}

// verdict is what kstatus says from a change on.
type verdict struct {
	status status.Status
	why    string
}

func (v verdict) String() string { return fmt.Sprintf("\n%s: %s", v.status, v.why) }

// gitops watches all kinds until the test ends.
func (s *space) gitops() *gitops {
	s.t.Helper()
	g := &gitops{s: s, seen: map[string][]verdict{}, last: map[string]status.Status{}, generations: map[string]int64{}}
	for _, kind := range []string{v1alpha1.KindEtcdCluster, v1alpha1.KindEtcdBackup, v1alpha1.KindEtcdBackupSchedule, v1alpha1.KindEtcdRestore} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))
		changes, err := world.Watch(context.Background(), list, client.InNamespace(s.name))
		must(s.t, err)
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			for e := range changes.ResultChan() {
				if o, ok := e.Object.(*unstructured.Unstructured); ok && e.Type != watch.Deleted {
					g.judge(o)
				}
			}
		}()
		s.t.Cleanup(func() {
			changes.Stop()
			<-ended
		})
	}
	return g
}

// judge asks kstatus about an object as a watch shows it. An EtcdCluster that is Current has all its
// pods, ready and of its release.
func (g *gitops) judge(o *unstructured.Unstructured) {
	name := o.GetKind() + "/" + o.GetName()
	got, err := status.Compute(o)
	if err != nil {
		g.s.t.Errorf("kstatus about %s: %v", name, err)
		return
	}
	g.lock.Lock()
	defer g.lock.Unlock()
	g.generations[name], _, _ = unstructured.NestedInt64(o.Object, "status", "observedGeneration")
	if got.Status == g.last[name] {
		return
	}
	g.last[name] = got.Status
	why := got.Message
	if o.GetKind() == v1alpha1.KindEtcdCluster && got.Status == status.CurrentStatus {
		if err := served(o); err != nil {
			g.s.t.Errorf("%s is Current too early: %v", name, err)
		}
	}
	g.seen[name] = append(g.seen[name], verdict{got.Status, fmt.Sprintf("%s %s %v", time.Now().UTC().Format("15:04:05.000"), why, o.Object["status"])})
}

// served returns an error unless all pods are there that the object asks for, ready and of its release.
func served(o *unstructured.Unstructured) error {
	ctx, cancel := context.WithTimeout(context.Background(), short)
	defer cancel()
	c, pods := &v1alpha1.EtcdCluster{}, &corev1.PodList{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, c); err != nil {
		return err
	}
	if err := world.List(ctx, pods, client.InNamespace(c.Namespace), client.MatchingLabels(resource.Selector(c.Name))); err != nil {
		return err
	}
	if len(pods.Items) != int(c.Spec.Replicas) {
		return fmt.Errorf("there are %d pods", len(pods.Items))
	}
	for _, p := range pods.Items {
		if err := podReady(&p); err != nil {
			return fmt.Errorf("%s: %w", p.Name, err)
		}
		if image := p.Spec.Containers[0].Image; !strings.HasSuffix(image, c.Spec.Version) {
			return fmt.Errorf("%s runs %s", p.Name, image)
		}
	}
	return nil
}

// looked waits until Quorate has looked at objects.
func (g *gitops) looked(names ...string) {
	g.s.t.Helper()
	eventually(g.s.t, medium, fmt.Sprintf("the status of %v is written", names), func(context.Context) error {
		g.lock.Lock()
		defer g.lock.Unlock()
		for _, name := range names {
			if g.generations[name] < 1 {
				return fmt.Errorf("that of %s speaks of generation %d", name, g.generations[name])
			}
		}
		return nil
	})
}

// goes waits until an object has gone through these and no other.
func (g *gitops) goes(name string, want ...status.Status) {
	g.s.t.Helper()
	eventually(g.s.t, 4*long, fmt.Sprintf("kstatus says %v of %s", want, name), func(context.Context) error {
		g.lock.Lock()
		defer g.lock.Unlock()
		var have []status.Status
		for _, v := range g.seen[name] {
			have = append(have, v.status)
		}
		if len(have) > len(want) || !slices.Equal(have, want[:len(have)]) {
			g.s.t.Fatalf("kstatus says of %s, and not %v: %v", name, want, g.seen[name])
		}
		if len(have) < len(want) {
			return fmt.Errorf("it said %v", g.seen[name])
		}
		delete(g.seen, name)
		return nil
	})
}

// rest is what was seen that no call of goes has told of.
func (g *gitops) rest() map[string][]verdict {
	g.lock.Lock()
	defer g.lock.Unlock()
	return g.seen
}
