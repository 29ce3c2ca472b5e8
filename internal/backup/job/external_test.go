package job

import (
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestExternalVersions verifies that one member that is too old, or that the verifying etcd cannot read, refuses the backup.
func TestExternalVersions(t *testing.T) {
	for _, c := range []struct {
		version, verifyWith string
		accepted            bool
	}{
		{"3.3.27", "", false}, {"3.4.37", "", true}, {"3.4.37", "3.6", false},
		{"unknown", "", false}, {"3.5.21-k3s1", "", true}, {"3.8.0", "", true},
		{"3.5.21", "3.7", false}, {"3.6.4", "3.7", true}, {"3.8.0", "3.7", false},
	} {
		source := newThreeMemberCluster()
		source.statuses[2].Version = c.version
		_, err := selectCandidates(t.Context(), ExternalSource{Source: source, VerifyWith: c.verifyWith}, "", false)
		if (err == nil) != c.accepted || err != nil && ReasonOf(err) != backupformat.UnsupportedEtcd {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
