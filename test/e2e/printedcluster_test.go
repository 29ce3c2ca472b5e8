//go:build e2e

package e2e

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/storeserver"
)

// fillUntilFull writes live keys until etcd refuses them, and returns the message that has the advice first.
func (i *incident) fillUntilFull(want advice.Advice, otherReasons ...reason.Reason) message.Message {
	i.t.Helper()
	fill := i.fill(math.MaxInt)
	i.waitFor("is full", func(o *v1alpha1.EtcdCluster) error {
		fill()
		for _, other := range otherReasons {
			if checkCondition(o, o.Generation, v1alpha1.ConditionStalled, metav1.ConditionTrue, string(other)) == nil {
				return nil
			}
		}
		return checkCondition(o, o.Generation, v1alpha1.ConditionStalled, metav1.ConditionTrue, string(reason.NoSpace))
	})
	return i.waitForFirstAdvice(want)
}

func (i *incident) fullDatabase() {
	keys := i.startDemo()
	i.fillUntilFull(advice.RaiseQuota)
	deletion := cure.Follow(i.t, advice.DeleteKeys).Reached(i.waitForAdvice(advice.DeleteKeys))
	i.run(deletion.Command("PREFIX", "filled/"))
	deletion.Cured(i.waitForCure(keys))

	raise := cure.Follow(i.t, advice.RaiseQuota).Reached(i.fillUntilFull(advice.RaiseQuota))
	i.run(raise.Command())
	raise.Cured(i.waitForCure(keys))
}

// fullDatabaseOnFixedVolumes has a StorageClass that cannot expand volumes, like those of kind and minikube.
func (i *incident) fullDatabaseOnFixedVolumes() {
	keys := i.startDemo(withStorageClass(i.createStorageClass("fixed", false)))
	raise := cure.Follow(i.t, advice.RaiseQuota).Reached(i.fillUntilFull(advice.RaiseQuota))
	i.run(raise.Command())
	raise.Cured(i.waitForCure(keys))

	// With this quota, either the database or the volume is full first.
	move := cure.Follow(i.t, advice.MoveToLargerVolumes).Reached(i.fillUntilFull(advice.MoveToLargerVolumes, reason.VolumeNearlyFull))
	i.run(move.Command("STORAGE_CLASS", i.createStorageClass("other", false)))

	// The cure for a full volume keeps the quota, of which the keys may then take most. That warning has its own cure.
	var isNearlyFull bool
	i.waitFor("is ready on the larger volumes", func(o *v1alpha1.EtcdCluster) error {
		isNearlyFull = checkCondition(o, o.Generation, v1alpha1.ConditionReady, metav1.ConditionTrue, string(reason.DatabaseNearlyFull)) == nil
		if isNearlyFull {
			return nil
		}
		return checkCondition(o, o.Generation, v1alpha1.ConditionReady, metav1.ConditionTrue, string(reason.Steady))
	})
	if isNearlyFull {
		raise = cure.Follow(i.t, advice.RaiseQuota).Reached(i.waitForFirstAdvice(advice.RaiseQuota))
		i.run(raise.Command())
		raise.Cured(i.waitForCure(keys))
	}
	move.Cured(i.waitForCure(keys))
}

func (i *incident) nearlyFullDatabase() {
	const mebibytes = 190 // The default quota is 256 MiB.
	keys := i.startDemo()
	deletion := cure.Follow(i.t, advice.DeleteKeys).Reached(i.waitForAdvice(advice.DeleteKeys, i.fill(mebibytes)))
	i.run(deletion.Command("PREFIX", "filled/"))
	deletion.Cured(i.waitForCure(keys))

	raise := cure.Follow(i.t, advice.RaiseQuota).Reached(i.waitForFirstAdvice(advice.RaiseQuota, i.fill(mebibytes)))
	i.run(raise.Command())
	raise.Cured(i.waitForCure(keys))
}

// fullVolume fills the volume of one member with a file.
func (i *incident) fullVolume() {
	keys := i.startDemo()
	volume := storeserver.DataDir(i.volumeDir(0))
	must(i.t, volume.Fill(0))
	free := cure.Follow(i.t, advice.FreeNodeDisk).Reached(i.waitForAdvice(advice.FreeNodeDisk))
	must(i.t, volume.Release())
	free.Cured(i.waitForCure(keys))

	must(i.t, volume.Fill(0))
	expand := cure.Follow(i.t, advice.ExpandVolumes).Reached(i.waitForFirstAdvice(advice.ExpandVolumes))
	i.run(expand.Command())
	expand.Cured(i.waitForCure(keys))
}

// outOfMemory wakes the members with a limit that is too low for their index, which has all keys. Under a limit that is reached
// slowly, the kernel would page for minutes before it kills a member.
func (i *incident) outOfMemory() {
	keys, client := i.startDemo(), i.client()
	for n := range 96 {
		i.put(client, fmt.Sprint(n, strings.Repeat("k", 1<<20)), "")
	}
	i.update(withHibernated(true))
	i.waitForHibernated()
	i.update(withHibernated(false), func(o *v1alpha1.EtcdCluster) {
		o.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: kresource.MustParse("64Mi")}
	})
	raise := cure.Follow(i.t, advice.RaiseMemberMemory).Reached(i.waitForFirstAdvice(advice.RaiseMemberMemory))
	i.run(raise.Command())
	raise.Cured(i.waitForCure(keys))
}

