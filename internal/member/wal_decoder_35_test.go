//go:build etcd35

package member

import (
	"os"
	"testing"

	"go.etcd.io/etcd/server/v3/wal"
	"go.etcd.io/etcd/server/v3/wal/walpb"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/volume"
)

// Whatever a disk did to a log, this decoder calls it damaged where etcd's own
// does, and torn where etcd cuts the tail off.
func TestLogDecoderIsEtcdsOwn(t *testing.T) {
	t.Parallel()
	l, segment, whole := firstLog(t)
	head, end := headEnd(t, whole), used(whole)
	verdicts := map[bool]int{}
	judge := func(what string, at int, content []byte) {
		t.Helper()
		must(t, os.WriteFile(segment, content, 0o600))
		_, err := wal.Verify(zap.NewNop(), l.WALDir(), walpb.Snapshot{})
		log := volume.ScanWAL(l.WALDir())
		if (err != nil) != (log.Condition == volume.Corrupt) {
			t.Errorf("%s at %d: etcd says %v, ScanWAL %+v", what, at, err, log)
		}
		verdicts[err != nil]++
	}
	for at := head; at < end; at++ {
		spoilt := append([]byte(nil), whole[:end+4096]...)
		spoilt[at] ^= 1 << (at % 8)
		judge("a flipped bit", at, spoilt)
		clear(spoilt[at:])
		judge("zeros from", at, spoilt)
		judge("cut off", at, whole[:at])
	}
	if verdicts[true] == 0 || verdicts[false] == 0 {
		t.Errorf("damaged and not: %v", verdicts)
	}
}
