//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/pty"
	"github.com/quorate/quorate/test/tier"
)

// These phrases identify the blocks of docs/second-site.md.
const (
	eastToWest      = "from=east to=west"
	westToEast      = "from=west to=east"
	prepareSite     = "backups -f production.yaml"
	stopActiveSite  = "status.hibernation.archive"
	applyManifest   = "apply -f production.yaml"
	checkRevision   = "status.timeline.forkRevision"
	wakePassiveSite = "wake production"
	restoreNewest   = "restore production"
	checkProtection = "condition=BackupHealthy"
	keepPassive     = "until the way back"
	showOldSite     = "status production"
)

// TestSecondSite runs the commands of docs/second-site.md on two Kubernetes that share only a bucket. On each site, an application
// tries to write all the time. Each step depends on the previous ones.
//
// The test is not parallel, because it points testEnv at one Kubernetes or the other.
func TestSecondSite(t *testing.T) {
	tier.Declare(t, 120*tier.Seconds, tier.Loopback, tier.S3Server)
	s := newTwoSites(t)

	s.switchOver()
	s.switchBack()
	lastRevision := s.failOver()
	s.bringBackLostSite(lastRevision)

	s.writes.stop()
	s.writes.assertOneSiteAtATime()
	s.east.run(func() { s.writes.assertStored(s.client()) })
}

// twoSites has the cluster production in two Kubernetes. West is the suite's, and also runs the S3 server. East can be lost.
type twoSites struct {
	*site
	east, west *environment
	page       *docPage
	// dir has the files that a team keeps outside both sites.
	dir    string
	writes *siteWrites
}

// newTwoSites returns once east is active and archived, and west is prepared.
func newTwoSites(t *testing.T) *twoSites {
	s := &twoSites{site: newSite(t), west: testEnv, dir: t.TempDir()}
	s.name = "production"
	s.east = s.startSecondKubernetes()
	s.page = s.loadDocPage("docs/second-site.md")
	s.writeKubeconfig(s.page.kubeconfig)

	manifest := strings.Join([]string{
		s.storeManifest("main", protectedByKeys),
		formatManifest(v1alpha1.KindEtcdCluster, s.name,
			"replicas: 3, storage: {size: 1Gi}, auth: {mode: Enabled}, storeName: main", continueFromStore, "version: "+etcdVersion),
		formatManifest(v1alpha1.KindEtcdBackupSchedule, "rare", `clusterName: production, schedule: "0 0 29 2 *", immediate: true, archive: {}, drill: {}`),
		formatManifest(v1alpha1.KindEtcdUser, writerUser, "clusterName: production, permissions: [{prefix: "+writerPrefix+", access: ReadWrite}]"),
	}, "---\n")
	must(t, os.WriteFile(filepath.Join(s.dir, "production.yaml"), []byte(manifest), 0o600))
	s.runKubectl("delete", "secret", "backup-keys")

	s.writes = s.startSiteWrites(map[string]*environment{"east": s.east, "west": s.west})
	s.east.run(func() {
		s.runPlugin("backup-keys", "backup-keys", "--export", "--to", filepath.Join(s.dir, "backup-keys.yaml"))
		s.apply(manifest)
		s.waitForHealthy("archives every write")
		s.waitForDrill("rare", v1alpha1.DrillEqual, metav1.ConditionTrue)
	})
	s.writes.waitForSite("east")

	assertContains(t, s.paste(eastToWest, prepareSite), "A recovery of production would take")
	return s
}

// writeKubeconfig writes the contexts east and west, and no current one.
func (s *twoSites) writeKubeconfig(path string) {
	both := clientcmdapi.NewConfig()
	for name, e := range map[string]*environment{"east": s.east, "west": s.west} {
		config, err := clientcmd.LoadFromFile(e.kubeconfig)
		must(s.t, err)

		current := config.Contexts[config.CurrentContext]
		both.Clusters[name], both.AuthInfos[name] = config.Clusters[current.Cluster], config.AuthInfos[current.AuthInfo]
		both.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name, Namespace: s.namespace.name}
	}
	must(s.t, clientcmd.WriteToFile(*both, path))
}

