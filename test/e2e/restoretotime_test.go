//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/tier"
)

// TestRestoreToTime verifies that a running kube-apiserver has a deleted namespace and its objects back, although no backup has
// them, and that a bad target stops nothing.
func TestRestoreToTime(t *testing.T) {
	tier.Declare(t, 48*tier.Seconds, tier.Kubelets)
	t.Parallel()
	s := &site{cluster: newNamespace(t).createReadyCluster("demo", 1)}
	s.create(newBackupPVC(), newPVCStore(), s.newAPIServerSecret(), s.newAPIServerPod())
	s.apply(scheduleManifest("storeName: "+pvcStore, archiveEverySecond))
	api := clientsetFor(t, s.waitForAPIServer()).CoreV1()
	s.waitForArchiveBase()

	shop, err := api.Namespaces().Create(t.Context(), &corev1.Namespace{Name: "shop"}, metav1.CreateOptions{})
	must(t, err)
	order := &corev1.ConfigMap{Name: "order", Data: map[string]string{"state": "paid"}}
	order, err = api.ConfigMaps(shop.Name).Create(t.Context(), order, metav1.CreateOptions{})
	must(t, err)
	before := s.waitForRecoveryPoint(s.revision())
	at := backupformat.FormatMoment(before.Time)
	purgeNamespace(t, api, shop.Name)
	s.waitForRecoveryPoint(s.revision())

	s.assertBadTargetsRefused()
	revision := strconv.FormatInt(before.Revision, 10)
	assertContains(t, s.runPlugin("download", "demo", "--revision", revision, "--to", filepath.Join(t.TempDir(), "past.db")), "verified its SHA-256")
	assertContains(t, s.runPlugin("restore", "demo", "--at", at, "--dry-run"), at, "would first verify")
	s.runPlugin("restore", "demo", "--at", at, "--yes")
	got := s.waitForReady().Status.Record.Restore.Reached
	if got == nil || !got.FromArchive || !got.Time.Time.Equal(before.Time) || got.Revision != before.Revision {
		t.Errorf("the restore has reached %+v, want %+v", got, before)
	}
	jobs := &batchv1.JobList{}
	must(t, testEnv.List(t.Context(), jobs, client.InNamespace(s.namespace.name), client.MatchingLabels{"app.kubernetes.io/component": "restore"}))
	for _, job := range jobs.Items {
		if strings.HasSuffix(job.Name, "-send") {
			t.Errorf("Job %s has merged again, while the cluster was down", job.Name)
		}
	}
	eventually(t, longTimeout, "the namespace and its object are back", func(ctx context.Context) error {
		namespace, err := api.Namespaces().Get(ctx, shop.Name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		list, err := api.ConfigMaps(shop.Name).List(ctx, metav1.ListOptions{})
		if err == nil && (namespace.DeletionTimestamp != nil || len(list.Items) != 1 || list.Items[0].UID != order.UID || list.Items[0].Data["state"] != "paid") {
			return fmt.Errorf("%v has %v", namespace, list.Items)
		}
		return err
	})
}

// purgeNamespace deletes a namespace and its ConfigMaps. The second API server has no controller that would finish this.
func purgeNamespace(t *testing.T, api typedcorev1.CoreV1Interface, name string) {
	t.Helper()
	must(t, api.Namespaces().Delete(t.Context(), name, metav1.DeleteOptions{}))
	must(t, api.ConfigMaps(name).DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	terminating, err := api.Namespaces().Get(t.Context(), name, metav1.GetOptions{})
	must(t, err)
	terminating.Spec.Finalizers = nil
	_, err = api.Namespaces().Finalize(t.Context(), terminating, metav1.UpdateOptions{})
	must(t, err)
	if _, err := api.Namespaces().Get(t.Context(), name, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Fatalf("the namespace is not gone: %v", err)
	}
}

// waitForRecoveryPoint waits until the backups command shows that a recovery would reach the revision, and returns that point.
func (s *site) waitForRecoveryPoint(revision int64) (point backupformat.Point) {
	s.t.Helper()
	eventually(s.t, longTimeout, "the archive has the revision", func(context.Context) error {
		out, err := s.pluginCommand(longContext(s.t), "backups", s.name, "-o", "json").Output()
		if err != nil {
			return err
		}
		var items []struct{ RecoveryPoint backupformat.Point }
		must(s.t, json.Unmarshal(out, &items))
		for _, item := range items {
			if point = item.RecoveryPoint; point.Revision >= revision {
				return nil
			}
		}
		return fmt.Errorf("want revision %d in %s", revision, out)
	})
	return point
}

// assertBadTargetsRefused checks that neither the plugin nor an EtcdRestore stops a member for a moment that cannot be restored.
func (s *site) assertBadTargetsRefused() {
	s.t.Helper()
	pod := s.pod("demo-0").UID
	s.apply(formatManifest(v1alpha1.KindEtcdRestore, "beyond", fmt.Sprintf(
		"clusterName: demo, source: Backup, replacesClusterID: %q, backup: {storeName: %s, revision: 999999}", s.waitForReady().Status.ClusterID, pvcStore)))
	for at, want := range map[string]string{"2026-01-31T12:00:00": "no zone", "2999-01-01T00:00:00Z": "in the future", "2d": "cannot be selected"} {
		assertContains(s.t, s.runRefusedPlugin("restore", "demo", "--at", at, "--yes"), want)
	}
	s.waitForField("RestoreFailed", "etcdrestore/beyond", `{.status.conditions[?(@.type=="Complete")].reason}`)
	s.runKubectl("delete", "etcdrestore", "beyond")
	if record := s.waitForReady().Status.Record.Restore; record != nil || s.pod("demo-0").UID != pod {
		s.t.Fatalf("a refused restore has stopped the cluster: %+v", record)
	}
}