func (i *incident) wrongNodeSelector() {
	i.createDemo(withNodeSelector(corev1.LabelHostname, "nowhere"))
	remove := cure.Follow(i.t, advice.RemovePodSetting).Reached(i.waitForFirstAdvice(advice.RemovePodSetting))
	i.run(remove.Command())
	remove.Cured(i.waitForCure())
}

func (i *incident) excessiveRequests() {
	i.createDemo(withRequests("1000", "1000Gi"))
	lower := cure.Follow(i.t, advice.LowerMemberRequests).Reached(i.waitForFirstAdvice(advice.LowerMemberRequests))
	i.run(lower.Command())
	lower.Cured(i.waitForCure())
}

// lostVolumes first loses the data of two members, and then that of all three.
func (i *incident) lostVolumes() {
	keys := i.startWithStore()
	wipe := func(ordinals ...int) {
		var releases []func()
		for _, ordinal := range ordinals {
			releases = append(releases, i.stopMember(ordinal))
			must(i.t, wipeVolume(i.volumeDir(ordinal)))
		}
		for _, release := range releases {
			release()
		}
	}
	wipe(1, 2)
	recovery := cure.Follow(i.t, advice.RecoverFromSurvivor).Reached(i.waitForAdvice(advice.RecoverFromSurvivor))
	i.run(recovery.Command())
	recovery.Cured(i.waitForCure(keys))

	i.backUp("good")
	wipe(0, 1, 2)
	restore := cure.Follow(i.t, advice.RestoreBackup).Reached(i.waitForAdvice(advice.RestoreBackup))
	i.run(restore.Command())
	restore.Cured(i.waitForCure(keys))
}

// missingImage asks for a version that has no image, at the creation and later. Then no member may restart.
func (i *incident) missingImage() {
	const unpublished = "3.7.999"
	i.ruleOut(advice.SetImagePullSecret)
	i.createDemo(withVersion(unpublished))
	change := cure.Follow(i.t, advice.ChangeVersion).Reached(i.waitForFirstAdvice(advice.ChangeVersion))
	i.run(change.Command())
	change.Cured(i.waitForCure())

	keys, before := i.writeKeys("before", 10), i.identities()
	i.update(withVersion(unpublished))
	keep := cure.Follow(i.t, advice.KeepVersion).Reached(i.waitForAdvice(advice.KeepVersion))
	meanwhile := i.writeKeys("meanwhile", 10)
	i.run(keep.Command())
	keep.Cured(i.waitForCure(keys, meanwhile))

	i.update(withVersion(unpublished))
	revert := cure.Follow(i.t, advice.RevertSpecChange).Reached(i.waitForAdvice(advice.RevertSpecChange))
	i.run(fmt.Sprintf("export KUBE_EDITOR='sed -i /^..version:/s/%s/%s/'; %s", unpublished, etcdVersion, revert.Command()))
	revert.Cured(i.waitForCure(keys))
	i.assertUnchanged(before)
}

// startWithSavedSecrets starts an operator that notices a lost Secret at once. It returns a file with the Secrets, too.
func (i *incident) startWithSavedSecrets(selection ...string) (keys *keySet, lose func(), file string) {
	keys = i.startDemo(withOperator(i.installOperator(withFlag("--secret-interval=1s")).identity()))
	file = filepath.Join(i.dir, "secrets.yaml")
	return keys, func() {
		must(i.t, os.WriteFile(file, []byte(i.runKubectl(append([]string{"get", "secret", "-o", "yaml"}, selection...)...)), 0o600))
		i.unprotectCAs(caSecretNames...)
		i.runKubectl(append([]string{"delete", "secret"}, selection...)...)
	}, file
}

func (i *incident) lostCA() {
	keys, lose, file := i.startWithSavedSecrets(caSecretNames...)
	lose()
	restore := cure.Follow(i.t, advice.RestoreSecrets).Reached(i.waitForFirstAdvice(advice.RestoreSecrets))
	i.run(restore.Command("BACKUP_FILE", file))
	restore.Cured(i.waitForCure(keys))

	lose()
	before := i.identities()
	rotate := cure.Follow(i.t, advice.RotateCAs).Reached(i.waitForAdvice(advice.RotateCAs))
	i.run(rotate.Command())
	i.waitForAllRestarted(before)
	rotate.Cured(i.waitForCure(keys))
}

// lostSecrets loses the operator's certificate too, so the operator cannot reach the members.
func (i *incident) lostSecrets() {
	keys, lose, file := i.startWithSavedSecrets("-l", v1alpha1.LabelCluster+"=demo")
	lose()
	restore := cure.Follow(i.t, advice.RestoreSecrets).Reached(i.waitForAdvice(advice.ReplaceLostCAs))
	i.run(restore.Command("BACKUP_FILE", file))
	restore.Cured(i.waitForCure(keys))

	lose()
	replace := cure.Follow(i.t, advice.ReplaceLostCAs).Reached(i.waitForAdvice(advice.ReplaceLostCAs))
	i.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionUnknown, "")
	i.run(replace.Command())
	replace.Cured(i.waitForCure(keys))
	i.assertConverged(i.waitForReady())
}
