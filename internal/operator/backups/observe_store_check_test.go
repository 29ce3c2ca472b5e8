package backups

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
)

// TestStoreCheckNeedsCredentials verifies that naming an unrelated Secret does not start the store check. Without
// credentials, the Job would use the cloud identity of the default ServiceAccount.
func TestStoreCheckNeedsCredentials(t *testing.T) {
	for name, c := range map[string]struct {
		keys      []string
		wantStart bool
	}{
		"credentials":                  {[]string{"access-key-id", "secret-access-key"}, true},
		"a Secret for something else":  {[]string{"tls.crt", "tls.key"}, false},
		"credentials of another cloud": {[]string{"service-account.json"}, false},
	} {
		s := &v1alpha1.EtcdBackupSchedule{Namespace: "prod", Name: "yearly", CreationTimestamp: metav1.NewTime(now.AddDate(0, 0, -8))}
		s.Spec.ClusterName, s.Spec.Schedule = "demo", "0 0 1 6 *"
		p := observeSchedule(t, s, newCluster(setFormed), newStore("s3://bucket", "any"), newSecret("any", c.keys...))
		if started := p.Check.Decision.Action == storecheck.Start; started != c.wantStart {
			t.Errorf("%s: the Job starts: %v, want %v", name, started, c.wantStart)
		}
	}
}
