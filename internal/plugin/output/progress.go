package output

import (
	"fmt"
	"io"
	"time"
)

// Progress shows how many keys are done: as a bar on a terminal, and otherwise as a line for each interval.
type Progress struct {
	*Bar
	out       io.Writer
	verb      string
	interval  time.Duration
	printedAt time.Time
}

// NewProgress takes the verb that begins each line, such as "Wrote". The caller must call Erase before it prints anything else.
func NewProgress(out io.Writer, verb string, interval time.Duration) *Progress {
	return &Progress{Bar: NewBar(out), out: out, verb: verb, interval: interval, printedAt: time.Now()}
}

// Report updates the display.
func (p *Progress) Report(done, total int64) {
	percent := int(min(100, 100*done/max(1, total)))
	p.Set(percent)

	if p.Terminal == io.Discard && time.Since(p.printedAt) >= p.interval {
		p.printedAt = time.Now()
		fmt.Fprintf(p.out, "%s %d of %d keys (%d%%).\n", p.verb, done, total, percent)
	}
}
