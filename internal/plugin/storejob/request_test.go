package storejob

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestUntrustedBackupHasWholeCommand verifies that the refusal of a backup with former keys has a command that runs as it is.
func TestUntrustedBackupHasWholeCommand(t *testing.T) {
	t.Parallel()
	s := &Selected{listed: true}
	s.Settings.Store = &v1alpha1.EtcdBackupStore{Spec: v1alpha1.EtcdBackupStoreSpec{Signing: &v1alpha1.BackupSigning{SecretName: "keys"}}}

	if got := fmt.Sprint(s.checkUsable()); !strings.Contains(got, "`kubectl quorate backup-keys keys --merge keys.yaml`") {
		t.Errorf("got: %s", got)
	}
}
