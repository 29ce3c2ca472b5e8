//go:build page || e2e

// Package chromium lets tests operate the explorer's page in a real browser.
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

// Tab is a tab in a dedicated browser process. Its methods fail the test on errors.
type Tab struct {
	testing.TB
	ctx     context.Context
	baseURL string
	mu      sync.Mutex
	// consoleErrors holds the exceptions and policy violations that the browser has reported.
	consoleErrors []string
}

// findBinary returns the path of Chromium, from $CHROMIUM or the PATH.
func findBinary(t testing.TB) string {
	for _, name := range []string{os.Getenv("CHROMIUM"), "chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); name != "" && err == nil {
			return path
		}
	}
	t.Fatal("Chromium is missing: install it, or say where it is with CHROMIUM=/path/to/it")
	return ""
}

// Launch starts a browser and opens url, which is the explorer's link with its token. The URL must contain "/?".
func Launch(t testing.TB, url string) *Tab {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(findBinary(t)), chromedp.UserDataDir(t.TempDir()),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.DisableGPU,
		chromedp.Flag("ignore-certificate-errors", true)) // Explorer pods use self-signed certificates.
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // The sandbox does not work for root.
	}
	ctx, cancel := chromedp.NewExecAllocator(t.Context(), options...)
	t.Cleanup(cancel)
	b := &Tab{TB: t, baseURL: url[:strings.Index(url, "/?")]}
	ignoreError := func(string, ...any) {} // A newer Chromium sends events that chromedp does not know.
	b.ctx, cancel = chromedp.NewContext(ctx, chromedp.WithListener(b.onEvent), chromedp.WithErrorf(ignoreError))
	t.Cleanup(cancel)
	if err := chromedp.Do(b.ctx); err != nil { // The browser lives as long as the context of the first action.
		t.Fatal(err)
	}
	b.Do(chromedp.Navigate(url))
	b.WaitUntil("the page has loaded", `document.querySelector('main')`)
	return b
}

// Cookies returns the page's cookies, so that an HTTP client can share its session.
func (b *Tab) Cookies() (cookies []*http.Cookie) {
	b.Helper()
	b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		result, err := chromedp.Call(ctx, network.GetCookies, network.GetCookiesParams{})
		for _, c := range result.Cookies {
			cookies = append(cookies, &http.Cookie{Name: c.Name, Value: c.Value})
		}
		return err
	}))
	return cookies
}

func (b *Tab) onEvent(event any) {
	switch event := event.(type) {
	case *runtime.EventExceptionThrown:
		out, _ := json.Marshal(event.ExceptionDetails)
		b.recordConsoleError(string(out))
	case *cdplog.EventEntryAdded:
		if event.Entry.Source != cdplog.EntrySourceNetwork { // The tests provoke HTTP errors on purpose.
			b.recordConsoleError(event.Entry.Text + " " + event.Entry.URL)
		}
	}
}

func (b *Tab) recordConsoleError(message string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.consoleErrors = append(b.consoleErrors, message)
}

// TakeConsoleErrors returns the errors that the browser has reported since the previous call.
func (b *Tab) TakeConsoleErrors() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	messages := b.consoleErrors
	b.consoleErrors = nil
	return messages
}

// Do runs arbitrary chromedp actions, with a timeout of 30 seconds.
func (b *Tab) Do(actions ...chromedp.Action[chromedp.Void]) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, 30*time.Second)
	defer cancel()
	if err := chromedp.Do(ctx, actions...); err != nil {
		b.Fatal(err)
	}
}

// Evaluate returns the value of a JavaScript expression. It awaits the value if it is a promise.
func Evaluate[T any](b *Tab, expression string) T {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, 30*time.Second)
	defer cancel()
	result, err := chromedp.Run(ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
	if err != nil {
		b.Fatal(err)
	}
	return result
}

