package importer

import (
	"testing"

	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/savedtext"
)

func TestSavedText(t *testing.T) {
	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		file := save.File(t, "kind: Secret\n---\nkind: EtcdCluster\nmetadata: {name: demo}\n")
		if c, err := readCluster(plugintest.NewSession(t, nil), file); err != nil || c.Name != "demo" {
			t.Errorf("got %v, %v", c, err)
		}
	})
}
