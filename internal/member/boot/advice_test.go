package boot

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/advice"
)

// TestRefusalAdvice verifies that etcd starts after the change that each refusal advises.
func TestRefusalAdvice(t *testing.T) {
	type disk = volume.Disk
	for _, c := range []struct {
		cure          *advice.Cure
		cause, follow func(*disk)
	}{
		{advice.Follow(t, "member/NewerData", "etcd 3.7 and this pod runs 3.6.3. Set spec.version to that release line"),
			func(d *disk) { d.Binary.Minor = 6 }, func(d *disk) { d.Binary.Minor = 7 }},
		{advice.Follow(t, "member/OlderData", "Set spec.version to a release of 3.6"),
			func(d *disk) { d.Database.Storage, d.Database.Cluster.Minor = nil, 5 }, func(d *disk) { d.Binary.Minor = 6 }},
		{advice.Follow(t, "member/ForeignData", "Give the pod its own volume back"),
			func(d *disk) { d.WAL.MemberID = 0xff }, func(d *disk) { d.WAL.MemberID = ourMember }},
		{advice.Follow(t, "member/VolumeUnusable", "Raise spec.storage.size"),
			func(d *disk) { d.AccessError = "write: no space left on device" }, func(d *disk) { d.AccessError = "" }},
	} {
		d := healthyDisk(c.cause)
		c.cure.Reached(Decide(d).Reason, Decide(d).Message)
		if c.follow(&d); Decide(d).Action == StartExisting {
			c.cure.Cured(memberapi.StateRunning)
		}
	}
}
