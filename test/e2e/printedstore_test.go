//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

func withStore(name string) clusterOption {
	return func(o *v1alpha1.EtcdCluster) { o.Spec.StoreName = name }
}

// withRecovery lets the cluster come back from its store after a disaster.
func withRecovery(o *v1alpha1.EtcdCluster) {
	o.Spec.Bootstrap = &v1alpha1.Bootstrap{IfNoBackup: "StartEmpty", Restore: &v1alpha1.BackupSelector{}}
}

// startWithStore is startDemo with the store main on an S3 server.
func (i *incident) startWithStore(options ...clusterOption) *keySet {
	i.t.Helper()
	i.server = newNamespace(i.t).startStoreServer("s3")
	i.create(i.server.copySecret(i.server.secretName()))
	i.runPlugin("backup-keys", "backup-keys")
	i.apply(i.storeManifest("main", protectedByKeys))
	return i.startDemo(append(options, withStore("main"))...)
}

func (i *incident) waitForBackupAdvice(want advice.Advice) message.Message {
	i.t.Helper()
	return i.waitForAdviceIn(v1alpha1.KindEtcdCluster, i.name, v1alpha1.ConditionBackupHealthy, want)
}

func (i *incident) waitForBackupCure() reason.Reason {
	i.t.Helper()
	return i.waitForReason(v1alpha1.KindEtcdCluster, i.name, v1alpha1.ConditionBackupHealthy, reason.BackupRecent)
}

// failFirstBackup changes a key of the store's Secret, and applies a schedule. It returns the former content of the Secret.
func (i *incident) failFirstBackup(key, value string) map[string][]byte {
	i.t.Helper()
	i.waitForStoreCheck("main", reason.Writable)
	valid := i.copySecret(i.server.secretName())
	updateObject(i.namespace, valid.Name, &corev1.Secret{}, func(s *corev1.Secret) { s.Data[key] = []byte(value) })
	i.apply(scheduleManifest())
	return valid.Data
}

// recreatedKeys finds the saved copy of the backups' keys only after new keys have been used.
func (i *incident) recreatedKeys() {
	kept := i.startWithStore()
	i.apply(scheduleManifest())
	first := i.waitForBackupAfter("rare", "").waitForComplete()
	i.runPlugin("backup-keys", "backup-keys", "--export", "--to", filepath.Join(i.dir, "backup-keys.yaml"))

	i.runKubectl("delete", "secret", "backup-keys")
	i.runPlugin("backup-keys", "backup-keys")
	second := i.waitForBackupAfter("rare", first.Name).waitForComplete()
	merge := cure.Follow(i.t, advice.AddFormerIdentities).Reached(i.waitForBackupAdvice(advice.AddFormerIdentities))
	i.run(fmt.Sprintf("cd %q && %s", i.dir, merge.Command()))

	i.waitForField("", "etcdbackupschedule/rare", "{.status.unreadableBackups}")
	merge.Cured(i.waitForBackupCure())
	i.assertDownload(second)
	i.runPlugin("restore", i.name, "--backup", first.Name, "--yes")
	i.waitForCure(kept)
}

func (i *incident) wrongCredentials() {
	i.startWithStore()
	valid := i.failFirstBackup(secretAccessKey, "wrong")
	m := i.waitForBackupAdvice(advice.SetS3Credentials)
	set, again := cure.Follow(i.t, advice.SetS3Credentials).Reached(m), cure.Follow(i.t, advice.MakeNewBackup).Reached(m)
	i.run(set.Command("NEW_KEY_ID", string(valid[secretAccessKeyID]), "NEW_SECRET_KEY", string(valid[secretAccessKey])))
	i.run(again.Command())
	again.Cured(i.waitForBackupCure())
	set.Cured(i.waitForReason(v1alpha1.KindEtcdBackupStore, "main", v1alpha1.ConditionReady, reason.Writable))
}

