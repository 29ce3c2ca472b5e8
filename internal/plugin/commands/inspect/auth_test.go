package inspect

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestAuthStatus verifies that the status claims only a state that the operator has confirmed for the current spec.
func TestAuthStatus(t *testing.T) {
	for want, change := range map[string]func(*v1alpha1.EtcdCluster){
		"On. The Secret demo-client-tls gives full": func(*v1alpha1.EtcdCluster) {},
		"On. The Secret demo-client-tls gives no":   func(c *v1alpha1.EtcdCluster) { c.Spec.Auth.SharedClient = v1alpha1.SharedClientDenied },
		"Off.":             func(c *v1alpha1.EtcdCluster) { c.Spec.Auth.Mode, c.Status.Auth.Enabled = v1alpha1.AuthDisabled, false },
		"Not reported":     func(c *v1alpha1.EtcdCluster) { c.Generation++ },
		"Reason: Message.": func(c *v1alpha1.EtcdCluster) { c.Status.Conditions[0].Status = metav1.ConditionFalse },
	} {
		c := plugintest.NewCluster("")
		c.Spec.Auth, c.Status.Auth = &v1alpha1.Auth{Mode: v1alpha1.AuthEnabled}, &v1alpha1.AuthStatus{Enabled: true}
		c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionAuthReady, metav1.ConditionTrue, "Reason", "Message.")}
		change(c)
		var out strings.Builder
		if summarize(c).print(&out); !strings.Contains(out.String(), "Auth          "+want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
}

// TestUnmanagedRootUsersStatus verifies that the status names unmanaged users with the role root.
func TestUnmanagedRootUsersStatus(t *testing.T) {
	c := plugintest.NewCluster("")
	c.Spec.Auth = &v1alpha1.Auth{Mode: v1alpha1.AuthEnabled}
	c.Status.Auth = &v1alpha1.AuthStatus{Enabled: true, UnmanagedRootUsers: []string{"old", "spare"}, UnmanagedRootUserCount: 3}
	var out strings.Builder
	summarize(c).print(&out)
	if want := `the role root: "old", "spare" and 1 more.`; !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
		t.Errorf("the output lacks %q:\n%s", want, &out)
	}
}
