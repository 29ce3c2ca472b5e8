//go:build page

package page

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

var (
	editSeed  = flag.Uint64("edit-seed", 1, "the seed of TestEditKeepsBytes")
	editCases = flag.Int("edit-cases", 30, "the number of values that TestEditKeepsBytes edits")
)

// TestEditKeepsBytes edits random values with the keyboard. The review and etcd must have the bytes of a model of the
// editor, and a review without an edit must change nothing.
func TestEditKeepsBytes(t *testing.T) {
	f, b := startEditing(t)
	random := rand.New(rand.NewPCG(*editSeed, 0))

	for i := range *editCases {
		key, text := fmt.Sprintf("/random/%d", i), newRandomText(random)
		original := text.String()
		f.put(key, original)

		b.openEditor(key)
		b.Click("Review")
		b.WaitForText("Nothing would change.")
		b.Click("Back to the text")
		b.openEditor(key)

		for range 1 + random.IntN(4) {
			text.editRandomly(b, random)
		}
		b.pressWithControl(kb.Enter)
		reviewed := b.readReview()
		if reviewed == original {
			b.Click("Back to the text")
			b.Click("Discard")
		} else {
			b.confirmReview("Save")
		}

		if stored := f.getValue(key); stored != reviewed || stored != text.String() {
			t.Fatalf("seed %d, case %d:\noriginal %q\nedited   %q\nreviewed %q\nstored   %q", *editSeed, i, original, text, reviewed, stored)
		}
	}
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}

// editedText models the editor. Each item is one step of the cursor: a character, or a line end.
type editedText []string

func (e editedText) String() string { return strings.Join(e, "") }

func isLineEnd(item string) bool { return strings.HasSuffix(item, "\n") }

// newRandomText returns JSON, YAML or plain text that encoding would change, with LF, CRLF or both.
func newRandomText(random *rand.Rand) editedText {
	choose := func(items ...string) string { return items[random.IntN(len(items))] }
	field := choose(`"n":1.0`, `"n":12345678901234567890123`, `"u":"?a=1&b=<2>"`, `"e":"\u00e9\/"`, `"kind":"Twice"`)
	template := choose(
		`{"kind":"AppConfig","apiVersion":"v2",`+field+`,"a":"b"}`,
		"{\n\t\"kind\": \"AppConfig\",\n  \"apiVersion\": \"v2\",\n "+field+"\n}",
		"kind: AppConfig\napiVersion: v2 # note\nlist:\n-   a  \n- 010",
		"host=db\nport=543\n\nname=é日本😀",
		"\ufeffa\rb\u2028c\n\x1b[0m\u00a0\n",
		"",
	) + choose("", "\n")

	lineEnds := [][]string{{"\n"}, {"\r\n"}, {"\n", "\r\n"}}[random.IntN(3)]
	text := editedText(strings.Split(template, ""))
	for i, item := range text {
		if item == "\n" {
			text[i] = choose(lineEnds...)
		}
	}
	return text
}

// usualLineEnd returns the line end of most lines.
func (e editedText) usualLineEnd() string {
	if text := e.String(); 2*strings.Count(text, "\r\n") > strings.Count(text, "\n") {
		return "\r\n"
	}
	return "\n"
}

// moveCursor goes to a random place near the end of a line, and returns it.
func (e editedText) moveCursor(b *browser, random *rand.Rand) int {
	var ends []int
	for i, item := range e {
		if isLineEnd(item) {
			ends = append(ends, i)
		}
	}
	ends = append(ends, len(e))

	line := random.IntN(len(ends))
	steps := min(random.IntN(4), ends[line])
	b.pressWithControl(kb.Home)
	b.pressTimes(kb.ArrowDown, line)
	b.Press(kb.End)
	b.pressTimes(kb.ArrowLeft, steps)
	return ends[line] - steps
}

// editRandomly makes the same change in the browser and in the model.
func (e *editedText) editRandomly(b *browser, random *rand.Rand) {
	cursor := e.moveCursor(b, random)
	// Backspace in the indentation removes more than one space.
	canBackspace := cursor > 0 && strings.Trim((*e)[cursor-1], " \t") != ""

	switch action := random.IntN(4); {
	case action == 0 && canBackspace:
		b.Press(kb.Backspace)
		*e = slices.Delete(*e, cursor-1, cursor)
	case action == 1 && cursor < len(*e):
		b.Press(kb.Delete)
		*e = slices.Delete(*e, cursor, cursor+1)
	case action == 2:
		b.pasteFromClipboard("ü\nq")
		*e = slices.Insert(*e, cursor, "ü", e.usualLineEnd(), "q")
	default:
		b.Press("2")
		*e = slices.Insert(*e, cursor, "2")
	}
}
