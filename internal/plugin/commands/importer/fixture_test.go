package importer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/realetcd"
)

const (
	importStatefulSet = "old --into demo --yes"
	importExternal    = "--external old -f - --yes"
	importCluster     = "--from staging/old -f - --yes"
	clusterFile       = `kind: EtcdBackupSchedule
---
kind: EtcdCluster
metadata: {name: demo}
spec:
  version: "3.7"
  replicas: 1
  storage: {size: 8Gi, whenDeleted: Delete}
  storeName: backups
  bootstrap: {ifNoBackup: StartEmpty, restore: {}}
  podTemplate: {imagePullSecrets: [{name: mirror}]}
`
)

// errKilled is the result of a run that was ended without any cleanup. client-go does not log a panic with this value.
var errKilled = http.ErrAbortHandler

// fixture has a real etcd and real relays. It plays Kubernetes and the operator, which act before each read of the plugin.
type fixture struct {
	*testing.T
	sess *session.Session
	// api is the client of the test, which does not count as the plugin.
	api     client.WithWatch
	members []*realetcd.Member
	etcd    *clientv3.Client
	// secret is that of --external.
	secret *corev1.Secret
	stdin  string
	// newCertificates is the content of the target's Secret for members.
	newCertificates pki.Content

	// onStatus may change each status of the target before it is written.
	onStatus func(*v1alpha1.EtcdCluster)
	onRelay  func(*corev1.Pod)
	// onWrite is called before and after each write of the plugin. Before, it may refuse the write.
	onWrite func(client.Object) error
	// keepPods lets the pods of the source stay after their deletion.
	keepPods  bool
	wasOpened bool
	// emptyURL is the etcd that a source without volumes becomes once its pod is replaced. hasLostData tells whether that has happened.
	emptyURL    string
	hasLostData bool
	// unreadyPods lets the new pods of the source wait for their readiness probe.
	unreadyPods bool
	podsCreated int

	interrupt, killRelay context.CancelFunc
	relayAddresses       sync.Map
}

func newFixture(t *testing.T, names ...string) *fixture {
	members, config := realetcd.StartCluster(t, names...), clientv3.Config{Logger: zap.NewNop()}
	for _, m := range members {
		config.Endpoints = append(config.Endpoints, m.ClientURL)
	}
	f := newFixtureFor(t, config)
	f.members = members
	return f
}

func newFixtureFor(t *testing.T, config clientv3.Config) *fixture {
	f := &fixture{T: t, stdin: clusterFile}
	f.connect(config)
	f.requireWritable(true)
	f.resetKubernetes()
	return f
}

// newTLSFixture has an etcd with the certificates of a cluster demo. The Secret certs has those of its clients.
func newTLSFixture(t *testing.T) (*fixture, realetcd.Certificates) {
	certificates := realetcd.IssueCertificates(t, "prod")
	config, err := pki.UserTLS(certificates.Secrets[pki.ClientTLS])
	plugintest.Must(t, err)
	f := newFixtureFor(t, clientv3.Config{Endpoints: []string{realetcd.StartWithTLS(t, "a", certificates).ClientURL}, TLS: config, Logger: zap.NewNop()})
	f.create(&corev1.Secret{ObjectMeta: named("certs"), Data: certificates.Secrets[pki.ClientTLS]})
	f.newCertificates = realetcd.IssueCertificates(t, "prod").Secrets[pki.MemberTLS]
	return f, certificates
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "prod", Name: name} }

func newService(name string, publishesNotReady bool) *corev1.Service {
	return &corev1.Service{
		ObjectMeta: named(name), Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "etcd"}, PublishNotReadyAddresses: publishesNotReady},
	}
}

