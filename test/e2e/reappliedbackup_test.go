//go:build e2e

package e2e

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/test/promise"
)

// TestReappliedBackup: an EtcdBackup that is deleted and applied again under its name is a new backup. Somebody who can write to the store
// puts the old one in its place: a restore by name refuses that, and so does one by place that was given the public key. Deleting the
// data of the new one leaves those of the old.
func TestReappliedBackup(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(volumeStore())
	public := s.signingKey("signing")
	c := s.readyEtcd("demo", 1)
	w := c.writer("")
	old := c.backup("nightly", intoVolume)
	first := old.complete()
	kept := stored{s.volumeFolder("backups"), old.stored()}
	kubectl(t, "-n", s.name, "delete", "etcdbackup", "nightly", "--timeout=10s")
	keys, at := c.write("since", 20), c.revision()
	b := c.backup("nightly", intoVolume, func(b *v1alpha1.EtcdBackup) { b.Spec.Signing = &v1alpha1.BackupSigning{SecretName: "signing"} })
	again := b.complete()
	if again.Status.Revision < at || again.Status.SHA256 == first.Status.SHA256 {
		promise.Broken(t, "at revision %d the second backup is complete with %+v", at, again.Status)
	}
	w.verify(c.client())

	own := stored{kept.folder, b.stored()}
	genuine, forged := own.read(t), kept.read(t)
	forged.manifest = strings.ReplaceAll(forged.manifest, path.Base(kept.name), path.Base(own.name))
	own.write(t, forged)
	store := intoVolume
	byName := s.etcd("by-name", 1, beginningWith(v1alpha1.RestoreSource{BackupName: "nightly"}))
	byPlace := s.etcd("by-place", 1, beginningWith(v1alpha1.RestoreSource{Store: &store, ClusterName: "demo", PublicKey: public}))
	byName.waitStalled(string(plan.ReasonRestoreFailed), "somebody has replaced it", "Restore another backup")
	byPlace.waitStalled(string(plan.ReasonRestoreFailed), "is not signed with the key", "Restore another backup")
	own.write(t, genuine)
	kubectl(t, "-n", s.name, "delete", "job", "by-name-restore", "by-place-restore")
	for _, restored := range []*cluster{byName, byPlace} {
		restored.waitReady()
		restored.beganWith(keys, at)
	}

	b.deleteData()
	if _, err := os.Stat(own.file(".json")); err == nil {
		t.Errorf("%s is still there", own.file(".json"))
	}
	kept.read(t)
}

// stored is a backup in a volume, as whoever can write there sees it.
type stored struct{ folder, name string }

type content struct{ data, manifest string }

func (s stored) file(suffix string) string { return filepath.Join(s.folder, s.name+suffix) }

func (s stored) read(t *testing.T) content {
	t.Helper()
	data, err := os.ReadFile(s.file(".db.zst"))
	must(t, err)
	manifest, err := os.ReadFile(s.file(".json"))
	must(t, err)
	return content{string(data), string(manifest)}
}

func (s stored) write(t *testing.T, c content) {
	t.Helper()
	must(t, os.WriteFile(s.file(".db.zst"), []byte(c.data), 0o600))
	must(t, os.WriteFile(s.file(".json"), []byte(c.manifest), 0o600))
}

// signingKey makes a Secret that backups are signed with, and returns the public half.
func (s *space) signingKey(name string) string {
	s.t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	must(s.t, err)
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	must(s.t, err)
	told, err := x509.MarshalPKIXPublicKey(public)
	must(s.t, err)
	s.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name}, StringData: map[string]string{
		"private-key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})),
	}})
	return string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: told}))
}
