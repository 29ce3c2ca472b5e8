//go:build envtest

package controllers

import (
	"cmp"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// readJob returns the cause and the advice that the operator derives from a Job.
func (f *clusterFixture) readJob(owner client.Object, name string) message.Message {
	f.t.Helper()
	_, job, err := f.Observer.ObserveJob(f.t.Context(), owner, name)
	if err != nil {
		f.t.Fatal(err)
	}
	return message.New(cmp.Or(job.PodProblem, job.Failure.Text), job.Advice...).In(advice.Scope{Namespace: f.cluster.Namespace, Cluster: f.cluster.Name})
}

// settleStore reconciles the main store, and returns the reason of its condition Ready.
func (f *clusterFixture) settleStore() string {
	f.t.Helper()
	for range 3 {
		reconcileOnce(f.t, &EtcdBackupStoreReconciler{f.Operator}, f.getStore())
	}
	return meta.FindStatusCondition(f.getStore().Status.Conditions, v1alpha1.ConditionReady).Reason
}

// runProbe lets the operator start the check of the main store, and carries it out with the real client of that kind of store.
func (f *clusterFixture) runProbe() message.Message {
	t := f.t
	t.Helper()
	if f.settleStore() != "Checking" {
		t.Fatalf("no check has started: %+v", f.getStore().Status.Conditions)
	}
	job, dir := getAs[batchv1.Job](t, f.probeJobKey()), t.TempDir()
	if name := backuppod.SecretName(job); name != "" {
		for key, value := range getAs[corev1.Secret](t, keyIn(job, name)).Data {
			if err := os.WriteFile(filepath.Join(dir, key), value, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	access := backuppod.RequestOf(job).Store
	s, err := store.Open(t.Context(), store.Options{URL: access.URL, Region: access.Region, Credentials: dir})
	if err == nil {
		defer s.Close()
		if err = s.Check(t.Context()); err == nil && strings.HasPrefix(access.URL, "s3:") {
			err = s.PutBytes(t.Context(), "probe", false, []byte("text"))
		}
	}
	var result backupformat.Result
	if err != nil {
		result = backupformat.Result{Reason: store.ReasonOf(err), Message: err.Error(), Advice: backupformat.AdviceOf(err)}
	}
	finishJob(t, f.probeJobKey(), err == nil, result)
	return f.readJob(f.getStore(), job.Name)
}

// serveStores answers as S3, Google and Azure do. It accepts only credentials that are called right.
func serveStores(w http.ResponseWriter, r *http.Request) {
	status, body, auth := http.StatusOK, "<ListBucketResult/>", r.Header.Get("Authorization")
	refuse := func(s int, code string) { status, body = s, "<Error><Code>"+code+"</Code></Error>" }
	switch sig := r.URL.Query().Get("sig"); {
	case r.URL.Path == "/token/right", strings.HasPrefix(r.URL.Path, "/storage/"):
		body = `{"access_token":"token"}`
	case r.URL.Path == "/token/wrong":
		status, body = http.StatusBadRequest, `{"error":"invalid_grant"}`
	case sig == "right":
		body = "<EnumerationResults><Blobs/></EnumerationResults>"
	case sig != "":
		refuse(http.StatusForbidden, "AuthenticationFailed")
	case !strings.Contains(auth, "=right/"):
		refuse(http.StatusForbidden, "InvalidAccessKeyId")
	case r.Header.Get("X-Amz-Security-Token") == "wrong":
		refuse(http.StatusBadRequest, "ExpiredToken")
	case strings.HasPrefix(r.URL.Path, "/european") && !strings.Contains(auth, "/eu-west-1/"):
		refuse(http.StatusMovedPermanently, "PermanentRedirect")
	case strings.HasPrefix(r.URL.Path, "/encrypted") && r.Method == http.MethodPut && r.Header.Get("X-Amz-Server-Side-Encryption") == "":
		refuse(http.StatusForbidden, "AccessDenied")
	}
	w.WriteHeader(status)
	_, _ = io.WriteString(w, body)
}

// TestStoreSettingsAdvice verifies that the first command cures each wrong setting, and that the store is then checked again by itself.
func TestStoreSettingsAdvice(t *testing.T) {
	if testing.Short() {
		t.Skip("runs kubectl many times")
	}
	t.Parallel()
	plain, secure := httptest.NewServer(http.HandlerFunc(serveStores)), httptest.NewTLSServer(http.HandlerFunc(serveStores))
	defer plain.Close()
	defer secure.Close()
	writeFile := func(content []byte) string {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	private, _ := rsa.GenerateKey(rand.Reader, 2048)
	googleKey := func(name string) []byte {
		key := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(private)})
		text, _ := json.Marshal(map[string]string{"type": "service_account", "private_key": string(key), "token_uri": plain.URL + "/token/" + name})
		return text
	}
	values := []string{
		"NEW_KEY_ID", "right", "NEW_SECRET_KEY", "right", "NEW_TOKEN", "right", "NEW_VALUE", "sv=1&sig=right", "NEW_URL", plain.URL,
		"REGION", "eu-west-1", "ALGORITHM", "AES256", "KEY_FILE", writeFile(googleKey("right")),
		"CA_FILE", writeFile(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})),
	}
	for alias := range backupformat.KeyAliases { // These only look like placeholders.
		values = append(values, alias, alias)
	}
	type data = map[string]string
	s3 := func(id, endpoint string) data {
		return data{"access-key-id": id, "secret-access-key": "CANARY", "endpoint": endpoint}
	}
	f := newClusterWithStore(t, 1)
	for _, c := range []struct {
		cure   *cure.Cure
		url    string
		secret data
	}{
		{cure.Follow(t, advice.SetS3Credentials), bucketURL, s3("wrong", plain.URL)},
		{cure.Follow(t, advice.SetS3Credentials), bucketURL,
			data{"AWS_ACCESS_KEY_ID": "right", "AWS_SECRET_ACCESS_KEY": "CANARY", "AWS_SESSION_TOKEN": "wrong", "AWS_ENDPOINT_URL": plain.URL}},
		{cure.Follow(t, advice.SetAzureCredentials), "azblob://container", data{"account-name": "a", "sas-token": "sig=CANARY", "endpoint": plain.URL}},
		{cure.Follow(t, advice.SetGCSCredentials), "gs://bucket", data{"service-account.json": string(googleKey("wrong")), "endpoint": plain.URL}},
		{cure.Follow(t, advice.SetStoreEndpoint), bucketURL, data{"access-key-id": "right", "secret-access-key": "CANARY", "AWS_ENDPOINT_URL": "minio"}},
		{cure.Follow(t, advice.TrustStoreCA), bucketURL, s3("right", secure.URL)},
		{cure.Follow(t, advice.SetStoreRegion), "s3://european", s3("right", plain.URL)},
		{cure.Follow(t, advice.SetStoreEncryption), "s3://encrypted", s3("right", plain.URL)},
	} {
		secret := &corev1.Secret{Namespace: f.cluster.Namespace, Name: "s3", StringData: c.secret}
		create(t, secret)
		f.Observer.Secrets.Forget(client.ObjectKeyFromObject(secret))
		f.recreateStore(c.url)
		f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName = secret.Name })
		m := f.runProbe()
		t.Log(m)
		first := m.Advice[max(0, slices.IndexFunc(m.Advice, func(a advice.Advice) bool { return a.Command != "" })):][:1]
		if f.settleStore(); strings.Contains(m.String(), "CANARY") {
			t.Errorf("the message has a secret: %s", m)
		}
		runCommand(t, c.cure.Reached(message.New(m.Explanation(), first...)).Command(values...))
		m = f.runProbe()
		c.cure.Cured(f.settleStore(), m)
		remove(t, secret)
	}

	f.createStoreSecret()
	f.recreateStore(bucketURL)
	f.setSecretKey("s3", "access-key-id", "right")
	f.setSecretKey("s3", "endpoint", plain.URL)
	f.setSecretKey("s3", "server-side-encryption", "yes")
	corrected := cure.Follow(t, advice.CorrectStoreSetting).Reached(f.runProbe())
	f.setSecretKey("s3", "server-side-encryption", "AES256")
	f.runProbe()
	corrected.Cured(f.settleStore())

	account := &corev1.ServiceAccount{Namespace: f.cluster.Namespace, Name: "default"}
	account.Annotations = map[string]string{v1alpha1.AnnotationBackups: "true"}
	create(t, account)
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName = "" })
	f.settleStore()
	finishJob(t, f.probeJobKey(), false, backupformat.Result{Reason: backupformat.NoIdentity, Message: "no identity"})
	added := cure.Follow(t, advice.AddStoreSecret).Reached(f.readJob(f.getStore(), f.probeJobKey().Name))
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName = "s3" })
	f.runProbe()
	added.Cured(f.settleStore())
}

