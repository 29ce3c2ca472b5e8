//go:build page

package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/chromium"
)

// TestExplorerEditing verifies that a change stores what its review shows, and loses no other write.
func TestExplorerEditing(t *testing.T) {
	for name, story := range map[string]func(*fixture, *browser){
		"JSON with a kind": testJSONWithKind, "line ends": testLineEnds, "binary revision": testBinaryRevision, "large deleted value": testLargeDeletedValue,
		"new key": testNewKeyReview, "only write": testWriteOnlyUser, "drafts": testDrafts, "dialogs": testKeyDialogs,
		"merge": testMergeOneLine, "overlapping changes": testOverlappingChanges, "revisions": testManyRevisions,
	} {
		t.Run(name, func(t *testing.T) {
			f, b := startEditing(t)
			story(f, b)
			for _, message := range b.TakeConsoleErrors() {
				t.Error("console error: " + message)
			}
		})
	}
}

func testJSONWithKind(f *fixture, b *browser) {
	const key = "/app/config"
	const config = `{
  "kind": "AppConfig", "apiVersion": "v2",
  "url": "https://x/?a=1&b=<2>", "ratio": 1.0, "price": 10.50, "id": 12345678901234567890123,
  "replicas": 2
}`
	first := formatRevision(f.put(key, config))
	b.openEditor(key)
	b.pressTimes(kb.ArrowDown, 3)
	b.replaceInLine(0, "3")
	b.Click("Review")
	b.confirmReview("Save")
	f.expectValue(key, strings.Replace(config, ": 2\n", ": 3\n", 1))

	b.followLink("demo?key=" + key + "&tab=history&revision=" + first)
	b.Click("Bring " + first + " back…")
	b.confirmReview("Save")
	f.expectValue(key, config)

	f.deleteKey(key)
	b.Click("Bring it back…")
	b.confirmReview("Create")
	f.expectValue(key, config)

	f.put(key, strings.Replace(config, "890123", "890124", 1))
	b.Click("Revisions")
	b.WaitUntil("the diff has the last digit", `document.querySelector('.cm-deletedChunk')?.innerText.includes('12345678901234567890123')`)
}

func testLineEnds(f *fixture, b *browser) {
	f.put("ini", "host=db\r\nport=543\r\n")
	b.openEditor("ini")
	b.Press(kb.ArrowDown, kb.End, "2")
	b.pressEnter()
	b.Press("tls=on")
	b.Click("Review")
	b.WaitForText("port=543␍", "port=5432␍")
	b.checkScreen("review-crlf")
	b.confirmReview("Save")
	f.expectValue("ini", "host=db\r\nport=5432\r\ntls=on\r\n")
}

func testBinaryRevision(f *fixture, b *browser) {
	const latin1 = "caf\xe9"
	first := formatRevision(f.put("menu", latin1))
	b.followLink("demo?key=menu")
	b.WaitForText("the byte 0xe9 at offset 3 is not UTF-8 text")
	b.checkScreen("not-text")

	f.put("menu", "tea")
	b.followLink("demo?key=menu&tab=history&revision=" + first)
	b.Click("Bring " + first + " back…")
	b.WaitForText("63 61 66 e9", "74 65 61")
	b.checkScreen("bring-back")
	b.Click("Cancel")
	b.openEditor("menu")
	b.Click("Review")
	b.WaitForText("Nothing would change.")

	b.followLink("demo?key=menu&revision=" + first)
	b.Click("Bring it back…")
	b.WaitForText("This changes revision")
	f.put("menu", "milk")
	b.Click("Save")
	b.Click("Review again")
	b.WaitForText("6d 69 6c 6b", "This overwrites a change")
	b.confirmReview("Overwrite")
	f.expectValue("menu", latin1)
}

