package status

import (
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/test/cure"
)

// TestPlaintextStatus verifies that the status lists each plaintext user once, and that Secured is false until no member serves plaintext.
func TestPlaintextStatus(t *testing.T) {
	newMember := func(users ...memberapi.PlaintextUser) *memberapi.Etcd {
		clients := memberapi.Clients{Policy: memberapi.PlaintextWithPassword, Plaintext: users}
		return &memberapi.Etcd{Ready: true, Auth: etcd.AuthVersion{Enabled: true}, Clients: clients}
	}
	first := newMember(memberapi.PlaintextUser{User: "b", Addresses: []string{"10.0.0.2"}})
	second := newMember(memberapi.PlaintextUser{User: "a", Addresses: []string{"10.0.0.3"}},
		memberapi.PlaintextUser{User: "b", Addresses: []string{"10.0.0.1", "10.0.0.2"}})
	v := View{
		Desired:     state.Desired{Plaintext: memberapi.PlaintextWithPassword},
		Observation: state.Observation{Members: []state.Member{{Agent: &memberapi.Report{Etcd: first}}, {}, {Agent: &memberapi.Report{Etcd: second}}}},
	}
	requireInsecure := func(text string) {
		t.Helper()
		if c, _ := readCondition(v, v1alpha1.ConditionSecured); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, text) {
			t.Errorf("Secured is %s: %s\nwant %q", c.Status, c.Message, text)
		}
	}
	want := []v1alpha1.PlaintextClient{{User: "a", Addresses: []string{"10.0.0.3"}}, {User: "b", Addresses: []string{"10.0.0.1", "10.0.0.2"}}}
	if got := ForCluster(v, nil, metav1.Now()).PlaintextClients; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	requireInsecure("In use by user a at 10.0.0.3; user b at 10.0.0.1, 10.0.0.2.")
	first.Auth.Enabled = false
	requireInsecure("authentication is off, so clients without TLS are refused. " + advice.EnableAuth.Text)
	second.Clients.Policy = memberapi.PlaintextAnonymous
	requireInsecure("Whoever reaches it can read and change all data")
	requireInsecure(advice.ClosePlaintext.Text)
	v.Desired.Plaintext, first.Clients = "", memberapi.Clients{}
	requireInsecure("once all members have restarted")
	second.Clients = memberapi.Clients{}
	if c, _ := readCondition(v, v1alpha1.ConditionSecured); c.Status != metav1.ConditionTrue {
		t.Errorf("without plaintext, Secured is %+v", c)
	}
}

// TestExpiringClientCondition verifies that the condition names the user and the address, and exists only while it is true.
func TestExpiringClientCondition(t *testing.T) {
	v := View{Observation: state.Observation{
		ExpiringClients: []state.ExpiringClient{{User: "traefik", Address: "10.0.0.5", NotAfter: 1893456000}},
		Certificates:    state.Certificates{EarliestExpiry: "2030-03-01T00:00:00Z"},
	}}
	c, m := readCondition(v, v1alpha1.ConditionClientCertificateExpiring)
	if !strings.Contains(c.Message, "user traefik at 10.0.0.5, whose certificate expires 2030-01-01T00:00:00Z") {
		t.Fatalf("got %+v", c)
	}
	restart := cure.Follow(t, advice.RestartClients).Reached(m)
	v.Observation.ExpiringClients = nil
	conditions := ForCluster(v, []metav1.Condition{c}, metav1.Now()).Conditions
	if c := meta.FindStatusCondition(conditions, c.Type); c != nil {
		t.Errorf("the condition stays: %+v", c)
	}
	restart.Cured(meta.FindStatusCondition(conditions, v1alpha1.ConditionCertificatesValid).Reason)
}
