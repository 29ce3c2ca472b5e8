//go:build envtest

package plugin

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/freeport"
)

func createObjects(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, o := range objects {
		if err := server.Create(t.Context(), o); err != nil {
			t.Fatalf("create %T %s: %v", o, o.GetName(), err)
		}
	}
}

// cluster is a ready EtcdCluster named demo in its own namespace.
type cluster struct {
	t         *testing.T
	namespace string
	pods      []*corev1.Pod
}

func newCluster(t *testing.T, members int) *cluster {
	t.Helper()
	startKubelet(t)
	c := &cluster{t: t, namespace: "plugin-" + rand.String(5)}
	size := resource.MustParse("1Gi")
	createObjects(t, &corev1.Namespace{Name: c.namespace})
	createObjects(t, &v1alpha1.EtcdCluster{
		Namespace: c.namespace, Name: "demo",
		Spec: v1alpha1.EtcdClusterSpec{Replicas: int32(members), Version: "3.7.3", Storage: v1alpha1.Storage{Size: size}},
	})
	for i := range members {
		c.pods = append(c.pods, c.createReadyPod(fmt.Sprintf("demo-%d", i)))
	}
	c.updateStatus(func(o *v1alpha1.EtcdCluster) { setReadyStatus(o) })
	return c
}

// createReadyPod creates a member pod and marks it as running and ready.
func (c *cluster) createReadyPod(name string) *corev1.Pod {
	c.t.Helper()
	p := &corev1.Pod{
		Namespace: c.namespace, Name: name, Labels: map[string]string{
			v1alpha1.LabelCluster: "demo", "app.kubernetes.io/component": "member", v1alpha1.LabelServing: "true",
		},
		Spec: corev1.PodSpec{NodeName: nodeName, Containers: []corev1.Container{{
			Name: "member", Image: "member", Env: []corev1.EnvVar{{Name: "PASSWORD", Value: secretValue}},
		}, {Name: "mesh", Image: "mesh"}}}, // an injected sidecar
	}
	createObjects(c.t, p)
	p.Status = corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}}
	if err := server.Status().Update(c.t.Context(), p); err != nil {
		c.t.Fatal(err)
	}
	return p
}

// secretValue must not appear in any report.
const secretValue = "correct-horse-battery"

// getObject reads the EtcdCluster from the API server.
func (c *cluster) getObject() *v1alpha1.EtcdCluster {
	c.t.Helper()
	o := &v1alpha1.EtcdCluster{}
	if err := server.Get(c.t.Context(), client.ObjectKey{Namespace: c.namespace, Name: "demo"}, o); err != nil {
		c.t.Fatal(err)
	}
	return o
}

// updateStatus writes the status in place of the operator.
func (c *cluster) updateStatus(mutate func(*v1alpha1.EtcdCluster)) {
	c.t.Helper()
	o := c.getObject()
	mutate(o)
	if err := server.Status().Update(c.t.Context(), o); err != nil {
		c.t.Fatal(err)
	}
}

// setReadyStatus sets the status of a healthy cluster in steady state.
func setReadyStatus(o *v1alpha1.EtcdCluster) {
	n := int(o.Spec.Replicas)
	o.Status = v1alpha1.EtcdClusterStatus{ObservedGeneration: o.Generation, Quorum: fmt.Sprintf("%d/%d", n, n), Leader: "demo-0", Version: o.Spec.Version}
	for i := range n {
		m := v1alpha1.MemberStatus{Name: fmt.Sprintf("demo-%d", i), ID: fmt.Sprintf("c010%d", i), Role: v1alpha1.RoleVoter, Version: o.Spec.Version, Ready: true}
		if i == 0 {
			m.Role = v1alpha1.RoleLeader
		}
		o.Status.Members = append(o.Status.Members, m)
	}
	setCondition(o, v1alpha1.ConditionReady, metav1.ConditionTrue, "Steady", "All voters serve.")
	setCondition(o, v1alpha1.ConditionQuorumAvailable, metav1.ConditionTrue, "QuorumHealthy", "A linearizable read was answered.")
	setCondition(o, v1alpha1.ConditionStalled, metav1.ConditionFalse, "Steady", "Nothing blocks Quorate.")
}

