package storejob

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
)

// timedLines fails a test if more than five seconds pass without a line.
type timedLines struct {
	t    *testing.T
	last time.Time
	text strings.Builder
}

func (l *timedLines) Write(p []byte) (int, error) {
	l.wantRecent()
	l.last = time.Now()
	return l.text.Write(p)
}

func (l *timedLines) wantRecent() {
	if silence := time.Since(l.last); silence > 5*time.Second {
		l.t.Errorf("silent for %s after:\n%s", silence, &l.text)
	}
}

func TestQueryIsNeverSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &timedLines{t: t, last: time.Now()}
		printer := progressPrinter{out: out}
		for done := range int64(20) {
			time.Sleep(query.ProgressInterval)
			progress := backupformat.Progress{Step: backupformat.StepSegments, Done: done, Total: 20}
			if done >= 7 {
				progress.Trouble = "the store is throttling"
			}
			printer.print(progress)
		}

		out.wantRecent()
		if text := out.text.String(); !strings.Contains(text, "7 of 20 segments (35%). The Job is delayed") || strings.Count(text, "\n") > 7 {
			t.Errorf("printed:\n%s", text)
		}
	})
}

func TestDownloadIsNeverSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &timedLines{t: t, last: time.Now()}
		set, end := showDownload(out)
		set(40)
		time.Sleep(10 * time.Second)
		end()

		if want := "Downloaded 40%.\nDownloaded 40%. The store or the connection to the Job is slow.\n"; out.text.String() != want {
			t.Errorf("printed:\n%s", &out.text)
		}
	})
}
