package job

import (
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

func TestFindReferencedBackup(t *testing.T) {
	st := newStore(t)
	m := mustSave(t, newThreeMemberCluster(), st, newSaveOptions("prod/demo/first.u1")).Manifest
	find := func(name backupformat.Name, sum string) error {
		_, err := Reader{Store: st}.Find(t.Context(), backupformat.Selection{Name: name, SHA256: sum})
		return err
	}
	must(t, find(m.Name, m.Plain.SHA256))
	assertReason(t, find(m.Name, "0f"), backupformat.NotTrusted)
	assertReason(t, find("prod/demo/first.u2", m.Plain.SHA256), backupformat.NoBackup)
	must(t, st.Delete(t.Context(), m.DataKey()))
	assertReason(t, find(m.Name, m.Plain.SHA256), backupformat.NoBackup)
	must(t, st.PutBytes(t.Context(), m.DataKey(), true, []byte("cut")))
	assertReason(t, find(m.Name, m.Plain.SHA256), backupformat.Damaged)
}

func TestIsNameReused(t *testing.T) {
	st := newStore(t)
	mustSave(t, newThreeMemberCluster(), st, newSaveOptions("prod/demo/first.u1"))
	for name, want := range map[string]bool{"prod/demo/first.u1": false, "prod/demo/first.u2": true, "prod/demo/fir.u2": false, "dev/demo/first.u2": false} {
		if got, err := IsNameReused(t.Context(), st, backupformat.Name(name)); got != want || err != nil {
			t.Errorf("%s: got %t, %v", name, got, err)
		}
	}
}