func testLargeDeletedValue(f *fixture, b *browser) {
	large := strings.Repeat("0123456789abcdef", 80<<10)
	f.put("large", large)
	f.deleteKey("large")
	b.followLink("demo?key=large")
	b.WaitForText("This key was deleted", "Download")
	b.checkScreen("deleted-large")
	if downloaded := chromium.Evaluate[string](b.Tab, `fetch(document.querySelector('a[download]').href).then(r => r.text())`); downloaded != large {
		b.Errorf("the download is %.200q", downloaded)
	}

	b.Click("Bring it back…")
	b.WaitForText("1,310,720 bytes, too large to show")
	b.confirmReview("Create")
	f.expectValue("large", large)
}

func (b *browser) focus(selector string) {
	b.Helper()
	b.WaitUntil(selector+" has the focus", fmt.Sprintf(`(e => e && !e.focus() && document.activeElement === e)(document.querySelector(%q))`, selector))
}

func (b *browser) openNewKey(target, folder string) {
	b.Helper()
	b.followLink(target + "?folder=" + folder)
	b.Click("New key")
	b.WaitUntil("the name has the focus", `document.activeElement.matches('.new input')`)
}

func testNewKeyReview(f *fixture, b *browser) {
	expectRefusal := func(field string) {
		b.Helper()
		b.focus(".cm-content")
		b.pressWithControl(kb.Enter)
		b.WaitUntil("the form points to "+field, `document.activeElement.matches('`+field+`:invalid')`)
	}
	b.openNewKey("demo", "/t/")
	expectRefusal("input:not([type])")
	b.Press(kb.End, "lock", kb.Tab, kb.ArrowDown)

	b.focus("[type=number]")
	b.replaceInLine(0, kb.Backspace+kb.Backspace)
	expectRefusal("[type=number]")
	b.Press("0")
	expectRefusal("[type=number]")
	b.replaceInLine(0, "900")

	b.focus(".cm-content")
	b.Press("me")
	b.pressWithControl(kb.Enter)
	b.WaitForText("This key will be created", "/t/lock", "the key expires after 900 seconds")
	b.checkScreen("review-new")
	b.confirmReview("Create")

	resp, err := f.Get(f.Context(), "/t/", clientv3.WithPrefix())
	if err != nil || len(resp.Kvs) != 1 || string(resp.Kvs[0].Key) != "/t/lock" || resp.Kvs[0].Lease == 0 {
		b.Errorf("the folder has %v, %v", resp, err)
	}
}

func testWriteOnlyUser(f *fixture, b *browser) {
	b.openNewKey("writer", "inbox/")
	b.Press("a", kb.Tab, kb.Tab, "hello")
	b.Click("Review")
	b.WaitForText("This etcd user may not read the key")
	b.WaitUntil("the main button does not overwrite", `!document.querySelector('.review .main')`)
	b.checkScreen("review-unreadable")
	b.Click("Create or overwrite")
	b.WaitForText("Saved as revision")
	f.expectValue("inbox/a", "hello")
}

func testDrafts(f *fixture, b *browser) {
	f.put("shop/other", "old")
	b.openNewKey("demo", "shop/")
	b.Press("draft", kb.Tab, kb.Tab, "my text")
	b.Click("other")
	b.WaitForText("Stored as")
	b.openNewKey("demo", "shop/")
	b.WaitForText("This is your unsaved draft", "my text")
	b.checkScreen("draft")
	b.Click("Review")
	b.confirmReview("Create")
	f.expectValue("shop/draft", "my text")

	// An abandoned "Bring it back" leaves nothing behind.
	f.deleteKey("shop/other")
	b.followLink("demo?key=shop/other")
	b.Click("Bring it back…")
	b.WaitForText("This key will be created")
	b.openNewKey("demo", "shop/")
	b.WaitUntil("the form is empty", `!document.querySelector('.note') && !document.querySelector('.cm-content').innerText.trim()`)
	f.put("shop/other", "new")
	b.openEditor("shop/other")
	b.WaitUntil("the editor has the current value", `document.activeElement.innerText === 'new'`)

	// A typed text survives, but is not taken for an edit of another key with that name.
	b.Press("re")
	b.Click("draft")
	b.WaitForText("my text")
	f.deleteKey("shop/other")
	f.put("shop/other", "third")
	b.followLink("demo?key=shop/other")
	b.Click("Edit •")
	b.Click("Open my text")
	b.WaitForText("renew", "The key has changed since you started editing.")
}

