package importer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/realetcd"
)

const (
	mirrorImage  = plugintest.BackupImage
	externalUndo = "kubectl quorate import --external old --undo --image " + mirrorImage
	clusterFile  = `kind: EtcdBackupSchedule
---
kind: EtcdCluster
metadata: {name: demo}
spec:
  version: "3.7"
  storage: {size: 8Gi}
  storeName: backups
  bootstrap: {ifNoBackup: StartEmpty, restore: {}}
  podTemplate: {imagePullSecrets: [{name: mirror}]}
`
)

// externalFixture has a real etcd and real relays. It plays Kubernetes and the operator, whose Deployment the user cannot read.
type externalFixture struct {
	*testing.T
	sess    *session.Session
	members []*realetcd.Member
	etcd    *clientv3.Client
	secret  *corev1.Secret
	file    string
	dryRun  bool
	// The hooks are called with a new object that has its status, and may change that.
	onPod                       func(*corev1.Pod)
	onTestBackup, onFinalBackup func(*v1alpha1.EtcdBackup)
	onCluster                   func(*v1alpha1.EtcdCluster)
	// refuse may fail the creation of an object.
	refuse func(client.Object) error

	interrupt, killRelay context.CancelFunc
	relayAddresses       sync.Map
}

func newExternalFixture(t *testing.T, names ...string) *externalFixture {
	members, config := realetcd.StartCluster(t, names...), clientv3.Config{Logger: zap.NewNop()}
	for _, m := range members {
		config.Endpoints = append(config.Endpoints, m.ClientURL)
	}
	f := newFixtureFor(t, config)
	f.members = members
	return f
}

func newFixtureFor(t *testing.T, config clientv3.Config) *externalFixture {
	f := &externalFixture{T: t, file: clusterFile, secret: &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "old"}, Data: map[string][]byte{
		"endpoints": []byte(strings.Join(config.Endpoints, ",")), "stores": []byte("backups"),
	}}}
	f.connect(config)
	f.requireWritable(true)
	f.sess = plugintest.NewSession(t, nil, f.secret, plugintest.NewStore("backups"))
	f.sess.Client = interceptor.NewClient(f.sess.Client.(client.WithWatch), interceptor.Funcs{Create: f.create})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/events") {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"items": [{"metadata": {"namespace": "prod", "name": "created"}}]}`)
	}))
	t.Cleanup(server.Close)
	f.sess.Clientset = kubernetes.NewForConfigOrDie(&rest.Config{Host: server.URL})
	return f
}

func (f *externalFixture) must(err error) {
	f.Helper()
	plugintest.Must(f.T, err)
}

func (f *externalFixture) connect(config clientv3.Config) {
	etcd, err := clientv3.New(config)
	f.must(err)
	f.Cleanup(func() { _ = etcd.Close() })
	f.etcd = etcd
}

func (f *externalFixture) enableAuth() {
	realetcd.EnableAuthWithReader(f.T, f.etcd, "reader", "/")
	f.secret.Data["username"], f.secret.Data["password"] = []byte("root"), []byte(realetcd.Password)
	f.connect(clientv3.Config{Endpoints: f.etcd.Endpoints(), Username: "root", Password: realetcd.Password, Logger: zap.NewNop()})
}

func callHook[T any](hook func(T), o T) {
	if hook != nil {
		hook(o)
	}
}

func trueCondition(conditionType string) []metav1.Condition {
	return []metav1.Condition{plugintest.NewCondition(conditionType, metav1.ConditionTrue, conditionType, "So it is.")}
}

func (f *externalFixture) create(ctx context.Context, api client.WithWatch, o client.Object, options ...client.CreateOption) error {
	if f.refuse != nil && f.refuse(o) != nil {
		return f.refuse(o)
	}
	if err := api.Create(ctx, o, options...); err != nil || len(options) > 0 {
		return err
	}
	stored := o.DeepCopyObject().(client.Object)
	switch o := stored.(type) {
	case *batchv1.Job:
		f.startRelay(api, o)
	case *v1alpha1.EtcdRestore:
		o.Status.Conditions = trueCondition(v1alpha1.ConditionComplete)
	case *v1alpha1.EtcdBackup:
		f.reconcileBackup(o)
	case *v1alpha1.EtcdCluster:
		o.Status.ObservedGeneration, o.Status.Conditions = o.Generation, trueCondition(v1alpha1.ConditionReady)
		callHook(f.onCluster, o)
	default:
		return nil
	}
	return api.Status().Update(ctx, stored)
}

