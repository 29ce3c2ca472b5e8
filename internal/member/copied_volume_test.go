package member

import (
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// clonePod returns a pod with the same name and CAs as p, at another address and with a copy of p's volume.
func clonePod(t *testing.T, p *pod) *pod {
	t.Helper()
	c := newPod(t, p.cas, string(p.config.Name))
	must(t, os.CopyFS(c.config.Dir, os.DirFS(p.config.Dir)))
	return c
}

// TestCopyOfAVolumeNeverStarts simulates a namespace that is restored under another name from volume snapshots,
// including its Secrets. The copies must not start, because they would contact the original members and vote in their
// cluster.
func TestCopyOfAVolumeNeverStarts(t *testing.T) {
	t.Parallel()
	original := newFormedCluster(t, 3, withLongElectionTimeout)
	joined := newPod(t, original[0].cas, "demo-3")
	joined.start()
	joinAsVoter(t, original, joined)
	must(t, stopPods(append(original, joined)...))

	for name, c := range map[string]*pod{"copy": clonePod(t, original[0]), "copy of a later member's": clonePod(t, joined)} {
		for range 2 { // mounting the copy must not change its owner
			c.start()
			r := c.report()
			if r.State != memberapi.StateRefused || r.Reason != memberapi.ReasonCopiedVolume ||
				!strings.Contains(r.Message, "is a copy of the volume of another pod, 127.") || r.Confirmed {
				t.Errorf("%s: %+v", name, r)
			}
			must(t, c.stop())
		}
	}
	startReady(original...)
}

// TestCopyOfAnEmptyVolumeGetsNewID verifies that the copy of a blank volume is an empty volume with its own ID.
func TestCopyOfAnEmptyVolumeGetsNewID(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1)[0]
	original := p.report().Volume
	must(t, p.stop())
	c := clonePod(t, p)
	c.start()
	if v := c.report().Volume; v.ID == original.ID || v.EmptyStarts != 1 || c.report().State != memberapi.StateWaiting {
		t.Errorf("the copy is %+v, the original %+v", v, original)
	}
	p.start()
	if v := p.report().Volume; v.ID != original.ID || v.EmptyStarts != 1 || v.RestartWouldCount {
		t.Errorf("started again at once it is %+v, it was %+v", v, original)
	}
}