// inheritedBackup lets a scheduled backup come back without its status and UID, as with Velero. Retention deletes it only after the advice.
func (i *incident) inheritedBackup() {
	i.startWithStore()
	runs := recentRunNames("rare", 2)
	b := i.createBackup(runs[0], "main", withScheduleLabel("rare")).waitForComplete()
	eventually(i.t, mediumTimeout, "the annotation has the checksum", func(context.Context) error {
		if i.read(b.Name, b); !strings.HasSuffix(b.Annotations[v1alpha1.AnnotationStoredAs], b.Status.SHA256) {
			return fmt.Errorf("the annotations are %v", b.Annotations)
		}
		return nil
	})
	kubectl(i.t, "-n", i.namespace.name, "delete", "etcdbackup", b.Name)
	i.create(&v1alpha1.EtcdBackup{Name: b.Name, Labels: b.Labels, Annotations: b.Annotations, Spec: b.Spec})
	b = (&backup{i.namespace, b.Name}).waitForComplete()
	i.createPastRun("rare", runs[1], "main")
	i.apply(scheduleManifest("retention: {keepLast: 1}"))
	i.waitForBackupCure()
	m := i.waitForAdviceIn(v1alpha1.KindEtcdBackupSchedule, "rare", v1alpha1.ConditionRetentionApplied, advice.AdoptBackups)
	adopt := cure.Follow(i.t, advice.AdoptBackups).Reached(m)
	i.run(adopt.Command())
	i.deleteExpired("rare", b.Name)
	i.waitForDeletion(b)
	adopt.Cured(i.waitForReason(v1alpha1.KindEtcdBackupSchedule, "rare", v1alpha1.ConditionScheduled, reason.Scheduled))
}

// movedEndpoint has a Secret with an address at which the store no longer is.
func (i *incident) movedEndpoint() {
	i.startWithStore()
	valid := i.failFirstBackup("endpoint", "https://gone."+i.namespace.name+".svc")
	m := i.waitForBackupAdvice(advice.SetStoreEndpoint)
	set, again := cure.Follow(i.t, advice.SetStoreEndpoint).Reached(m), cure.Follow(i.t, advice.MakeNewBackup).Reached(m)
	i.run(set.Command("NEW_URL", string(valid["endpoint"])))
	i.run(again.Command())
	set.Cured(i.waitForBackupCure())
	again.Cured(i.waitForBackupCure())
}

// movedStore lets the schedule write to another store than the bootstrap reads, and then leaves a time in the bootstrap. After
// the advice, a disaster must restore the newest data.
func (i *incident) movedStore() {
	beforeMove := i.startWithStore(withRecovery)
	i.apply(scheduleManifest())
	first := i.waitForBackupAfter("rare", "")
	i.apply(i.storeManifest("new", protectedByKeys), scheduleManifest("storeName: new"))
	moved := i.waitForBackupAfter("rare", first.name).waitForComplete()
	assertContains(i.t, moved.Status.Location, i.server.url("new/"))
	follow := cure.Follow(i.t, advice.RecoverFromScheduledStore).Reached(i.waitForBackupAdvice(advice.RecoverFromScheduledStore))
	i.run(follow.Command())
	follow.Cured(i.waitForBackupCure())

	afterMove := i.writeKeys("after-move", 10)
	i.backUp("newest")
	i.leaveTimeInBootstrap(moved)
	newest := cure.Follow(i.t, advice.RecoverNewestBackup).Reached(i.waitForBackupAdvice(advice.RecoverNewestBackup))
	i.run(newest.Command())
	newest.Cured(i.waitForBackupCure())

	corrected := i.object().Spec
	i.writeKeys("lost", 3)
	i.loseNamespace()
	i.apply(i.storeManifest("main", protectedByKeys), i.storeManifest("new", protectedByKeys), scheduleManifest())
	i.create(&v1alpha1.EtcdCluster{Name: i.name, Spec: corrected})
	i.assertData(afterMove, "lost")
	beforeMove.verify()
	i.waitForHealthy(`would restore the newest backup in EtcdBackupStore "new"`)
}