// WaitUntil waits up to 30 seconds for a JavaScript condition. On timeout, it takes a screenshot and fails with the
// page's text.
func (b *Tab) WaitUntil(description, condition string) {
	b.Helper()
	var err error
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); time.Sleep(30 * time.Millisecond) {
		// An evaluation during a navigation never returns, so each attempt has a short timeout.
		ctx, cancel := context.WithTimeout(b.ctx, time.Second)
		var ok bool
		ok, err = chromedp.Run(ctx, chromedp.Evaluate[bool]("Boolean("+condition+")"))
		cancel()
		if ok {
			return
		}
	}
	b.SaveScreenshot("failed")
	text := Evaluate[string](b, "location.hash + '\\n' + document.body.innerText")
	b.Fatalf("timed out waiting until %s (%s): %v\ndist/explorer/failed.png shows it:\n%.3000s", description, condition, err, text)
}

// WaitForText waits until each text appears anywhere on the page.
func (b *Tab) WaitForText(texts ...string) {
	b.Helper()
	for _, text := range texts {
		b.WaitUntil("the page shows "+text, fmt.Sprintf("document.body.innerText.includes(%s)", Quote(text)))
	}
}

// Quote returns text as a JavaScript string literal.
func Quote(text string) string {
	out, _ := json.Marshal(text)
	return string(out)
}

// findClickableJS finds a clickable element by its label, or else by the first words of its label.
const findClickableJS = `((text, all) => all.find(e => e.visibleText === text) ?? all.find(e => e.visibleText.startsWith(text + ' ')))(%s,
	[...(document.querySelector('dialog[open]') ?? document).querySelectorAll('a, button, summary, [role=treeitem]')]
		.filter(e => e.checkVisibility()).map(e => Object.assign(e, {visibleText: e.innerText.trim().replace(/\s+/g, ' ')})))`

// Click waits for the element with the given label, and clicks it with the mouse.
func (b *Tab) Click(text string) {
	b.Helper()
	elementJS := fmt.Sprintf(findClickableJS, Quote(text))
	b.WaitUntil(text+" is clickable", elementJS)
	point := Evaluate[struct{ X, Y float64 }](b, `(e => { e.scrollIntoView({block: 'nearest'}); const r = e.getBoundingClientRect();
		return {X: r.x + Math.min(r.width / 2, 60), Y: r.y + r.height / 2}; })(`+elementJS+`)`)
	b.Do(chromedp.MouseClickXY(point.X, point.Y))
}

// Press types keys into the focused element.
func (b *Tab) Press(keys ...string) {
	b.Helper()
	for _, key := range keys {
		b.Do(chromedp.KeyEvent(key))
	}
}

// Paste inserts text into the focused element in one event. Typing a thousand characters is slow on a busy machine.
func (b *Tab) Paste(text string) {
	b.Helper()
	b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, input.InsertText, input.InsertTextParams{Text: text})
		return err
	}))
}

// Find types text into the page's search box and submits it.
func (b *Tab) Find(text string) {
	b.Helper()
	b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		// Send the shortcut as one event. chromedp sends two, which would type "/" even though the page handles it as
		// a shortcut.
		_, err := chromedp.Call(ctx, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyDown, Key: "/", Text: "/"})
		return err
	}))
	b.WaitUntil("the box has the focus", `document.activeElement.id === 'find'`)
	b.Press(text, kb.Enter)
}

// Navigate loads the page with the given URL fragment, as if the user followed a link.
func (b *Tab) Navigate(fragment string) {
	b.Helper()
	b.Do(chromedp.Navigate("about:blank"), chromedp.Navigate(b.baseURL+"/#"+fragment))
	b.WaitUntil("the page has loaded", `document.querySelector('main')`)
}

// EmulateDisplay sets the preferred color scheme ("light" or "dark") and the viewport size in pixels.
func (b *Tab) EmulateDisplay(theme string, width, height int64) {
	b.Helper()
	b.Do(chromedp.EmulateViewport(width, height), chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}}})
		return err
	}))
}

// SaveScreenshot writes a screenshot to dist/explorer/NAME.png.
func (b *Tab) SaveScreenshot(name string) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, 30*time.Second)
	defer cancel()
	screenshot, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	if err != nil {
		b.Fatal(err)
	}
	dir := filepath.Join("..", "..", "dist", "explorer")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		b.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, name+".png"), screenshot, 0o644); err != nil {
		b.Fatal(err)
	}
}
