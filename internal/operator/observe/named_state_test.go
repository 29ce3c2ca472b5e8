package observe

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestNamedState pins the text that PVCs keep, and verifies that the advised command selects the same state or is left out.
func TestNamedState(t *testing.T) {
	for _, test := range []struct {
		selector    v1alpha1.BackupSelector
		text, flags string
	}{
		{v1alpha1.BackupSelector{}, "", ""},
		{v1alpha1.BackupSelector{ClusterName: "other", Exclude: []string{"a1"}}, "", ""},
		{v1alpha1.BackupSelector{At: "2026-01-31T13:00:00.25+01:00"}, "{at: 2026-01-31T12:00:00.25Z}", "--at 2026-01-31T12:00:00.25Z"},
		{v1alpha1.BackupSelector{Revision: 7, StoreName: "far"}, "{revision: 7, storeName: far}", "--revision 7 --store far"},
		{v1alpha1.BackupSelector{BackupName: "first"}, "{backupName: first}", "--backup etcdbackup/first"},
		{
			v1alpha1.BackupSelector{StoredName: "first.u1", ClusterNamespace: "old", ClusterName: "db"},
			"{storedName: first.u1, clusterNamespace: old, clusterName: db}", "--backup first.u1 --from old/db",
		},
		{v1alpha1.BackupSelector{Revision: 7, Exclude: []string{"a1"}}, "{revision: 7}", ""},
		{v1alpha1.BackupSelector{File: "etcd.db", ClaimName: "snapshots"}, "{file: etcd.db, claimName: snapshots}", ""},
	} {
		c := newCluster()
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &test.selector}

		var text, flags string
		if named := desiredNamedState(c); named != nil {
			text, flags = named.Text, strings.Join(named.RestoreFlags, " ")
		}
		if text != test.text || flags != test.flags {
			t.Errorf("%+v: got the text %q and the flags %q", test.selector, text, flags)
		}
	}
}
