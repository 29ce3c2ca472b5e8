package output

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"golang.org/x/term"
)

const (
	barWidth = 30
	// barLineWidth includes the brackets and the percentage.
	barLineWidth = barWidth + len("[] 100%")
)

// Bar is a progress bar that stays below the lines that are written through it. It needs no escape sequences, and is safe
// for concurrent use.
type Bar struct {
	Terminal io.Writer

	mu   sync.Mutex
	line string
}

// NewBar returns a bar that is drawn only if out is a terminal.
func NewBar(out io.Writer) *Bar {
	if file, ok := out.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		return &Bar{Terminal: file}
	}
	return &Bar{Terminal: io.Discard}
}

// Set draws the bar.
func (b *Bar) Set(percent int) {
	b.mu.Lock()
	defer b.mu.Unlock()

	percent = min(100, max(0, percent))
	filled := percent * barWidth / 100
	b.line = fmt.Sprintf("\r[%s%s] %3d%%", strings.Repeat("#", filled), strings.Repeat("-", barWidth-filled), percent)
	fmt.Fprint(b.Terminal, b.line)
}

// Write prints complete lines above the bar.
func (b *Bar) Write(lines []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.Erase()
	defer fmt.Fprint(b.Terminal, b.line)
	return b.Terminal.Write(lines)
}

// Erase removes the bar from the terminal.
func (b *Bar) Erase() {
	fmt.Fprintf(b.Terminal, "\r%*s\r", barLineWidth, "")
}
