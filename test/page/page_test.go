//go:build page

package page

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/chromium"
)

const wide, high = 1280, 800

// One browser looks at one etcd, a story after another: starting both takes longer than all of them.
func TestExplorerCluster(t *testing.T) {
	w, url := newWorld(t)
	b := &browser{chromium.Launch(t, url)}
	b.Looks("light", wide, high)
	for _, story := range []struct {
		name string
		tell func(*world, *browser)
	}{
		{"targets", targets}, {"jump", jump}, {"many siblings", manySiblings}, {"search", search}, {"names", names},
		{"live", live}, {"history", history}, {"edit", edit}, {"edit an empty value", editEmpty}, {"conflict", conflict}, {"create, copy, rename, delete", moves},
		{"deleted", deleted}, {"secret", secret}, {"registry", registry}, {"tour", tour}, {"compacted", compacted},
		{"leases", leases}, {"formats", formats}, {"one folder", oneFolder}, {"policy", policy}, {"theme", theme}, {"member", member}, {"gone", gone},
	} {
		isTold := false
		isOver := t.Run(story.name, func(t *testing.T) {
			w.TB, b.TB = t, t
			story.tell(w, b)
			for _, complaint := range b.Complained() {
				t.Error("the browser complains: " + complaint)
			}
			isTold = true
		})
		if !isTold && !isOver { // with -run, some are left out
			break // the next one would begin somewhere else
		}
	}
	w.TB, b.TB = t, t
}

func targets(_ *world, b *browser) {
	b.Sees("Clusters", "3 of 3 members answer", "1 of 1 members answer", "leader")
	b.look("targets")
}

// What is typed leads to the first key that begins so. The address says where one is.
func jump(_ *world, b *browser) {
	b.Click("Control plane")
	b.Sees("deployments/")
	b.look("folder")
	b.Find("/registry/dep")
	b.Until("the folder is shown", `location.hash === '#control-plane?folder=/registry/deployments/'`)
	b.Until("the tree has the focus", `document.activeElement.id === 'tree'`)
	// Its only folder has nothing beside it, and was opened too.
	b.Until("the folder is the active one", `document.getElementById(document.activeElement.getAttribute('aria-activedescendant'))?.innerText.trim() === 'deployments/default/'`)
	b.Until("its keys are there", `[...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() === 'web')`)
	b.Press(kb.ArrowRight, kb.Enter)
	b.Sees("apiVersion", "Stored as")
	b.Do(chromedp.NavigateBack())
	b.Until("the folder is shown again", `document.querySelector('h1').innerText === 'deployments/'`)
	b.Do(chromedp.NavigateForward(), chromedp.Reload())
	b.Sees("apiVersion")
	b.Until("the tree shows where one is", `document.querySelector('[aria-selected=true]')?.innerText.trim() === 'web'`)
	b.Until("everything has its colour", `[...document.querySelectorAll('.cm-line')].find(l => l.innerText.includes('containerPort')).querySelector('span')`)
	b.look("key")
}

func manySiblings(_ *world, b *browser) {
	b.At("demo?folder=shop/orders/")
	b.Sees("00000")
	b.Until("the tree has the focus", `document.getElementById('tree').focus() === undefined`)
	for _, rows := range []string{"100", "200", "300"} {
		b.Until("so many rows are there", `document.getElementById('tree').scrollHeight > 26 * `+rows)
		b.Press(kb.End)
	}
	b.Until("it scrolled to the last ones", `[...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() >= '00299')`)
	b.Find("shop/orders/02500")
	b.Sees(`{"total": 2500}`, "Earlier keys", "02510")
	b.Press(kb.ArrowDown, kb.Enter)
	b.Sees(`{"total": 2501}`)
}

