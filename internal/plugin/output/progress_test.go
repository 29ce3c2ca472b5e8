package output

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressWithoutTerminal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		progress := NewProgress(&out, "Wrote", 2*time.Second)
		for done := range int64(5) {
			progress.Report(100*done, 500)
			time.Sleep(time.Second)
		}
		progress.Erase()

		if want := "Wrote 200 of 500 keys (40%).\nWrote 400 of 500 keys (80%).\n"; out.String() != want {
			t.Errorf("got %q, want %q", out.String(), want)
		}
	})
}
