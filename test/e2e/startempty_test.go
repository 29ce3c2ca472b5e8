//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestStartEmptyAsks applies one file on the first day, for other tenants, and after a disaster in a namespace with another name. Only
// the last one asks. Its first advice brings back every write, because the schedule has archived by default, and the drill passes.
func TestStartEmptyAsks(t *testing.T) {
	tier.Declare(t, 57*tier.Seconds, tier.S3Server)
	t.Parallel()
	first := newSite(t)
	backupStore, etcdCluster := first.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", continueFromStore)
	schedule := func(spec ...string) string {
		return formatManifest(v1alpha1.KindEtcdBackupSchedule, "rare", append(spec, `clusterName: demo, schedule: "0 0 29 2 *", immediate: true`)...)
	}

	first.apply(backupStore, etcdCluster, schedule())
	if warning := first.waitForEmptyStart(); strings.Contains(warning, "other namespaces") {
		t.Errorf("the first day has the Warning %q", warning)
	}
	first.waitForHealthy("archives every write")
	first.assertNextScheduleTakesOverArchive()
	saved := first.writeKeys("archived", 10)
	first.waitForSegmentWithin(longTimeout, first.revision())

	tenant, second, fleet := first.addSiteWithKeys(), first.addSiteWithKeys(), first.addSiteWithKeys()
	tenant.apply(backupStore, etcdCluster)
	tenant.assertStartsEmptyBeside(first)

	deleteNamespace(t, first.namespace.name)
	first.runKubectl("wait", "--for=delete", "etcdcluster/"+first.name, "--timeout=3m") // Kubernetes empties a namespace only after some seconds.
	stranger := first.server.addSite()
	stranger.apply(backupStore, etcdCluster)
	fleet.apply(backupStore, clusterManifest("storeName: main, bootstrap: {ifNoBackup: StartEmptyWithoutAsking, restore: {}}"))
	stranger.assertStartsEmptyBeside(first)
	fleet.waitForEmptyStart()
	for _, s := range []*site{tenant, stranger, fleet} {
		s.runKubectl("delete", "etcdcluster", s.name)
	}

	file, orphan := second.writeManifests(backupStore, etcdCluster, schedule("drill: {}")), first.namespace.name+"/demo"
	assertContains(t, second.runPlugin("backups", "-f", file), "would wait for a choice", orphan)
	second.runKubectl("apply", "-f", file)
	second.waitForStalled(string(reason.OrphanedBackupsFound), orphan)
	second.assertNotBootstrapped()

	question := second.readCondition(v1alpha1.ConditionStalled)
	if best := question.Advice[0]; best.Name != advice.RecoverOrphans.Name || best.IsLastResort {
		promise.Broken(t, "the first advice does not keep the data: %s", question)
	}
	keep := cure.Follow(t, advice.RecoverOrphans).Reached(question)
	second.runPrinted(keep.Command())
	second.assertData(saved, "none")
	second.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, string(reason.Steady))
	keep.Cured(reason.Steady)

	second.assertDrillPassesAfterFailover()
}

// assertNextScheduleTakesOverArchive replaces the schedule "rare", as a rename in git does.
func (s *site) assertNextScheduleTakesOverArchive() {
	s.t.Helper()
	const renamed = "etcdbackupschedule/renamed"
	s.apply(formatManifest(v1alpha1.KindEtcdBackupSchedule, "renamed", `clusterName: demo, schedule: "0 0 29 2 *"`))
	s.runKubectl("wait", renamed, "--for=jsonpath={.status.record.defaultArchive}=Inactive", "--timeout=2m")
	s.runKubectl("wait", renamed, "--for=condition=StoreChecked", "--timeout=2m") // No Job of its own triggers a reconcile from now on.

	s.runKubectl("delete", "etcdbackupschedule/rare")
	s.runKubectl("wait", renamed, "--for=condition=Archiving", "--timeout=3m")
}

// assertDrillPassesAfterFailover expects a cluster whose bootstrap still names the former namespace.
func (s *site) assertDrillPassesAfterFailover() {
	s.t.Helper()
	s.waitForDrill("rare", v1alpha1.DrillEqual, metav1.ConditionTrue)

	s.waitForUnhealthy(reason.RecoveryBroken, "clusterNamespace")
	m := s.readCondition(v1alpha1.ConditionBackupHealthy)
	if listed := s.runPlugin("backups", s.name); strings.Contains(m.String()+listed, `"`+s.object().Status.ClusterID+`"`) {
		s.t.Errorf("a message offers to exclude the live timeline:\n%s\n%s", m, listed)
	}

	correct := cure.Follow(s.t, advice.RecoverNewestBackup).Reached(m)
	s.runPrinted(correct.Command())
	s.waitForHealthy("spec.bootstrap would restore the newest backup")
	correct.Cured(reason.BackupRecent)
}

// addSiteWithKeys returns a site in another namespace, with the same S3 server and the same keys.
func (s *site) addSiteWithKeys() *site {
	s.t.Helper()
	other := &site{&cluster{newNamespace(s.t), s.name}, s.server}
	other.create(s.copySecret(s.server.secretName()), s.copySecret("backup-keys"))
	return other
}

func (s *site) readCondition(conditionType string) message.Message {
	status := s.object().Status
	return diagnosis.Read(status.Conditions, status.Diagnoses, conditionType)
}

// waitForEmptyStart returns the text of the Warning with which the cluster starts empty.
func (s *site) waitForEmptyStart() (warning string) {
	s.t.Helper()
	eventually(s.t, longTimeout, "a Warning reports the empty start", func(ctx context.Context) error {
		list := &corev1.EventList{}
		if err := testEnv.List(ctx, list, inNamespace(s.namespace), involvingObject(s.name)); err != nil {
			return err
		}
		for _, e := range list.Items {
			if e.Type == corev1.EventTypeWarning && strings.Contains(e.Message, "Forming an empty cluster") {
				warning = e.Message
				return nil
			}
		}
		return fmt.Errorf("none among %d Events; %s", len(list.Items), s.readCondition(v1alpha1.ConditionReady))
	})
	return warning
}

// assertStartsEmptyBeside checks that the backups of another site give a Warning that does not name it.
func (s *site) assertStartsEmptyBeside(other *site) {
	s.t.Helper()
	if warning := s.waitForEmptyStart(); !strings.Contains(warning, "in other namespaces") || strings.Contains(warning, other.namespace.name) {
		s.t.Errorf("the Warning is %q", warning)
	}
}
