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

// TestWALDecoderMatchesEtcd verifies that ScanWAL and etcd agree on which damage is corruption and which is a torn write.
func TestWALDecoderMatchesEtcd(t *testing.T) {
	t.Parallel()
	l, segment, original := writeBootstrapVolume(t)
	head, end := walHeaderEnd(t, original), usedBytes(original)
	verdicts := map[bool]int{}
	compareWithEtcd := func(damage string, offset int, content []byte) {
		t.Helper()
		must(t, os.WriteFile(segment, content, 0o600))
		_, err := wal.Verify(zap.NewNop(), l.WALDir(), walpb.Snapshot{})
		log := volume.ScanWAL(l.WALDir())
		if (err != nil) != (log.Condition == volume.Corrupt) {
			t.Errorf("%s at %d: etcd says %v, ScanWAL %+v", damage, offset, err, log)
		}
		verdicts[err != nil]++
	}
	for offset := head; offset < end; offset++ {
		corrupted := append([]byte(nil), original[:end+4096]...)
		corrupted[offset] ^= 1 << (offset % 8)
		compareWithEtcd("a flipped bit", offset, corrupted)
		clear(corrupted[offset:])
		compareWithEtcd("zeros from", offset, corrupted)
		compareWithEtcd("cut off", offset, original[:offset])
	}
	if verdicts[true] == 0 || verdicts[false] == 0 {
		t.Errorf("damaged and not: %v", verdicts)
	}
}