// TestJobPodAdvice follows the advice for a Job whose name is taken, whose volume is full, and whose failed pod keeps running.
func TestJobPodAdvice(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, setStore)
	class := &storagev1.StorageClass{Name: f.cluster.Namespace, Provisioner: "example.com/disk", AllowVolumeExpansion: new(true)}
	create(t, class)
	pvc := &corev1.PersistentVolumeClaim{Namespace: f.cluster.Namespace, Name: "backups", Spec: f.getPVC(0).Spec}
	pvc.Spec.StorageClassName = &class.Name
	create(t, pvc)
	pvc.Status.Phase = corev1.ClaimBound
	updateStatus(t, pvc)
	owner, key := f.createStore(mainStore, "volume://backups"), f.probeJobKey()
	foreign := backuppod.NewJob(owner.Spec, backuppod.Settings{Image: "other"}, backupformat.Request{Probe: &backupformat.Probe{}})
	foreign.Namespace, foreign.Name = key.Namespace, key.Name
	create(t, foreign)
	freed := cure.Follow(t, advice.DeleteForeignJob).Reached(f.readJob(owner, key.Name))
	runCommand(t, freed.Command())

	f.settleStore()
	finishJob(t, key, false, backupformat.Result{Reason: backupformat.StoreFull, Message: "full"})
	expanded := cure.Follow(t, advice.ExpandStoreVolume).Reached(f.readJob(owner, key.Name))
	f.settleStore()
	runCommand(t, expanded.Command("SIZE", "1Ti"))
	if get(t, client.ObjectKeyFromObject(pvc), pvc); !pvc.Spec.Resources.Requests.Storage().Equal(apiresource.MustParse("1Ti")) {
		t.Errorf("the PVC requests %v", pvc.Spec.Resources.Requests)
	}
	owner = f.getStore()
	owner.Status.LastCheckTime = new(metav1.NewTime(time.Now().Add(-time.Hour))) // A failed check is repeated within ten minutes.
	updateStatus(t, owner)

	f.settleStore()
	_, pod := createJobPod(t, key, corev1.PodRunning, backupformat.Result{})
	pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Name: "proxy", State: pod.Status.ContainerStatuses[0].State})
	pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}
	updateStatus(t, pod)
	stopped := cure.Follow(t, advice.DeleteJobPod).Reached(f.readJob(owner, key.Name))
	runCommand(t, stopped.Command())
	wantNotFound[corev1.Pod](t, client.ObjectKeyFromObject(pod))
	finishJob(t, key, true, backupformat.Result{})
	for _, c := range []*cure.Cure{freed, expanded, stopped} {
		c.Cured(f.settleStore())
	}
}

