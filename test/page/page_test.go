//go:build page

package page

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/chromium"
)

const viewportWidth, viewportHeight = 1280, 800

// TestExplorerCluster runs all stories in order with one browser and one fixture, because starting those takes longer
// than the stories.
func TestExplorerCluster(t *testing.T) {
	f, url := newFixture(t)
	b := &browser{chromium.Launch(t, url)}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	for _, story := range []struct {
		name string
		run  func(*fixture, *browser)
	}{
		{"targets", testTargetList}, {"jump", testJumpToPrefix}, {"many siblings", testManySiblings}, {"search", testSearch}, {"names", testKeyEscaping},
		{"live", testLiveUpdates}, {"history", testHistory}, {"edit", testEdit}, {"edit an empty value", testEditEmptyValue},
		{"conflict", testConflict}, {"burst", testBurstOfChanges}, {"create, copy, rename, delete", testCreateCopyRenameDelete},
		{"deleted", testDeletedKey}, {"secret", testRevealSecret}, {"registry", testRegistryIsReadOnly}, {"compacted", testCompactedRevision},
		{"leases", testLeases}, {"formats", testValueFormats}, {"one folder", testRestrictedUser}, {"policy", testContentSecurityPolicy},
		{"theme", testTheme}, {"failover", testFailover}, {"server stopped", testServerStopped},
	} {
		completed := false
		passed := t.Run(story.name, func(t *testing.T) {
			f.TB, b.TB = t, t
			story.run(f, b)
			for _, message := range b.TakeConsoleErrors() {
				t.Error("console error: " + message)
			}
			completed = true
		})
		if !completed && !passed { // A story that -run skips counts as passed.
			break // The next story would start on the wrong screen.
		}
	}
	f.TB, b.TB = t, t
}

func testTargetList(_ *fixture, b *browser) {
	b.WaitForText("Clusters", "3 of 3 members healthy", "1 of 1 member healthy", "leader")
	b.checkScreen("targets")
}

// testJumpToPrefix verifies that typing a prefix selects the first matching key, and that the URL follows the selection.
func testJumpToPrefix(_ *fixture, b *browser) {
	b.Click("Control plane")
	b.WaitForText("deployments/")
	b.checkScreen("folder")
	b.Find("/registry/dep")
	b.WaitUntil("the folder is shown", `location.hash === '#control-plane?folder=/registry/deployments/'`)
	b.WaitUntil("the tree has the focus", `document.activeElement.id === 'tree'`)
	// The only subfolder was expanded automatically.
	b.WaitUntil("the folder is the active one",
		`document.getElementById(document.activeElement.getAttribute('aria-activedescendant'))?.innerText.trim() === 'deployments/default/'`)
	b.WaitUntil("its keys are there", `[...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() === 'web')`)
	b.Press(kb.ArrowRight, kb.Enter)
	b.WaitForText("apiVersion", "Stored as")
	b.Do(chromedp.NavigateBack())
	b.WaitUntil("the folder is shown again", `document.querySelector('h1').innerText === 'deployments/'`)
	b.Do(chromedp.NavigateForward(), chromedp.Reload())
	b.WaitForText("apiVersion")
	b.WaitUntil("the tree selects the key", `document.querySelector('[aria-selected=true]')?.innerText.trim() === 'web'`)
	b.WaitUntil("the syntax is highlighted",
		`[...document.querySelectorAll('.cm-line')].find(l => l.innerText.includes('containerPort')).querySelector('span')`)
	b.checkScreen("key")
}

func testManySiblings(_ *fixture, b *browser) {
	b.Navigate("demo?folder=shop/orders/")
	b.WaitForText("00000")
	b.WaitUntil("the tree has the focus", `document.getElementById('tree').focus() === undefined`)
	for _, rows := range []string{"100", "200", "300"} {
		b.WaitUntil("the next rows are loaded", `document.getElementById('tree').scrollHeight > 26 * `+rows)
		b.Press(kb.End)
	}
	b.WaitUntil("it scrolled to the last ones", `[...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() >= '00299')`)
	b.Find("shop/orders/02500")
	b.WaitForText(`"total": 2500`, "Earlier keys", "02510")
	b.Press(kb.ArrowDown, kb.Enter)
	b.WaitForText(`"total": 2501`)
}

