//go:build envtest

package controllers

import (
	"bytes"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

func withUserSecrets(c *v1alpha1.EtcdCluster) {
	c.Spec.TLS.SecretRefs = &v1alpha1.SecretReferences{Peer: "my-peer", Server: "my-server", Client: "my-client"}
}

// newUserSecretData issues certificates from new CAs, and returns the data for the Secrets of withUserSecrets by name.
func newUserSecretData(t *testing.T, c *v1alpha1.EtcdCluster) map[string]map[string][]byte {
	t.Helper()
	withDefaultTLS := c.DeepCopy()
	withDefaultTLS.Spec.TLS = v1alpha1.TLS{}
	p, contents := builders.PKIPlan(withDefaultTLS, nil), map[pki.Kind]pki.Content{}
	for _, kind := range p.Kinds() {
		content, err := pki.Issue(p, kind, contents, time.Now())
		if kind.IsCA() {
			content, err = pki.NewCA(p, kind, time.Now())
		}
		if err != nil {
			t.Fatal(err)
		}
		contents[kind] = content
	}
	toSecretData := func(kind pki.Kind, cert, ca string) map[string][]byte {
		return map[string][]byte{"tls.crt": contents[kind][cert+".crt"], "tls.key": contents[kind][cert+".key"], "ca.crt": contents[kind][ca]}
	}
	return map[string]map[string][]byte{
		"my-peer":   toSecretData(pki.MemberTLS, "peer", "peer-ca.crt"),
		"my-server": toSecretData(pki.MemberTLS, "server", "client-ca.crt"),
		"my-client": toSecretData(pki.OperatorTLS, "client", "client-ca.crt"),
	}
}

func certificatesCondition(t *testing.T, c *v1alpha1.EtcdCluster) metav1.Condition {
	t.Helper()
	condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCertificatesValid)
	if condition == nil {
		t.Fatalf("there is no condition %s", v1alpha1.ConditionCertificatesValid)
	}
	return *condition
}

func (o *testOperator) wantCertificatesInvalid(t *testing.T, c *v1alpha1.EtcdCluster, reason reason.Reason, substrings ...string) {
	t.Helper()
	wantCondition(t, o.settle(t, c).Status.Conditions, v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, string(reason), substrings...)
}

// readSecretProblems returns the advice for the certificates that the user or cert-manager provides.
func (o *testOperator) readSecretProblems(t *testing.T, c *v1alpha1.EtcdCluster) (m message.Message) {
	t.Helper()
	observed, err := o.Observer.Observe(t.Context(), o.settle(t, c))
	if err != nil {
		t.Fatal(err)
	}
	for _, problem := range observed.Observation.Certificates.ExternalProblems {
		m = m.Join(message.New(problem.Message, problem.Advice...))
	}
	return m.In(advice.Scope{Namespace: c.Namespace, Cluster: c.Name})
}

// TestOwnSecrets verifies that the StatefulSet is not created until the user-provided certificates are valid. The
// condition names the Secret, the field and the key. A corrected Secret is copied in the next reconcile.
func TestOwnSecrets(t *testing.T) {
	t.Parallel()
	c := createCluster(t, withUserSecrets)
	o := newTestOperator("system/a")
	o.wantCertificatesInvalid(t, c, reason.SecretInvalid, `Secret "my-peer" (spec.tls.secretRefs.peer): it does not exist`, "spec.tls.secretRefs.server")
	wantNotFound[appsv1.StatefulSet](t, keyIn(c, "demo"))
	contents := newUserSecretData(t, c)
	for name, content := range contents {
		secret := &corev1.Secret{Namespace: c.Namespace, Name: name, Data: content}
		if name == "my-server" {
			secret.Data = map[string][]byte{"tls.crt": content["tls.crt"], "ca.crt": content["ca.crt"]}
		}
		create(t, secret)
	}
	o.wantCertificatesInvalid(t, c, reason.SecretInvalid, `Secret "my-server" (spec.tls.secretRefs.server): the key tls.key is missing`)
	correct := cure.Follow(t, advice.CorrectTLSSecret).Reached(o.readSecretProblems(t, c))

	server := getAs[corev1.Secret](t, keyIn(c, "my-server"))
	server.Data = contents["my-server"]
	update(t, server)
	correct.Cured(o.readCertificates(t, c))
	settled := o.settle(t, c)
	if condition := certificatesCondition(t, settled); condition.Status != metav1.ConditionTrue {
		t.Fatalf("CertificatesValid is %s: %s", condition.Status, condition.Message)
	}
	member, operatorTLS, sts := &corev1.Secret{}, &corev1.Secret{}, &appsv1.StatefulSet{}
	get(t, keyIn(c, "demo-member-tls"), member)
	get(t, keyIn(c, "demo-operator-tls"), operatorTLS)
	wantWALCertificate(t, c)
	get(t, keyIn(c, "demo"), sts)
	if !bytes.Equal(member.Data["server.crt"], contents["my-server"]["tls.crt"]) ||
		!bytes.Equal(operatorTLS.Data["client.key"], contents["my-client"]["tls.key"]) {
		t.Error("the data of the user's Secrets was not copied")
	}
	if !slices.Contains(sts.Spec.Template.Spec.Containers[0].Args, "--shared-authority") {
		t.Error("--shared-authority is missing, so members accept any peer of a shared CA")
	}
	for _, name := range []string{"demo-peer-ca", "demo-client-ca", "demo-client-tls"} {
		wantNotFound[corev1.Secret](t, keyIn(c, name))
	}
}

