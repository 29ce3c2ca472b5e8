//go:build page

package page

import (
	"testing"

	"github.com/quorate/quorate/test/chromium"
)

// controlResponsesJS defines hold and release, which delay the page's requests. It also counts the loading messages that
// are visible from the start: those would flicker on a fast response.
const controlResponsesJS = `(fetchNow => {
	let gate
	window.hold = () => !!(gate = new Promise(resolve => { window.release = () => !resolve() }))
	window.fetch = async (...request) => { await gate; return fetchNow(...request) }
	window.flickers = 0
	const seen = new WeakSet()
	new MutationObserver(() => document.querySelectorAll('.loading').forEach(e => {
		if (!seen.has(e) && e.checkVisibility({visibilityProperty: true})) flickers++
		seen.add(e)
	})).observe(document.body, {childList: true, subtree: true})
	return true
})(fetch.bind(window))`

// TestViewsSayThatTheyLoad opens each view while the explorer does not answer.
func TestViewsSayThatTheyLoad(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	f.put("first/old", "earlier value")
	f.put("second/new", "later value")
	b.Navigate("demo?folder=first/")
	b.WaitForText("earlier value", "Live")
	run := func(script string) { chromium.Evaluate[bool](b.Tab, "Boolean("+script+")") }
	run(controlResponsesJS)
	previous := "earlier value"
	for _, view := range []struct{ name, route, loading, content string }{
		{"folder", "folder=second/", "Loading the folder", "later value"},
		{"key", "key=first/old", "Loading the value", "Stored as"},
		{"history", "screen=history", "Loading the changes", "All changes"},
		{"usage", "screen=usage", "Loading the number of keys", "Complete:"},
		{"users", "screen=users", "Loading the users", "Authentication is off"},
		{"overview", "screen=overview", "Loading the member status", "1 of 1 voter"},
		{"leases", "screen=leases", "Loading the leases", "There are no leases"},
	} {
		run("hold(), location.hash = " + chromium.Quote("demo?"+view.route))
		b.WaitForText(view.loading)
		b.WaitUntil("the previous content is gone", "!document.body.innerText.includes("+chromium.Quote(previous)+")")
		if view.name == "folder" || view.name == "history" {
			b.checkScreen("loading-" + view.name)
		}
		run("release()")
		b.WaitForText(view.content)
		b.WaitUntil("nothing loads", `!document.querySelector('.loading')`)
		previous = view.content
	}

	run("hold()")
	b.Click("Refresh")
	b.WaitForText("Loading newer data", "may be out of date", previous)
	b.checkScreen("loading-refresh")
	run("release()")
	b.WaitUntil("nothing loads", `!document.querySelector('.loading')`)
	if flickers := chromium.Evaluate[int](b.Tab, "flickers"); flickers > 0 {
		t.Errorf("%d loading messages appeared without a delay", flickers)
	}
}
