//go:build page

package page

import (
	"context"
	"os"
	"path/filepath"

	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/quorate/quorate/test/chromium"
)

// browser adds accessibility and layout checks to a Tab.
type browser struct{ *chromium.Tab }

// axePath is the path of the accessibility checker axe-core, a development dependency of the page.
var axePath = filepath.Join("..", "..", "internal", "explorer", "page", "node_modules", "axe-core", "axe.min.js")

const axeViolationsJS = `axe.run(document, {resultTypes: ['violations']}).then(r => r.violations.flatMap(v =>
	v.nodes.map(n => v.id + ': ' + n.html.slice(0, 200) + ' ' + n.failureSummary.replace(/\s+/g, ' '))))`

// editorsAlignedJS is true once all visible editors have wrapped their lines again after a resize.
const editorsAlignedJS = `[...document.querySelectorAll('.cm-editor')].every(e => {
	const end = selector => [...e.querySelectorAll(selector)].at(-1).getBoundingClientRect().bottom
	return e.getBoundingClientRect().top > innerHeight || Math.abs(end('.cm-lineNumbers .cm-gutterElement') - end('.cm-line')) < 3
})`

// brokenHeadersJS lists the words of column headers that are split across lines, or do not fit into their cell.
const brokenHeadersJS = `[...document.querySelectorAll('thead th')].filter(th => th.checkVisibility()).flatMap(th => {
	const texts = document.createTreeWalker(th, NodeFilter.SHOW_TEXT), range = document.createRange(), broken = []
	while (texts.nextNode()) for (const {0: word, index} of texts.currentNode.data.matchAll(/\S+/g)) {
		range.setStart(texts.currentNode, index)
		range.setEnd(texts.currentNode, index + word.length)
		if (range.getClientRects().length > 1 || range.getBoundingClientRect().right > th.getBoundingClientRect().right + 1) broken.push(word)
	}
	return broken
})`

// checkScreen checks the layout and takes screenshots in both themes and at phone width. It checks accessibility in
// both themes.
func (b *browser) checkScreen(name string) {
	b.Helper()
	if !chromium.Evaluate[bool](b.Tab, "'axe' in window") {
		script, err := os.ReadFile(axePath)
		if err != nil {
			b.Fatal(err)
		}
		b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
			_, err := chromedp.Call(ctx, runtime.Evaluate, runtime.EvaluateParams{Expression: string(script)})
			return err
		}))
	}
	for _, display := range []struct {
		name, theme string
		width       int64
	}{{"-narrow", "light", 360}, {"-dark", "dark", viewportWidth}, {"", "light", viewportWidth}} {
		b.EmulateDisplay(display.theme, display.width, viewportHeight)
		b.WaitUntil("each line has its number beside it", editorsAlignedJS)
		if display.width == viewportWidth { // The phone layout only rearranges the same elements.
			for _, violation := range chromium.Evaluate[[]string](b.Tab, axeViolationsJS) {
				b.Errorf("%s%s: %s", name, display.name, violation)
			}
		}
		if chromium.Evaluate[bool](b.Tab, `[...document.querySelectorAll('.top nav a + a')].some(e => e.clientWidth < e.scrollWidth)`) {
			b.Errorf("%s%s has a link at its top that cannot be read", name, display.name)
		}
		if chromium.Evaluate[bool](b.Tab, `innerWidth < document.documentElement.scrollWidth`) {
			b.Errorf("%s%s is wider than the window", name, display.name)
		}
		for _, word := range chromium.Evaluate[[]string](b.Tab, brokenHeadersJS) {
			b.Errorf("%s%s breaks the word %q in the header of a table", name, display.name, word)
		}
		b.SaveScreenshot(name + display.name)
	}
}
