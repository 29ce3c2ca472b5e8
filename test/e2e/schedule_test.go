//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/test/tier"
)

// createSchedule creates an EtcdBackupSchedule for the cluster.
func (c *cluster) createSchedule(name, cron, storeName string, options ...func(*v1alpha1.EtcdBackupSchedule)) *v1alpha1.EtcdBackupSchedule {
	c.t.Helper()
	s := &v1alpha1.EtcdBackupSchedule{Name: name}
	s.Spec.ClusterName, s.Spec.Schedule, s.Spec.StoreName = c.name, cron, storeName
	for _, option := range options {
		option(s)
	}
	c.create(s)
	return s
}

// listBackups returns the names of a schedule's backups, oldest first.
func (ns *namespace) listBackups(schedule string) (names []string) {
	ns.t.Helper()
	list := &v1alpha1.EtcdBackupList{}
	must(ns.t, testEnv.List(callContext(ns.t), list, client.InNamespace(ns.name), client.MatchingLabels{v1alpha1.LabelSchedule: schedule}))
	slices.SortFunc(list.Items, func(a, b v1alpha1.EtcdBackup) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, b := range list.Items {
		names = append(names, b.Name)
	}
	return names
}

// recentRunNames returns the names of a schedule's backups for the last n minutes. Much older names would be refused.
func recentRunNames(schedule string, n int) (names []string) {
	now := time.Now().UTC()
	for i := range n {
		names = append(names, schedule+now.Add(time.Duration(i-n)*time.Minute).Format("-200601021504"))
	}
	return names
}

// withScheduleLabel sets the fields of a scheduled backup that any author can set.
func withScheduleLabel(schedule string) func(*v1alpha1.EtcdBackup) {
	return func(b *v1alpha1.EtcdBackup) {
		b.Labels, b.Spec.WhenExpired = map[string]string{v1alpha1.LabelSchedule: schedule}, v1alpha1.ExpiryDelete
	}
}

// createPastRun completes a backup and marks it as a schedule does, which saves waiting a minute for each run.
func (c *cluster) createPastRun(schedule, name, storeName string) *backup {
	c.t.Helper()
	b := c.createBackup(name, storeName, withScheduleLabel(schedule))
	b.waitForComplete()
	kubectl(c.t, "-n", c.namespace.name, "patch", "etcdbackup", name, "--subresource=status", "--type=merge", "-p", "status: {scheduleName: "+schedule+"}")
	return b
}

// deleteExpired waits until retention has marked the backups, and then runs the command with which the schedule offers to delete them at once.
func (ns *namespace) deleteExpired(schedule string, backups ...string) {
	ns.t.Helper()
	var until time.Time
	for _, name := range backups {
		eventually(ns.t, longTimeout, name+" has expired", func(context.Context) error {
			b := &v1alpha1.EtcdBackup{}
			if ns.read(name, b); b.Status.DeletionTime == nil {
				return errors.New("it has no deletion time")
			}
			until = slices.MaxFunc([]time.Time{until, b.Status.DeletionTime.Time}, time.Time.Compare)
			return nil
		})
	}

	var command string
	eventually(ns.t, mediumTimeout, "the schedule offers to delete them", func(context.Context) error {
		s := &v1alpha1.EtcdBackupSchedule{}
		ns.read(schedule, s)
		m := diagnosis.Read(s.Status.Conditions, s.Status.Diagnoses, v1alpha1.ConditionRetentionApplied)
		for _, a := range m.Advice {
			if _, at, ok := strings.Cut(a.Command, v1alpha1.AnnotationDeleteExpiredUntil+"="); ok && at >= until.UTC().Format(time.RFC3339) {
				command = a.Command
				return nil
			}
		}
		return errors.New(m.String())
	})
	kubectl(ns.t, strings.Fields(command)[1:]...)
}

// TestSchedule verifies that spec.immediate creates the first backup at once, that the next follows on schedule, and
// that the cluster reports BackupHealthy. A suspended schedule creates no backup, a schedule that can never fire
// reports that, and backups outlive their schedule.
func TestSchedule(t *testing.T) {
	tier.Declare(t, 46*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 1)
	c.writeKeys("before", 5)
	c.createSchedule("minutely", "* * * * *", st.name, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.Immediate = true })
	impossibleSchedule := c.createSchedule("never", "0 0 30 2 *", st.name)
	c.createSchedule("resting", "* * * * *", st.name, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.Suspend = true })

	var names []string
	eventually(t, 2*longTimeout, "two backups are created", func(context.Context) error {
		if names = ns.listBackups("minutely"); len(names) < 2 {
			return fmt.Errorf("there are %v", names)
		}
		return nil
	})
	for _, name := range names[:2] {
		(&backup{ns, name}).waitForComplete()
	}
	c.waitForCondition(v1alpha1.ConditionBackupHealthy, metav1.ConditionFalse, "BackupBlocked", `EtcdBackupSchedule "never"`)
	if out := kubectl(t, "-n", ns.name, "get", "etcd", "demo"); !strings.Contains(strings.Fields(strings.Split(out, "\n")[0])[5], "BACKUP") {
		t.Errorf("kubectl prints:\n%s", out)
	}
	ns.read("never", impossibleSchedule)
	if text := formatConditions(impossibleSchedule.Status.Conditions); !strings.Contains(text, "spec.schedule") {
		t.Errorf("a schedule that never fires says %q", text)
	}
	ns.remove(impossibleSchedule)
	c.waitForCondition(v1alpha1.ConditionBackupHealthy, metav1.ConditionTrue, "")
	if backups := ns.listBackups("resting"); len(backups) > 0 {
		t.Errorf("a suspended schedule created %v", backups)
	}
	kubectl(t, "-n", ns.name, "delete", "etcdbackupschedule", "minutely")
	if backups := ns.listBackups("minutely"); len(backups) < 2 {
		t.Errorf("backups were deleted with their schedule: %v are left", backups)
	}
}

// TestRetention verifies that retention deletes old backups with their data, but never the last verified one. An
// EtcdBackup that copies the schedule's label under a different name does not belong to the schedule and is kept.
func TestRetention(t *testing.T) {
	tier.Declare(t, 23*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 1)
	var newestPrefix string
	names := recentRunNames("yearly", 3)
	for _, name := range names {
		c.writeKeys(name, 3)
		newestPrefix = c.createPastRun("yearly", name, st.name).objectPrefix()
	}
	manualBackup := c.createBackup("precious", st.name, withScheduleLabel("yearly"))
	manualBackup.waitForComplete()
	c.createSchedule("yearly", "0 0 1 1 *", st.name, func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1}
	})
	ns.deleteExpired("yearly", names[:2]...)
	clusterPrefix := "etcd/" + ns.name + "/demo/"
	want := []string{newestPrefix + ".db.zst", newestPrefix + ".json", manualBackup.objectPrefix() + ".db.zst", manualBackup.objectPrefix() + ".json"}
	slices.Sort(want)
	eventually(t, longTimeout, "one backup of the schedule is left, and the copy", func(context.Context) error {
		if backups := ns.listBackups("yearly"); strings.Join(backups, " ") != names[2]+" precious" {
			return fmt.Errorf("there are %v", backups)
		}
		if got := st.listKeys(clusterPrefix); !slices.Equal(got, want) {
			return fmt.Errorf("the store has %v", got)
		}
		return nil
	})
}