// paste runs blocks of the page in one shell.
func (s *twoSites) paste(phrases ...string) string {
	s.t.Helper()
	var blocks []string
	for _, phrase := range phrases {
		blocks = append(blocks, s.page.findBlock(phrase))
	}
	return s.runOnTerminal(strings.Join(blocks, "\n"))
}

// runOnTerminal confirms one question of the commands.
func (s *twoSites) runOnTerminal(commands string) string {
	s.t.Helper()
	terminal, userEnd := pty.Open(s.t)
	_, err := userEnd.WriteString("y\n")
	must(s.t, err)
	return s.page.runIn(s.dir, fmt.Sprintf("exec <%s\n%s", terminal.Name(), commands))
}

// switchOver moves the cluster to a site that has none.
func (s *twoSites) switchOver() {
	start := time.Now()
	s.paste(eastToWest, stopActiveSite, applyManifest, checkRevision)
	s.t.Logf("switchover.seconds %.1f", s.writes.waitForSite("west").Sub(start).Seconds())

	s.writes.assertStored(s.client())
	s.waitForHealthy("archives every write")
}

// switchBack moves the cluster to a site that is hibernated.
func (s *twoSites) switchBack() {
	s.paste(westToEast, wakePassiveSite)
	s.writes.waitForSite("west")

	start := time.Now()
	assertContains(s.t, s.paste(westToEast, stopActiveSite, restoreNewest, checkRevision), "No write of this cluster would be lost")
	s.t.Logf("switchback.seconds %.1f", s.writes.waitForSite("east").Sub(start).Seconds())

	s.east.run(func() {
		s.writes.assertStored(s.client())
		s.waitForHealthy("archives every write")
	})
}

// failOver kills east, and lets west take over. It returns the last revision that east has acknowledged.
func (s *twoSites) failOver() (lastRevision int64) {
	var timeline string
	var volumes []string
	s.east.run(func() { timeline, volumes = s.object().Status.ClusterID, s.listVolumePaths() })

	// East is lost some time after its backup, so the archive has its newest writes in the store.
	s.writes.waitForSite("east")
	s.waitForSegment(s.writes.lastRevision())
	s.writes.waitForSite("east")
	runCommand(s.t, s.east.toolPath("quorate-cluster"), "--state", s.east.stateDir(), "kill")
	ageVolumes(s.t, volumes, time.Hour)
	lastRevision = s.writes.lastRevision()

	start := time.Now()
	s.paste(eastToWest, wakePassiveSite, restoreNewest)
	s.t.Logf("failover.seconds %.1f", s.writes.waitForSite("west").Sub(start).Seconds())

	archived := s.lastArchivedRevision(timeline)
	if got := s.object().Status.Timeline; got.Ancestors[0] != timeline || got.ForkRevision != archived {
		promise.Broken(s.t, "west has the timeline %+v, want one that continues revision %d of %s", got, archived, timeline)
	}
	lost := s.writes.giveUp("east", archived)
	s.t.Logf("failover.lost.seconds %.1f", lost.Seconds())
	if lost > shortTimeout {
		s.t.Errorf("the failover has lost the writes of %s", lost)
	}
	s.writes.assertStored(s.client())

	s.paste(eastToWest, checkProtection)
	s.assertDrillPasses()
	return lastRevision
}

