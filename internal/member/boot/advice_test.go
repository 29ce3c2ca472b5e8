package boot

import (
	"testing"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestRefusalAdvice verifies which advice each refusal names, and that etcd starts after the change that it advises.
func TestRefusalAdvice(t *testing.T) {
	type disk = volume.Disk
	failWith := func(cause string) func(*disk) { return func(d *disk) { d.AccessError = cause } }
	for _, c := range []struct {
		want          advice.Advice
		cause, follow func(*disk)
	}{
		{advice.ChangeVersion, func(d *disk) { d.Binary.Minor = 6 }, func(d *disk) { d.Binary.Minor = 7 }},
		{advice.ChangeVersion, func(d *disk) { d.Database.Storage, d.Database.Cluster.Minor = nil, 5 }, func(d *disk) { d.Binary.Minor = 6 }},
		{advice.ReturnVolume, func(d *disk) { d.WAL.MemberID = 0xff }, func(d *disk) { d.WAL.MemberID = ourMember }},
		{advice.ExpandVolumes, failWith("write: no space left on device"), failWith("")},
		{advice.FixVolumePermission, failWith("open agent.lock: permission denied"), failWith("")},
		{advice.CheckDisk, failWith("read-only file system"), failWith("")},
		{advice.RestartPod, func(d *disk) { d.Crashes = volume.MaxCrashes }, func(d *disk) { d.Crashes = 0 }},
	} {
		d := healthyDisk(c.cause)
		if got := Decide(d); got.Action != Refuse || got.Advice != c.want.Name {
			t.Errorf("got %+v, want a refusal with the advice %s", got, c.want.Name)
		}
		if c.follow(&d); Decide(d).Action != StartExisting {
			t.Errorf("after the advice %s: %+v", c.want.Name, Decide(d))
		}
	}
}