func testKeyDialogs(f *fixture, b *browser) {
	f.put("a", "first")
	f.put("b", "taken")
	b.followLink("demo?key=a")
	b.Click("Rename…")
	b.WaitUntil("the new name is asked for", `document.activeElement.matches('dialog input')`)
	b.Press("b", kb.Enter)
	b.WaitForText(`A key named "b" already exists`)
	b.checkScreen("rename-taken")
	b.Click("Cancel")

	b.Click("Delete…")
	b.WaitForText("Delete this key?")
	f.put("a", "second")
	b.WaitUntil("the page behind the dialog has the new value", `document.querySelector('.cm-content').innerText === 'second'`)
	b.Click("Delete")
	b.WaitForText("This key was changed after you read it")
	b.checkScreen("delete-conflict")
	f.expectValue("a", "second")
}

func testMergeOneLine(f *fixture, b *browser) {
	for _, c := range []struct{ key, base, theirs, want string }{
		{"json", `{"price":10.50,"stock":1}`, `{"price":9.90,"stock":1}`, `{"price":9.90,"stock":2}`},
		{"lines", "stock=1;\r\nprice=10\r\n", "stock=1;\r\nprice=9\r\n", "stock=2;\r\nprice=9\r\n"},
	} {
		f.put(c.key, c.base)
		b.openEditor(c.key)
		b.replaceInLine(1, "2")
		b.Click("Review")
		b.WaitForText("This changes revision")
		f.put(c.key, c.theirs)
		b.Click("Save")
		b.Click("Keep both")
		b.confirmReview("Save")
		f.expectValue(c.key, c.want)
	}
}

// testOverlappingChanges verifies that the main button keeps the other write, and that overwriting needs a choice.
func testOverlappingChanges(f *fixture, b *browser) {
	for _, c := range []struct{ key, choice, confirmation, want string }{
		{"theirs", "Use theirs there", "Save", `{"a":5,"b":2,"c":5}`},
		{"mine", "Use mine there", "Overwrite", `{"a":5,"b":2,"c":2}`},
	} {
		f.put(c.key, `{"a":1,"b":1,"c":1}`)
		b.openEditor(c.key)
		b.replaceInLine(1, "2")
		b.replaceInLine(7, "2")
		f.put(c.key, `{"a":5,"b":1,"c":5}`)
		b.Click("Compare")
		b.WaitUntil("the main button keeps their change", `document.querySelector('.conflict .main')?.innerText === 'Use theirs there'`)
		b.checkScreen("overlap")

		b.Click(c.choice)
		b.readReview()
		if hasMainButton := chromium.Evaluate[bool](b.Tab, `!!document.querySelector('.review .main')`); hasMainButton != (c.confirmation == "Save") {
			b.Errorf("after %q, the review has a main button: %t", c.choice, hasMainButton)
		}
		b.confirmReview(c.confirmation)
		f.expectValue(c.key, c.want)
	}
}

func testManyRevisions(f *fixture, b *browser) {
	expectListed := func(count int) {
		b.Helper()
		b.WaitUntil("the revisions are listed", fmt.Sprintf(`document.querySelectorAll('.revisions li').length === %d`, count))
	}
	var revisions []string
	for i := range 110 {
		revisions = append(revisions, formatRevision(f.put("counter", fmt.Sprint("value ", i))))
	}

	b.followLink("demo?key=counter&tab=history")
	expectListed(50)
	b.Click("Show older revisions")
	expectListed(100)
	b.checkScreen("older-revisions")
	f.put("counter", "one more")
	expectListed(101)
	b.Click("Show older revisions")
	expectListed(111)
	b.WaitForText("This is the full history")

	b.Navigate("demo?key=counter&tab=history&revision=" + revisions[3])
	b.WaitForText("Revision "+revisions[3]+", compared with", "value 3")

	b.Navigate("demo@" + revisions[1] + "?key=counter&tab=history")
	expectListed(2)
	b.WaitUntil("the past value is not the current one", `document.querySelector('.revisions li span').innerText === 'latest at that time'`)
}
