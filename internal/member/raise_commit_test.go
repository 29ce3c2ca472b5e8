package member

import (
	"encoding/binary"
	"strings"
	"testing"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestRaiseCommit verifies that RaiseCommit commits all entries and adds none, even if the WAL ends with a torn write.
func TestRaiseCommit(t *testing.T) {
	t.Parallel()
	for name, tornTail := range map[string]bool{"whole": false, "with a torn tail": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newStoppedMemberWithKeys(t)
			l, log := p.layout(), zap.NewNop()
			w, state, end, err := etcdline.OpenWAL(log, l.WALDir())
			must(t, err)
			state.Commit = end.Index - 20
			must(t, etcdline.SaveState(w, state))
			must(t, w.Close())
			before := volume.ScanWAL(l.WALDir())
			if before.Commit != end.Index-20 || before.Last != end.Index || before.LastTerm != end.Term {
				t.Fatalf("the log %+v, read as %+v", before, end)
			}
			if tornTail {
				editFile(t, p.segment(), func(b []byte) []byte {
					binary.LittleEndian.PutUint64(b[usedBytes(b):], 2048) // the length field of a record whose content was never written
					return b
				})
			}
			shortLogErr := restore.RaiseCommit(l, memberapi.LogPosition{Term: end.Term, Index: end.Index + 1}, log)
			if shortLogErr == nil || !strings.Contains(shortLogErr.Error(), "the log ends at") {
				t.Errorf("a log that ends before the requested position: %v", shortLogErr)
			}
			for range 2 {
				must(t, restore.RaiseCommit(l, end, log))
				after := volume.ScanWAL(l.WALDir())
				if after.Commit != end.Index || after.Last != end.Index || after.LastTerm != end.Term || after.Condition != volume.Readable {
					t.Errorf("afterwards: %+v", after)
				}
			}
			startReady(p)
		})
	}
}