func setCondition(o *v1alpha1.EtcdCluster, conditionType string, status metav1.ConditionStatus, reason, message string) {
	o.Status.Conditions = withCondition(o.Status.Conditions, conditionType, status, reason, message, o.Generation)
}

// issueCertificates returns the content of all TLS Secrets, and creates that of the client.
func (c *cluster) issueCertificates() (pki.Plan, map[pki.Kind]pki.Content) {
	c.t.Helper()
	plan := pki.Plan{Cluster: "demo", Namespace: c.namespace, PeersService: "demo-peers", ClientService: "demo-client", Members: 1}
	secrets := map[pki.Kind]pki.Content{}
	for _, kind := range plan.Kinds() {
		issue := pki.Issue
		if kind.IsCA() {
			issue = func(p pki.Plan, k pki.Kind, _ map[pki.Kind]pki.Content, now time.Time) (pki.Content, error) {
				return pki.NewCA(p, k, now)
			}
		}
		content, err := issue(plan, kind, secrets, time.Now())
		if err != nil {
			c.t.Fatal(err)
		}
		secrets[kind] = content
	}
	createObjects(c.t, &corev1.Secret{Namespace: c.namespace, Name: "demo-client-tls", Data: secrets[pki.ClientTLS]})
	return plan, secrets
}

// startEtcd serves a real etcd on the client port of demo-0, with mutual TLS from the cluster's CAs. It returns its local host:port.
func (c *cluster) startEtcd() string {
	c.t.Helper()
	_, secrets := c.issueCertificates()
	memberSecret := secrets[pki.MemberTLS]
	serverCert, err := tls.X509KeyPair(memberSecret["server.crt"], memberSecret["server.key"])
	if err != nil {
		c.t.Fatal(err)
	}
	clientCAs := x509.NewCertPool()
	clientCAs.AppendCertsFromPEM(memberSecret["client-ca.crt"])
	config := &tls.Config{
		MinVersion:   tls.VersionTLS12,
		Certificates: []tls.Certificate{serverCert},
		ClientCAs:    clientCAs,
		ClientAuth:   tls.RequireAndVerifyClientCert,
		NextProtos:   []string{"h2"},
	}
	address := c.startPlaintextEtcd()
	setPortHandler(c.pods[0], 2379, terminateTLS(config, address))
	return address
}

// startPlaintextEtcd starts an etcd without TLS that advertises the in-cluster URL of demo-0. It returns the local
// host:port.
func (c *cluster) startPlaintextEtcd() string {
	c.t.Helper()
	parseURL := func(text string) url.URL { u, _ := url.Parse(text); return *u }
	config := embed.NewConfig()
	config.Name, config.Dir, config.LogLevel, config.UnsafeNoFsync = "demo-0", filepath.Join(c.t.TempDir(), "etcd"), "fatal", true
	client, peer := "http://"+freeport.Address(c.t), "http://"+freeport.Address(c.t)
	config.ListenClientUrls, config.ListenPeerUrls, config.AdvertisePeerUrls = []url.URL{parseURL(client)}, []url.URL{parseURL(peer)}, []url.URL{parseURL(peer)}
	config.AdvertiseClientUrls = []url.URL{parseURL(fmt.Sprintf("https://demo-0.demo-peers.%s.svc:2379", c.namespace))}
	config.InitialCluster = "demo-0=" + peer
	etcd, err := embed.StartEtcd(config)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(etcd.Close)
	select {
	case <-etcd.Server.ReadyNotify():
	case <-time.After(time.Minute):
		c.t.Fatal("etcd is not ready")
	}
	return strings.TrimPrefix(client, "http://")
}
