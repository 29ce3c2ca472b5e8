//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestHelm: the chart is installed beside another operator, upgraded, interrupted, uninstalled and installed again under
// another name. The cluster that it looks after serves on, its backup stays, and everything else is left alone.
func TestHelm(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	first := s.release("first")
	if out, err := first.try("install", "--set", "replica=2"); err == nil || !strings.Contains(out, "additional properties 'replica' not allowed") {
		t.Errorf("a wrong key is not refused by name: %v\n%s", err, out)
	}
	first.do("install")
	prints(t, first.helm("test", first.name, "--logs"), "is managing clusters")
	c := s.readyEtcd("demo", 1, operatedBy(s.name+"/"+operatorName))
	keys, before := c.write("before", 20), c.identities()
	s.create(volumeStore())
	b := c.backup("nightly", intoVolume)
	b.complete()
	kept := stored{s.volumeFolder("backups"), b.stored()}
	saved := kept.read(t)

	first.do("upgrade", "--set", "replicas=2", "--set", "podLabels.team=storage")
	first.interrupted()
	first.helm("rollback", first.name, "--wait")
	first.do("upgrade")

	first.helm("uninstall", first.name, "--wait")
	keys.verify()
	second := s.release("second")
	second.do("install")
	prints(t, second.helm("test", second.name, "--logs"), "is managing clusters")
	if n := c.restarted(before); n != 0 {
		t.Errorf("%d members have restarted", n)
	}
	c.change(snapshotCount(5000))
	c.waitReady()
	keys.verify()
	if b.complete(); kept.read(t) != saved {
		t.Error("the backup has changed in its store")
	}
}

// TestWatchedNamespaceLost: a tenant deletes the operator's RoleBinding, and leaves it one right. The operator starts all the
// same and acts in the other namespaces. It acts there again once Helm has brought the RoleBinding back.
func TestWatchedNamespaceLost(t *testing.T) {
	t.Parallel()
	s, tenant := newSpace(t), newSpace(t)
	r, ours := s.release("quorate"), operatedBy(s.name+"/"+operatorName)
	values := []string{"--set", "watchNamespaces={" + s.name + "," + tenant.name + "}", "--set", "crds.install=false"}
	r.do("install", values...)
	kubectl(t, "-n", tenant.name, "delete", "rolebinding", operatorName+"-"+s.name)
	kubectl(t, "-n", tenant.name, "create", "role", "little", "--verb=list", "--resource=statefulsets")
	kubectl(t, "-n", tenant.name, "create", "rolebinding", "little", "--role=little", "--serviceaccount="+s.name+":"+operatorName)
	kubectl(t, "-n", s.name, "delete", "pod", "-l", "app.kubernetes.io/component=operator")
	s.readyEtcd("demo", 1, ours)

	r.do("upgrade", values...)
	tenant.readyEtcd("demo", 1, ours)
}

// release is an installation of the chart that looks after this namespace.
type release struct {
	*space
	name, source string
}

func (s *space) release(name string) *release {
	r := &release{s, name, world.path("charts/quorate")}
	s.t.Cleanup(func() { _, _ = tryRun(world.path("bin/helm"), r.arguments("uninstall", name, "--ignore-not-found")...) })
	return r
}

// from is the same release with another chart than that of this checkout.
func (r *release) from(source string) *release { return &release{r.space, r.name, source} }

func (r *release) arguments(args ...string) []string {
	return append(args, "--kubeconfig", world.kubeconfig, "-n", r.space.name, "--timeout", medium.String())
}

func (r *release) helm(args ...string) string {
	r.t.Helper()
	return run(r.t, world.path("bin/helm"), r.arguments(args...)...)
}

// chart are the arguments to install or upgrade.
func (r *release) chart(verb string, args ...string) []string {
	return r.arguments(append([]string{verb, r.name, r.source, "--wait", "--set", "watchNamespaces={" + r.space.name + "}"}, args...)...)
}

func (r *release) try(verb string, args ...string) (string, error) {
	return tryRun(world.path("bin/helm"), r.chart(verb, args...)...)
}

func (r *release) do(verb string, args ...string) {
	r.t.Helper()
	if out, err := r.try(verb, args...); err != nil {
		r.t.Fatalf("helm %s: %v\n%s", verb, err, out)
	}
}

// interrupted ends an upgrade in its middle, while it waits for an image that nobody has.
func (r *release) interrupted() {
	r.t.Helper()
	ctx, end := context.WithCancel(context.Background())
	defer end()
	upgrade := exec.CommandContext(ctx, world.path("bin/helm"), r.chart("upgrade", "--set", "image.tag=missing")...)
	if err := upgrade.Start(); err != nil {
		r.t.Fatal(err)
	}
	eventually(r.t, medium, "the upgrade begins", func(ctx context.Context) error {
		jobs := &batchv1.JobList{}
		if err := world.List(ctx, jobs, client.InNamespace(r.space.name)); err != nil {
			return err
		}
		for _, j := range jobs.Items {
			if strings.HasSuffix(j.Spec.Template.Spec.Containers[0].Image, ":missing") {
				return nil
			}
		}
		return fmt.Errorf("%d jobs, none of the upgrade", len(jobs.Items))
	})
	end()
	_ = upgrade.Wait()
}
