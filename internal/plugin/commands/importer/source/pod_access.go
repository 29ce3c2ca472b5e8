package source

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// podAccess connects to the pods of a source through port-forwards.
type podAccess struct {
	// sess is for the source's Kubernetes and namespace.
	sess *session.Session
	etcd Etcd
	// listPods returns the pods of the members, in any phase.
	listPods func(context.Context) ([]corev1.Pod, error)
	// secret has the credentials, and after a connection also the endpoints for the operator's Job.
	secret external.Secret

	// pods were running at the last connection, which leads to pod. With TLS, that has presented serverCert.
	pods        []corev1.Pod
	pod         *corev1.Pod
	serverCert  atomic.Pointer[x509.Certificate]
	asksForCert atomic.Bool
}

// Etcd implements Source.
func (a *podAccess) Etcd() *Etcd { return &a.etcd }

// UndoFlags implements Source.
func (a *podAccess) UndoFlags() string { return "" }

// Close implements Source.
func (a *podAccess) Close(context.Context) { a.etcd.Disconnect() }

// KubernetesObjects implements Preparer.
func (a *podAccess) KubernetesObjects(context.Context) map[string]client.Object {
	return map[string]client.Object{"pods": a.pod}
}

// JobSecret implements Preparer.
func (a *podAccess) JobSecret() external.Secret { return a.secret }

// connectToPod connects to the first voter that responds.
func (a *podAccess) connectToPod(ctx context.Context) error {
	if a.etcd.isFenced { // From then on, fence and revision identify the data. Members that have lost it may form another cluster.
		a.etcd.identity.ClusterID = 0
	}

	pods, err := a.listPods(ctx)
	if err != nil {
		return err
	}
	pods = slices.DeleteFunc(pods, func(p corev1.Pod) bool { return p.Status.Phase != corev1.PodRunning || p.DeletionTimestamp != nil })
	if len(pods) == 0 {
		return fmt.Errorf("%s has no running pods", a.etcd.Name)
	}

	target, err := a.buildTarget(pods)
	if err != nil {
		return err
	}
	err = bounds.SanitizeError(a.etcd.retrier.Do(ctx, a.etcd.Name, func() error { return a.etcd.connectToVoter(ctx, target) }))
	if etcdclient.IsUnauthorized(err) {
		return a.etcd.explainDenial(err)
	} else if err != nil {
		return fmt.Errorf("cannot connect to the old etcd. If it uses TLS, specify a Secret with --tls-secret (%w)", err)
	}

	a.pods, a.pod = pods, &pods[slices.Index(target.Endpoints, a.etcd.endpoint)]
	if !a.asksForCert.Load() { // The Secret of a chart has the server's own certificate, which says nothing about its clients.
		delete(a.secret, pki.KeyCert)
		delete(a.secret, pki.KeyPrivateKey)
	}
	return nil
}

func (a *podAccess) buildTarget(pods []corev1.Pod) (keyspace.Target, error) {
	credentials, err := a.secret.Target(nil)
	if err != nil {
		return keyspace.Target{}, exit.UsageErrorf("the credentials for %s cannot be used: %w", a.etcd.Name, err)
	}

	target := keyspace.Target{Username: credentials.Username, Password: credentials.Password, Dial: etcdconn.NewPodDialer(a.sess, a.sess.Namespace)}
	if bundle := a.secret[pki.KeyBundle]; len(bundle) > 0 {
		target.TLS = credentials.TLS
		a.trustAnyName(target.TLS, bundle)
	}
	for _, p := range pods {
		target.Endpoints = append(target.Endpoints, a.formatURL(p.Name, &p))
	}
	return target, nil
}

func (a *podAccess) formatURL(host string, pod *corev1.Pod) string {
	scheme := "http://"
	if len(a.secret[pki.KeyBundle]) > 0 {
		scheme = "https://"
	}
	return scheme + net.JoinHostPort(host, strconv.Itoa(int(etcdPort(pod).ContainerPort)))
}

// trustAnyName makes config verify only the CA, because a port-forward already identifies the pod. It records the server's
// certificate, and whether the server asks for one.
func (a *podAccess) trustAnyName(config *tls.Config, bundle []byte) {
	if get := config.GetClientCertificate; get != nil {
		config.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
			a.asksForCert.Store(true)
			return get(request)
		}
	}
	config.InsecureSkipVerify, config.VerifyConnection = true, func(s tls.ConnectionState) error {
		a.serverCert.Store(s.PeerCertificates[0]) // A TLS server always presents a certificate.
		return verifyChain(s.PeerCertificates, bundle, x509.ExtKeyUsageServerAuth)
	}
}

// addJobEndpoints completes the Secret with the host at which other pods reach each member. If the members' certificate lacks
// these, it adds a name that the certificate has.
func (a *podAccess) addJobEndpoints(hostOf func(*corev1.Pod) string) {
	var endpoints []string
	for _, p := range a.pods {
		endpoints = append(endpoints, a.formatURL(hostOf(&p), &p))
	}
	a.secret["endpoints"] = []byte(strings.Join(endpoints, ","))

	if c := a.serverCert.Load(); c != nil && c.VerifyHostname(hostOf(a.pod)) != nil {
		a.secret["serverName"] = []byte(cmp.Or(append(hostNames(c, a.pod.Name), "localhost")...))
	}
}

// etcdPort returns the container port named "client", or else etcd's default client port.
func etcdPort(pod *corev1.Pod) corev1.ContainerPort {
	port := corev1.ContainerPort{ContainerPort: names.PortClient}
	for _, c := range pod.Spec.Containers {
		for _, p := range c.Ports {
			if p.Name == "client" {
				return p
			} else if p.ContainerPort == names.PortClient {
				port = p
			}
		}
	}
	return port
}
