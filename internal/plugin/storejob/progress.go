package storejob

import (
	"cmp"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// progressPrinter prints what a Job reports while it works on queries. It is safe for concurrent use.
type progressPrinter struct {
	sess       *session.Session
	hadTrouble atomic.Bool
}

// print prints a line for each session.ProgressInterval of work, and the first trouble at once.
func (p *progressPrinter) print(progress backupformat.Progress) {
	hasTrouble := progress.Trouble != ""
	hasNewTrouble := !p.hadTrouble.Swap(hasTrouble) && hasTrouble
	isDue := p.sess.Silence() > session.ProgressInterval-query.ProgressInterval/2

	if hasNewTrouble || isDue {
		p.sess.PrintLinef(p.sess.ErrOut, "%s", cmp.Or(backuppod.DescribeProgress(progress), "The Job is still working."))
	}
}

// showDownload returns a function that takes the percentage of a download, and one that ends the display. A terminal gets a bar.
// A line follows for each session.ProgressInterval without a terminal, or without an advance.
func showDownload(sess *session.Session) (set func(percent int), end func()) {
	const notBegun = -1
	out := sess.ErrOut
	bar, ended := output.NewBar(out), make(chan struct{})

	var current atomic.Int64
	current.Store(notBegun)

	var printer sync.WaitGroup
	printer.Go(func() {
		delay := max(session.ProgressInterval-sess.Silence(), query.ProgressInterval)
		for previous := int64(notBegun); ; delay = session.ProgressInterval {
			select {
			case <-ended:
				return
			case <-time.After(delay):
			}

			switch percent := current.Load(); percent {
			case notBegun: // The Job reports its merge.
			case previous:
				bar.Erase()
				sess.PrintLinef(out, "Downloaded %d%%. The store or the connection to the Job is slow.", percent)
			default:
				if previous = percent; bar.Terminal == io.Discard {
					sess.PrintLinef(out, "Downloaded %d%%.", percent)
				}
			}
		}
	})

	set = func(percent int) {
		current.Store(int64(percent))
		bar.Set(percent)
	}
	return set, func() {
		close(ended)
		printer.Wait()
		bar.Erase()
	}
}