// TestOwnSecretsAreFollowed verifies that a renewed certificate is copied when its Secret is read again. A certificate
// from another CA is not copied while a running pod has loaded the old CA.
func TestOwnSecretsAreFollowed(t *testing.T) {
	t.Parallel()
	c := createCluster(t, withUserSecrets)
	o := newTestOperator("system/a")
	for name, content := range newUserSecretData(t, c) {
		create(t, &corev1.Secret{Namespace: c.Namespace, Name: name, Data: content})
	}
	o.settle(t, c)
	key := keyIn(c, "my-peer")
	replaceSecret := func(content map[string][]byte) {
		t.Helper()
		secret := getAs[corev1.Secret](t, key)
		secret.Data = content
		update(t, secret)
		o.Observer.Secrets.Forget(key) // Expire the cached Secret.
	}
	isCopied := func(want []byte) bool {
		t.Helper()
		member := getAs[corev1.Secret](t, keyIn(c, "demo-member-tls"))
		return bytes.Equal(member.Data["peer.crt"], want)
	}
	fromOtherCA := newUserSecretData(t, c)["my-peer"]
	replaceSecret(fromOtherCA)
	o.settle(t, c)
	if !isCopied(fromOtherCA["tls.crt"]) {
		t.Fatal("the certificate of another CA was not copied, although no pod is running")
	}

	bootstrapped := getCluster(t, c)
	bootstrapped.Status.ClusterID = "abc"
	updateStatus(t, bootstrapped)
	runPod(t, c)
	replaceSecret(newUserSecretData(t, c)["my-peer"])
	o.wantCertificatesInvalid(t, c, reason.AuthorityChanged, `Secret "my-peer" (spec.tls.secretRefs.peer)`)
	if !isCopied(fromOtherCA["tls.crt"]) {
		t.Error("a running member was given a certificate that its peers do not trust")
	}
	putBack := cure.Follow(t, advice.PutBackOldAuthority).Reached(o.readSecretProblems(t, c))
	replaceSecret(fromOtherCA)
	putBack.Cured(o.readCertificates(t, c))

	replaceSecret(newUserSecretData(t, c)["my-peer"])
	restart := cure.Follow(t, advice.RestartWithNewAuthority).Reached(o.readSecretProblems(t, c))
	var stopping sync.WaitGroup
	defer stopping.Wait()
	stopping.Go(func() { // The operator does not run before the command has woken the cluster again, which is the harder case.
		eventually(t, time.Minute, func() error {
			if !getCluster(t, c).Spec.Hibernated {
				return errors.New("the cluster is not hibernated")
			}
			return apiServer.Delete(t.Context(), getAs[corev1.Pod](t, keyIn(c, "demo-0")))
		})
	})
	runCommand(t, restart.Command())
	restart.Cured(o.readCertificates(t, c))
	if isCopied(fromOtherCA["tls.crt"]) || getCluster(t, c).Spec.Hibernated {
		t.Error("the members do not start with the new CA")
	}
}

// runPod creates the running pod of member 0, as the StatefulSet controller and the kubelet would.
func runPod(t *testing.T, c *v1alpha1.EtcdCluster) {
	t.Helper()
	pod := newMemberPod(t, c, 0)
	create(t, pod)
	pod.Status.Phase = corev1.PodRunning
	updateStatus(t, pod)
}
