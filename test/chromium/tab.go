// Package chromium lets tests do in a real browser what a person can do with the explorer's page.
package chromium

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	cdplog "github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// Tab is one tab of a browser of its own.
type Tab struct {
	testing.TB
	ctx  context.Context
	base string
	mu   sync.Mutex
	// complaints are what the browser says of the page: exceptions, and what its policy forbids.
	complaints []string
}

// program finds Chromium: where CHROMIUM says, or on the PATH.
func program(t testing.TB) string {
	for _, name := range []string{os.Getenv("CHROMIUM"), "chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); name != "" && err == nil {
			return path
		}
	}
	t.Fatal("Chromium is missing: install it, or say where it is with CHROMIUM=/path/to/it")
	return ""
}

// Launch opens a page of the explorer: a URL with its token.
func Launch(t testing.TB, url string) *Tab {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(program(t)), chromedp.UserDataDir(t.TempDir()),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.DisableGPU,
		chromedp.Flag("ignore-certificate-errors", true)) // pods make their own
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // root cannot have one
	}
	ctx, cancel := chromedp.NewExecAllocator(t.Context(), options...)
	t.Cleanup(cancel)
	b := &Tab{TB: t, base: url[:strings.Index(url, "/?")]}
	isNewer := func(string, ...any) {} // events that chromedp does not know are no errors
	b.ctx, cancel = chromedp.NewContext(ctx, chromedp.WithListener(b.listen), chromedp.WithErrorf(isNewer))
	t.Cleanup(cancel)
	if err := chromedp.Do(b.ctx); err != nil { // the browser lives as long as the context of what is done first
		t.Fatal(err)
	}
	b.Do(chromedp.Navigate(url))
	b.Until("the page is there", `document.querySelector('main')`)
	return b
}

// Cookies are those of the page, for who asks its server the same way.
func (b *Tab) Cookies() (all []*http.Cookie) {
	b.Helper()
	b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		found, err := chromedp.Call(ctx, network.GetCookies, network.GetCookiesParams{})
		for _, c := range found.Cookies {
			all = append(all, &http.Cookie{Name: c.Name, Value: c.Value})
		}
		return err
	}))
	return all
}

func (b *Tab) listen(event any) {
	switch event := event.(type) {
	case *runtime.EventExceptionThrown:
		out, _ := json.Marshal(event.ExceptionDetails)
		b.complain(string(out))
	case *cdplog.EventEntryAdded:
		if event.Entry.Source != cdplog.EntrySourceNetwork { // answers that are no success are part of the tests
			b.complain(event.Entry.Text + " " + event.Entry.URL)
		}
	}
}

func (b *Tab) complain(of string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.complaints = append(b.complaints, of)
}

// Complained tells what the browser has complained of since it was asked before.
func (b *Tab) Complained() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := b.complaints
	b.complaints = nil
	return all
}

// Do is for what has no name here.
func (b *Tab) Do(actions ...chromedp.Action[chromedp.Void]) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, 30*time.Second)
	defer cancel()
	if err := chromedp.Do(ctx, actions...); err != nil {
		b.Fatal(err)
	}
}

// Ask evaluates an expression, or awaits what it promises.
func Ask[T any](b *Tab, expression string) T {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, 30*time.Second)
	defer cancel()
	answer, err := chromedp.Run(ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
	if err != nil {
		b.Fatal(err)
	}
	return answer
}

// Until waits for something to be true, and shows what is there if it does not come.
func (b *Tab) Until(what, condition string) {
	b.Helper()
	var err error
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); time.Sleep(30 * time.Millisecond) {
		// While one page follows another there is nobody to ask, and no answer comes.
		ctx, cancel := context.WithTimeout(b.ctx, time.Second)
		var isSo bool
		isSo, err = chromedp.Run(ctx, chromedp.Evaluate[bool]("Boolean("+condition+")"))
		cancel()
		if isSo {
			return
		}
	}
	b.Shot("failed")
	text := Ask[string](b, "location.hash + '\\n' + document.body.innerText")
	b.Fatalf("not so: %s (%s): %v\ndist/explorer/failed.png shows it:\n%.3000s", what, condition, err, text)
}

// Sees waits for a text, anywhere on the page.
func (b *Tab) Sees(texts ...string) {
	b.Helper()
	for _, text := range texts {
		b.Until("one sees "+text, fmt.Sprintf("document.body.innerText.includes(%s)", Quote(text)))
	}
}

// Quote writes a text as JavaScript does.
func Quote(text string) string {
	out, _ := json.Marshal(text)
	return string(out)
}

// named finds what can be pressed by what it says, or how that begins.
const named = `((text, all) => all.find(e => e.says === text) ?? all.find(e => e.says.startsWith(text + ' ')))(%s,
	[...(document.querySelector('dialog[open]') ?? document).querySelectorAll('a, button, summary, [role=treeitem]')]
		.filter(e => e.checkVisibility()).map(e => Object.assign(e, {says: e.innerText.trim().replace(/\s+/g, ' ')})))`

// Click presses what has this text, with the mouse.
func (b *Tab) Click(text string) {
	b.Helper()
	find := fmt.Sprintf(named, Quote(text))
	b.Until("there is "+text+" to press", find)
	at := Ask[struct{ X, Y float64 }](b, `(e => { e.scrollIntoView({block: 'nearest'}); const r = e.getBoundingClientRect();
		return {X: r.x + Math.min(r.width / 2, 60), Y: r.y + r.height / 2}; })(`+find+`)`)
	b.Do(chromedp.MouseClickXY(at.X, at.Y))
}

// Press types keys, where the focus is.
func (b *Tab) Press(keys ...string) {
	b.Helper()
	for _, key := range keys {
		b.Do(chromedp.KeyEvent(key))
	}
}

// Paste puts a text where the focus is, at once: a busy machine takes long to type a thousand characters.
func (b *Tab) Paste(text string) {
	b.Helper()
	b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, input.InsertText, input.InsertTextParams{Text: text})
		return err
	}))
}

// Find types something into the box that finds keys.
func (b *Tab) Find(text string) {
	b.Helper()
	b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		// In one event: chromedp's two would type it even where the page takes it for a command.
		_, err := chromedp.Call(ctx, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyDown, Key: "/", Text: "/"})
		return err
	}))
	b.Until("the box has the focus", `document.activeElement.id === 'find'`)
	b.Press(text, kb.Enter)
}

// At shows a place, as a link to it would.
func (b *Tab) At(place string) {
	b.Helper()
	b.Do(chromedp.Navigate("about:blank"), chromedp.Navigate(b.base+"/#"+place))
	b.Until("the page is there", `document.querySelector('main')`)
}

// Looks sets the theme that the system wishes, and the size of the window.
func (b *Tab) Looks(theme string, width, height int64) {
	b.Helper()
	b.Do(chromedp.EmulateViewport(width, height), chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}}})
		return err
	}))
}

// Shot takes a picture: dist/explorer has it.
func (b *Tab) Shot(name string) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, 30*time.Second)
	defer cancel()
	picture, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	if err != nil {
		b.Fatal(err)
	}
	folder := filepath.Join("..", "..", "dist", "explorer")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		b.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, name+".png"), picture, 0o644); err != nil {
		b.Fatal(err)
	}
}
