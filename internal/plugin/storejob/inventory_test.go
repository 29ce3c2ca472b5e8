package storejob

import (
	"bytes"
	"testing"

	"github.com/quorate/quorate/test/savedtext"
)

func TestSavedText(t *testing.T) {
	const manifests = "kind: EtcdBackupStore\n---\nkind: EtcdCluster\n"
	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		for _, file := range []string{save.File(t, manifests), "-"} {
			inv := &Inventory{}
			if err := inv.addFile(bytes.NewReader(save([]byte(manifests))), file); err != nil || len(inv.Stores) != 1 || len(inv.Clusters) != 1 {
				t.Errorf("%s has %d stores and %d clusters: %v", file, len(inv.Stores), len(inv.Clusters), err)
			}
		}
	})
}
