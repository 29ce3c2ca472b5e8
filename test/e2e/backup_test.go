//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// backup is an EtcdBackup of a test.
type backup struct {
	*namespace
	name string
}

// createBackup creates an EtcdBackup of the cluster and does not wait for it.
func (c *cluster) createBackup(name, storeName string, options ...func(*v1alpha1.EtcdBackup)) *backup {
	c.t.Helper()
	b := &v1alpha1.EtcdBackup{Name: name}
	b.Spec.ClusterName, b.Spec.StoreName = c.name, storeName
	for _, option := range options {
		option(b)
	}
	c.create(b)
	return &backup{c.namespace, name}
}

func verifyByRestore(b *v1alpha1.EtcdBackup) { b.Spec.Verification = v1alpha1.VerificationRestore }

// waitFor waits until the condition is True, and returns the backup. It fails at once if the backup reaches another
// terminal condition.
func (b *backup) waitFor(conditionType string) *v1alpha1.EtcdBackup {
	b.t.Helper()
	got := &v1alpha1.EtcdBackup{}
	eventually(b.t, 2*longTimeout, "backup "+b.name+" is "+conditionType, func(context.Context) error {
		b.read(b.name, got)
		if meta.IsStatusConditionTrue(got.Status.Conditions, conditionType) {
			return nil
		}
		for _, terminalType := range []string{v1alpha1.ConditionComplete, v1alpha1.ConditionFailed} {
			if meta.IsStatusConditionTrue(got.Status.Conditions, terminalType) {
				b.t.Fatalf("backup %s is %s: %s", b.name, terminalType, formatConditions(got.Status.Conditions))
			}
		}
		return fmt.Errorf("%s", formatConditions(got.Status.Conditions))
	})
	return got
}

func (b *backup) waitForComplete() *v1alpha1.EtcdBackup {
	b.t.Helper()
	got := b.waitFor(v1alpha1.ConditionComplete)
	if s := got.Status; s.Revision < 2 || s.SizeBytes == 0 || s.StoredSizeBytes == 0 || s.SHA256 == "" || s.CompletionTime == nil || s.ClusterID == "" {
		b.t.Errorf("the status of %s is %+v", b.name, s)
	}
	return got
}

// waitForFailure waits until the backup has failed, and checks the reason and that the message contains every phrase.
func (b *backup) waitForFailure(reason string, phrases ...string) {
	b.t.Helper()
	got := b.waitFor(v1alpha1.ConditionFailed)
	c := meta.FindStatusCondition(got.Status.Conditions, v1alpha1.ConditionFailed)
	if c.Reason != reason {
		b.t.Errorf("backup %s failed for %s and not %s: %s", b.name, c.Reason, reason, c.Message)
	}
	for _, phrase := range phrases {
		if !strings.Contains(c.Message, phrase) {
			b.t.Errorf("backup %s failed with %q, which lacks %q", b.name, c.Message, phrase)
		}
	}
}

// assertNoSecretLeak checks that the Secret's credentials appear in no EtcdBackup, Job, pod, Event or Job log.
func (b *backup) assertNoSecretLeak(secret string) {
	b.t.Helper()
	s := &corev1.Secret{}
	b.read(secret, s)
	output := kubectl(b.t, "-n", b.namespace.name, "get", "etcdbackups,jobs,pods,events", "-o", "yaml") + b.jobLogs()
	for _, key := range []string{secretAccessKey, "identities"} {
		if value := string(s.Data[key]); value != "" && strings.Contains(output, value) {
			b.t.Errorf("the key %s of Secret %s appears in an object or a log", key, secret)
		}
	}
}

func (b *backup) jobLogs() string {
	b.t.Helper()
	return kubectl(b.t, "-n", b.namespace.name, "logs", "--all-containers", "--prefix", "-l", v1alpha1.LabelBackup+"="+b.name)
}

// objectPrefix returns the key prefix of the backup's objects in the store.
func (b *backup) objectPrefix() string {
	b.t.Helper()
	o := &v1alpha1.EtcdBackup{}
	b.read(b.name, o)
	return fmt.Sprintf("etcd/%s/%s/%s.%s", o.Namespace, o.Spec.ClusterName, o.Name, o.UID)
}

