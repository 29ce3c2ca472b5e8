package explorer

import (
	"strings"
	"testing"
)

func TestRefusedMoveIsLoggedAsRefused(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	putKey(t, etcd, "taken", "1")
	move := Move{Key: encodeBase64("a"), Modified: putKey(t, etcd, "a", "2"), Name: encodeBase64("taken")}

	b.requireError("POST", apiPath("rename"), move)
	b.requireError("POST", apiPath("copy"), move)
	if log := b.log.String(); strings.Count(log, "refused=") != 2 || strings.Contains(log, "verb=create") {
		t.Errorf("the audit log after two refusals:\n%s", log)
	}

	move.Name = encodeBase64("free")
	b.mustWrite("POST", "rename", move)
	if log := b.log.String(); strings.Count(log, "refused=") != 2 || strings.Count(log, "verb=create") != 1 {
		t.Errorf("the audit log after a rename:\n%s", log)
	}
}