// resetKubernetes creates the objects of a Bitnami release named old.
func (f *fixture) resetKubernetes() {
	f.secret = &corev1.Secret{ObjectMeta: named("old"), Data: map[string][]byte{"endpoints": []byte(strings.Join(f.etcd.Endpoints(), ","))}}
	f.sess, f.wasOpened = plugintest.NewSession(f.T, nil, f.secret, plugintest.NewStore("backups")), false
	f.api, f.hasLostData, f.podsCreated = f.sess.Client.(client.WithWatch), false, 0
	f.sess.Client, f.sess.DialPod = interceptor.NewClient(f.api, f.interceptors()), f.dial
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/events") {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"items": [{"metadata": {"namespace": "prod", "name": "created"}}]}`)
	}))
	f.Cleanup(server.Close)
	f.sess.Clientset = kubernetes.NewForConfigOrDie(&rest.Config{Host: server.URL})

	labels := map[string]string{"app": "etcd"}
	set := &appsv1.StatefulSet{ObjectMeta: named("old"), Spec: appsv1.StatefulSetSpec{
		Replicas: new(int32(len(f.etcd.Endpoints()))), ServiceName: "old-headless", Selector: &metav1.LabelSelector{MatchLabels: labels},
		PodManagementPolicy: appsv1.ParallelPodManagement, VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{}},
	}}
	set.Spec.Template.Labels, set.Spec.Template.Spec = labels, corev1.PodSpec{
		Containers: []corev1.Container{{Name: "etcd", Ports: []corev1.ContainerPort{{Name: "client", ContainerPort: 2379}}}},
		Volumes:    []corev1.Volume{{VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data-old-0"}}}},
	}
	pvc := &corev1.PersistentVolumeClaim{ObjectMeta: named("data-old-0")}
	pvc.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("4Gi")}
	service, headless, metrics := newService("old", false), newService("old-headless", true), newService("old-metrics", false)
	service.Spec.Ports = []corev1.ServicePort{{Name: "peer", Port: 2380}, {Name: "client", Port: 80, TargetPort: intstr.FromString("client")}}
	service.Spec.LoadBalancerClass = new("private")
	service.Annotations = map[string]string{"meta.helm.sh/release-name": "old", "example.com/internal": "true"}
	headless.Spec.ClusterIP, headless.Spec.Ports = corev1.ClusterIPNone, []corev1.ServicePort{{Name: "client", Port: 2379, TargetPort: intstr.FromInt32(2379)}}
	slice := &discoveryv1.EndpointSlice{ObjectMeta: named("old-headless-x")}
	slice.Labels = map[string]string{discoveryv1.LabelServiceName: "old-headless", discoveryv1.LabelManagedBy: "endpointslice-controller.k8s.io"}
	f.create(set, pvc, service, headless, metrics, slice)
}

// addSourceCluster makes the etcd also that of the EtcdCluster staging/old.
func (f *fixture) addSourceCluster(certificates realetcd.Certificates) {
	source := &v1alpha1.EtcdCluster{Namespace: "staging", Name: "old"}
	source.Spec.TLS.Plaintext, source.Spec.Auth = v1alpha1.PlaintextWithPassword, &v1alpha1.Auth{Mode: v1alpha1.AuthEnabled}
	f.create(source, &corev1.Secret{Namespace: "staging", Name: "old-client-tls", Data: certificates.Secrets[pki.ClientTLS]})
	source.Status.Timeline = &v1alpha1.Timeline{ID: "c", Replaced: []string{"b"}, Ancestors: []string{"b", "a"}}
	f.must(f.api.Status().Update(f.Context(), source))
}

func (f *fixture) must(err error) {
	f.Helper()
	plugintest.Must(f.T, err)
}

// create creates the objects that do not exist.
func (f *fixture) create(objects ...client.Object) {
	f.Helper()
	for _, o := range objects {
		if !f.find(o.GetNamespace()+"/"+o.GetName(), o.DeepCopyObject().(client.Object)) {
			f.must(f.api.Create(f.Context(), o))
		}
	}
}

// find reads an object, and reports whether it exists. name is NAME or NAMESPACE/NAME.
func (f *fixture) find(name string, o client.Object) bool {
	key := client.ObjectKey{Namespace: "prod", Name: name}
	if namespace, name, ok := strings.Cut(name, "/"); ok {
		key = client.ObjectKey{Namespace: namespace, Name: name}
	}
	err := f.api.Get(f.Context(), key, o)
	f.must(client.IgnoreNotFound(err))
	return err == nil
}

func get[T any, P interface {
	*T
	client.Object
}](f *fixture, name string) P {
	f.Helper()
	o := P(new(T))
	if !f.find(name, o) {
		f.Fatalf("there is no %T %s", o, name)
	}
	return o
}

func (f *fixture) editSet(edit func(*appsv1.StatefulSetSpec)) {
	set := get[appsv1.StatefulSet](f, "old")
	edit(&set.Spec)
	f.must(f.api.Update(f.Context(), set))
}

