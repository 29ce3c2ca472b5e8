package inspect

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/term"

	"github.com/quorate/quorate/internal/plugin/output"
)

// logLevels lists zap's levels, the least severe first.
var logLevels = []string{"debug", "info", "warn", "error", "dpanic", "panic", "fatal"}

// logEntry is a parsed log line, and the schema of `logs -o json`. A line that zap did not write, such as a Go panic,
// has no level and no fields.
type logEntry struct {
	Member  string                     `json:"member"`
	Time    time.Time                  `json:"time"`
	Level   string                     `json:"level,omitempty"`
	Message string                     `json:"message"`
	Fields  map[string]json.RawMessage `json:"fields,omitempty"`
}

func parseLogLine(l logLine) logEntry {
	e := logEntry{Member: l.member, Time: l.timestamp.UTC()}
	if json.Unmarshal([]byte(l.text), &e.Fields) != nil || json.Unmarshal(e.Fields["msg"], &e.Message) != nil ||
		json.Unmarshal(e.Fields["level"], &e.Level) != nil || !slices.Contains(logLevels, e.Level) {
		return logEntry{Member: e.Member, Time: e.Time, Message: l.text}
	}
	for _, name := range []string{"msg", "level", "ts"} {
		delete(e.Fields, name)
	}
	return e
}

// isBelow reports whether the entry is less severe than level. A line without a level never is: it may be a crash.
func (e logEntry) isBelow(level string) bool {
	return e.Level != "" && slices.Index(logLevels, e.Level) < slices.Index(logLevels, level)
}

// logPrinter filters and formats log lines.
type logPrinter struct {
	out      io.Writer
	format   output.Format
	minLevel string
	color    bool
}

func newLogPrinter(out io.Writer, options logOptions) logPrinter {
	file, ok := out.(*os.File)
	color := ok && term.IsTerminal(int(file.Fd())) && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"
	return logPrinter{out: out, format: options.format, minLevel: options.level, color: color}
}

func (p logPrinter) print(l logLine) {
	switch e := parseLogLine(l); {
	case e.isBelow(p.minLevel):
	case p.format.IsStructured():
		_ = p.format.PrintItem(p.out, e) // A closed stdout cancels the command.
	case e.Level == "":
		fmt.Fprintf(p.out, "%s  %s\n", e.Member, escapeControls(e.Message))
	default:
		p.printText(e)
	}
}

// These are ANSI graphic renditions.
const (
	stylePlain  = 0
	styleFaint  = 2
	styleRed    = 31
	styleYellow = 33
)

// printText prints the message, then the error, then the other fields. It omits the position in the source code.
func (p logPrinter) printText(e logEntry) {
	style := styleRed
	if e.isBelow("warn") {
		style = stylePlain
	} else if e.isBelow("error") {
		style = styleYellow
	}
	headline, details, stack := fmt.Sprintf("%-5s %s", strings.ToUpper(e.Level), e.Message), "", ""
	for _, name := range slices.Sorted(maps.Keys(e.Fields)) {
		value := string(e.Fields[name])
		isString := json.Unmarshal(e.Fields[name], &value) == nil
		switch {
		case name == "caller":
		case name == "error":
			headline += ": " + value
		case name == "stacktrace":
			stack = value
		case isString && (value == "" || strings.ContainsAny(value, ` "=`)):
			details += fmt.Sprintf("  %s=%q", name, value)
		default:
			details += fmt.Sprintf("  %s=%s", name, value)
		}
	}
	fmt.Fprintf(p.out, "%s  %s %s%s\n",
		e.Member, p.applyStyle(styleFaint, e.Time.Format("Jan 02 15:04:05.000Z")), p.applyStyle(style, headline), p.applyStyle(styleFaint, details))
	for line := range strings.Lines(stack) {
		fmt.Fprintf(p.out, "%s      %s\n", e.Member, escapeControls(strings.TrimSuffix(line, "\n")))
	}
}

func (p logPrinter) applyStyle(style int, text string) string {
	if text = escapeControls(text); !p.color {
		return text
	}
	return fmt.Sprintf("\x1b[%dm%s\x1b[0m", style, text)
}

// escapeControls escapes unprintable characters. Logs quote clients, which must not control the terminal or forge lines.
func escapeControls(text string) string {
	var out strings.Builder
	for _, r := range text {
		if unicode.IsPrint(r) || r == '\t' {
			out.WriteRune(r)
		} else {
			out.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return out.String()
}