// TestBootstrapJobAdvice verifies that each command for a failed bootstrap replaces the Job by one with the request that succeeds.
func TestBootstrapJobAdvice(t *testing.T) {
	t.Parallel()
	f := newBootstrapFixture(t)
	f.createStore(mainStore, "volume://backups")
	f.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{Exclude: []string{"a1"}, ClusterName: "old", Revision: 7}}
	})
	key := keyIn(f.cluster, resource.SendJobName(f.cluster))
	f.settle(t, f.cluster)
	for _, c := range []struct {
		cure     *cure.Cure
		reported advice.Advice
		succeeds func(backupformat.Request) bool
	}{
		{cure.Follow(t, advice.ExcludeAtBootstrap), advice.ExcludeFromRestore,
			func(r backupformat.Request) bool { return slices.Equal(r.Selection.Exclude, []string{"a1", "b1"}) }},
		{cure.Follow(t, advice.SelectOwnNewest), advice.SelectOwnNewest,
			func(r backupformat.Request) bool { return r.Selection.Cluster == "demo" && !r.Selection.HasMoment() }},
		{cure.Follow(t, advice.BootstrapArchivedHistory), advice.BootstrapArchivedHistory, func(r backupformat.Request) bool { return r.Selection.HasMoment() }},
		{cure.Follow(t, advice.SelectOwnNewest), advice.SelectOwnNewest, func(r backupformat.Request) bool { return !r.Selection.HasMoment() }},
		{cure.Follow(t, advice.BootstrapOtherHistory), advice.BootstrapOtherHistory, func(r backupformat.Request) bool { return r.Selection.IsNamed() }},
		{cure.Follow(t, advice.RecoverMovedCluster), advice.SelectMovedCluster,
			func(r backupformat.Request) bool { return r.Selection.Dir() == "new/moved/" && !r.Selection.IsNamed() }},
		{cure.Follow(t, advice.BootstrapOtherHistory), advice.BootstrapOtherHistory,
			func(r backupformat.Request) bool {
				return r.Selection.IsNamed() && r.Selection.NewCluster == f.cluster.Namespace+"/demo"
			}},
		{cure.Follow(t, advice.SelectOwnInstead), advice.SelectOwnInstead,
			func(r backupformat.Request) bool {
				return r.Selection.Dir() == r.Selection.NewCluster+"/" && !r.Selection.IsNamed()
			}},
	} {
		choice := &backupformat.Choice{Exclude: []string{"b1"}, MovedTo: "new/moved"}
		finishJob(t, key, false, backupformat.Result{Reason: backupformat.NoBackup, Message: "failed", Advice: []string{c.reported.Name}, Choice: choice})
		runCommand(t, c.cure.Reached(f.readJob(f.cluster, key.Name)).Command("TIME", "2026-01-02T01:00:30Z", "BACKUP", "b17"))
		f.settle(t, f.cluster)
		if request := backuppod.RequestOf(getAs[batchv1.Job](t, key)); !c.succeeds(request) {
			t.Fatalf("the Job has the request %s", request.Encode())
		}
		c.cure.Cured(f.readJob(f.cluster, key.Name).Explanation())
	}
}

