//go:build page

package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/load/sample"
	"github.com/quorate/quorate/test/realetcd"
)

// waitForContents waits until the table of a folder matches a regular expression. Its rows are separated by commas,
// and have no previews.
func (b *browser) waitForContents(pattern string) {
	b.Helper()
	b.WaitUntil("the table matches "+pattern, `new RegExp(`+chromium.Quote("^"+pattern+"$")+`).test(
		[...document.querySelectorAll('.contents tbody tr')].map(row =>
			[...row.querySelectorAll(':scope > :not(.preview)')].map(cell => cell.innerText).join(' ').trim().replace(/\s+/g, ' ')).join(', '))`)
}

func TestFolderTable(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	f.populateDemo()
	b.Navigate("demo?folder=shop/")
	b.waitForContents(`<img src=x onerror=alert\(1\)> 25 B, leader 17 B, logo 28 B, odd \\xff\\x01\\u\{202e\}name 18 B, ` +
		`orders 41 B, orders/ ≥ [\d,]+ ≥ [\d.]+ KiB, session 5 B, settings \d+ B`)
	b.checkScreen("contents")
	b.WaitUntil("the first row has the focus", `!document.querySelector('.contents tbody a').focus()`)
	b.Press(kb.ArrowDown, kb.ArrowDown, kb.ArrowDown, kb.Enter)
	b.WaitForText("a key is any bytes")

	b.Navigate("demo?folder=shop/orders/")
	b.Click("Next page")
	b.waitForContents(`00100 14 B, .*, 00199 14 B`)
	b.Press(kb.Enter)
	b.waitForContents(`00200 14 B, .*`)
	b.checkScreen("contents-page")
	cell := chromium.Evaluate[struct{ X, Y float64 }](b.Tab, `document.querySelector('.contents td:last-child').getBoundingClientRect().toJSON()`)
	b.Do(chromedp.MouseClickXY(cell.X+10, cell.Y+10))
	b.WaitForText(`"total": 200`)
	chromium.Evaluate[bool](b.Tab, "(history.back(), true)")
	b.waitForContents(`00200 14 B, .*`)

	// A small folder follows its changes. A large one is read again only on request.
	b.Navigate("demo?folder=files/")
	b.WaitForText("There are no keys in this folder")
	past := f.put("files/a", "1")
	b.waitForContents(`a 1 B`)
	path, _ := realetcd.SaveSnapshot(t, f.Client)
	f.put("files/a", strings.Repeat("x", 1<<20))
	b.waitForContents(`a 1.0 MiB`)
	f.put("files/"+strings.Repeat("b", 5000), "22")
	b.Click("Refresh")
	b.waitForContents(`a 1.0 MiB, b{200}… 2 B`)
	b.Click("Expand")
	b.waitForContents(``)
	b.Click("Show contents")
	b.waitForContents(`a 1.0 MiB, .*`)

	b.Navigate(fmt.Sprintf("demo@%d?folder=files/", past))
	b.waitForContents(`a 1 B`)
	snapshot := browsePlugin(t, "--snapshot", path)
	snapshot.waitForContents(`files/ 1 1 B, shop/ ≥ .*`)
	snapshot.checkScreen("contents-snapshot")
}

// TestValuePreviews verifies that the table shows values as text, and no Secret data.
func TestValuePreviews(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	f.populateDemo()
	for _, entry := range sampleEntries()[:6] {
		f.put("shop/"+strings.Split(entry.key, "/")[2], encodeProtobuf(t, entry.object))
	}
	f.put("shop/catalog", strings.Repeat("x", 1<<20))
	f.put("shop/terms", strings.Repeat("A long text.\n", 1000))
	b.Navigate("demo?folder=shop/")
	b.WaitForText("<script>alert(2)</script>", "shop-7d4b9c-x2x7p", `{"listen":":8080",`, "binary 89 50 4e 47", "Deployment replicas: 2",
		`ConfigMap data: {"greeting":"hello"}`, "Secret Secret data is masked.", "No preview.")
	b.WaitUntil("the table has no markup and no password", `!document.querySelector('main script') && !/horse|Y29ycmVj/.test(document.body.innerText)`)
	b.checkScreen("previews")
	b.EmulateDisplay("light", 360, viewportHeight)
	b.WaitUntil("long previews do not widen the table", `(e => e.scrollWidth <= e.clientWidth)(document.querySelector('.contents .scroll'))`)
}

// TestDemoKeys verifies that the first screens have something to show after the demo.
func TestDemoKeys(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	if _, err := f.Txn(t.Context()).Then(sample.Orders("/demo/orders/")...).Commit(); err != nil {
		t.Fatal(err)
	}
	if err := sample.Write(t.Context(), f.Client, "/demo/"); err != nil {
		t.Fatal(err)
	}
	b.Navigate("demo?folder=")
	b.waitForContents(`/demo/config/ 6 .*, /demo/flags/ 6 .*, /demo/leaders/ 2 .*, /demo/orders/ 24 .*, /demo/routes/ 6 .*, /demo/services/ 11 .*`)
	b.checkScreen("demo-keys")
	b.Click("Usage")
	b.WaitForText("Complete:")
	b.WaitUntil("no folder dominates", `document.querySelectorAll('.level-1').length === 6 && parseFloat(document.querySelector('.share').innerText) < 40`)
	b.checkScreen("demo-usage")
	b.Navigate("demo?key=/demo/config/checkout.yaml&tab=history")
	b.WaitForText("compared with")
}

// TestUsageOfSimilarKeys verifies that keys which are too small to draw are described, and lead to their table.
func TestUsageOfSimilarKeys(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	f.populateDemo()
	f.put("shop/catalog", strings.Repeat("x", 20_000))
	b.Navigate("demo?screen=usage")
	b.WaitForText("Complete:", "3,000 keys, 32 B on average")
	b.checkScreen("usage-similar")
	b.Navigate("demo?screen=usage&folder=shop/orders/")
	b.WaitForText("Complete:")
	b.SaveScreenshot("usage-flat")
	b.Click("3,000 keys, 32 B on average")
	b.waitForContents(`00000 12 B, .*`)
}
