//go:build envtest

package main

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"filippo.io/age"
	"go.etcd.io/etcd/etcdutl/v3/etcdutl"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/apiserver"
	"github.com/quorate/quorate/test/realetcd"
)

// withAPIServer runs a kube-apiserver on the etcd while it calls fn.
func withAPIServer(t *testing.T, m *realetcd.Member, fn func(typedcorev1.SecretInterface)) {
	server, err := apiserver.Start(apiserver.Options{WithoutCRDs: true, Flags: map[string]string{
		"etcd-servers": m.ClientURL, "etcd-cafile": m.TLS.TrustedCAFile, "etcd-certfile": m.TLS.CertFile, "etcd-keyfile": m.TLS.KeyFile,
	}})
	must(t, err)
	defer func() { _ = server.Stop() }()
	fn(kubernetes.NewForConfigOrDie(server.Config).CoreV1().Secrets("default"))
}

// restoreAsInGuide runs the guide's etcdutl command, and starts the member on the result.
func restoreAsInGuide(t *testing.T, m *realetcd.Member, snapshot string) {
	guide, err := os.ReadFile("../../docs/external-etcd.md")
	must(t, err)
	dir := t.TempDir()
	values := strings.NewReplacer("\\\n", "", "snapshot.db", snapshot, "$DATA", dir, "$NAME", m.Name, "$PEER_URL", m.PeerURL,
		"$MEMBERS", m.Name+"="+m.PeerURL, "$TOKEN", "restore-1")
	command := etcdutl.NewSnapshotCommand()
	command.SetArgs(strings.Fields(regexp.MustCompile(`etcdutl snapshot (.*)`).FindStringSubmatch(values.Replace(string(guide)))[1]))
	must(t, command.Execute())
	must(t, os.Rename(dir+"/restored", dir+"/"+m.Name))
	m.Start(t, dir, "new", m.Name+"="+m.PeerURL)
}

// TestBackupControlPlane runs the operator's Job on the etcd of a kube-apiserver. After a restore with etcdutl, a new
// kube-apiserver has the objects of the backup, and resource versions have not gone back.
func TestBackupControlPlane(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two API servers")
	}
	member, secret := startTLSEtcd(t)
	key, err := age.GenerateX25519Identity()
	must(t, err)
	volume, keys := t.TempDir(), mountSecret(t, map[string]string{"recipients": key.Recipient().String(), "identities": key.String()})
	b := &v1alpha1.EtcdBackup{Namespace: "prod", Name: "first", UID: "u1"}
	b.Spec.External = &v1alpha1.ExternalEtcd{Endpoints: []string{member.ClientURL}, SecretName: "control-plane"}
	in := resource.JobInputs{Store: v1alpha1.EtcdBackupStoreSpec{URL: "volume://backups", Encryption: &v1alpha1.BackupEncryption{SecretName: "keys"}}}
	requestOf := func(job *batchv1.Job) request {
		r := backuppod.RequestOf(job)
		r.Store, r.Paths.Age, r.Paths.Source = volumeStore(volume), keys, mountSecret(t, secret)
		return r
	}

	create := func(secrets typedcorev1.SecretInterface, name string) (version int) {
		s := &corev1.Secret{Name: name, StringData: map[string]string{"value": name}}
		s, err := secrets.Create(t.Context(), s, metav1.CreateOptions{})
		must(t, err)
		version, err = strconv.Atoi(s.ResourceVersion)
		must(t, err)
		return version
	}
	t.Setenv("JOB_UID", "save-job")
	var lastVersion int
	withAPIServer(t, member, func(secrets typedcorev1.SecretInterface) {
		create(secrets, "before")
		runRequest(t, 0, requestOf(resource.SaveJob(b, nil, in)))
		lastVersion = create(secrets, "after")
	})
	member.Close()

	// The restored EtcdBackup accepts the manifest of its own Job, and no other.
	find := requestOf(resource.FindJob(b, in))
	runRequest(t, 0, find)
	t.Setenv("JOB_UID", "another-job")
	if r := runRequest(t, backupformat.ExitRefused, find); r.Reason != backupformat.NotTrusted {
		t.Errorf("the result is %+v", r)
	}

	restoreAsInGuide(t, member, fetchSnapshot(t, volume, key.String(), selection{Namespace: "prod", Cluster: "external.control-plane"}))
	if first := member.Server.KV().FirstRev(); first <= int64(lastVersion) {
		t.Errorf("the history begins at revision %d, so a watch from %d would continue", first, lastVersion)
	}
	withAPIServer(t, member, func(secrets typedcorev1.SecretInterface) {
		list, err := secrets.List(t.Context(), metav1.ListOptions{})
		if err != nil || len(list.Items) != 1 || string(list.Items[0].Data["value"]) != "before" {
			t.Errorf("the Secrets are %v (%v)", list, err)
		}
		if version := create(secrets, "after"); version <= lastVersion {
			t.Errorf("the resource version went from %d to %d", lastVersion, version)
		}
	})
}
