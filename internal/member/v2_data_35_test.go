//go:build etcd35

package member

import (
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/wal"

	"github.com/quorate/quorate/internal/member/memberapi"
)

func init() { wal.SegmentSizeBytes = segmentSize }

// On data of the v2 API 3.6 does not start: no step there begins.
func TestDataOfTheV2API(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	server := p.member.View().Server.Server
	put := func(method string) {
		_, err := server.Do(t.Context(), etcdserverpb.Request{Method: method, Path: "/1/old", Val: "v"})
		must(t, err)
	}
	put("PUT")
	_, r := p.prepareFor("3.6")
	if r.Step.State != memberapi.StepBlocked || !strings.Contains(r.Step.Message, "v2 API") || r.Volume.Kept != "" {
		t.Errorf("with data of the v2 API: %+v, kept before %q", r.Step, r.Volume.Kept)
	}
	put("DELETE")
	waitFor(t, "the preparation", func() bool { return p.report().Step.State == memberapi.StepReady })
}