// deleteData requests the deletion of the backup's data by annotation, as a user does, and waits until the EtcdBackup
// is deleted.
func (b *backup) deleteData() {
	b.t.Helper()
	kubectl(b.t, "-n", b.namespace.name, "annotate", "etcdbackup", b.name, v1alpha1.AnnotationDeleteData+"=true")
	kubectl(b.t, "-n", b.namespace.name, "wait", "etcdbackup", b.name, "--for=delete", "--timeout=2m")
}

// TestBackupS3 verifies that an EtcdBackup stores data and a manifest in S3, and verifies them by reading them back.
// Deleting the EtcdBackup keeps the data; the delete-data annotation deletes both.
func TestBackupS3(t *testing.T) {
	tier.Declare(t, 19*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 3)
	c.writeKeys("before", 50)
	b := c.createBackup("nightly", st.name, func(b *v1alpha1.EtcdBackup) { b.Spec.WhenExpired = v1alpha1.ExpiryDelete })
	other := c.createBackup("other", st.name)
	other.waitForComplete()
	otherPrefix := other.objectPrefix()
	kubectl(t, "-n", ns.name, "delete", "etcdbackup", "other", "--timeout=10s")
	got := b.waitForComplete()
	if got.Status.Verified != v1alpha1.VerificationHash || got.Status.Revision < 51 || got.Status.ConfirmedBy == "" {
		t.Errorf("the status is %+v", got.Status)
	}
	clusterPrefix := "etcd/" + ns.name + "/demo/"
	storedKeys, prefix := st.listKeys(clusterPrefix), b.objectPrefix()
	if strings.Join(storedKeys, " ") != strings.Join([]string{prefix + ".db.zst", prefix + ".json", otherPrefix + ".db.zst", otherPrefix + ".json"}, " ") {
		t.Errorf("the store has %v", storedKeys)
	}
	b.assertNoSecretLeak(st.secretName())
	if out := kubectl(t, "-n", ns.name, "get", "etcdbackup", "nightly"); !strings.Contains(out, "Complete") || !strings.Contains(out, "Hash") {
		t.Errorf("kubectl prints:\n%s", out)
	}

	b.deleteData()
	if got := st.listKeys(clusterPrefix); strings.Join(got, " ") != otherPrefix+".db.zst "+otherPrefix+".json" {
		t.Errorf("the store has %v", got)
	}
	c.assertConverged(c.waitForReady())
}

// listKeys returns the keys of the store's objects under the prefix.
func (st *store) listKeys(prefix string) (names []string) {
	st.t.Helper()
	objects, err := st.client().List(callContext(st.t), prefix)
	must(st.t, err)
	for _, o := range objects {
		names = append(names, o.Key)
	}
	return names
}

// TestBackupVolume verifies that a backup can be stored on a volume, and that its Job verifies it by restoring it.
func TestBackupVolume(t *testing.T) {
	tier.Declare(t, 19*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 1)
	c.writeKeys("before", 20)
	b := c.createBackup("first", pvcStore, verifyByRestore)
	got := b.waitForComplete()
	if got.Status.Verified != v1alpha1.VerificationRestore {
		t.Errorf("the status is %+v", got.Status)
	}
	if c := meta.FindStatusCondition(got.Status.Conditions, v1alpha1.ConditionComplete); !strings.Contains(c.Message, "No other member could confirm") {
		t.Errorf("unexpected message for a single-member cluster: %s", c.Message)
	}
}

func newBackupPVC() *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		Name: "backups",
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
	}
}

