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

	"github.com/quorate/quorate/test/tier"
)

// TestHelm verifies the chart's lifecycle next to another operator: install, upgrade, interrupted upgrade, uninstall,
// and reinstall under another name. The managed cluster keeps serving without a restart, and its backup is unchanged.
func TestHelm(t *testing.T) {
	tier.Declare(t, 95*tier.Seconds, tier.Kubelets, tier.Helm)
	t.Parallel()
	ns := newNamespace(t)
	first := ns.newHelmRelease("first")
	if out, err := first.tryDeploy("install", "--set", "replica=2"); err == nil || !strings.Contains(out, "additional properties 'replica' not allowed") {
		t.Errorf("a wrong key is not refused by name: %v\n%s", err, out)
	}
	first.deploy("install")
	assertContains(t, first.runHelm("test", first.name, "--logs"), "is managing clusters")
	c := ns.createReadyCluster("demo", 1, withOperator(ns.name+"/"+operatorName))
	keys, before := c.writeKeys("before", 20), c.identities()
	ns.create(newBackupPVC(), newPVCStore())
	b := c.createBackup("nightly", pvcStore)
	b.waitForComplete()
	files := backupFiles{ns.pvcDir("backups"), b.objectPrefix()}
	original := files.read(t)

	first.deploy("upgrade", "--set", "replicas=2", "--set", "podLabels.team=storage")
	first.interruptUpgrade()
	first.runHelm("rollback", first.name, "--wait")
	first.deploy("upgrade")

	first.runHelm("uninstall", first.name, "--wait")
	keys.verify()
	second := ns.newHelmRelease("second")
	second.deploy("install")
	assertContains(t, second.runHelm("test", second.name, "--logs"), "is managing clusters")
	if n := c.countRestarted(before); n != 0 {
		t.Errorf("%d members have restarted", n)
	}
	c.update(withSnapshotCount(5000))
	c.waitForReady()
	keys.verify()
	if b.waitForComplete(); files.read(t) != original {
		t.Error("the backup has changed in its store")
	}
}

// TestWatchedNamespaceLost verifies that the operator starts and manages its other namespaces when a tenant deletes
// its RoleBinding and leaves it a single permission. It manages the tenant's namespace again once Helm restores the
// RoleBinding.
func TestWatchedNamespaceLost(t *testing.T) {
	tier.Declare(t, 30*tier.Seconds, tier.Kubelets, tier.Helm)
	t.Parallel()
	ns, tenant := newNamespace(t), newNamespace(t)
	r, withChartOperator := ns.newHelmRelease("quorate"), withOperator(ns.name+"/"+operatorName)
	values := []string{"--set", "watchNamespaces={" + ns.name + "," + tenant.name + "}", "--set", "crds.install=false"}
	r.deploy("install", values...)
	kubectl(t, "-n", tenant.name, "delete", "rolebinding", operatorName+"-"+ns.name)
	kubectl(t, "-n", tenant.name, "create", "role", "little", "--verb=list", "--resource=statefulsets")
	kubectl(t, "-n", tenant.name, "create", "rolebinding", "little", "--role=little", "--serviceaccount="+ns.name+":"+operatorName)
	kubectl(t, "-n", ns.name, "delete", "pod", "-l", "app.kubernetes.io/component=operator")
	ns.createReadyCluster("demo", 1, withChartOperator)

	r.deploy("upgrade", values...)
	tenant.createReadyCluster("demo", 1, withChartOperator)
}

// helmRelease is an installation of the chart that manages one namespace.
type helmRelease struct {
	*namespace
	name, chartRef string
}

func (ns *namespace) newHelmRelease(name string) *helmRelease {
	r := &helmRelease{ns, name, testEnv.repoPath("charts/quorate")}
	ns.t.Cleanup(func() {
		_, _ = tryCommand(testEnv.repoPath("bin/helm"), r.helmArgs("uninstall", name, "--ignore-not-found")...)
	})
	return r
}

// withChart returns a copy of the release that uses another chart than this checkout's.
func (r *helmRelease) withChart(chartRef string) *helmRelease {
	return &helmRelease{r.namespace, r.name, chartRef}
}

func (r *helmRelease) helmArgs(args ...string) []string {
	return append(args, "--kubeconfig", testEnv.kubeconfig, "-n", r.namespace.name, "--timeout", mediumTimeout.String())
}

func (r *helmRelease) runHelm(args ...string) string {
	r.t.Helper()
	return runCommand(r.t, testEnv.repoPath("bin/helm"), r.helmArgs(args...)...)
}

// deployArgs returns the arguments for helm install or helm upgrade.
func (r *helmRelease) deployArgs(verb string, args ...string) []string {
	return r.helmArgs(append([]string{verb, r.name, r.chartRef, "--wait", "--set", "watchNamespaces={" + r.namespace.name + "}"}, args...)...)
}

func (r *helmRelease) tryDeploy(verb string, args ...string) (string, error) {
	return tryCommand(testEnv.repoPath("bin/helm"), r.deployArgs(verb, args...)...)
}

func (r *helmRelease) deploy(verb string, args ...string) {
	r.t.Helper()
	if out, err := r.tryDeploy(verb, args...); err != nil {
		r.t.Fatalf("helm %s: %v\n%s", verb, err, out)
	}
}

// interruptUpgrade starts an upgrade to a nonexistent image, and kills Helm while it waits for that image.
func (r *helmRelease) interruptUpgrade() {
	r.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	upgrade := exec.CommandContext(ctx, testEnv.repoPath("bin/helm"), r.deployArgs("upgrade", "--set", "image.tag=missing")...)
	if err := upgrade.Start(); err != nil {
		r.t.Fatal(err)
	}
	eventually(r.t, mediumTimeout, "the upgrade begins", func(ctx context.Context) error {
		jobs := &batchv1.JobList{}
		if err := testEnv.List(ctx, jobs, client.InNamespace(r.namespace.name)); err != nil {
			return err
		}
		for _, j := range jobs.Items {
			if strings.HasSuffix(j.Spec.Template.Spec.Containers[0].Image, ":missing") {
				return nil
			}
		}
		return fmt.Errorf("%d jobs, none of the upgrade", len(jobs.Items))
	})
	cancel()
	_ = upgrade.Wait()
}
