//go:build envtest

package controllers

import (
	"bytes"
	"crypto/x509"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe"
)

// wantWALCertificate checks that the members and a reader of the write-ahead log trust each other.
func wantWALCertificate(t *testing.T, c *v1alpha1.EtcdCluster) {
	t.Helper()
	wal, member := getAs[corev1.Secret](t, keyIn(c, "demo-wal-tls")), getAs[corev1.Secret](t, keyIn(c, "demo-member-tls"))
	config, err := pki.UserTLS(wal.Data)
	if err != nil {
		t.Fatal(err)
	}
	leaf := config.Certificates[0].Leaf
	_, err = leaf.Verify(x509.VerifyOptions{Roots: config.RootCAs, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	if err != nil || leaf.Subject.CommonName != memberapi.WALReaderCommonName || !bytes.Equal(wal.Data["ca.crt"], member.Data["control-ca.crt"]) {
		t.Errorf("the certificate of %s does not match the members' control CA: %v", leaf.Subject, err)
	}
	if !metav1.IsControlledBy(wal, c) {
		t.Errorf("the owners are %+v", wal.OwnerReferences)
	}
}

// TestWALCertificateIsOptional verifies that no problem with this Secret affects the cluster.
func TestWALCertificateIsOptional(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.Observer.Secrets = observe.NewSecretCache(f.Observer.Live, 0)
	f.mountSecret()
	wantReady := func(substrings ...string) {
		t.Helper()
		wantCondition(t, f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, string(reason.Steady), substrings...)
	}
	memberCert := f.secretData(pki.MemberTLS)["control.crt"]

	secret := getAs[corev1.Secret](t, keyIn(f.cluster, "demo-wal-tls"))
	secret.Data["tls.crt"] = []byte("damaged")
	update(t, secret)
	wantReady()
	wantWALCertificate(t, f.cluster)

	remove(t, secret)
	foreign := &corev1.Secret{Namespace: secret.Namespace, Name: secret.Name}
	create(t, foreign)
	wantReady("demo-wal-tls", "somebody else has created it")

	remove(t, foreign)
	failCreation[*corev1.Secret](f.testOperator, apierrors.NewForbidden(corev1.Resource("secrets"), secret.Name, errors.New("exceeded quota")))
	wantReady("demo-wal-tls", "exceeded quota")
	if !bytes.Equal(memberCert, f.secretData(pki.MemberTLS)["control.crt"]) {
		t.Error("the members got new certificates")
	}
}
