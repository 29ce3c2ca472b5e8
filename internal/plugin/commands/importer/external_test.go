package importer

import (
	"crypto/x509"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realetcd"
)

// TestExternalImport imports the etcd of another Kubernetes, whose first final backup reads a follower that lags.
func TestExternalImport(t *testing.T) {
	t.Parallel()
	f := newExternalFixture(t, "a", "b", "c")
	f.enableAuth()
	f.onPod = func(pod *corev1.Pod) {
		if s := pod.Spec; s.Containers[0].Image != mirrorImage || len(s.ImagePullSecrets) != 1 || len(s.Volumes) > 0 || *s.AutomountServiceAccountToken {
			t.Errorf("the relay has the spec %+v", s)
		}
	}
	f.dryRun = true
	if f.must(f.runImport()); plugintest.CountObjects(t, f.sess, &v1alpha1.EtcdBackupList{}) > 0 {
		t.Error("a dry run has left a backup")
	}
	var complete string
	checkPod := f.onPod
	f.dryRun, f.onPod = false, func(pod *corev1.Pod) { f.storePod(pod, "/registry/pods/prod/other"); f.onPod = checkPod }
	f.onFinalBackup = func(b *v1alpha1.EtcdBackup) {
		if len(b.Spec.External.Endpoints) > 1 {
			b.Status.Revision--
		} else {
			complete = b.Name
		}
	}
	f.onCluster = func(c *v1alpha1.EtcdCluster) {
		if b := c.Spec.Bootstrap; b.Restore.BackupName != complete || b.IfNoBackup != "" {
			t.Errorf("the cluster starts from %+v, and the complete backup is %q", b.Restore, complete)
		}
	}
	f.must(f.runImport())
	plugintest.RequireOutput(t, f.sess, "Pause the operator of the old etcd first", "Stop the old etcd before applications switch", "set spec.tls.plaintext")
	c := &v1alpha1.EtcdCluster{}
	f.must(f.sess.Get(t.Context(), client.ObjectKey{Namespace: "prod", Name: "demo"}, c))
	if b := c.Spec.Bootstrap; b.Restore.BackupName != "" || b.IfNoBackup != v1alpha1.NoBackupStartEmpty {
		t.Errorf("the bootstrap differs from the file: %+v", b)
	}
	if c.Spec.TLS.Plaintext != "" {
		t.Errorf("the import has set spec.tls.plaintext to %s", c.Spec.TLS.Plaintext)
	}

	plugintest.RequireExitCode(t, f.runImport(), exit.Usage, "demo already exists")
	f.must(f.sess.Delete(t.Context(), c)) // This is the state after SIGKILL.
	plugintest.RequireExitCode(t, f.runImport(), exit.Stalled, "another import has started", externalUndo)
	f.requireWritable(false)
	f.must(f.sess.DeleteAllOf(t.Context(), &v1alpha1.EtcdBackupStore{}, client.InNamespace("prod")))
	f.must(f.runUndo())
	f.requireWritable(true)
}

// TestExternalTLS verifies that TLS ends in the plugin, which checks the name of the member.
func TestExternalTLS(t *testing.T) {
	t.Parallel()
	info, err := transport.SelfCert(zap.NewNop(), t.TempDir(), []string{"127.0.0.1:0"}, 1, x509.ExtKeyUsageClientAuth)
	plugintest.Must(t, err)
	m := realetcd.New(t, "a")
	m.ClientURL = strings.Replace(m.ClientURL, "http", "https", 1)
	m.TLS = transport.TLSInfo{CertFile: info.CertFile, KeyFile: info.KeyFile, TrustedCAFile: info.CertFile, ClientCertAuth: true}
	m.Start(t, t.TempDir(), "new", m.Name+"="+m.PeerURL)
	config, err := m.TLS.ClientConfig()
	plugintest.Must(t, err)
	f := newFixtureFor(t, clientv3.Config{Endpoints: []string{m.ClientURL}, TLS: config, Logger: zap.NewNop()})
	for key, file := range map[string]string{"ca.crt": info.CertFile, "tls.crt": info.CertFile, "tls.key": info.KeyFile} {
		f.secret.Data[key], err = os.ReadFile(file)
		f.must(err)
	}
	f.importAndUndo()
	f.secret.Data["endpoints"] = []byte(strings.Replace(m.ClientURL, "127.0.0.1", "localhost", 1))
	plugintest.RequireExitCode(t, f.runImport(), exit.Failed, "x509")
}