func testSearch(_ *fixture, b *browser) {
	b.Find("9kq4d")
	b.WaitForText("1 found", "/registry/pods/default/web-7d4b9c-9kq4d")
	b.Find("total")
	b.WaitForText("No key has")
	b.Navigate("demo?folder=shop/&search=orders/0")
	b.WaitForText("The first 1000 found")
	b.Find("web-")
	b.WaitForText("3 found")
	b.checkScreen("search")
	b.Navigate("demo?folder=/registry/pods/")
	b.Click("Search below")
	b.WaitUntil("the box has the focus", `document.activeElement.id === 'find'`)
	b.Press("web", kb.Enter)
	b.WaitForText("2 found below /registry/pods/")
	b.Press(kb.Escape)
	b.WaitUntil("the tree is back", `document.activeElement.id === 'tree'`)
}

// testKeyEscaping verifies that a key is never rendered as markup, and that each of its bytes is visible.
func testKeyEscaping(_ *fixture, b *browser) {
	b.Navigate("demo?folder=shop/")
	b.Click("<img src=x onerror=alert(1)>")
	b.WaitForText("<script>alert(2)</script>", `odd \xff\x01\u{202e}name`)
	b.WaitUntil("nothing became an image", `!document.querySelector('img')`)
	b.Find(`shop/odd \xff\x01`)
	b.WaitForText("a key is any bytes")
	b.Click("logo")
	b.WaitForText("89 50 4e 47")
	b.checkScreen("bytes")
}

// testLiveUpdates verifies that the page shows changes immediately, and catches up on those that it missed while it
// was hidden.
func testLiveUpdates(f *fixture, b *browser) {
	b.Navigate("demo?folder=shop/")
	b.WaitForText("Live")
	f.put("shop/news", "1")
	b.WaitUntil("the tree has the new key", `[...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() === 'news')`)
	b.WaitUntil("the change is listed", `document.querySelector('.changes li')?.innerText.includes('created')`)
	const setHiddenJS = `Object.defineProperty(document, 'hidden', {value: %s, configurable: true}), document.dispatchEvent(new Event('visibilitychange'))`
	chromium.Evaluate[bool](b.Tab, strings.Replace(setHiddenJS, "%s", "true", 1))
	b.WaitForText("Paused")
	if _, err := f.Delete(f.Context(), "shop/news"); err != nil {
		b.Fatal(err)
	}
	chromium.Evaluate[bool](b.Tab, strings.Replace(setHiddenJS, "%s", "false", 1))
	b.WaitForText("deleted")
	b.WaitUntil("the key has left the tree", `![...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() === 'news')`)
	b.Click("/")
	b.WaitUntil("another folder is watched", `location.hash.endsWith('folder=/')`)
	b.WaitUntil("the layout of the tree is stable", `document.getElementById('tree').innerText.includes('services/')`)
	f.put("shop/later", "1")
	b.Click("shop/")
	b.WaitUntil("the tree has the missed key", `[...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() === 'later')`)
	b.Click("leader")
	b.WaitForText("shop-7d4b9c-x2x7p")
	f.put("shop/leader", "shop-7d4b9c-9kq4d")
	b.WaitForText("shop-7d4b9c-9kq4d")
	f.putInBurst("shop/leader", "one of many")
	b.WaitForText("one of many")
	f.put("shop/leader", "shop-7d4b9c-9kq4d")
	b.WaitForText("shop-7d4b9c-9kq4d")
	b.Navigate("demo?key=shop/leader") // Reload, so that the watch has received no change yet.
	b.WaitForText("shop-7d4b9c-9kq4d", "Answered by")
	chromium.Evaluate[bool](b.Tab, strings.Replace(setHiddenJS, "%s", "true", 1))
	f.put("shop/leader", "shop-7d4b9c-x2x7p")
	chromium.Evaluate[bool](b.Tab, strings.Replace(setHiddenJS, "%s", "false", 1))
	b.WaitForText("shop-7d4b9c-x2x7p")
}

