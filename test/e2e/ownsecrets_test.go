//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/tier"
)

// userPKI holds user-provided CAs for one cluster and issues certificates from them.
type userPKI struct {
	c        *cluster
	plan     pki.Plan
	caByKind map[pki.Kind]pki.Content
}

func (ns *namespace) newUserPKI(c *cluster) *userPKI {
	ns.t.Helper()
	o := newEtcdCluster(c.name, 3)
	o.Namespace = ns.name
	u := &userPKI{c, resource.PKIPlan(o, nil), map[pki.Kind]pki.Content{}}
	yesterday := time.Now().Add(-24 * time.Hour)
	for _, kind := range []pki.Kind{pki.PeerCA, pki.ClientCA, pki.ControlCA} {
		content, err := pki.NewCA(u.plan, kind, yesterday)
		if err != nil {
			ns.t.Fatal(err)
		}
		u.caByKind[kind] = content
	}
	return u
}

// issueSecrets returns the data of the peer, server and client Secrets by name, with certificates issued at the given time.
func (u *userPKI) issueSecrets(issuedAt time.Time, options ...func(*pki.Plan)) map[string]map[string][]byte {
	u.c.t.Helper()
	p := u.plan
	for _, f := range options {
		f(&p)
	}
	contents := maps.Clone(u.caByKind)
	for _, kind := range []pki.Kind{pki.MemberTLS, pki.OperatorTLS} {
		content, err := pki.Issue(p, kind, contents, issuedAt)
		if err != nil {
			u.c.t.Fatal(err)
		}
		contents[kind] = content
	}
	secretData := func(kind pki.Kind, cert, ca string) map[string][]byte {
		return map[string][]byte{"tls.crt": contents[kind][cert+".crt"], "tls.key": contents[kind][cert+".key"], "ca.crt": contents[kind][ca]}
	}
	return map[string]map[string][]byte{
		"my-peer":   secretData(pki.MemberTLS, "peer", "peer-ca.crt"),
		"my-server": secretData(pki.MemberTLS, "server", "client-ca.crt"),
		"my-client": secretData(pki.OperatorTLS, "client", "client-ca.crt"),
	}
}

func (ns *namespace) setSecretData(name string, content map[string][]byte) {
	ns.t.Helper()
	updateObject(ns, name, &corev1.Secret{}, func(secret *corev1.Secret) { secret.Data = content })
}

// waitForServerCert waits until the members' Secret contains the given server certificate.
func (c *cluster) waitForServerCert(cert []byte) {
	c.t.Helper()
	eventually(c.t, longTimeout, "the members' Secret is updated", func(ctx context.Context) error {
		secret := &corev1.Secret{}
		if err := testEnv.Get(ctx, c.key(c.name+"-member-tls"), secret); err != nil {
			return err
		}
		if !bytes.Equal(secret.Data["server.crt"], cert) {
			return errors.New("it has another server certificate")
		}
		return nil
	})
}