// TestExternalFailures verifies that each failure leaves the source writable and creates no cluster.
func TestExternalFailures(t *testing.T) {
	t.Parallel()
	type fixture = *externalFixture
	type backup = *v1alpha1.EtcdBackup
	edit := func(from, to string) func(fixture) {
		return func(f fixture) { f.file = strings.Replace(f.file, from, to, 1) }
	}
	setKey := func(key, value string) func(fixture) { return func(f fixture) { f.secret.Data[key] = []byte(value) } }
	withAuth := func(next func(fixture)) func(fixture) { return func(f fixture) { f.enableAuth(); next(f) } }
	fenced := func(hook func(fixture, backup)) func(fixture) {
		return func(f fixture) { f.onFinalBackup = func(b backup) { hook(f, b) } }
	}
	storePods := func(prefix string) func(fixture) {
		return func(f fixture) { f.onPod = func(p *corev1.Pod) { f.storePod(p, prefix+"/pods/prod/"+p.Name) } }
	}
	fail := func(b backup) { b.Status.Conditions = trueCondition(v1alpha1.ConditionFailed) }
	for name, test := range map[string]struct {
		prepare func(fixture)
		code    int
		message string
	}{
		"unknown field":     {edit("storeName", "store"), exit.Usage, `unknown field "store"`},
		"two clusters":      {edit("EtcdBackupSchedule", "EtcdCluster"), exit.Usage, "2 EtcdClusters"},
		"other namespace":   {edit("name: demo", "name: demo, namespace: b"), exit.Usage, "Add -n b"},
		"paused":            {edit("spec:", "spec:\n  paused: true"), exit.Usage, "would not start"},
		"older version":     {edit("3.7", "3.6"), exit.Usage, "Set spec.version to a release of 3.7"},
		"small volume":      {edit("8Gi", "4Ki"), exit.Usage, "quotaBackend to 1Gi, and spec.storage.size to at least 3Gi"},
		"no StorageClass":   {edit("8Gi", "8Gi, storageClassName: fast"), exit.Usage, "no StorageClass fast"},
		"no endpoints":      {setKey("endpoints", ""), exit.Usage, "must list the URL"},
		"unreachable":       {setKey("endpoints", "http://127.0.0.1:1"), exit.Failed, "connection refused"},
		"store not allowed": {setKey("stores", ""), exit.Usage, "does not list EtcdBackupStore backups"},
		"no store":          {setKey("stores", "other"), exit.Stalled, "no EtcdBackupStore other"},
		"wrong password":    {withAuth(setKey("password", "wrong")), exit.Failed, "role root"},
		"not root":          {withAuth(setKey("username", "reader")), exit.Failed, "role root"},
		"this Kubernetes":   {storePods("/registry"), exit.Usage, "the etcd of this Kubernetes"},
		"another prefix":    {storePods("/kubernetes.io"), exit.Usage, "the etcd of this Kubernetes"},
		"only the Events":   {func(f fixture) { _, _ = f.etcd.Put(f.Context(), "/registry/events/prod/created", "") }, exit.Usage, "of this Kubernetes"},
		"ResourceQuota": {func(f fixture) {
			quota := &corev1.ResourceQuota{Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"services": resource.MustParse("1")}}}
			quota.Namespace, quota.Name = "prod", "team"
			f.must(f.sess.Create(f.Context(), quota))
		}, exit.Stalled, "ResourceQuota team"},
		"Service for applications": {func(f fixture) {
			f.must(f.sess.Create(f.Context(), newService("localhost", false)))
			f.secret.Data["endpoints"] = []byte(strings.Replace(f.members[0].ClientURL, "127.0.0.1", "localhost", 1))
		}, exit.Usage, "Service prod/localhost, which may drop the members"},
		"test copy fails":  {func(f fixture) { f.onTestBackup = fail }, exit.Failed, "external.old was not changed"},
		"final copy fails": {func(f fixture) { f.onFinalBackup = fail }, exit.Failed, "accepts writes again"},
		"other cluster ID": {fenced(func(_ fixture, b backup) { b.Status.ClusterID = "1" }), exit.Failed, `is of etcd cluster "1"`},
		"always lags":      {fenced(func(_ fixture, b backup) { b.Status.Revision-- }), exit.Failed, "but the last write has revision"},
		"fence lifted":     {fenced(func(f fixture, _ backup) { f.disarm() }), exit.Failed, "were unblocked"},
		"Ctrl-C":           {fenced(func(f fixture, b backup) { b.Status.Conditions = nil; f.interrupt() }), exit.Interrupted, "accepts writes again"},
		"late Ctrl-C":      {fenced(func(f fixture, b backup) { fail(b); f.interrupt() }), exit.Interrupted, "accepts writes again"},
		"users changed":    {fenced(func(f fixture, _ backup) { _, _ = f.etcd.RoleAdd(f.Context(), "new") }), exit.Failed, "roles of external.old were changed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newExternalFixture(t, "a")
			test.prepare(f)
			if f.onFinalBackup == nil {
				f.onFinalBackup = func(backup) { t.Error("the source was fenced") }
			}
			plugintest.RequireExitCode(t, f.runImport(), test.code, test.message)
			if f.requireWritable(true); plugintest.CountObjects(t, f.sess, &v1alpha1.EtcdClusterList{}) > 0 {
				t.Error("the cluster was created")
			}
		})
	}
}

