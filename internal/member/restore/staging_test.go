package restore

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
)

func TestUploadHasRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Staging{}
		s.setStatus(&memberapi.Snapshot{Size: 1000, State: memberapi.SnapshotReceiving})
		time.Sleep(4 * time.Second)
		if _, _ = s.Write(make([]byte, 400)); s.Status().BytesPerSecond != 100 {
			t.Errorf("400 bytes in four seconds are reported as %+v", s.Status())
		}
	})
}