// TestSourceUserAdvice verifies that a Job logs in with the user that the command sets. The tests of cmd/backup show that etcd accepts root.
func TestSourceUserAdvice(t *testing.T) {
	t.Parallel()
	f, endpoints := newClusterFixture(t, 1, nil), []string{"http://old:2379"}
	secret := &corev1.Secret{Namespace: f.cluster.Namespace, Name: "old", StringData: map[string]string{"endpoints": endpoints[0]}}
	create(t, secret)
	request := backupformat.Request{Save: &backupformat.Save{}, Source: backupformat.Source{SecretName: secret.Name}}
	advisor := backuppod.Advisor{Job: backuppod.NewJob(v1alpha1.EtcdBackupStoreSpec{}, backuppod.Settings{}, request)}
	m := message.New("refused", advisor.Advise(backupformat.SourceRefused, []string{advice.SetSourceUser.Name})...)
	c := cure.Follow(t, advice.SetSourceUser).Reached(m.In(advice.Scope{Namespace: secret.Namespace}))
	runCommand(t, c.Command("USER", "root", "PASSWORD", "secret"))
	target, err := external.Secret(getAs[corev1.Secret](t, keyIn(secret, secret.Name)).Data).Target(endpoints)
	if err != nil || target.Username != "root" || target.Password != "secret" {
		t.Fatalf("the Job logs in as %q: %v", target.Username, err)
	}
	c.Cured("")
}

// TestJobSettingsAdvice verifies that the field in the advice reaches the next Job. The test plays the scheduler and the kubelet.
func TestJobSettingsAdvice(t *testing.T) {
	t.Parallel()
	f := newClusterWithStore(t, 1)
	f.createStoreSecret()
	key, memory := f.probeJobKey(), corev1.ResourceList{corev1.ResourceMemory: apiresource.MustParse("1Gi")}
	report := func(c *cure.Cure, status corev1.PodStatus, want string) *cure.Cure {
		f.settleStore()
		_, pod := createJobPod(t, key, corev1.PodRunning, backupformat.Result{})
		pod.Status = status
		updateStatus(t, pod)
		m := f.readJob(f.getStore(), key.Name)
		if remove(t, pod); !strings.Contains(m.String(), want) {
			t.Errorf("want %q, got: %s", want, m)
		}
		return c.Reached(m)
	}
	unschedulable := func(cause string) corev1.PodStatus {
		condition := corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: cause}
		return corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{condition}}
	}
	killed := corev1.ContainerStatus{Name: "probe", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}}}
	mounted := report(cure.Follow(t, advice.CreateStorePVC), unschedulable(`persistentvolumeclaim "backups" not found`), `"backups"`)
	f.createBackupPVC()
	placed := report(cure.Follow(t, advice.CorrectJobTemplate), unschedulable("1 node(s) had untolerated taint"), "correct spec.job")
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Job.NodeSelector = map[string]string{"role": "backup"} })
	raised := report(cure.Follow(t, advice.RaiseJobMemory), corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{killed}},
		"spec.job.resources")
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Job.Resources.Limits = memory })
	evicted := corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted", Message: "Pod ephemeral local storage usage exceeds the total limit."}
	enlarged := report(cure.Follow(t, advice.RaiseJobStorage), evicted, "ephemeral-storage in spec.job.resources")
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) {
		s.Job.Resources.Requests = corev1.ResourceList{corev1.ResourceEphemeralStorage: apiresource.MustParse("4Gi")}
	})
	f.settleStore()
	pod := getAs[batchv1.Job](t, key).Spec.Template.Spec
	if r := pod.Containers[0].Resources; pod.NodeSelector["role"] != "backup" || r.Limits.Memory().IsZero() || r.Requests.StorageEphemeral().IsZero() {
		t.Errorf("the next pod is %+v", pod)
	}
	finishJob(t, key, true, backupformat.Result{})
	for _, c := range []*cure.Cure{mounted, placed, raised, enlarged} {
		c.Cured(f.settleStore())
	}
}