// bringBackLostSite starts east again, which must serve nothing until its printed command has made it current.
func (s *twoSites) bringBackLostSite(lastRevision int64) {
	forkRevision := s.object().Status.Timeline.ForkRevision
	s.server.reconfigure(withStoreReadOnly(true)) // The fence has taken east's permission to write.
	runCommand(s.t, s.east.toolPath("quorate-cluster"), "--state", s.east.stateDir(), "up", "--embedded")
	s.east.run(func() { s.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.Superseded)) })

	status, err := s.page.runShell(s.page.findBlock(eastToWest) + "\n" + s.page.findBlock(showOldSite))
	s.t.Logf("%s%v", status, err)
	assertContains(s.t, string(status), string(reason.Superseded), "restore production")

	s.paste(eastToWest, keepPassive)
	s.server.reconfigure(withStoreReadOnly(false))
	s.writes.waitForSite("west")
	s.waitForHealthy("archives every write")

	s.paste(westToEast, wakePassiveSite, stopActiveSite)
	s.east.run(func() {
		m := readMessage(s.waitForStalled(string(reason.Superseded)), v1alpha1.ConditionReady)
		if lastRevision > forkRevision {
			assertContains(s.t, m.String(), fmt.Sprintf("revisions %d to ", forkRevision+1))
		}
		followed := cure.Follow(s.t, advice.RestoreNewest).Reached(m)
		if m.Advice[0].Name != advice.RestoreNewest.Name {
			s.t.Errorf("the restore is not the first advice of: %s", m)
		}

		s.runPrinted(followed.Command())
		followed.Cured(readyCondition(s.waitForReady()).Reason)
	})
	s.paste(westToEast, checkRevision)
	s.writes.waitForSite("east")
	s.east.run(s.assertDrillPasses)
}

// assertDrillPasses waits for a drill of the current timeline.
func (s *twoSites) assertDrillPasses() {
	s.t.Helper()
	s.waitForHealthy("archives every write")
	setInterval := func(interval string) {
		s.runKubectl("patch", "etcdbackupschedule", "rare", "--type=merge", "-p", "spec: {drill: {interval: "+interval+"}}")
	}

	setInterval("1m")
	timeline := s.object().Status.ClusterID
	eventually(s.t, 2*longTimeout, "a backup of timeline "+timeline+" is drilled", func(ctx context.Context) error {
		schedule, drilled := &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdBackup{}
		s.read("rare", schedule)
		last := schedule.Status.LastDrill
		if last == nil || testEnv.Get(ctx, s.key(last.Backup), drilled) != nil || drilled.Status.ClusterID != timeline {
			return fmt.Errorf("the last drill is %+v; %s", last, formatConditions(schedule.Status.Conditions))
		}
		return nil
	})
	setInterval("168h")

	s.waitForDrill("rare", v1alpha1.DrillEqual, metav1.ConditionTrue)
	s.waitForHealthy()
}

// lastArchivedRevision returns the end of a timeline's segments in the store.
func (s *twoSites) lastArchivedRevision(timeline string) (revision int64) {
	for _, key := range s.server.listKeys("main/" + backupformat.ArchiveDir(s.namespace.name, s.name)) {
		if name, ok := backupformat.ParseSegmentKey(strings.TrimPrefix(key, "main/")); ok && name.Timeline.String() == timeline {
			revision = max(revision, name.Last)
		}
	}
	return revision
}

// listVolumePaths returns the folders of the members' volumes on an embedded Kubernetes.
func (c *cluster) listVolumePaths() (paths []string) {
	c.t.Helper()
	for ordinal := range c.memberNames() {
		pvc, volume := &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
		c.read(c.pvcName(ordinal), pvc)
		c.read(pvc.Spec.VolumeName, volume)
		paths = append(paths, volume.Spec.Local.Path)
	}
	return paths
}

// ageVolumes makes stopped members believe that they have been down for some time, so that the test need not wait for it.
func ageVolumes(t *testing.T, paths []string, outage time.Duration) {
	t.Helper()
	for _, path := range paths {
		lastServed := time.Now().Add(-outage)
		must(t, os.Chtimes(filepath.Join(path, "served"), lastServed, lastServed))
	}
}