func (f *fixture) connect(config clientv3.Config) {
	etcd, err := clientv3.New(config)
	f.must(err)
	f.Cleanup(func() { _ = etcd.Close() })
	f.etcd = etcd
}

func (f *fixture) enableAuth() {
	realetcd.EnableAuthWithReader(f.T, f.etcd, "reader", "/")
	password := []byte(realetcd.Password)
	f.secret.Data["username"], f.secret.Data["password"], f.secret.Data[source.BitnamiPasswordKey] = []byte("root"), password, password
	f.connect(clientv3.Config{Endpoints: f.etcd.Endpoints(), Username: "root", Password: realetcd.Password, Logger: zap.NewNop()})
}

func (f *fixture) interceptors() interceptor.Funcs {
	write := func(o client.Object, isDryRun bool, do func() error) error {
		if f.onWrite == nil || isDryRun {
			return do()
		}
		if err := f.onWrite(o); err != nil {
			return err
		}
		err := do()
		if f.onWrite != nil {
			_ = f.onWrite(o)
		}
		return err
	}
	return interceptor.Funcs{
		Get: func(ctx context.Context, api client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			f.reconcile()
			return api.Get(ctx, key, o)
		},
		List: func(ctx context.Context, api client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			f.reconcile()
			return api.List(ctx, list, options...)
		},
		Create: func(ctx context.Context, api client.WithWatch, o client.Object, options ...client.CreateOption) error {
			return write(o, slices.Contains(options, client.CreateOption(client.DryRunAll)), func() error {
				err := api.Create(ctx, o, options...)
				if job, ok := o.(*batchv1.Job); ok && err == nil {
					f.startRelay(job)
				}
				return err
			})
		},
		Update: func(ctx context.Context, api client.WithWatch, o client.Object, options ...client.UpdateOption) error {
			return write(o, slices.Contains(options, client.UpdateOption(client.DryRunAll)), func() error { return api.Update(ctx, o, options...) })
		},
		Patch: func(ctx context.Context, api client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
			return write(o, false, func() error { return api.Patch(ctx, o, patch, options...) })
		},
		Delete: func(ctx context.Context, api client.WithWatch, o client.Object, options ...client.DeleteOption) error {
			if _, isPod := o.(*corev1.Pod); isPod && f.keepPods {
				return nil
			}
			return write(o, slices.Contains(options, client.DeleteOption(client.DryRunAll)), func() error { return api.Delete(ctx, o, options...) })
		},
	}
}

func newPod(meta metav1.ObjectMeta, spec corev1.PodSpec) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: meta, Spec: spec, Status: corev1.PodStatus{
		Phase: corev1.PodRunning, PodIP: "10.0.0.1", Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
	}}
}

// reconcile starts the pods of both sources, and advances the target.
func (f *fixture) reconcile() {
	if set := (&appsv1.StatefulSet{}); f.find("old", set) {
		for i := range *set.Spec.Replicas {
			meta := named(fmt.Sprint("old-", i))
			meta.Labels, meta.OwnerReferences = set.Spec.Template.Labels, []metav1.OwnerReference{{UID: set.UID, Controller: new(true)}}
			if pod := newPod(meta, set.Spec.Template.Spec); !f.find(pod.Name, &corev1.Pod{}) {
				if f.podsCreated++; f.unreadyPods {
					pod.Status.Conditions = nil
				}
				f.create(pod)
				f.hasLostData = f.emptyURL != "" && f.podsCreated > 1
			}
		}
	}
	if source := (&v1alpha1.EtcdCluster{}); f.find("staging/old", source) {
		pod := newPod(metav1.ObjectMeta{Namespace: "staging", Name: "old-0", Labels: etcdcluster.MemberLabels("old")}, corev1.PodSpec{})
		if f.create(pod); source.Spec.Hibernated {
			f.must(f.api.Delete(f.Context(), pod))
		}
		if source.Spec.Hibernated != (len(source.Status.Conditions) > 0) {
			if source.Status.Conditions = nil; source.Spec.Hibernated {
				source.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Reason: string(reason.Hibernated)}}
			}
			f.must(f.api.Status().Update(f.Context(), source))
		}
	}
	target, pod, service := &v1alpha1.EtcdCluster{}, newPod(named("demo-0"), corev1.PodSpec{}), &corev1.Service{ObjectMeta: named("demo-client")}
	pod.Labels, service.Spec.ClusterIP = etcdcluster.MemberLabels("demo"), "10.96.0.7"
	if !f.find("demo", target) {
		_, _ = f.api.Delete(f.Context(), pod), f.api.Delete(f.Context(), service)
		if secret := (&corev1.Secret{}); f.find("demo-import", secret) && len(secret.OwnerReferences) > 0 {
			f.must(f.api.Delete(f.Context(), secret))
		}
		return
	}
	pvc := &corev1.PersistentVolumeClaim{ObjectMeta: named("data-demo-0")}
	pvc.Labels = pod.Labels
	f.create(pod, service, pvc, &corev1.Secret{ObjectMeta: named("demo-member-tls"), Data: f.newCertificates},
		&corev1.Secret{ObjectMeta: named("demo-peer-ca")}, &corev1.Secret{ObjectMeta: named("demo-client-ca")})
	before := target.Status.DeepCopy()
	if target.Status.Move, target.Status.Record.Move = f.advanceMove(target); f.onStatus != nil && target.Status.Move != nil {
		f.onStatus(target)
	}
	if fmt.Sprint(before.Move, before.Conditions) != fmt.Sprint(target.Status.Move, target.Status.Conditions) {
		f.must(f.api.Status().Update(f.Context(), target))
	}
}

