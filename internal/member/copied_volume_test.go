package member

import (
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// copyOf is a pod elsewhere, of the same name and with the same certificates, on a copy of
// another's volume.
func copyOf(t *testing.T, p *pod) *pod {
	t.Helper()
	c := newPod(t, p.as, string(p.config.Name))
	must(t, os.CopyFS(c.config.Dir, os.DirFS(p.config.Dir)))
	return c
}

// A namespace is restored under another name from snapshots of its volumes, Secrets
// included: the copies would find the original's members in their databases, and vote there.
func TestCopyOfAVolumeNeverStarts(t *testing.T) {
	t.Parallel()
	original := formedCluster(t, 3, calm)
	joined := newPod(t, original[0].as, "demo-3")
	joined.start()
	joinAsVoter(t, original, joined)
	must(t, stop(append(original, joined)...))

	older := copyOf(t, original[1]) // a member that recorded no owner
	record, err := volume.ReadRecord(older.layout())
	must(t, err)
	record.Owner = ""
	must(t, record.Write(older.layout()))

	for what, c := range map[string]*pod{"copy": copyOf(t, original[0]), "copy of an older member's": older, "copy of a later member's": copyOf(t, joined)} {
		for range 2 { // it does not become its own by being mounted
			c.start()
			r := c.report()
			if r.State != memberapi.StateRefused || r.Reason != memberapi.ReasonCopiedVolume || !strings.Contains(r.Message, "is a copy of the volume of another pod, 127.") || r.Confirmed {
				t.Errorf("%s: %+v", what, r)
			}
			must(t, c.stop())
		}
	}
	startReady(original...)
}

// A copy of a volume that holds nothing is an empty volume, and another one.
func TestCopyOfAnEmptyVolumeIsAnother(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1)[0]
	was := p.report().Volume
	must(t, p.stop())
	c := copyOf(t, p)
	c.start()
	if v := c.report().Volume; v.ID == was.ID || v.Starts != 1 || c.report().State != memberapi.StateWaiting {
		t.Errorf("the copy is %+v, the original %+v", v, was)
	}
	p.start()
	if v := p.report().Volume; v.ID != was.ID || v.Starts != 1 || v.Again {
		t.Errorf("started again at once it is %+v, it was %+v", v, was)
	}
}