func (f *externalFixture) reconcileBackup(b *v1alpha1.EtcdBackup) {
	got, err := f.etcd.Get(f.Context(), "key")
	f.must(err)
	b.Status.Revision, b.Status.ClusterID = got.Header.Revision, fmt.Sprintf("%x", got.Header.ClusterId)
	if b.Status.Conditions = trueCondition(v1alpha1.ConditionComplete); b.Spec.Verification == v1alpha1.VerificationRestore {
		f.requireWritable(true)
		callHook(f.onTestBackup, b)
		return
	}
	f.requireWritable(false)
	plugintest.RequireOutput(f.T, f.sess, "If this command is killed, unblock writes: "+externalUndo)
	callHook(f.onFinalBackup, b)
}

func (f *externalFixture) startRelay(api client.Client, job *batchv1.Job) {
	pod, request := &corev1.Pod{Spec: job.Spec.Template.Spec}, backuppod.RequestOf(job).Relay
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	f.must(err)
	ctx, cancel := context.WithCancel(f.Context())
	ended := make(chan struct{})
	f.killRelay = func() { cancel(); <-ended }
	go func() { _ = transfer.Relay(ctx, listener, request.TokenHash, request.Addresses); close(ended) }()
	f.relayAddresses.Store(job.Name+":"+transfer.Port, listener.Addr().String())
	pod.Namespace, pod.Name, pod.Labels = job.Namespace, job.Name, map[string]string{batchv1.JobNameLabel: job.Name}
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, State: running}}
	f.must(api.Create(ctx, pod))
	callHook(f.onPod, pod)
}

func (f *externalFixture) runImport() error { return f.run(importOptions{file: "-"}) }
func (f *externalFixture) runUndo() error {
	return f.run(importOptions{undo: true, image: mirrorImage})
}

func (f *externalFixture) run(options importOptions) error {
	ctx, cancel := context.WithCancel(f.Context())
	defer cancel()
	f.must(f.sess.Update(ctx, f.secret))
	f.interrupt, f.sess.In = cancel, strings.NewReader(f.file)
	options.secret, options.confirmation, options.wait.Wait = "old", session.ConfirmOptions{Yes: true, DryRun: f.dryRun}, true
	f.sess.DialPod = func(_ context.Context, pod string) (net.Conn, error) {
		address, _ := f.relayAddresses.Load(pod)
		return net.Dial("tcp", address.(string))
	}
	src, err := openExternal(ctx, f.sess, options)
	if err == nil {
		err = importOrUndo(ctx, f.sess, src, options)
	}
	jobs := &batchv1.JobList{}
	if f.must(f.sess.List(f.Context(), jobs, client.MatchingLabels(session.CreatedByLabels))); len(jobs.Items) > 0 {
		f.Error("a relay remains")
	}
	return err
}

// requireWritable repeats a write that an election interrupts.
func (f *externalFixture) requireWritable(want bool) {
	f.Helper()
	err := (&oldEtcd{}).retry(f.Context(), func() error { _, err := f.etcd.Put(f.Context(), "key", "value"); return err })
	if want && err != nil || !want && !errors.Is(err, rpctypes.ErrCorrupt) {
		f.Fatalf("the source should be writable: %t, and a write returns %v", want, err)
	}
}

func (f *externalFixture) setNoSpace(action etcdserverpb.AlarmRequest_AlarmAction) {
	request := &etcdserverpb.AlarmRequest{Action: action, MemberID: 7, Alarm: etcdserverpb.AlarmType_NOSPACE}
	_, err := etcdserverpb.NewMaintenanceClient(f.etcd.ActiveConnection()).Alarm(f.Context(), request)
	f.must(err)
}

func (f *externalFixture) disarm() {
	_, err := f.etcd.AlarmDisarm(f.Context(), &clientv3.AlarmMember{})
	f.must(err)
}

// storePod writes a key at the revision that is the resourceVersion of the pod.
func (f *externalFixture) storePod(pod *corev1.Pod, key string) {
	put, err := f.etcd.Put(f.Context(), key, "")
	f.must(err)
	for pod.ResourceVersion != fmt.Sprint(put.Header.Revision) {
		f.must(f.sess.Update(f.Context(), pod))
	}
}

// importAndUndo runs the common case.
func (f *externalFixture) importAndUndo() {
	f.must(f.runImport())
	f.requireWritable(false)
	f.must(f.runUndo())
	f.requireWritable(true)
}
