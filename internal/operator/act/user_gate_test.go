package act

import (
	"reflect"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestBuildUserGate verifies that exactly the clusters with managed users get a gate, and that it admits the operator's
// actual certificate.
func TestBuildUserGate(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name = "ns", "demo"
	plan, now := resource.PKIPlan(c, nil), time.Now()
	ca, err := pki.NewCA(plan, pki.ClientCA, now)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := plan.IssueForUser("platform", nil, ca, now)
	if err != nil {
		t.Fatal(err)
	}
	secret := pki.Content{"client-ca.crt": leaf[pki.KeyBundle], "client.crt": leaf[pki.KeyCert], "client.key": leaf[pki.KeyPrivateKey]}
	gate := &memberapi.UserGate{Operator: "platform"}
	for name, tc := range map[string]struct {
		auth    *v1alpha1.Auth
		secret  pki.Content
		want    *memberapi.UserGate
		wantErr bool
	}{
		"no spec.auth":     {},
		"no mode":          {auth: &v1alpha1.Auth{}, secret: secret},
		"unmanaged":        {auth: &v1alpha1.Auth{Mode: v1alpha1.AuthUnmanaged}, secret: secret},
		"enabled":          {auth: &v1alpha1.Auth{Mode: v1alpha1.AuthEnabled}, secret: secret, want: gate},
		"disabled":         {auth: &v1alpha1.Auth{Mode: v1alpha1.AuthDisabled}, secret: secret, want: gate},
		"lost certificate": {auth: &v1alpha1.Auth{Mode: v1alpha1.AuthEnabled}, wantErr: true},
	} {
		c.Spec.Auth = tc.auth
		if got, err := (&Scope{Cluster: c, OperatorSecret: tc.secret}).buildUserGate(); !reflect.DeepEqual(got, tc.want) || (err != nil) != tc.wantErr {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}