// TestBringYourOwnTLS verifies that a cluster forms with user-provided certificates and loads renewed ones without a
// restart. Each kind of invalid certificate is reported with its Secret, spec field and key, and the cluster keeps serving.
func TestBringYourOwnTLS(t *testing.T) {
	tier.Declare(t, 90*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createCluster("demo", 3, withOperator(op.identity()), func(o *v1alpha1.EtcdCluster) {
		o.Spec.TLS.SecretRefs = &v1alpha1.SecretReferences{Peer: "my-peer", Server: "my-server", Client: "my-client"}
	})
	c.waitForStalled(string(reason.SecretInvalid), "my-peer", "spec.tls.secretRefs.peer", "does not exist")
	issuer := ns.newUserPKI(c)
	validSecrets := issuer.issueSecrets(time.Now())
	for _, name := range slices.Sorted(maps.Keys(validSecrets)) {
		ns.create(&corev1.Secret{Name: name, Type: corev1.SecretTypeTLS, Data: validSecrets[name]})
	}
	// The user must also provide certificates for applications. This test reuses the operator's client certificate.
	ns.create(&corev1.Secret{Name: "demo-client-tls", Type: corev1.SecretTypeTLS, Data: validSecrets["my-client"]})
	c.waitForReady()
	keys, before := c.writeKeys("before", 10), c.identities()

	oldSerial := c.servedSerial()
	validSecrets = issuer.issueSecrets(time.Now())
	for name, content := range validSecrets {
		ns.setSecretData(name, content)
	}
	c.waitForServerCert(validSecrets["my-server"]["tls.crt"])
	eventually(t, longTimeout, "the member serves the renewed certificate", func(context.Context) error {
		if c.servedSerial() == oldSerial {
			return errors.New("it serves the old one")
		}
		return nil
	})
	c.assertInvalidSecretsReported(issuer, validSecrets)
	c.waitForReady()
	c.assertUnchanged(before)
	keys.verify()
}

// assertInvalidSecretsReported tries each kind of invalid Secret in turn, and checks that it is reported while the
// cluster keeps serving.
func (c *cluster) assertInvalidSecretsReported(issuer *userPKI, validSecrets map[string]map[string][]byte) {
	c.t.Helper()
	untrustedIssuer := c.namespace.newUserPKI(c)
	for _, tc := range []struct {
		secret  string
		content map[string][]byte
		reason  reason.Reason
		phrases []string
	}{
		{"my-server", withoutKey(validSecrets["my-server"], "tls.key"), reason.SecretInvalid, []string{"spec.tls.secretRefs.server", "tls.key is missing"}},
		{
			"my-server", issuer.issueSecrets(time.Now(), func(p *pki.Plan) { p.ClientService = "other" })["my-server"],
			reason.SecretInvalid, []string{"tls.crt: is not valid for demo-client." + c.namespace.name + ".svc"},
		},
		{
			"my-peer", issuer.issueSecrets(time.Now().Add(-2*time.Hour), func(p *pki.Plan) { p.Validity = time.Hour })["my-peer"],
			reason.SecretInvalid, []string{"spec.tls.secretRefs.peer", "tls.crt: expired at"},
		},
		{
			"my-client", withKey(validSecrets["my-client"], "ca.crt", untrustedIssuer.caByKind[pki.ClientCA]["tls.crt"]),
			reason.SecretInvalid, []string{"spec.tls.secretRefs.client", "not signed by an authority in ca.crt"},
		},
		{"my-peer", untrustedIssuer.issueSecrets(time.Now())["my-peer"], reason.AuthorityChanged, []string{"spec.tls.secretRefs.peer", "spec.hibernated"}},
	} {
		recreateSecret(c.namespace, tc.secret, tc.content)
		c.waitForCondition(v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, string(tc.reason), append(tc.phrases, tc.secret)...)
		c.waitForStalled(string(tc.reason), tc.secret)
		c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, "")
		c.writeKeys("beside", 3).verify()
		recreateSecret(c.namespace, tc.secret, validSecrets[tc.secret])
		c.waitForCondition(v1alpha1.ConditionCertificatesValid, metav1.ConditionTrue, "")
	}
}

// recreateSecret re-creates a Secret with type Opaque, because a Secret of type kubernetes.io/tls cannot lack a key.
func recreateSecret(ns *namespace, name string, content map[string][]byte) {
	ns.t.Helper()
	old := &corev1.Secret{}
	ns.read(name, old)
	ns.remove(old)
	ns.create(&corev1.Secret{Name: name, Data: content})
}

func withoutKey(content map[string][]byte, key string) map[string][]byte {
	content = maps.Clone(content)
	delete(content, key)
	return content
}

func withKey(content map[string][]byte, key string, value []byte) map[string][]byte {
	content = maps.Clone(content)
	content[key] = value
	return content
}