// leaveTimeInBootstrap lets the bootstrap select an older backup.
func (i *incident) leaveTimeInBootstrap(older *v1alpha1.EtcdBackup) {
	at := older.Status.CompletionTime.UTC().Add(time.Second).Format(time.RFC3339)
	i.runKubectl("patch", "etcdcluster", i.name, "--type=merge", "-p", fmt.Sprintf(`{"spec": {"bootstrap": {"ifNoBackup": null, "restore": {"at": %q}}}}`, at))
}

// declareCopy takes the other way out of such a bootstrap. A copy needs its own store, which the next message says.
func (i *incident) declareCopy() {
	i.startWithStore(withReplicas(1), withRecovery)
	i.apply(scheduleManifest())
	first := i.waitForBackupAfter("rare", "").waitForComplete()
	i.writeKeys("later", 3)
	eventually(i.t, mediumTimeout, "the time for the bootstrap has passed", func(context.Context) error {
		if remaining := time.Until(first.Status.CompletionTime.Add(time.Second)); remaining >= 0 {
			return fmt.Errorf("%s remain", remaining)
		}
		return nil
	})
	i.backUp("newest")
	i.leaveTimeInBootstrap(first)
	declare := cure.Follow(i.t, advice.DeclareCopy).Reached(i.waitForBackupAdvice(advice.DeclareCopy))
	i.run(declare.Command())
	name := cure.Follow(i.t, advice.GiveCopyOwnStore).Reached(i.waitForBackupAdvice(advice.GiveCopyOwnStore))
	i.apply(i.storeManifest("own", protectedByKeys))
	i.run(name.Command("STORE", "own"))
	name.Cured(i.waitForBackupCure())
	declare.Cured(i.waitForBackupCure())
}

// diverge reverts the volume of a single member, and backs it up. The archive then has the keys archived, and the backup has present.
// The check of a cold start would refuse that volume, so the cluster is created again without its store, and has no witness.
func (i *incident) diverge() (archived, present *keySet) {
	i.startWithStore(withReplicas(1))
	i.apply(scheduleManifest(archiveEverySecond))
	i.waitForArchiveBase()
	olderCopy := filepath.Join(i.dir, "copy")
	start := i.stopMember(0)
	runCommand(i.t, "cp", "-a", i.volumeDir(0), olderCopy)
	start()
	archived = i.writeKeys("archived", 50)
	i.waitForSegmentWithin(longTimeout, i.revision())

	volume := i.volumeDir(0)
	i.runKubectl("delete", "etcdbackupschedule", "rare", "--cascade=foreground")
	i.delete()
	stopTime := time.Now()
	must(i.t, wipeVolume(volume))
	runCommand(i.t, "cp", "-a", olderCopy+"/.", volume)

	i.createDemo(withReplicas(1))
	i.waitForReady()
	present = i.writeKeys("present", 10)
	i.update(withStore("main"))
	i.apply(scheduleManifest(archiveEverySecond))
	i.waitForAdviceIn(v1alpha1.KindEtcdBackupSchedule, "rare", v1alpha1.ConditionArchiving, advice.RestoreArchivedHistory)
	time.Sleep(time.Until(stopTime.Add(11 * time.Second))) // Up to ten seconds count as a difference of clocks. No real revert is that fast.
	i.runPlugin("backup", i.name)
	return archived, present
}

// waitForHistory checks that the cluster has only one of the histories, and that the archive continues it.
func (i *incident) waitForHistory(kept, dropped *keySet) reason.Reason {
	i.t.Helper()
	i.waitForCure(kept, &keySet{i.cluster, dropped.prefix, nil})
	i.waitForReason(v1alpha1.KindEtcdBackupSchedule, "rare", v1alpha1.ConditionArchiving, reason.Archiving)
	return i.waitForBackupCure()
}

