package member

import (
	"bytes"
	"crypto/sha256"
	"os"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// prepareFor requests a preparation and waits until it is ready or blocked.
func (p *pod) prepareFor(target string) (memberapi.PrepareRequest, memberapi.Report) {
	p.t.Helper()
	e := p.report().Etcd
	req := memberapi.PrepareRequest{ClusterID: e.ClusterID, MemberID: e.MemberID, To: target}
	r, err := p.control().Prepare(p.t.Context(), req)
	must(p.t, err)
	waitFor(p.t, "the preparation", func() bool {
		r = p.report()
		return r.Upgrade != nil && r.Upgrade.State != memberapi.PreparationWorking
	})
	return req, r
}

// TestPrepare verifies that the pre-upgrade snapshot has the format of `etcdctl snapshot save`, survives a restart,
// and is deleted when the upgrade ends.
func TestPrepare(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	putKeys(t, p, 20, 100)
	req, r := p.prepareFor("3.9")
	if r.Upgrade.State != memberapi.PreparationReady || r.Volume.UpgradeSnapshot != "3.9" {
		t.Fatalf("it reports %+v, kept before %q", r.Upgrade, r.Volume.UpgradeSnapshot)
	}
	path := p.layout().UpgradeSnapshotFile("3.9")
	content, err := os.ReadFile(path)
	must(t, err)
	database, sum := content[:len(content)-sha256.Size], content[len(content)-sha256.Size:]
	if want := sha256.Sum256(database); !bytes.Equal(sum, want[:]) || len(database)%512 != 0 {
		t.Errorf("its %d bytes do not end in their hash", len(content))
	}
	must(t, os.WriteFile(path+".copy", database, 0o600))
	must(t, volume.ViewFile(path+".copy", func(tx *bbolt.Tx) error {
		if n := tx.Bucket(volume.KeyBucket).Stats().KeyN; n < 20 {
			t.Errorf("it holds %d revisions", n)
		}
		return nil
	}))
	must(t, os.Remove(path+".copy"))

	must(t, p.stop())
	must(t, os.WriteFile(p.layout().UpgradeSnapshotFile("3.9")+".tmp", []byte("cut short"), 0o600))
	startReady(p)
	if r := p.report(); r.Upgrade != nil || r.Volume.UpgradeSnapshot != "3.9" {
		t.Errorf("after a restart it reports %+v, kept before %q", r.Upgrade, r.Volume.UpgradeSnapshot)
	}
	for wantMessage, invalid := range map[string]memberapi.PrepareRequest{
		"This is member":   {ClusterID: req.ClusterID, MemberID: req.MemberID + 1, To: "3.9"},
		"no release line":  {ClusterID: req.ClusterID, MemberID: req.MemberID, To: "../3.9"},
		"This is member a": {ClusterID: req.ClusterID + 1, MemberID: req.MemberID},
	} {
		_, err := p.control().Prepare(t.Context(), invalid)
		requireRefusal(t, err, strings.TrimSuffix(wantMessage, " a"))
	}
	_, r = p.prepareFor("3.8") // a new target replaces the snapshot
	if r.Volume.UpgradeSnapshot != "3.8" {
		t.Errorf("for another step it keeps %q", r.Volume.UpgradeSnapshot)
	}
	req.To = ""
	for range 2 {
		r, err = p.control().Prepare(t.Context(), req)
		must(t, err)
		if r.Upgrade != nil || r.Volume.UpgradeSnapshot != "" || p.layout().UpgradeSnapshotTarget() != "" {
			t.Errorf("at the end it reports %+v, kept before %q", r.Upgrade, r.Volume.UpgradeSnapshot)
		}
	}
	entries, err := os.ReadDir(p.config.Dir)
	must(t, err)
	for _, f := range entries {
		if strings.HasPrefix(f.Name(), "before-") {
			t.Errorf("%s is left", f.Name())
		}
	}
}

// TestCheckSpace verifies that a snapshot that does not fit on the volume is rejected with advice.
func TestCheckSpace(t *testing.T) {
	t.Parallel()
	l := volume.Layout(t.TempDir())
	must(t, l.CheckSpace(0))
	err := l.CheckSpace(1 << 60)
	if err == nil || !strings.Contains(err.Error(), "raise spec.storage.size") {
		t.Errorf("an exabyte: %v", err)
	}
}