func search(_ *world, b *browser) {
	b.Find("9kq4d")
	b.Sees("1 found", "/registry/pods/default/web-7d4b9c-9kq4d")
	b.Find("total")
	b.Sees("No key has")
	b.At("demo?folder=shop/&search=orders/0")
	b.Sees("The first 1000 found")
	b.Find("web-")
	b.Sees("3 found")
	b.look("search")
	b.At("demo?folder=/registry/pods/")
	b.Click("Search below")
	b.Until("the box has the focus", `document.activeElement.id === 'find'`)
	b.Press("web", kb.Enter)
	b.Sees("2 found below /registry/pods/")
	b.Press(kb.Escape)
	b.Until("the tree is back", `document.activeElement.id === 'tree'`)
}

// The name of a key is never markup, and shows each of its bytes.
func names(_ *world, b *browser) {
	b.At("demo?folder=shop/")
	b.Click("<img src=x onerror=alert(1)>")
	b.Sees("<script>alert(2)</script>", `odd \xff\x01\u{202e}name`)
	b.Until("nothing became an image", `!document.querySelector('img')`)
	b.Find(`shop/odd \xff\x01`)
	b.Sees("a key is any bytes")
	b.Click("logo")
	b.Sees("89 50 4e 47")
	b.look("bytes")
}

// Changes are seen while somebody looks, and those of meanwhile afterwards.
func live(w *world, b *browser) {
	b.At("demo?folder=shop/")
	b.Sees("Live")
	w.put("shop/news", "1")
	b.Until("the tree has the new key", `[...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() === 'news')`)
	b.Until("it is told", `document.querySelector('.changes li')?.innerText.includes('created')`)
	const hide = `Object.defineProperty(document, 'hidden', {value: %s, configurable: true}), document.dispatchEvent(new Event('visibilitychange'))`
	chromium.Ask[bool](b.Tab, strings.Replace(hide, "%s", "true", 1))
	b.Sees("Paused")
	if _, err := w.Delete(w.Context(), "shop/news"); err != nil {
		b.Fatal(err)
	}
	chromium.Ask[bool](b.Tab, strings.Replace(hide, "%s", "false", 1))
	b.Sees("deleted")
	b.Until("the tree has it no more", `![...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() === 'news')`)
	b.Click("/")
	b.Until("another folder is watched", `location.hash.endsWith('folder=/')`)
	b.Sees("services/") // and nothing moves any more
	w.put("shop/later", "1")
	b.Click("shop/")
	b.Until("the tree has what came meanwhile", `[...document.querySelectorAll('[role=treeitem]')].some(e => e.innerText.trim() === 'later')`)
	b.Click("leader")
	b.Sees("shop-7d4b9c-x2x7p")
	w.put("shop/leader", "shop-7d4b9c-9kq4d")
	b.Sees("shop-7d4b9c-9kq4d")
	w.putMany("shop/leader", "one of many")
	b.Sees("one of many")
	w.put("shop/leader", "shop-7d4b9c-9kq4d")
	b.Sees("shop-7d4b9c-9kq4d")
	b.At("demo?key=shop/leader") // anew: nothing has changed since
	b.Sees("shop-7d4b9c-9kq4d", "Answered by")
	chromium.Ask[bool](b.Tab, strings.Replace(hide, "%s", "true", 1))
	w.put("shop/leader", "shop-7d4b9c-x2x7p")
	chromium.Ask[bool](b.Tab, strings.Replace(hide, "%s", "false", 1))
	b.Sees("shop-7d4b9c-x2x7p")
}

func history(w *world, b *browser) {
	b.At("demo?key=shop/settings")
	b.Click("History")
	b.Sees("compared with", "created")
	b.Until("the diff shows both", `document.querySelector('.cm-deletedChunk')?.innerText.includes('10s')`)
	b.look("history")
	b.Click("2 created")
	b.Click("Bring 2 back…")
	b.Sees("This changes revision 3.")
	b.Click("Save")
	b.Sees("Saved as revision")
	if got := w.value("shop/settings"); !strings.Contains(got, "10s") {
		b.Errorf("brought back: %s", got)
	}
}