func testHistory(f *fixture, b *browser) {
	b.Navigate("demo?key=shop/settings")
	b.Click("Revisions")
	b.WaitForText("compared with", "created")
	b.WaitUntil("the diff shows both", `document.querySelector('.cm-deletedChunk')?.innerText.includes('10s')`)
	b.checkScreen("history")
	b.Click("2 created")
	b.Click("Bring 2 back…")
	b.WaitForText("This changes revision 3.")
	b.Click("Save")
	b.WaitForText("Saved as revision")
	if got := f.getValue("shop/settings"); !strings.Contains(got, "10s") {
		b.Errorf("brought back: %s", got)
	}
}

func testEdit(f *fixture, b *browser) {
	f.put("shop/windows", "a\r\nb")
	b.Navigate("demo?key=shop/windows&tab=edit")
	b.WaitUntil("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Press(kb.ArrowDown, kb.End, "c")
	b.checkScreen("edit")
	b.Click("Review")
	b.WaitForText("This changes revision")
	b.checkScreen("review")
	b.Click("Save")
	b.WaitForText("Saved as revision")
	if got := f.getValue("shop/windows"); got != "a\r\nbc" {
		b.Errorf("saved: %q", got)
	}
}

func testEditEmptyValue(f *fixture, b *browser) {
	emptyRevision := strconv.FormatInt(f.put("shop/empty", ""), 10)
	b.Navigate("demo?key=shop/empty")
	b.WaitForText("The value is empty.")
	b.Click("Edit")
	b.WaitUntil("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Press("full")
	b.Click("Review")
	b.Click("Save")
	b.WaitForText("Saved as revision")
	if got := f.getValue("shop/empty"); got != "full" {
		b.Errorf("saved: %q", got)
	}
	b.Navigate("demo?key=shop/empty&tab=history&revision=" + emptyRevision)
	b.Click("Bring " + emptyRevision + " back…")
	b.Click("Save")
	b.WaitForText("The value is empty.")
}

// testConflict verifies that the page shows a concurrent write to the user, and can keep both changes.
func testConflict(f *fixture, b *browser) {
	f.put("shop/settings", settingsJSON)
	b.Navigate("demo?key=shop/settings&tab=edit")
	b.WaitUntil("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Press(kb.ArrowDown, kb.End, ` "name": "shop",`)
	f.put("shop/settings", strings.Replace(settingsJSON, `"burst": 20`, `"burst": 50`, 1))
	b.WaitForText("The key has changed since you started editing.")
	b.Click("Review")
	b.WaitForText("Somebody changed this key", "What you read", "What is there now", "What you want")
	b.checkScreen("conflict")
	b.Click("Keep both")
	b.Click("Save")
	b.WaitForText("Saved as revision")
	if got := f.getValue("shop/settings"); !strings.Contains(got, `"burst": 50`) || !strings.Contains(got, `"name": "shop"`) {
		b.Errorf("saved: %s", got)
	}

	f.put("shop/gone", "1")
	b.Navigate("demo?key=shop/gone&tab=edit")
	b.WaitUntil("the text has the focus", `document.activeElement.matches('.cm-content') && document.activeElement.innerText === '1'`)
	b.Press("2")
	f.deleteKey("shop/gone")
	b.WaitForText("The key was deleted since you started editing.")
	b.Click("Review")
	b.WaitForText("Create it again with my text")
	b.Click("Discard my text")
}

// testBurstOfChanges verifies that the list of changes does not render again for each change.
func testBurstOfChanges(f *fixture, b *browser) {
	const keys = 40
	b.Navigate("demo?folder=burst/")
	b.WaitForText("Live", "below burst/")
	chromium.Evaluate[int](b.Tab,
		`new MutationObserver(() => window.renders++).observe(document.querySelector('.changes ol'), {childList: true}), window.renders = 0`)

	var puts []clientv3.Op
	for i := range keys {
		puts = append(puts, clientv3.OpPut(fmt.Sprint("burst/", i), "1"))
	}
	if _, err := f.Txn(f.Context()).Then(puts...).Commit(); err != nil {
		b.Fatal(err)
	}

	b.WaitUntil("all changes are listed", fmt.Sprint(`document.querySelectorAll('.changes li').length === `, keys))
	b.WaitUntil("they have a time", `/^\d\d:\d\d:\d\d$/.test(document.querySelector('.changes time').innerText)`)
	if renders := chromium.Evaluate[int](b.Tab, `window.renders`); renders > keys/4 {
		b.Errorf("the list rendered %d times for %d changes", renders, keys)
	}
	if _, err := f.Delete(f.Context(), "burst/", clientv3.WithPrefix()); err != nil {
		b.Fatal(err)
	}
}

func testCreateCopyRenameDelete(f *fixture, b *browser) {
	b.Navigate("demo?folder=shop/")
	b.Click("New key")
	b.WaitUntil("the name has the focus", `document.activeElement.matches('.new input')`)
	b.Press("new", kb.Tab, kb.Tab)
	b.WaitUntil("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Press("1")
	b.checkScreen("new")
	b.Click("Review")
	b.WaitForText("This key will be created")
	b.Click("Create")
	b.WaitForText("Saved as revision")
	b.Navigate("demo?screen=new&folder=shop/")
	b.WaitUntil("the name has the focus", `document.activeElement.matches('.new input')`)
	b.Press("new", kb.Enter)
	b.WaitForText("shop/new already exists")
	b.Click("Show that key")
	b.Click("Duplicate…")
	const dialogFocusedJS = `document.activeElement.matches('dialog input')`
	b.WaitUntil("the new name is asked for", dialogFocusedJS)
	b.Press("second") // This replaces the last segment of the key.
	b.checkScreen("dialog")
	b.Click("Duplicate")
	b.WaitUntil("the copy is shown", `location.hash.endsWith('shop/second')`)
	b.Click("Rename…")
	b.WaitUntil("the new name is asked for", dialogFocusedJS)
	b.Press("third", kb.Enter)
	b.WaitUntil("it has the new name", `location.hash.endsWith('shop/third')`)
	b.Click("Delete…")
	b.Click("Delete")
	b.WaitForText("Deleted.")
	b.WaitUntil("the deletion is listed", `/deleted\s+third/.test(document.querySelector('.changes li')?.innerText)`)
	b.Click("third")
	b.WaitForText("This is the value as of revision")
	b.Click("Bring it back…")
	b.Click("Create")
	b.WaitUntil("the key is restored", `document.querySelector('.cm-content')?.innerText === '1' && location.hash.endsWith('key=shop/third')`)
	for key, want := range map[string]string{"shop/new": "1", "shop/second": "", "shop/third": "1"} {
		if got := f.getValue(key); got != want {
			b.Errorf("%s is %q", key, got)
		}
	}
}

// testDeletedKey verifies that the last value of a deleted key is shown, even if the page did not observe the deletion.
func testDeletedKey(f *fixture, b *browser) {
	f.put("shop/lost", "first")
	lastRevision := strconv.FormatInt(f.put("shop/lost", "last"), 10)
	b.Navigate("demo?key=shop/lost")
	b.WaitUntil("it is shown", `document.querySelector('.cm-content')?.innerText === 'last'`)
	if _, err := f.Delete(f.Context(), "shop/lost"); err != nil {
		b.Fatal(err)
	}
	b.WaitForText("This key was deleted. It was last written at revision " + lastRevision)
	b.Navigate("demo?folder=shop/")
	b.WaitForText("Live")
	f.put("shop/lost-2", "a neighbour")
	b.Navigate("demo?folder=shop/&search=shop/lost")
	b.WaitForText("1 found")
	b.Click("Look for a deleted key of this name")
	b.Do(chromedp.Reload())
	b.WaitForText("This key was deleted. It was last written at revision " + lastRevision)
	b.checkScreen("deleted")
	b.Click("Revisions")
	b.WaitForText("deleted since", "created", "Bring "+lastRevision+" back…")
	b.Navigate("demo?key=shop/lost&tab=edit")
	b.Click("Bring it back…")
	b.Click("Create")
	b.WaitUntil("the key is restored", `document.querySelector('.cm-content')?.innerText === 'last' && location.hash.endsWith('key=shop/lost')`)
	b.WaitUntil("nothing says that it was deleted", `!document.querySelector('.note')`)
	if got := f.getValue("shop/lost"); got != "last" {
		b.Errorf("brought back: %q", got)
	}
}

// testRevealSecret verifies that Secret data is shown only on request, and that the request is logged.
func testRevealSecret(f *fixture, b *browser) {
	const password = "Y29ycmVjdCBob3JzZQ=="
	b.Navigate("demo?key=/registry/secrets/default/database")
	b.WaitForText("masked")
	b.WaitUntil("the password is hidden", `!document.body.innerText.includes('`+password+`')`)
	b.checkScreen("secret")
	if strings.Contains(f.log.String(), "reveal") {
		b.Error("the log says that it was revealed")
	}
	b.Click("Show them")
	b.WaitForText(password)
	if !strings.Contains(f.log.String(), "reveal") {
		b.Errorf("the log does not say that it was revealed:\n%s", f.log.String())
	}
}

// testRegistryIsReadOnly verifies that keys managed by Kubernetes cannot be edited, and that the page suggests kubectl.
func testRegistryIsReadOnly(_ *fixture, b *browser) {
	b.Navigate("demo?key=/registry/configmaps/default/web")
	b.WaitForText("kubectl edit configmap web -n default")
	b.WaitUntil("it cannot be edited", `![...document.querySelectorAll('.tabs a')].some(e => e.innerText.startsWith('Edit'))`)
	b.checkScreen("refused")
	b.WaitUntil("it cannot be renamed or deleted", `!/Rename…|Delete…/.test(document.body.innerText)`)
	b.Click("Duplicate…")
	b.WaitUntil("the copy is outside of /registry", `document.activeElement.value === 'copy/registry/configmaps/default/web'`)
	b.Press(kb.Escape)
	b.WaitUntil("the focus is where it was", `!document.querySelector('dialog') && document.activeElement.innerText === 'Duplicate…'`)
}

func testCompactedRevision(f *fixture, b *browser) {
	oldRevision := f.put("shop/leader", "a")
	f.put("shop/leader", "b")
	latestRevision := f.put("shop/leader", "c")
	if _, err := f.Compact(f.Context(), latestRevision, clientv3.WithCompactPhysical()); err != nil {
		b.Fatal(err)
	}
	b.Navigate("demo?key=shop/leader&revision=" + strconv.FormatInt(oldRevision, 10))
	b.WaitForText("This revision is gone")
	b.checkScreen("compacted")
	b.Click("Show the current value")
	b.WaitUntil("it is shown", `document.querySelector('.cm-content')?.innerText === 'c'`)
	b.Click("Revisions")
	b.WaitForText("etcd has compacted earlier revisions")
}

func testLeases(_ *fixture, b *browser) {
	b.Click("Leases")
	b.WaitForText("3600 s", "shop/session")
	b.checkScreen("leases")
	b.Navigate("demo?screen=new&folder=shop/")
	b.WaitUntil("the name has the focus", `document.activeElement.matches('.new input')`)
	b.Press("brief")
	chromium.Evaluate[bool](b.Tab,
		`(s => { s.value = 'new'; s.dispatchEvent(new Event('change', {bubbles: true})); return true })(document.querySelector('.new select'))`)
	b.WaitForText("Seconds")
	b.checkScreen("new-lease")
	b.Click("Review")
	b.Click("Create")
	b.WaitForText("Saved as revision", "Lease")
	b.Click("Leases")
	b.WaitForText("600 s", "shop/brief")
}

// testRestrictedUser verifies that a user who may read only one folder finds it in the tree.
func testRestrictedUser(_ *fixture, b *browser) {
	b.Navigate("team?folder=")
	b.WaitForText("Live", "mine/", "first/", "second")
	b.waitForContents(`mine/first/ 1 15 B, mine/second 14 B`)
	b.Click("second")
	b.WaitForText("of mine/second")
	b.Navigate("team?key=mine/first/a")
	b.WaitUntil("the tree selects the key", `document.querySelector('[aria-selected=true]')?.innerText.trim() === 'a'`)
	b.checkScreen("one-folder")
}

// testValueFormats verifies that encrypted, unknown and oversized values are shown as far as possible, with an explanation.
func testValueFormats(f *fixture, b *browser) {
	f.put("/registry/secrets/default/sealed", "k8s:enc:aescbc:v1:key1:\x8f\x01\x02")
	f.put("/registry/widgets/default/one", "k8s\x00\n\x18\n\x0eexample.org/v1\x12\x06Widget\x12\x09\n\x05hello\x10\x07")
	f.put("shop/large", strings.Repeat("0123456789abcdef", 80<<10))
	b.Navigate("demo?key=/registry/secrets/default/sealed")
	b.WaitForText("encrypted at rest", "6b 38 73 3a 65 6e 63")
	b.Navigate("demo?key=/registry/widgets/default/one")
	b.WaitForText(`1: "hello"`, "2: 7", "example.org/v1")
	b.checkScreen("unknown")
	b.Navigate("demo?key=shop/large")
	b.WaitForText("Values larger than 1 MiB are not shown", "Download")
}

// testContentSecurityPolicy verifies that the browser blocks injected markup, and reports it as a console error, which
// every story checks for.
func testContentSecurityPolicy(_ *fixture, b *browser) {
	if !chromium.Evaluate[bool](b.Tab, `(() => { try { document.createElement('p').innerHTML = '<b>'; return false } catch { return true } })()`) {
		b.Error("a text can become markup")
	}
	var messages []string
	for deadline := time.Now().Add(30 * time.Second); len(messages) == 0 && time.Now().Before(deadline); time.Sleep(30 * time.Millisecond) {
		messages = b.TakeConsoleErrors()
	}
	if !strings.Contains(strings.Join(messages, ""), "TrustedHTML") {
		b.Errorf("the browser reported no violation: %q", messages)
	}
}

// testFailover verifies that the page keeps working when the active member stops, and names that member.
func testFailover(f *fixture, b *browser) {
	b.Navigate("demo?folder=shop/")
	b.WaitForText("Answered by")
	for _, m := range f.members {
		address := strings.TrimPrefix(m.ClientURL, "http://")
		if chromium.Evaluate[bool](b.Tab, `document.querySelector('.active-member').innerText.includes('`+address+`')`) {
			m.Close()
			b.Navigate("demo?key=shop/logo")
			b.WaitForText("89 50 4e 47", address+" does not answer")
			b.checkScreen("member")
			return
		}
	}
	b.Error("the page names none of the members")
}

// testServerStopped verifies that the page reports a stopped explorer. It must run last.
func testServerStopped(f *fixture, b *browser) {
	b.Navigate("demo?key=shop/settings")
	b.WaitForText("limits", "leader")
	f.stopExplorer()
	b.Click("leader")
	b.WaitForText("The explorer does not answer")
	b.checkScreen("gone")
}

func testTheme(_ *fixture, b *browser) {
	const backgroundJS = `getComputedStyle(document.documentElement).backgroundColor`
	lightColor := chromium.Evaluate[string](b.Tab, backgroundJS)
	chromium.Evaluate[bool](b.Tab,
		`(s => { s.value = 'dark'; s.dispatchEvent(new Event('change', {bubbles: true})); return true })(document.querySelector('.theme select'))`)
	b.WaitUntil("it is dark", backgroundJS+" !== "+chromium.Quote(lightColor))
	b.Do(chromedp.Reload())
	b.WaitUntil("it stays dark", backgroundJS+" !== "+chromium.Quote(lightColor))
}
