//go:build etcd35

package member

import (
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/wal"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
)

func init() { shrinkSegments(&wal.SegmentSizeBytes) }

// TestDataOfTheV2API verifies that v2 data blocks the upgrade to 3.6, which does not start on it.
func TestDataOfTheV2API(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	server := p.member.View().Server.Server
	sendV2Request := func(method string) {
		_, err := server.Do(t.Context(), etcdserverpb.Request{Method: method, Path: "/1/old", Val: "v"})
		must(t, err)
	}
	sendV2Request("PUT")
	_, r := p.prepareFor("3.6")
	if r.Upgrade.State != memberapi.PreparationBlocked || !strings.Contains(r.Upgrade.Message, "v2 API") ||
		r.Upgrade.Advice != advice.RemoveV2Data.Name || r.Volume.UpgradeSnapshot != "" {
		t.Errorf("with data of the v2 API: %+v, kept before %q", r.Upgrade, r.Volume.UpgradeSnapshot)
	}
	sendV2Request("DELETE")
	waitFor(t, "the preparation", func() bool { return p.report().Upgrade.State == memberapi.PreparationReady })
}
