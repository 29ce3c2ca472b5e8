//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestNamespaceRestored verifies objects that come back without status, UID and owner, as with Velero. Backups mean
// their old data, and the plugin lists them while no object exists. A later, empty cluster reports them. No stored backup is deleted
// or made again.
func TestNamespaceRestored(t *testing.T) {
	tier.Declare(t, 53*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 1)
	keys, lineage := c.writeKeys("good", 10), c.object().Status.ClusterID
	var saved []*v1alpha1.EtcdBackup
	for _, name := range append(recentRunNames("yearly", 2), "manual") {
		b := c.createBackup(name, st.name, func(b *v1alpha1.EtcdBackup) {
			if name != "manual" {
				withScheduleLabel("yearly")(b)
			}
		}).waitForComplete()
		eventually(t, mediumTimeout, "the annotation has the checksum", func(context.Context) error {
			if ns.read(name, b); !strings.HasSuffix(b.Annotations[v1alpha1.AnnotationStoredAs], b.Status.SHA256) {
				return fmt.Errorf("the annotations are %v", b.Annotations)
			}
			return nil
		})
		saved = append(saved, b)
	}
	c.writeKeys("damaged", 5)
	stored, revision, job := st.listKeys("etcd/"+ns.name+"/demo/"), c.revision(), &batchv1.Job{}
	ns.read("manual-save", job)
	c.delete()
	kubectl(t, "-n", ns.name, "delete", "etcdbackups", "--all")
	ns.waitForDeletion(job)
	assertContains(t, c.runPlugin("backups", "--store", st.name), saved[0].Name, "manual", lineage)

	job.ObjectMeta, job.Status = metav1.ObjectMeta{Name: job.Name, Labels: job.Labels, Annotations: job.Annotations}, batchv1.JobStatus{}
	job.Spec.Selector, job.Spec.Template.Labels = nil, nil
	ns.create(job)
	for _, b := range saved {
		ns.create(&v1alpha1.EtcdBackup{Name: b.Name, Labels: b.Labels, Annotations: b.Annotations, Spec: b.Spec})
	}
	c.createSchedule("yearly", "0 0 29 2 *", st.name, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	c = ns.createReadyCluster("demo", 1)
	ns.waitForDeletion(job)
	for _, b := range saved {
		if got := (&backup{ns, b.Name}).waitForComplete().Status; got.SHA256 != b.Status.SHA256 || got.Timeline == nil || got.Timeline.ID != lineage {
			promise.Broken(t, "%s had the status %+v, and now has %+v", b.Name, b.Status, got)
		}
	}
	c.createRestore(saved[0].Name, "back").waitForComplete()
	c.waitForReady()
	c.assertRestored(keys, revision)
	(&keySet{c, "damaged", nil}).verify()
	afterRestore := c.waitForBackupAfter("yearly", "")

	c.delete()
	kubectl(t, "-n", ns.name, "delete", "pvc", "-l", v1alpha1.LabelCluster+"=demo")
	c = ns.createReadyCluster("demo", 1)
	c.waitForCondition(v1alpha1.ConditionBackupHealthy, metav1.ConditionFalse, string(reason.FormerBackupsFound), lineage)
	updateObject(ns, "yearly", &v1alpha1.EtcdBackupSchedule{}, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.AcknowledgedClusterIDs = []string{lineage} })
	c.waitForCondition(v1alpha1.ConditionBackupHealthy, metav1.ConditionUnknown, string(reason.NoBackup))
	stored = append(stored, afterRestore.objectPrefix()+".db.zst", afterRestore.objectPrefix()+".json")
	if got := st.listKeys("etcd/" + ns.name + "/demo/"); !slices.Equal(got, slices.Sorted(slices.Values(stored))) {
		promise.Broken(t, "the store has %v, want %v", got, stored)
	}
}