func (f *fixture) advanceMove(c *v1alpha1.EtcdCluster) (*v1alpha1.MoveStatus, v1alpha1.MoveRecord) {
	status, fence := c.Status.Move.DeepCopy(), etcd.FenceOf(string(c.UID))
	switch {
	case (c.Spec.Bootstrap == nil || c.Spec.Bootstrap.From == nil) && (status == nil || status.Phase == v1alpha1.MoveOpen):
		return nil, v1alpha1.MoveRecord{}
	case status != nil && status.Revision > 0:
		if c.Annotations[v1alpha1.AnnotationSourceStopped] == fmt.Sprintf("%s/%d", cmp.Or(c.Status.Record.Move.Fence, fence.String()), status.Revision) {
			status.Phase, f.wasOpened = v1alpha1.MoveOpen, true
			f.requireSourceStopped(c)
			c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, "Ready", "")}
		}
		return status, c.Status.Record.Move
	case !f.find(c.Spec.Bootstrap.From.SecretName, &corev1.Secret{}):
		f.Error("the operator lacks the Secret")
	case slices.Contains(f.listFences(), fence):
		got, err := f.etcd.Get(f.Context(), "key")
		f.must(err)
		return &v1alpha1.MoveStatus{Phase: v1alpha1.MoveFenced, Revision: got.Header.Revision}, v1alpha1.MoveRecord{Fence: fence.String()}
	}
	return &v1alpha1.MoveStatus{Phase: v1alpha1.MoveRehearsed}, v1alpha1.MoveRecord{CopyMillis: 3000}
}

func (f *fixture) requireSourceStopped(target *v1alpha1.EtcdCluster) {
	pod := map[string]string{"old": "old-0", "staging/old": "staging/old-0"}[decodeRecord(target).Source]
	if pod != "" && f.find(pod, &corev1.Pod{}) || f.find("staging/archiver", &corev1.Pod{}) {
		f.Error("the target opens while a pod of the source exists")
	}
}

func (f *fixture) listFences() (fences []etcd.Fence) {
	alarms, err := f.etcd.AlarmList(f.Context())
	f.must(err)
	for _, a := range alarms.Alarms {
		fences = append(fences, etcd.MemberID(a.MemberID).Fence())
	}
	return fences
}

func (f *fixture) dial(ctx context.Context, address string) (net.Conn, error) {
	if relay, ok := f.relayAddresses.Load(address); ok {
		return net.Dial("tcp", relay.(string))
	}
	var ordinal int
	if _, err := fmt.Sscanf(address, "old-%d:2379", &ordinal); err != nil {
		return nil, err
	}
	_, member, _ := strings.Cut(f.etcd.Endpoints()[ordinal], "://")
	if f.hasLostData {
		_, member, _ = strings.Cut(f.emptyURL, "://")
	}
	return (&net.Dialer{}).DialContext(ctx, "tcp", member)
}