func (i *incident) restoreEachHistory() {
	archived, present := i.diverge()
	restore := cure.Follow(i.t, advice.RestoreArchivedHistory).Reached(i.waitForBackupAdvice(advice.RestoreArchivedHistory))
	i.run(restore.Command())
	restore.Cured(i.waitForHistory(archived, present))

	m := i.waitForAdviceIn(v1alpha1.KindEtcdRestore, i.listRestores()[0].Name, v1alpha1.ConditionComplete, advice.RestoreOtherHistory)
	other := cure.Follow(i.t, advice.RestoreOtherHistory).Reached(m)
	i.run(other.Command())
	other.Cured(i.waitForHistory(present, archived))
}

func (i *incident) keepPresentHistory() {
	archived, present := i.diverge()
	keep := cure.Follow(i.t, advice.KeepPresentHistory).Reached(i.waitForBackupAdvice(advice.KeepPresentHistory))
	i.run(keep.Command())
	keep.Cured(i.waitForHistory(present, archived))
}

// bootstrapEachHistory has no schedule after the disaster, so that the store stays the same for the second choice.
func (i *incident) bootstrapEachHistory() {
	archived, present := i.diverge()
	recreate := func() {
		i.loseNamespace()
		i.apply(i.storeManifest("main", protectedByKeys))
		i.createDemo(withReplicas(1), withStore("main"), withRecovery)
	}
	recreate()
	first := cure.Follow(i.t, advice.BootstrapArchivedHistory).Reached(i.waitForAdvice(advice.BootstrapArchivedHistory))
	i.run(first.Command())
	first.Cured(i.waitForCure(archived, &keySet{i.cluster, present.prefix, nil}))

	recreate()
	second := cure.Follow(i.t, advice.BootstrapOtherHistory).Reached(i.waitForAdvice(advice.BootstrapOtherHistory))
	i.run(second.Command())
	second.Cured(i.waitForCure(present, &keySet{i.cluster, archived.prefix, nil}))
}

// startStuckRestore restores the backup good, whose new volume has a StorageClass that no longer exists.
func (i *incident) startStuckRestore() (keys *keySet, saved *v1alpha1.EtcdBackup, m message.Message) {
	class := i.createStorageClass("retired", false)
	keys, saved = i.startWithStore(withReplicas(1), withStorageClass(class)), i.backUp("good")
	kubectl(i.t, "delete", "storageclass", class)
	i.createRestore("good", "stuck")
	return keys, saved, i.waitForAdviceIn(v1alpha1.KindEtcdRestore, "stuck", v1alpha1.ConditionComplete, advice.RestoreWithOtherClass)
}

func (i *incident) restoreWithoutClass() {
	keys, _, m := i.startStuckRestore()
	other := cure.Follow(i.t, advice.RestoreWithOtherClass).Reached(m)
	i.run(other.Command())
	i.waitForCure(keys)
	i.createRestore("good", "again").waitForComplete()
	other.Cured(i.waitForCure(keys))
}

// restoreWithoutBackup loses the EtcdBackup during its restore.
func (i *incident) restoreWithoutBackup() {
	keys, saved, _ := i.startStuckRestore()
	i.remove(saved.DeepCopy())
	i.createStorageClass("retired", false)
	m := i.waitForAdviceIn(v1alpha1.KindEtcdRestore, "stuck", v1alpha1.ConditionComplete, advice.RestoreByStoredName)
	byName := cure.Follow(i.t, advice.RestoreByStoredName).Reached(m)
	rollBack := cure.Follow(i.t, advice.RollBackRestore).Reached(m)
	i.run(rollBack.Command())
	rollBack.Cured(i.waitForCure(keys))
	i.createRestore("", "again", func(r *v1alpha1.EtcdRestore) {
		r.Spec.Backup = &v1alpha1.BackupSelector{StoredName: resource.BackupName(saved).Base()}
	}).waitForComplete()
	byName.Cured(i.waitForCure(keys))
}
