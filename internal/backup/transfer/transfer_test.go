package transfer

import (
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestLongMerge verifies that the plugin waits for a merge of an hour, and that the Job notices when the plugin is gone.
func TestLongMerge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		plugin, job := net.Pipe()
		want := backupformat.Content{Size: 1, SHA256: strings.Repeat("a", 64)}
		var lost atomic.Bool
		stop := KeepAlive(job, func() { lost.Store(true) })
		time.AfterFunc(time.Hour, func() { stop(); _ = Send(job, want, strings.NewReader("x")) })
		if got, err := AwaitSnapshot(plugin, func() {}); got != want || err != nil || lost.Load() {
			t.Errorf("got %v, %v, want %v", got, err, want)
		}
		_ = plugin.Close()
		if KeepAlive(job, func() { lost.Store(true) })(); !lost.Load() {
			t.Error("the merge would continue without a receiver")
		}
	})
}