func (f *fixture) startRelay(job *batchv1.Job) {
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
	if f.create(pod); f.onRelay != nil {
		f.onRelay(pod)
	}
}

// run runs the command. Its output replaces that of the last run.
func (f *fixture) run(args string) error {
	return f.runWithInput(args, iotest.OneByteReader(strings.NewReader(f.stdin)))
}

// runAsScript runs the command without a terminal.
func (f *fixture) runAsScript(args string) error {
	stdin, err := os.Open(os.DevNull)
	f.must(err)
	defer stdin.Close()
	return f.runWithInput(args, stdin)
}

func (f *fixture) runWithInput(args string, stdin io.Reader) (err error) {
	ctx, cancel := context.WithTimeout(f.Context(), 3*time.Minute)
	defer cancel()
	f.must(f.api.Update(ctx, f.secret))
	f.interrupt, f.sess.In, f.sess.Out = cancel, stdin, &bytes.Buffer{}
	cmd, options := newCommand()
	f.must(cmd.ParseFlags(strings.Fields(args)))
	defer func() {
		if cause := recover(); cause == any(errKilled) {
			err = errKilled
		} else if cause != nil {
			panic(cause)
		}
	}()
	err = runImport(ctx, f.sess, cmd, options, cmd.Flags().Args())
	if plugintest.CountObjects(f.T, f.sess, &batchv1.JobList{}) > 0 {
		f.Error("a relay remains")
	}
	return err
}

// runUntil kills the command before or after the first write for which isLast returns true.
func (f *fixture) runUntil(args string, isLast func(o client.Object) bool) error {
	f.onWrite = func(o client.Object) error {
		if isLast(o) {
			f.onWrite = nil
			panic(errKilled)
		}
		return nil
	}
	defer func() { f.onWrite = nil }()
	return f.run(args)
}

// runUntilStopped kills the command when the source is stopped, and the target is not open.
func (f *fixture) runUntilStopped(args string) {
	f.Helper()
	err := f.runUntil(args, func(o client.Object) bool {
		return annotation.Read[source.Claim](o, v1alpha1.AnnotationMovedTo).Open || o.GetAnnotations()[v1alpha1.AnnotationSourceStopped] != ""
	})
	if !errors.Is(err, errKilled) {
		f.Fatalf("the command has ended: %v", err)
	}
}

// whenFenced calls hook with each status of a target that has the last copy.
func (f *fixture) whenFenced(hook func(*v1alpha1.EtcdCluster)) {
	f.onStatus = func(c *v1alpha1.EtcdCluster) {
		if c.Status.Move.Phase == v1alpha1.MoveFenced {
			hook(c)
		}
	}
}

func (f *fixture) requireOutput(parts ...string) {
	f.Helper()
	plugintest.RequireOutput(f.T, f.sess, parts...)
}

// requireWritable repeats a write that an election interrupts.
func (f *fixture) requireWritable(want bool) {
	f.Helper()
	err := session.Retrier{}.Do(f.Context(), "", func() error { _, err := f.etcd.Put(f.Context(), "key", "value"); return err })
	if want && err != nil || !want && !errors.Is(err, rpctypes.ErrCorrupt) {
		f.Fatalf("the source should be writable: %t, and a write returns %v", want, err)
	}
}

// requireRestored verifies that the source is as it was, and that nothing of the target is left.
func (f *fixture) requireRestored() {
	f.Helper()
	f.requireWritable(true)
	f.requireNoTarget()
	if set := get[appsv1.StatefulSet](f, "old"); int(*set.Spec.Replicas) != len(f.etcd.Endpoints()) || len(set.Annotations) > 0 {
		f.Errorf("the StatefulSet has %d replicas, and the annotations %v", *set.Spec.Replicas, set.Annotations)
	}
	f.requireReplacedBy("", get[appsv1.StatefulSet](f, "old"), get[corev1.Service](f, "old"), get[corev1.Service](f, "old-headless"))
	get[corev1.PersistentVolumeClaim](f, "data-old-0")
	service, headless := get[corev1.Service](f, "old").Spec, get[corev1.Service](f, "old-headless").Spec
	if fmt.Sprint(service.Selector, headless.Selector) != "map[app:etcd] map[app:etcd]" || service.Ports[1].TargetPort.StrVal != "client" ||
		service.PublishNotReadyAddresses || !headless.PublishNotReadyAddresses {
		f.Errorf("the Services are %+v and %+v", service, headless)
	}
}

