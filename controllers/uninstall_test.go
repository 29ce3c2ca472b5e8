//go:build envtest

package controllers

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// subprocessEnvVar is set in the subprocess that runs one test with its own API server, because that test deletes the CRDs.
const subprocessEnvVar = "QUORATE_OWN_SERVER"

// TestUninstallWithBackups verifies that all backup data survives the deletion and reinstallation of the CRDs, with or
// without a running operator, and can be restored from its store location. envtest has no pods and no garbage
// collector, so the test does not cover that Kubernetes deletes running Jobs with their owners.
func TestUninstallWithBackups(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a second kube-apiserver")
	}
	if os.Getenv(subprocessEnvVar) == "" {
		t.Parallel()
		subprocess := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
		subprocess.Env = append(os.Environ(), subprocessEnvVar+"=yes")
		if out, err := subprocess.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()+" ") {
			t.Errorf("%v: %s", err, out)
		}
		return
	}
	binary := buildBackupBinary(t)
	for _, c := range []struct {
		name         string
		withOperator bool
	}{{"with the operator", true}, {"without the operator", false}} {
		t.Run(c.name, func(t *testing.T) {
			s := newStoreFixture(t, binary, func(b *v1alpha1.EtcdBackup) { b.Spec.WhenExpired = v1alpha1.ExpiryDelete })
			b := s.takeBackup()
			if err := envtest.UninstallCRDs(testEnv.Config, envtest.CRDInstallOptions{Paths: testEnv.CRDDirectoryPaths}); err != nil {
				t.Fatal(err)
			}
			s.waitForCRDDeletion(c.withOperator)
			if _, err := envtest.InstallCRDs(testEnv.Config, envtest.CRDInstallOptions{Paths: testEnv.CRDDirectoryPaths}); err != nil {
				t.Fatal(err)
			}
			if remaining := s.settleBackup(); remaining != nil {
				t.Errorf("the EtcdBackup still exists: %+v", remaining)
			}
			if got := s.listFiles(); !slices.Equal(got, backupFiles(b)) {
				t.Errorf("the store has %v, want %v", got, backupFiles(b))
			}
			result, err := s.runBinary(backupformat.Request{
				Store: backupformat.StoreAccess{URL: "file:///store/etcd"}, Read: &backupformat.Read{},
				Selection: backupformat.Selection{Namespace: b.Namespace, Cluster: b.Spec.ClusterName},
			})
			if err != nil || result.Fetch.Plain == nil || result.Fetch.Plain.SHA256 != b.Status.SHA256 {
				t.Errorf("the backup cannot be read from its store location: %v, %+v", err, result)
			}
		})
	}
}

// waitForCRDDeletion waits until Quorate's CRDs are deleted, which requires that all their objects are deleted.
func (s *storeFixture) waitForCRDDeletion(withOperator bool) {
	s.t.Helper()
	crds := &metav1.PartialObjectMetadataList{}
	crds.SetGroupVersionKind(schema.GroupVersionKind{Group: "apiextensions.k8s.io", Version: "v1", Kind: "CustomResourceDefinitionList"})
	eventually(s.t, time.Minute, func() error {
		if withOperator {
			_, err := s.controller.Reconcile(s.t.Context(), requestFor(s.backup))
			if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsMethodNotSupported(err) && !meta.IsNoMatchError(err) {
				s.t.Fatal(err)
			}
		}
		listInto(s.t, crds)
		for _, crd := range crds.Items {
			if strings.HasSuffix(crd.Name, "."+v1alpha1.GroupName) {
				return fmt.Errorf("CRD %s still exists", crd.Name)
			}
		}
		return nil
	})
}
