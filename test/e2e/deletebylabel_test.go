//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// TestDeleteByLabel verifies that no write is lost when the clean-up command for a deleted cluster hits a running one.
func TestDeleteByLabel(t *testing.T) {
	t.Parallel()
	t.Run("protected", testDeleteByLabelHeals)
	t.Run("without the CAs", testDeleteByLabelRescue)
}

func testDeleteByLabelHeals(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3)
	c.waitForPVCsMarked(c.waitForReady())
	// An API server needs a while to discover a CRD that was just installed.
	c.waitFor("has protected CAs", func(*v1alpha1.EtcdCluster) error {
		if out, err := tryKubectl(t, "-n", ns.name, "delete", "secret", "demo-peer-ca", "--dry-run=server"); err == nil {
			return fmt.Errorf("kubectl printed %q", out)
		}
		return nil
	})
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
	op.stop() // Otherwise it may begin to replace a member before the Secrets are deleted.
	kubectl(t, "-n", ns.name, "delete", "pvc,secret", "-l", v1alpha1.LabelCluster+"=demo", "--wait=false")
	op.start()
	c.waitForStalled(string(reason.CertificateAuthorityLost), "data-demo-0, data-demo-1, data-demo-2", "volumes.md#if-the-cas-were-deleted-too")

	guide, err := os.ReadFile(testEnv.repoPath("docs", "volumes.md"))
	must(t, err)
	page, dir := ns.loadDocPage("docs/volumes.md"), t.TempDir()
	for _, text := range strings.Split(string(guide), "```sh\n")[1:] {
		if block, _, _ := strings.Cut(text, "```"); strings.Contains(block, "volumes.txt") {
			if out, err := page.runShell(fmt.Sprintf("cd %q\n%s", dir, block)); err != nil {
				t.Fatalf("%v\n%s\n%s", err, block, out)
			}
		}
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

// unprotectPVC overrides the admission policy that rejects the deletion of the last copy of the data.
func (ns *namespace) unprotectPVC(name string) {
	ns.t.Helper()
	updateObject(ns, name, &corev1.PersistentVolumeClaim{}, func(pvc *corev1.PersistentVolumeClaim) {
		metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, v1alpha1.AnnotationAllowDeletion, "true")
	})
}
