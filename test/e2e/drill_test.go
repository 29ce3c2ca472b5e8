//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestDrill verifies that a drill restores a schedule's newest backup into a temporary cluster, finds the data equal,
// reports the duration, and deletes the cluster. The drill fails with an explanation if the stored data is damaged, or
// if data and manifest were replaced by another backup.
func TestDrill(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 1)
	keys := c.writeKeys("before", 20)
	etcdClient := c.client()
	if _, err := etcdClient.Compact(callContext(t), c.revision()-5); err != nil {
		t.Fatal(err)
	}
	names := map[string]string{}
	for _, name := range []string{"sound", "damaged", "swapped"} {
		c.writeKeys(name, 3)
		c.createSchedule(name, "0 0 29 2 *", st.name, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.Immediate = true })
		names[name] = ns.waitForFirstBackup(name)
	}
	for _, name := range names {
		(&backup{ns, name}).waitForComplete()
	}
	objectPrefix := func(name string) string { return (&backup{ns, names[name]}).objectPrefix() }
	must(t, st.client().Tamper(callContext(t), objectPrefix("damaged")+".db.zst", 200, 2))
	ns.overwriteBackup(st, objectPrefix("sound"), objectPrefix("swapped"))

	for name := range names {
		updateObject(ns, name, &v1alpha1.EtcdBackupSchedule{}, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.Drill = &v1alpha1.BackupDrill{} })
	}
	result := ns.waitForDrill("sound", v1alpha1.DrillEqual, metav1.ConditionTrue)
	if result.Duration == nil || result.Backup != names["sound"] {
		t.Errorf("the drill ended as %+v", result)
	}
	if result := ns.waitForDrill("damaged", v1alpha1.DrillFailed, metav1.ConditionFalse); !strings.Contains(result.Message, "damaged") {
		t.Errorf("the message for damaged data is %q", result.Message)
	}
	if result := ns.waitForDrill("swapped", v1alpha1.DrillFailed, metav1.ConditionFalse); !strings.Contains(result.Message, "is not the backup that was made") {
		t.Errorf("the message for a replaced backup is %q", result.Message)
	}
	c.waitForCondition(v1alpha1.ConditionBackupHealthy, metav1.ConditionFalse, string(reason.DrillFailed), `EtcdBackupSchedule "damaged"`)
	keys.verify() // the drills did not change the source cluster
}

// waitForFirstBackup waits for the first backup of a schedule.
func (ns *namespace) waitForFirstBackup(schedule string) (name string) {
	ns.t.Helper()
	eventually(ns.t, shortTimeout, "a backup of "+schedule+" is created", func(context.Context) error {
		backups := ns.listBackups(schedule)
		if len(backups) != 1 {
			return fmt.Errorf("there are %v", backups)
		}
		name = backups[0]
		return nil
	})
	return name
}

// overwriteBackup replaces one backup with another, as an attacker with write access to the store could.
func (ns *namespace) overwriteBackup(st *store, from, to string) {
	ns.t.Helper()
	content, err := st.client().Read(callContext(ns.t), from+".db.zst")
	must(ns.t, err)
	manifest, err := st.client().Read(callContext(ns.t), from+".json")
	must(ns.t, err)
	must(ns.t, st.client().Write(callContext(ns.t), to+".db.zst", content))
	must(ns.t, st.client().Write(callContext(ns.t), to+".json", []byte(strings.ReplaceAll(string(manifest), path.Base(from), path.Base(to)))))
}

// waitForDrill waits until a drill has finished and its cluster is deleted, and checks its result.
func (ns *namespace) waitForDrill(schedule string, result v1alpha1.DrillResult, status metav1.ConditionStatus) *v1alpha1.BackupDrillEnd {
	ns.t.Helper()
	o := &v1alpha1.EtcdBackupSchedule{}
	eventually(ns.t, longTimeout, "the drill of "+schedule+" has ended, and its cluster is gone", func(ctx context.Context) error {
		ns.read(schedule, o)
		if o.Status.LastDrill == nil {
			return fmt.Errorf("%s", formatConditions(o.Status.Conditions))
		}
		clusters := &v1alpha1.EtcdClusterList{}
		err := testEnv.List(ctx, clusters, client.InNamespace(ns.name), client.MatchingLabels{v1alpha1.LabelDrill: schedule})
		if err != nil || len(clusters.Items) > 0 {
			return fmt.Errorf("%d clusters are left (%w)", len(clusters.Items), err)
		}
		for _, list := range []client.ObjectList{&corev1.PersistentVolumeClaimList{}, &corev1.PodList{}} {
			err := testEnv.List(ctx, list, client.InNamespace(ns.name), client.MatchingLabels{v1alpha1.LabelCluster: o.Status.LastDrill.Name})
			if err != nil || meta.LenList(list) > 0 {
				return fmt.Errorf("%d of %T are left (%w)", meta.LenList(list), list, err)
			}
		}
		return nil
	})
	condition := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionDrillSucceeded)
	if lastDrill := o.Status.LastDrill; lastDrill.Result != result || condition == nil || condition.Status != status {
		ns.t.Fatalf("the drill of %s ended as %s: %s; %s", schedule, lastDrill.Result, lastDrill.Message, formatConditions(o.Status.Conditions))
	}
	return o.Status.LastDrill
}
