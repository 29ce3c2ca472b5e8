package shared

import (
	"errors"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
)

// TestEndpointsFollowMembership verifies that the endpoints and the config key follow the actual members when the
// cluster scales.
func TestEndpointsFollowMembership(t *testing.T) {
	url := func(name string) string { return "https://" + name + ".demo-peers.prod.svc:2379" }
	c := &v1alpha1.EtcdCluster{}
	c.Name, c.Namespace, c.Spec.Replicas = "demo", "prod", 1
	previousKey := configKey(c)
	for _, step := range []struct {
		name          string
		replicas      int32
		members       []string
		want          []string
		wantReconnect bool
	}{
		{"bootstrapped", 1, []string{"demo-0"}, []string{"demo-0"}, false},
		{"scale-out requested", 3, []string{"demo-0"}, []string{"demo-0"}, false},
		{"scaled out", 3, []string{"demo-0", "demo-1", "demo-2"}, []string{"demo-0", "demo-1", "demo-2"}, true},
		{"scale-in requested", 1, []string{"demo-0", "demo-1", "demo-2"}, []string{"demo-0", "demo-1", "demo-2"}, false},
		{"only demo-2 remains", 1, []string{"demo-2"}, []string{"demo-2"}, true},
	} {
		c.Spec.Replicas, c.Status.Members = step.replicas, nil
		for _, name := range step.members {
			c.Status.Members = append(c.Status.Members, v1alpha1.MemberStatus{Name: name, Ready: len(step.members)%2 == 0})
		}
		var want []string
		for _, name := range step.want {
			want = append(want, url(name))
		}
		if got := clientEndpoints(c); !slices.Equal(got, want) {
			t.Errorf("%s: endpoints = %q, want %q", step.name, got, want)
		}
		key := configKey(c)
		if (key != previousKey) != step.wantReconnect {
			t.Errorf("%s: reconnect = %v, want %v", step.name, key != previousKey, step.wantReconnect)
		}
		previousKey = key
	}
}

func TestHibernatedClusterIsNamed(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Reason: string(reason.Hibernated)}}

	_, err := NewAuthenticator(fake.NewFakeClient()).newConnectFunc(c)(t.Context())
	if e, ok := errors.AsType[*explorer.Error](err); !ok || e.Code != explorer.CodeHibernated {
		t.Errorf("got %v", err)
	}
}
