//go:build envtest

package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe"
)

// secretData returns the data of one of the cluster's Secrets.
func (f *clusterFixture) secretData(kind pki.Kind) pki.Content {
	f.t.Helper()
	return getAs[corev1.Secret](f.t, keyIn(f.cluster, kind.SecretName(f.cluster.Name))).Data
}

// mountSecret makes the agents report that the current member Secret is mounted and that etcd has loaded it.
func (f *clusterFixture) mountSecret() {
	s := f.secretData(pki.MemberTLS)
	trust := memberapi.Trust{
		OnDisk:  memberapi.TrustDigest(s["peer-ca.crt"], s["client-ca.crt"]),
		Control: memberapi.TrustDigest(s["control-ca.crt"]),
		Leaves:  memberapi.TrustDigest(s["peer.crt"], s["server.crt"], s["control.crt"]),
	}
	trust.Loaded = trust.OnDisk
	for _, a := range f.agents {
		a.UpdateReport(func(r *memberapi.Report) { r.Trust = &trust })
	}
}

// TestRotateCAs verifies that the CAs are rotated once for each value of the annotation. A stage starts when all
// members have loaded the previous stage and the grace period for clients has passed.
func TestRotateCAs(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.TLS.CAGracePeriod = &v1alpha1.Duration{Duration: time.Minute}
	})
	now := time.Now()
	clock := func() time.Time { return now }
	f.Observer.Now, f.Actor.Now = clock, clock
	f.mountSecret()
	oldCA := f.secretData(pki.PeerCA)
	c := getCluster(t, f.cluster)
	c.Annotations = map[string]string{v1alpha1.AnnotationRotateCA: "leaked"}
	update(t, c)
	for _, want := range []pki.Stage{pki.Announced, pki.Retiring, pki.Rotated} {
		f.settle(t, c)
		if got := f.rotationStage("leaked"); got != want {
			t.Fatalf("the stage is %s, want %s; %+v", got, want, getCluster(t, c).Status.Conditions)
		}
		wantWALCertificate(t, c)
		before := f.writes.Load()
		f.settle(t, c) // The members have not loaded the Secret, and the grace period has not passed.
		if n := f.writes.Load() - before; n != 0 || f.rotationStage("leaked") != want {
			t.Errorf("in stage %s the operator wrote %d times", want, n)
		}
		f.mountSecret()
		now = now.Add(70 * time.Second)
	}
	f.cluster = f.settle(t, c)
	if !meta.IsStatusConditionTrue(f.cluster.Status.Conditions, v1alpha1.ConditionReady) {
		t.Errorf("the cluster is not Ready: %+v", f.cluster.Status.Conditions)
	}
	if newCA := f.secretData(pki.PeerCA); string(newCA["tls.crt"]) == string(oldCA["tls.crt"]) || string(newCA["ca.crt"]) != string(newCA["tls.crt"]) {
		t.Error("the old CA is still in the Secret")
	}
}

func (f *clusterFixture) rotationStage(rotation string) pki.Stage {
	f.t.Helper()
	_, observed := f.observeCluster()
	return observed.PKI.Stage(map[pki.Kind]pki.Content{
		pki.PeerCA: f.secretData(pki.PeerCA), pki.ClientCA: f.secretData(pki.ClientCA), pki.ControlCA: f.secretData(pki.ControlCA),
	}, rotation)
}

// TestOldAnnotationDoesNotReplaceLostCAs verifies that the annotation of a finished rotation does not start another
// rotation when all CAs are lost.
func TestOldAnnotationDoesNotReplaceLostCAs(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.Observer.Secrets = observe.NewSecretCache(f.Observer.Live, 0)
	f.mountSecret()
	annotate := func(value string) *v1alpha1.EtcdCluster {
		c := getCluster(t, f.cluster)
		c.Annotations = map[string]string{v1alpha1.AnnotationRotateCA: value}
		update(t, c)
		return f.settle(t, c)
	}
	var caSecrets []*corev1.Secret
	for _, kind := range []pki.Kind{pki.PeerCA, pki.ClientCA, pki.ControlCA} {
		secret := getAs[corev1.Secret](t, keyIn(f.cluster, kind.SecretName(f.cluster.Name)))
		secret.Data[pki.KeyRotation] = []byte("one")
		update(t, secret)
		caSecrets = append(caSecrets, secret)
	}
	annotate("one")
	for _, secret := range caSecrets {
		remove(t, secret)
	}
	wantCondition(t, annotate("one").Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue,
		string(reason.CertificateAuthorityLost), "rotate-ca=$(date +%s)")
	annotate("two")
	if got := f.rotationStage("two"); got != pki.Announced {
		t.Errorf("with a new value the stage is %s", got)
	}
}