// TestBackupEncrypted verifies that an encrypted backup contains no plaintext and leaks no key. A backup that the
// configured key cannot decrypt fails with WrongKey and gets no manifest.
func TestBackupEncrypted(t *testing.T) {
	tier.Declare(t, 89*tier.Seconds, tier.Promise, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStoreServer("store")
	c := ns.createReadyCluster("demo", 1)
	keys := c.writeKeys("plain-words-to-look-for", 20)
	key, err := age.GenerateX25519Identity()
	must(t, err)
	ns.create(newAgeSecret("age", key.Recipient().String(), key.String()), newMismatchedAgeSecret(t, "mixed"))
	uncompressed := func(b *v1alpha1.EtcdBackup) { b.Spec.Compression = v1alpha1.CompressionNone }
	good := c.createBackup("good", st.createBackupStore("good", withEncryption("age")), uncompressed, verifyByRestore)
	bad := c.createBackup("bad", st.createBackupStore("bad", withEncryption("mixed")), uncompressed)
	good.waitForComplete()
	good.assertNoSecretLeak("age")
	clusterPrefix := "etcd/" + ns.name + "/demo/"
	data, err := st.client().Read(callContext(t), good.objectPrefix()+".db.age")
	must(t, err)
	if strings.Contains(string(data), "plain-words-to-look-for") {
		t.Error("the stored backup contains plaintext")
	}
	bad.waitForFailure("WrongKey")
	for _, name := range st.listKeys(clusterPrefix) {
		if name == bad.objectPrefix()+".json" {
			t.Error("a backup that could not be decrypted has a manifest")
		}
	}
	keys.verify()
}

func newAgeSecret(name, recipient, identity string) *corev1.Secret {
	return &corev1.Secret{
		Name: name,
		Data: map[string][]byte{"recipients": []byte(recipient + "\n"), "identities": []byte(identity + "\n")},
	}
}

// newMismatchedAgeSecret returns keys that do not match. Only a Job can find that out, because the operator parses no large values.
func newMismatchedAgeSecret(t *testing.T, name string) *corev1.Secret {
	t.Helper()
	recipient, err := age.GenerateX25519Identity()
	must(t, err)
	identity, err := age.GenerateX25519Identity()
	must(t, err)
	return newAgeSecret(name, recipient.Recipient().String(), strings.Repeat("# padding\n", 1000)+identity.String())
}

// TestBackupRefused verifies that each kind of rejection by the store fails the backup, and the store's check, with a specific reason.
func TestBackupRefused(t *testing.T) {
	tier.Declare(t, 143*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 1)
	for name, tc := range map[string]struct {
		option backupStoreOption
		reason string
	}{
		"credentials": {st.withWrongCredentials(), "BadCredentials"},
		"bucket":      {withURL("s3://no-such-bucket"), "WrongBucket"},
		"certificate": {withCredentials(st.createModifiedSecret("untrusted", func(d map[string][]byte) { delete(d, secretCA) })), "UntrustedCertificate"},
		"address": {withCredentials(st.createModifiedSecret("nobody", func(d map[string][]byte) {
			d["endpoint"] = []byte(strings.Replace(st.endpoint(), "store.", "nobody.", 1))
		})), "Unreachable"},
	} {
		failingBackup := c.createBackup(name, st.createBackupStore(name, tc.option), withShortDeadline)
		defer ns.waitForStoreCheck(name, reason.Reason(tc.reason))
		defer failingBackup.waitForFailure(tc.reason)
	}
	c.createBackup("secret", st.createBackupStore("secret", withCredentials("not-there"))).waitForMessage(`no Secret "not-there"`)
	// A ServiceAccount must opt in, because it may have more permissions than the user who creates the backup.
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Jobs.ServiceAccountName = "default" })
	c.waitForReady()
	accountBackup := c.createBackup("account", st.name)
	accountBackup.waitForMessage("annotate --overwrite serviceaccount default etcd.quorate.dev/backups=true")
	kubectl(t, "-n", ns.name, "annotate", "serviceaccount", "default", "etcd.quorate.dev/backups=true")
	accountBackup.waitFor(v1alpha1.ConditionComplete)
}

// waitForMessage waits until one of the backup's conditions contains the text.
func (b *backup) waitForMessage(text string) {
	b.t.Helper()
	eventually(b.t, mediumTimeout, fmt.Sprintf("EtcdBackup %s says %q", b.name, text), func(context.Context) error {
		got := &v1alpha1.EtcdBackup{}
		b.read(b.name, got)
		if conditions := formatConditions(got.Status.Conditions); !strings.Contains(conditions, text) {
			return fmt.Errorf("%s", conditions)
		}
		return nil
	})
}
