//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestDeleteEverythingByLabel verifies that deleting all PVCs and pods of a healthy cluster only restarts it. It then
// runs both commands of a refusal.
func TestDeleteEverythingByLabel(t *testing.T) {
	tier.Declare(t, 56*tier.Seconds, tier.Promise)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3)
	c.waitForProtection()
	keys, before := c.writeKeys("before", 20), c.identities()

	out, _ := tryKubectl(t, "-n", ns.name, "delete", "pvc,pod", "-l", v1alpha1.LabelCluster+"=demo", "--wait=false")
	if strings.Count(out, "This PVC is protected") != 3 {
		promise.Broken(t, "not all PVCs were protected:\n%s", out)
	}
	for _, name := range c.memberNames() {
		c.waitForDeletion(&corev1.Pod{Name: name, UID: before.podUIDs[name]})
		c.waitForPod(name, "is ready", checkPodReady)
	}
	c.waitForReady()
	if after := c.identities(); !maps.Equal(after.pvcUIDs, before.pvcUIDs) || !maps.Equal(after.memberIDs, before.memberIDs) {
		promise.Broken(t, "the cluster was %+v, and is %+v", before, after)
	}
	keys.verify()

	before = c.identities()
	ns.runPrinted(c.findCommandInRefusal(1, "replace"))
	c.waitForReplacement(1, before)

	// The new member's PVC is protected too.
	before = c.identities()
	ns.runPrinted(c.findCommandInRefusal(1, "annotate"))
	kubectl(t, "-n", ns.name, "delete", "pvc", c.pvcName(1), "--wait=false")
	c.waitForReplacement(1, before)

	keys.verify()
	c.assertConverged(c.waitForReady())
}

// findCommandInRefusal tries to delete a member's PVC, and returns the command with the verb from the refusal.
func (c *cluster) findCommandInRefusal(ordinal int, verb string) string {
	c.t.Helper()
	out, err := tryKubectl(c.t, "-n", c.namespace.name, "delete", "pvc", c.pvcName(ordinal), "--wait=false")
	if err == nil {
		promise.Broken(c.t, "PVC %s was not protected", c.pvcName(ordinal))
	}

	match := regexp.MustCompile("`(kubectl [^`]* " + verb + " [^`]*)`").FindStringSubmatch(out)
	if match == nil {
		c.t.Fatalf("the refusal has no command with %q: %s", verb, out)
	}
	return match[1]
}

// waitForProtection waits until the admission policies for PVCs and CAs act. An API server needs a while to discover a
// CRD that was just installed.
func (c *cluster) waitForProtection() {
	c.t.Helper()
	c.waitForPVCsMarked(c.waitForReady())
	c.waitFor("has protected PVCs and CAs", func(*v1alpha1.EtcdCluster) error {
		for _, object := range []string{"pvc/" + c.pvcName(0), "secret/" + c.name + "-peer-ca"} {
			if out, err := tryKubectl(c.t, "-n", c.namespace.name, "delete", object, "--dry-run=server"); err == nil {
				return fmt.Errorf("kubectl printed %q", out)
			}
		}
		return nil
	})
}

// TestDeleteByLabel verifies that no write is lost when the clean-up command for a deleted cluster hits a running one
// whose PVCs are not protected.
func TestDeleteByLabel(t *testing.T) {
	tier.Declare(t, 105*tier.Seconds)
	t.Parallel()
	t.Run("with the CAs", testDeleteByLabelHeals)
	t.Run("without the CAs", testDeleteByLabelRescue)
}

func testDeleteByLabelHeals(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3)
	c.waitForProtection()
	ns.unprotectPVCs(c.pvcName(0), c.pvcName(1), c.pvcName(2))
	before, l := c.identities(), c.startLoad(lightLoad)
	l.waitForWrites(20)
	out, _ := tryKubectl(t, "-n", ns.name, "delete", "pvc,secret", "-l", v1alpha1.LabelCluster+"=demo", "--wait=false")
	if strings.Count(out, "needs this certificate authority") != len(caSecretNames) {
		t.Fatalf("not all CAs were protected:\n%s", out)
	}
	c.assertConverged(c.waitFor("has replaced all members", func(o *v1alpha1.EtcdCluster) error {
		if hasCommonValue(memberIDs(o), before.memberIDs) {
			return fmt.Errorf("the members are %v, and were %v", memberIDs(o), before.memberIDs)
		}
		return checkReady(o)
	}))
	l.stopAndVerify()
}

// testDeleteByLabelRescue runs the commands of the guide that the condition links to.
func testDeleteByLabelRescue(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	c.waitForPVCsMarked(c.waitForReady())
	keys, before := c.writeKeys("before", 20), c.identities().memberIDs
	for _, name := range c.volumeNames() {
		volume := &corev1.PersistentVolume{Name: name}
		t.Cleanup(func() {
			updateClusterScoped(t, volume, func() { volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete })
		})
	}
	ns.unprotectCAs(caSecretNames...)
	ns.unprotectPVCs(c.pvcName(0), c.pvcName(1), c.pvcName(2))
	op.stop() // Otherwise it may begin to replace a member before the Secrets are deleted.
	kubectl(t, "-n", ns.name, "delete", "pvc,secret", "-l", v1alpha1.LabelCluster+"=demo", "--wait=false")
	op.start()
	c.waitForStalled(string(reason.CertificateAuthorityLost), "data-demo-0, data-demo-1, data-demo-2", "volumes.md#if-the-cas-were-deleted-too")

	guide, err := os.ReadFile(testEnv.repoPath("docs", "volumes.md"))
	must(t, err)
	page, dir := ns.loadDocPage("docs/volumes.md"), t.TempDir()
	_, section, _ := strings.Cut(string(guide), "### If the CAs were deleted too")
	for _, text := range strings.Split(section, "```sh\n")[1:] {
		block, _, _ := strings.Cut(text, "```")
		page.runIn(dir, block)
	}
	if current := memberIDs(c.waitForReady()); !maps.Equal(current, before) {
		promise.Broken(t, "the members were %v, and are %v", before, current)
	}
	keys.verify()
}

// unprotectCAs overrides the admission policy that rejects the deletion of the named CA Secrets.
func (ns *namespace) unprotectCAs(names ...string) {
	ns.t.Helper()
	for _, name := range names {
		updateObject(ns, name, &corev1.Secret{}, func(secret *corev1.Secret) { delete(secret.Labels, v1alpha1.LabelCA) })
	}
}

// unprotectPVCs overrides the admission policy that rejects the deletion of a PVC with data.
func (ns *namespace) unprotectPVCs(names ...string) {
	ns.t.Helper()
	for _, name := range names {
		updateObject(ns, name, &corev1.PersistentVolumeClaim{}, func(pvc *corev1.PersistentVolumeClaim) {
			metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, v1alpha1.AnnotationAllowDeletion, "true")
		})
	}
}

// deletePVC deletes a PVC although it may have data. It does not wait, because a pod may keep the PVC.
func (ns *namespace) deletePVC(name string) {
	ns.t.Helper()
	ns.unprotectPVCs(name)
	ns.remove(&corev1.PersistentVolumeClaim{Name: name})
}