func edit(w *world, b *browser) {
	w.put("shop/windows", "a\r\nb")
	b.At("demo?key=shop/windows&tab=edit")
	b.Until("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Press(kb.ArrowDown, kb.End, "c")
	b.look("edit")
	b.Click("Review")
	b.Sees("This changes revision")
	b.look("review")
	b.Click("Save")
	b.Sees("Saved as revision")
	if got := w.value("shop/windows"); got != "a\r\nbc" {
		b.Errorf("saved: %q", got)
	}
}

func editEmpty(w *world, b *browser) {
	empty := strconv.FormatInt(w.put("shop/empty", ""), 10)
	b.At("demo?key=shop/empty")
	b.Sees("The value is empty.")
	b.Click("Edit")
	b.Until("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Press("full")
	b.Click("Review")
	b.Click("Save")
	b.Sees("Saved as revision")
	if got := w.value("shop/empty"); got != "full" {
		b.Errorf("saved: %q", got)
	}
	b.At("demo?key=shop/empty&tab=history&revision=" + empty)
	b.Click("Bring " + empty + " back…")
	b.Until("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Click("Review")
	b.Click("Save")
	b.Sees("The value is empty.")
}

// Somebody else saves first. Nothing is lost, and nothing is overwritten unseen.
func conflict(w *world, b *browser) {
	w.put("shop/settings", settings)
	b.At("demo?key=shop/settings&tab=edit")
	b.Until("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Press(kb.ArrowDown, kb.End, ` "name": "shop",`)
	w.put("shop/settings", strings.Replace(settings, `"burst": 20`, `"burst": 50`, 1))
	b.Sees("The key has changed since you started editing.")
	b.Click("Review")
	b.Click("Save")
	b.Sees("Somebody changed this key", "What you read", "What is there now", "What you want")
	b.look("conflict")
	b.Click("Keep both")
	b.Click("Save")
	b.Sees("Saved as revision")
	if got := w.value("shop/settings"); !strings.Contains(got, `"burst": 50`) || !strings.Contains(got, `"name": "shop"`) {
		b.Errorf("saved: %s", got)
	}
}

func moves(w *world, b *browser) {
	b.At("demo?folder=shop/")
	b.Click("New key")
	b.Until("the name has the focus", `document.activeElement.matches('.new input')`)
	b.Press("new", kb.Tab, kb.Tab)
	b.Until("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.Press("1")
	b.look("new")
	b.Click("Review")
	b.Sees("This key will be created")
	b.Click("Create")
	b.Sees("Saved as revision")
	b.At("demo?screen=new&folder=shop/")
	b.Until("the name has the focus", `document.activeElement.matches('.new input')`)
	b.Press("new", kb.Enter)
	b.Click("Create")
	b.Sees("shop/new already exists")
	b.Click("Show that key")
	b.Click("Duplicate…")
	const isAsked = `document.activeElement.matches('dialog input')`
	b.Until("the new name is asked for", isAsked)
	b.Press("second") // in place of the last part
	b.look("dialog")
	b.Click("Duplicate")
	b.Until("the copy is shown", `location.hash.endsWith('shop/second')`)
	b.Click("Rename…")
	b.Until("the new name is asked for", isAsked)
	b.Press("third", kb.Enter)
	b.Until("it has the new name", `location.hash.endsWith('shop/third')`)
	b.Click("Delete…")
	b.Click("Delete")
	b.Sees("Deleted.")
	b.Until("the folder tells it", `/deleted\s+third/.test(document.querySelector('.changes li')?.innerText)`)
	b.Click("third")
	b.Sees("This is the value as of revision")
	b.Click("Bring it back…")
	b.Click("Review")
	b.Click("Create")
	b.Until("it is there again", `document.querySelector('.cm-content')?.innerText === '1' && location.hash.endsWith('key=shop/third')`)
	for key, want := range map[string]string{"shop/new": "1", "shop/second": "", "shop/third": "1"} {
		if got := w.value(key); got != want {
			b.Errorf("%s is %q", key, got)
		}
	}
}

// A key that was deleted is shown as it was last, also to whoever did not see it go.
func deleted(w *world, b *browser) {
	w.put("shop/lost", "first")
	last := strconv.FormatInt(w.put("shop/lost", "last"), 10)
	b.At("demo?key=shop/lost")
	b.Until("it is shown", `document.querySelector('.cm-content')?.innerText === 'last'`)
	if _, err := w.Delete(w.Context(), "shop/lost"); err != nil {
		b.Fatal(err)
	}
	b.Sees("This key was deleted. It was last written at revision " + last)
	b.At("demo?folder=shop/")
	b.Sees("Live")
	w.put("shop/lost-2", "a neighbour")
	b.At("demo?folder=shop/&search=shop/lost")
	b.Sees("1 found")
	b.Click("Look for a deleted key of this name")
	b.Do(chromedp.Reload())
	b.Sees("This key was deleted. It was last written at revision " + last)
	b.look("deleted")
	b.Click("History")
	b.Sees("deleted since", "created", "Bring "+last+" back…")
	b.At("demo?key=shop/lost&tab=edit")
	b.Click("Bring it back…")
	b.Click("Review")
	b.Click("Create")
	b.Until("it is there again", `document.querySelector('.cm-content')?.innerText === 'last' && location.hash.endsWith('key=shop/lost')`)
	b.Until("nothing says that it was deleted", `!document.querySelector('.note')`)
	if got := w.value("shop/lost"); got != "last" {
		b.Errorf("brought back: %q", got)
	}
}

// Values of Secrets are shown to whoever asks for them, and the log says so.
func secret(w *world, b *browser) {
	const password = "Y29ycmVjdCBob3JzZQ=="
	b.At("demo?key=/registry/secrets/default/database")
	b.Sees("masked")
	b.Until("it is not there", `!document.body.innerText.includes('`+password+`')`)
	b.look("secret")
	if strings.Contains(w.log.String(), "reveal") {
		b.Error("the log says that it was revealed")
	}
	b.Click("Show them")
	b.Sees(password)
	if !strings.Contains(w.log.String(), "reveal") {
		b.Errorf("the log does not say that it was revealed:\n%s", w.log.String())
	}
}

// What Kubernetes keeps is not edited here: one sees what to do instead.
func registry(_ *world, b *browser) {
	b.At("demo?key=/registry/configmaps/default/web")
	b.Sees("kubectl edit configmap web -n default")
	b.Until("it cannot be edited", `![...document.querySelectorAll('.tabs a')].some(e => e.innerText.startsWith('Edit'))`)
	b.look("refused")
	b.Click("Delete…")
	b.Click("Delete")
	b.Sees("Use kubectl delete")
	b.Press(kb.Escape)
	b.Until("the focus is where it was", `!document.querySelector('dialog') && document.activeElement.innerText === 'Delete…'`)
}

func compacted(w *world, b *browser) {
	old := w.put("shop/leader", "a")
	w.put("shop/leader", "b")
	now := w.put("shop/leader", "c")
	if _, err := w.Compact(w.Context(), now, clientv3.WithCompactPhysical()); err != nil {
		b.Fatal(err)
	}
	b.At("demo?key=shop/leader&revision=" + strconv.FormatInt(old, 10))
	b.Sees("This revision is gone")
	b.look("compacted")
	b.Click("Show the current value")
	b.Until("it is shown", `document.querySelector('.cm-content')?.innerText === 'c'`)
	b.Click("History")
	b.Sees("etcd has compacted earlier revisions")
}

func leases(_ *world, b *browser) {
	b.Click("Leases")
	b.Sees("3600 s", "shop/session")
	b.look("leases")
	b.At("demo?screen=new&folder=shop/")
	b.Until("the name has the focus", `document.activeElement.matches('.new input')`)
	b.Press("brief")
	chromium.Ask[bool](b.Tab, `(s => { s.value = 'new'; s.dispatchEvent(new Event('change', {bubbles: true})); return true })(document.querySelector('.new select'))`)
	b.Sees("Seconds")
	b.look("new-lease")
	b.Click("Review")
	b.Click("Create")
	b.Sees("Saved as revision", "Lease")
	b.Click("Leases")
	b.Sees("600 s", "shop/brief")
}

// Who may read a single folder types its name, and sees its keys.
func oneFolder(_ *world, b *browser) {
	b.At("team?folder=")
	b.Sees("Find a folder by its name.")
	b.Find("mine/")
	b.Sees("first/", "second")
	b.Click("second")
	b.Sees("of mine/second")
	b.At("team?key=mine/first/a")
	b.Until("the tree shows where one is", `document.querySelector('[aria-selected=true]')?.innerText.trim() === 'a'`)
	b.look("one-folder")
}

// Whatever a value is, one sees as much of it as can be shown, and why not more.
func formats(w *world, b *browser) {
	w.put("/registry/secrets/default/sealed", "k8s:enc:aescbc:v1:key1:\x8f\x01\x02")
	w.put("/registry/widgets/default/one", "k8s\x00\n\x18\n\x0eexample.org/v1\x12\x06Widget\x12\x09\n\x05hello\x10\x07")
	w.put("shop/large", strings.Repeat("0123456789abcdef", 80<<10))
	b.At("demo?key=/registry/secrets/default/sealed")
	b.Sees("encrypted at rest", "6b 38 73 3a 65 6e 63")
	b.At("demo?key=/registry/widgets/default/one")
	b.Sees(`1: "hello"`, "2: 7", "example.org/v1")
	b.look("unknown")
	b.At("demo?key=shop/large")
	b.Sees("Values larger than 1 MiB are not shown", "Download")
}

// What a key or a value might make the page do, the browser refuses. It says so, where all these stories look for it.
func policy(_ *world, b *browser) {
	if !chromium.Ask[bool](b.Tab, `(() => { try { document.createElement('p').innerHTML = '<b>'; return false } catch { return true } })()`) {
		b.Error("a text can become markup")
	}
	var said []string
	for end := time.Now().Add(30 * time.Second); len(said) == 0 && time.Now().Before(end); time.Sleep(30 * time.Millisecond) {
		said = b.Complained()
	}
	if !strings.Contains(strings.Join(said, ""), "TrustedHTML") {
		b.Errorf("the browser says nothing of it: %q", said)
	}
}

// A member ends while somebody looks: another one answers, and the page says so, without getting in the way.
func member(w *world, b *browser) {
	b.At("demo?folder=shop/")
	b.Sees("Answered by")
	for _, m := range w.members {
		if address := strings.TrimPrefix(m.Client, "http://"); chromium.Ask[bool](b.Tab, `document.querySelector('.answering').innerText.includes('`+address+`')`) {
			m.Close()
			b.At("demo?key=shop/logo")
			b.Sees("89 50 4e 47", address+" does not answer")
			b.look("member")
			return
		}
	}
	b.Error("the page names no member that there is")
}

// gone comes last: the explorer was ended, and the page says so.
func gone(w *world, b *browser) {
	b.At("demo?key=shop/settings")
	b.Sees("limits", "leader")
	w.end()
	b.Click("leader")
	b.Sees("The explorer does not answer")
	b.look("gone")
}

func theme(_ *world, b *browser) {
	const ground = `getComputedStyle(document.documentElement).backgroundColor`
	light := chromium.Ask[string](b.Tab, ground)
	chromium.Ask[bool](b.Tab, `(s => { s.value = 'dark'; s.dispatchEvent(new Event('change', {bubbles: true})); return true })(document.querySelector('.theme select'))`)
	b.Until("it is dark", ground+" !== "+chromium.Quote(light))
	b.Do(chromedp.Reload())
	b.Until("it stays dark", ground+" !== "+chromium.Quote(light))
}