func (f *fixture) requireNoTarget() {
	f.Helper()
	for name, o := range map[string]client.Object{
		"demo": &v1alpha1.EtcdCluster{}, "data-demo-0": &corev1.PersistentVolumeClaim{}, "demo-peer-ca": &corev1.Secret{}, "demo-import": &corev1.Secret{},
		"old-headless-moved": &discoveryv1.EndpointSlice{},
	} {
		if f.find(name, o) {
			f.Errorf("%T %s remains", o, name)
		}
	}
}

// requireOpen verifies that the move is complete, and returns the target.
func (f *fixture) requireOpen() *v1alpha1.EtcdCluster {
	f.Helper()
	c := get[v1alpha1.EtcdCluster](f, "demo")
	delete(c.Annotations, v1alpha1.AnnotationMovedFrom)
	if !f.wasOpened || len(c.Annotations) > 0 || c.Spec.Bootstrap != nil && c.Spec.Bootstrap.From != nil || f.find("demo-import", &corev1.Secret{}) {
		f.Errorf("the move is not complete: opened %t, annotations %v, bootstrap %+v", f.wasOpened, c.Annotations, c.Spec.Bootstrap)
	}
	return c
}

// requireRedirected verifies that the Services of the StatefulSet lead only to the target.
func (f *fixture) requireRedirected() {
	f.Helper()
	service, headless := get[corev1.Service](f, "old").Spec, get[corev1.Service](f, "old-headless").Spec
	if len(service.Selector) != 3 || service.Selector[v1alpha1.LabelCluster] != "demo" || service.Ports[1].TargetPort.IntVal != 2379 ||
		service.PublishNotReadyAddresses || len(headless.Selector) > 0 || f.find("old-headless-x", &discoveryv1.EndpointSlice{}) {
		f.Errorf("the Services are %+v and %+v", service, headless)
	}
	endpoints := get[discoveryv1.EndpointSlice](f, "old-headless-moved").Endpoints
	if n := len(f.etcd.Endpoints()); len(endpoints) != n || *endpoints[n-1].Hostname != fmt.Sprint("old-", n-1) || endpoints[0].Addresses[0] != "10.96.0.7" {
		f.Errorf("the names of the pods lead to %+v", endpoints)
	}
	if selector := get[corev1.Service](f, "old-metrics").Spec.Selector; selector["app"] != "etcd" {
		f.Errorf("a Service that is not for clients selects %v", selector)
	}

	f.requireReplacedBy("demo", get[corev1.Service](f, "old"), get[corev1.Service](f, "old-headless"))
	f.requireReplacedBy("", get[corev1.Service](f, "old-metrics"))
	if set := (&appsv1.StatefulSet{}); f.find("old", set) {
		f.requireReplacedBy("demo", set)
	}
}

// requireReplacedBy verifies the label by which the admission policy selects objects. An empty target stands for no label.
func (f *fixture) requireReplacedBy(target string, objects ...client.Object) {
	f.Helper()
	for _, o := range objects {
		if got, isSet := o.GetLabels()[v1alpha1.LabelReplacedBy]; got != target || isSet && target == "" {
			f.Errorf("%T %s has the labels %v, and should be replaced by %q", o, o.GetName(), o.GetLabels(), target)
		}
	}
}

func (f *fixture) setAlarm(action etcdserverpb.AlarmRequest_AlarmAction, alarm etcdserverpb.AlarmType, id uint64) {
	request := &etcdserverpb.AlarmRequest{Action: action, MemberID: id, Alarm: alarm}
	_, err := etcdserverpb.NewMaintenanceClient(f.etcd.ActiveConnection()).Alarm(f.Context(), request)
	f.must(err)
}

func (f *fixture) disarm() {
	_, err := f.etcd.AlarmDisarm(f.Context(), &clientv3.AlarmMember{})
	f.must(err)
}

// storePod writes a key at the revision that is the resourceVersion of the pod.
func (f *fixture) storePod(pod *corev1.Pod, key string) {
	put, err := f.etcd.Put(f.Context(), key, "")
	f.must(err)
	for pod.ResourceVersion != fmt.Sprint(put.Header.Revision) {
		f.must(f.api.Update(f.Context(), pod))
	}
}
