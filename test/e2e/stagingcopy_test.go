//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestStagingCopy verifies that the data of a copy does not come back in place of production's.
func TestStagingCopy(t *testing.T) {
	tier.Declare(t, 172*tier.Seconds, tier.S3Server)
	t.Parallel()
	t.Run("declared", testDeclaredCopy)
	t.Run("twin", testIdenticalTwin)
}

// TestNightlyRefresh runs the command of docs/staging.md on two nights. The copy gets the data of each day, and keeps no old PVC.
func TestNightlyRefresh(t *testing.T) {
	tier.Declare(t, 37*tier.Seconds, tier.S3Server)
	t.Parallel()
	production := newSite(t)
	production.apply(production.storeManifest("production"), clusterManifest("storeName: production"))
	production.waitForReady()
	production.writeKeys("sunday", 5)
	production.backUp("sunday")

	staging := production.server.addSite()
	staging.apply(staging.storeManifest("production", "readOnly: true"),
		clusterManifest("bootstrap: {copy: true, restore: {storeName: production, clusterNamespace: "+production.namespace.name+"}}"))
	staging.waitForReady()
	page := staging.loadDocPage("docs/staging.md")
	refresh := strings.Replace(page.findBlock("--keep-old-for"), "-n staging restore staging", "restore "+staging.name, 1)

	for _, day := range []string{"monday", "tuesday"} {
		keys := production.writeKeys(day, 5)
		production.backUp(day)
		staging.writeKeys("experiment", 5)

		assertContains(t, strings.Join(strings.Fields(page.runIn(t.TempDir(), refresh)), " "), "Effect", "The old volumes would be deleted")
		staging.assertData(keys, "experiment")
		eventually(t, longTimeout, "the old PVC is deleted", func(ctx context.Context) error {
			pvcs := &corev1.PersistentVolumeClaimList{}
			err := testEnv.List(ctx, pvcs, client.InNamespace(staging.namespace.name), client.MatchingLabels{v1alpha1.LabelCluster: staging.name})
			if err == nil && len(pvcs.Items) != 1 {
				err = fmt.Errorf("there are %d PVCs", len(pvcs.Items))
			}
			return err
		})
	}
}

// testDeclaredCopy starts and refreshes staging from a read-only store, without production's signing key.
func testDeclaredCopy(t *testing.T) {
	t.Parallel()
	production := newSite(t)
	production.apply(production.storeManifest("production", protectedByKeys), clusterManifest("storeName: production"))
	production.waitForReady()
	monday := production.writeKeys("monday", 5)
	production.backUp("monday")

	staging, identities := production.server.addSite(), production.copySecret("backup-keys")
	identities.Name, identities.Data = "production-keys", map[string][]byte{"identities": identities.Data["identities"]}
	staging.create(identities)
	trust := fmt.Sprintf("trustedPublicKeys: [%q]", production.waitForStoreCheck("production", reason.Writable).Status.PublicKey)
	source := "{storeName: production, clusterNamespace: " + production.namespace.name + "}"
	staging.apply(staging.storeManifest("production", "readOnly: true, encryption: {secretName: production-keys}", trust),
		staging.storeManifest("staging", protectedByKeys), clusterManifest("storeName: staging, bootstrap: {restore: "+source+"}"), scheduleManifest())
	staging.assertData(monday, "tuesday")
	staging.waitForStoreCheck("production", reason.Readable)
	staging.waitForUnhealthy(reason.RecoveryBroken, "set spec.bootstrap.copy")
	staging.apply(clusterManifest("storeName: staging, bootstrap: {copy: true, restore: " + source + "}"))
	staging.waitForHealthy()
	first := staging.waitForBackupAfter("rare", "")

	staging.writeKeys("experiment", 5)
	staging.createBackup("misdirected", "production").waitForMessage(`EtcdBackupStore "production" has spec.readOnly`)
	staging.runKubectl("delete", "etcdbackup", "misdirected")
	tuesday := production.writeKeys("tuesday", 5)
	production.backUp("tuesday")
	staging.createRestore("", "refresh", func(r *v1alpha1.EtcdRestore) { r.Spec.Backup = staging.object().Spec.Bootstrap.Restore }).waitForComplete()
	staging.assertData(tuesday, "experiment")
	staging.waitForHealthy(staging.waitForBackupAfter("rare", first.name).name)
	if stored := production.server.listKeys("production/"); len(stored) != 4 {
		promise.Broken(t, "production's store has %v, want only its own two backups", stored)
	}
}

// testIdenticalTwin applies production's manifests and keys to a second Kubernetes. One namespace plays both in turn, which the
// store cannot tell from a failover.
func testIdenticalTwin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	applyWith := func(bootstrap string) {
		s.apply(s.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", bootstrap),
			formatManifest(v1alpha1.KindEtcdBackupSchedule, "rare", `clusterName: demo, schedule: "0 0 29 2 *"`, withoutArchive))
	}
	applyWith(continueFromStore)
	s.waitForReady()
	saved := s.writeKeys("production", 5)
	s.backUp("production")
	reattachVolume := s.retainVolume()

	s.loseNamespace()
	applyWith(continueFromStore)
	s.waitForHealthy()
	s.writeKeys("experiment", 5)
	twin := s.backUp("experiment").Status.ClusterID

	s.loseNamespace()
	reattachVolume()
	applyWith(continueFromStore)
	s.waitForStalled(string(reason.Superseded), twin, "spec.bootstrap.restore.exclude")
	withoutTwin := fmt.Sprintf("bootstrap: {restore: {exclude: [%q]}}", twin)
	applyWith(withoutTwin)
	s.assertData(saved, "experiment")
	s.backUp("again")
	s.waitForHealthy()

	s.loseNamespace()
	applyWith(withoutTwin)
	s.assertData(saved, "experiment")
}

// retainVolume lets the member's volume outlive the namespace. The returned function creates its PVC and its CAs again.
func (s *site) retainVolume() (reattach func()) {
	s.t.Helper()
	pvc := &corev1.PersistentVolumeClaim{}
	s.read(s.pvcName(0), pvc)
	var authorities []client.Object
	for _, name := range []string{"demo-peer-ca", "demo-client-ca", "demo-control-ca"} {
		ca := &corev1.Secret{}
		s.read(name, ca)
		ca.ObjectMeta = metav1.ObjectMeta{Name: name, Labels: ca.Labels, Annotations: ca.Annotations}
		authorities = append(authorities, ca)
	}
	patchVolume := func(spec string) {
		s.runKubectl("patch", "pv", pvc.Spec.VolumeName, "--type=merge", "-p", "spec: {"+spec+"}")
	}
	patchVolume("persistentVolumeReclaimPolicy: Retain")
	s.t.Cleanup(func() { patchVolume("persistentVolumeReclaimPolicy: Delete") })
	return func() {
		s.create(authorities...)
		patchVolume("claimRef: null")
		maps.DeleteFunc(pvc.Annotations, func(key, _ string) bool { return !strings.HasPrefix(key, v1alpha1.GroupName) })
		s.create(&corev1.PersistentVolumeClaim{Name: pvc.Name, Labels: pvc.Labels, Annotations: pvc.Annotations, Spec: pvc.Spec})
	}
}
