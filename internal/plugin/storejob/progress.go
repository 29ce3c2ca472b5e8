package storejob

import (
	"cmp"
	"fmt"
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
	out io.Writer

	mu sync.Mutex
	// quietSince is the time of the last line, or the one at which the Job began to work after a pause.
	quietSince, reportedAt time.Time
	hadTrouble             bool
}

// print prints a line for each session.ProgressInterval of work, and the first trouble at once.
func (p *progressPrinter) print(progress backupformat.Progress) {
	p.mu.Lock()
	defer p.mu.Unlock()

	now := time.Now()
	if now.Sub(p.reportedAt) > 2*query.ProgressInterval {
		p.quietSince = now.Add(-2 * query.ProgressInterval)
	}
	hasNewTrouble := progress.Trouble != "" && !p.hadTrouble
	p.reportedAt, p.hadTrouble = now, progress.Trouble != ""

	if hasNewTrouble || now.Sub(p.quietSince) > session.ProgressInterval-query.ProgressInterval/2 {
		fmt.Fprintln(p.out, cmp.Or(backuppod.DescribeProgress(progress), "The Job is still working."))
		p.quietSince = now
	}
}

// showDownload returns a function that takes the percentage of a download, and one that ends the display. A terminal gets a bar.
// A line follows for each session.ProgressInterval without a terminal, or without an advance.
func showDownload(out io.Writer) (set func(percent int), end func()) {
	const notBegun = -1
	bar, ended := output.NewBar(out), make(chan struct{})

	var current atomic.Int64
	current.Store(notBegun)

	var printer sync.WaitGroup
	printer.Go(func() {
		for previous := int64(notBegun); ; {
			select {
			case <-ended:
				return
			case <-time.After(session.ProgressInterval):
			}

			switch percent := current.Load(); percent {
			case notBegun: // The Job reports its merge.
			case previous:
				bar.Erase()
				fmt.Fprintf(out, "Downloaded %d%%. The store or the connection to the Job is slow.\n", percent)
			default:
				if previous = percent; bar.Terminal == io.Discard {
					fmt.Fprintf(out, "Downloaded %d%%.\n", percent)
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