// TestExternalLateFailures verifies that an import that cannot lift its fence prints the command that does.
func TestExternalLateFailures(t *testing.T) {
	t.Parallel()
	for message, hook := range map[string]func(*externalFixture, *v1alpha1.EtcdCluster){
		"continues in the background": func(f *externalFixture, c *v1alpha1.EtcdCluster) { c.Status.Conditions = nil; f.interrupt() },
		"may be missing writes":       func(f *externalFixture, _ *v1alpha1.EtcdCluster) { f.disarm() },
		"may have other data": func(f *externalFixture, c *v1alpha1.EtcdCluster) {
			c.Spec.Bootstrap = nil
			f.must(f.sess.Update(f.Context(), c))
			c.Status.Conditions = trueCondition(v1alpha1.ConditionReady)
		},
	} {
		f := newExternalFixture(t, "a")
		f.onCluster = func(c *v1alpha1.EtcdCluster) { hook(f, c) }
		if err := f.runImport(); err == nil || !strings.Contains(err.Error(), message) || !strings.HasSuffix(err.Error(), externalUndo) {
			t.Errorf("want %q and the command, got %v", message, err)
		}
		f.must(f.runUndo())
		f.requireWritable(true)
	}
}

// TestExternalLostConnection loses the relay, a member or Kubernetes while the source is fenced.
func TestExternalLostConnection(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for timeouts")
	}
	t.Parallel()
	f := newExternalFixture(t, "a", "b", "c")
	f.onFinalBackup = func(*v1alpha1.EtcdBackup) {
		f.killRelay()
		f.refuse = func(client.Object) error { return errors.New("the API server is down") }
	}
	plugintest.RequireExitCode(t, f.runImport(), exit.Failed, "may still refuse writes", externalUndo)
	plugintest.RequireExitCode(t, f.runUndo(), exit.Failed, "the API server is down", "etcdctl alarm disarm")
	f.refuse = nil
	f.must(f.runUndo())
	f.onFinalBackup = func(b *v1alpha1.EtcdBackup) {
		f.killRelay()
		f.members[slices.Index(f.etcd.Endpoints(), b.Spec.External.Endpoints[0])].Close()
	}
	f.importAndUndo()
}

// TestExternalKeepsNoSpace verifies that neither an import nor --undo lifts an alarm of etcd itself.
func TestExternalKeepsNoSpace(t *testing.T) {
	t.Parallel()
	f := newExternalFixture(t, "a")
	f.onTestBackup = func(*v1alpha1.EtcdBackup) { f.setNoSpace(etcdserverpb.AlarmRequest_ACTIVATE) }
	for range 2 {
		plugintest.RequireExitCode(t, f.runImport(), exit.Stalled, "alarm NOSPACE")
		f.must(f.runUndo())
	}
}

func TestImportFlags(t *testing.T) {
	flags := NewCommand(plugintest.NewSession(t, nil)).Flags()
	plugintest.RequireExitCode(t, importOptions{secret: "old"}.validate(nil, flags), exit.Usage, "either -f FILE")
	plugintest.RequireExitCode(t, importOptions{file: "-"}.validate(nil, flags), exit.Usage, "need --external")
	valid := importOptions{secret: "old", file: "-"}
	plugintest.Must(t, valid.validate(nil, flags))
	plugintest.RequireExitCode(t, valid.validate([]string{"etcd"}, flags), exit.Usage, "either a StatefulSet")
	plugintest.Must(t, flags.Set("tls-secret", "certs"))
	plugintest.RequireExitCode(t, valid.validate(nil, flags), exit.Usage, "--tls-secret does not apply")
}
