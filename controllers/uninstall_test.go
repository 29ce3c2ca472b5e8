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
)

// ownServer is set where this program was started for one test, which deletes the CRDs.
const ownServer = "QUORATE_OWN_SERVER"

// TestUninstallWithBackups: whoever deletes the CRDs, be the operator there or not, and
// installs them again, finds all data of all backups in the store, and can restore it by
// its place there. There are no pods and no garbage collector here: that Jobs which run
// meanwhile end with their owners is Kubernetes' part.
func TestUninstallWithBackups(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a second kube-apiserver")
	}
	if os.Getenv(ownServer) == "" {
		t.Parallel()
		alone := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
		alone.Env = append(os.Environ(), ownServer+"=yes")
		if out, err := alone.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()+" ") {
			t.Errorf("%v: %s", err, out)
		}
		return
	}
	program := backupProgram(t)
	for _, c := range []struct {
		name     string
		operator bool
	}{{"with the operator", true}, {"without it", false}} {
		t.Run(c.name, func(t *testing.T) {
			s := newShelf(t, program, func(b *v1alpha1.EtcdBackup) { b.Spec.DeletionPolicy = v1alpha1.DeletionDelete })
			b := s.made()
			if err := envtest.UninstallCRDs(server.Config, kinds()); err != nil {
				t.Fatal(err)
			}
			s.kindsGone(c.operator)
			if _, err := envtest.InstallCRDs(server.Config, kinds()); err != nil {
				t.Fatal(err)
			}
			if left := s.look(); left != nil {
				t.Errorf("its object is there: %+v", left)
			}
			if have := s.holds(); !slices.Equal(have, files(b)) {
				t.Errorf("the store has %v, want %v", have, files(b))
			}
			told, err := s.runs("read", "--store=file:///store/etcd", "--namespace="+b.Namespace, "--cluster="+b.Spec.ClusterName, "--result=")
			if err != nil || told.Plain == nil || told.Plain.SHA256 != b.Status.SHA256 {
				t.Errorf("it cannot be restored by its place: %v, %+v", err, told)
			}
		})
	}
}

// kindsGone waits until no CRD of ours is left, which takes that no object is.
func (s *shelf) kindsGone(operator bool) {
	s.t.Helper()
	crds := &metav1.PartialObjectMetadataList{}
	crds.SetGroupVersionKind(schema.GroupVersionKind{Group: "apiextensions.k8s.io", Version: "v1", Kind: "CustomResourceDefinitionList"})
	eventually(s.t, time.Minute, func() error {
		if operator {
			_, err := s.controller.Reconcile(s.t.Context(), requestFor(s.b))
			if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsMethodNotSupported(err) && !meta.IsNoMatchError(err) {
				s.t.Fatal(err)
			}
		}
		listInto(s.t, crds)
		for _, crd := range crds.Items {
			if strings.HasSuffix(crd.Name, "."+v1alpha1.GroupName) {
				return fmt.Errorf("CRD %s hangs", crd.Name)
			}
		}
		return nil
	})
}
