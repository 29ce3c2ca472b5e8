//go:build e2e

package e2e

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/quorate/quorate/test/chromium"
)

// browser drives the explorer that `kubectl quorate ui` serves. Tests that read many keys call the explorer's API
// directly, with the page's cookie.
type browser struct {
	t        *testing.T
	tab      *chromium.Tab
	http     *http.Client
	apiURL   string
	cmd      *exec.Cmd
	stopOnce sync.Once
}

var explorerLink = regexp.MustCompile(`http://127\.0\.0\.1:\d+/\?token=\S+`)

// startExplorer runs a plugin command that serves the explorer, and opens the printed link in a browser.
func (ns *namespace) startExplorer(args ...string) *browser {
	ns.t.Helper()
	jar, err := cookiejar.New(nil)
	must(ns.t, err)
	b := &browser{t: ns.t, http: &http.Client{Jar: jar}, cmd: ns.pluginCommand(longContext(ns.t), append(args, "--no-browser")...)}
	var stderr bytes.Buffer
	b.cmd.Stderr = &stderr
	out, err := b.cmd.StdoutPipe()
	must(ns.t, err)
	must(ns.t, b.cmd.Start())
	ns.t.Cleanup(b.stop)
	link := ""
	for lines := bufio.NewScanner(out); link == "" && lines.Scan(); {
		link = explorerLink.FindString(lines.Text())
	}
	if link == "" {
		b.stop()
		ns.t.Fatalf("%v gives no link: %s", args, stderr.String())
	}
	linkURL, err := url.Parse(link)
	must(ns.t, err)
	b.apiURL = "http://" + linkURL.Host + "/api/v1/targets/"
	b.tab = chromium.Launch(ns.t, link)
	jar.SetCookies(linkURL, b.tab.Cookies())
	return b
}

// stop reports the browser's errors and interrupts the plugin, like Ctrl-C while the page is open.
func (b *browser) stop() {
	b.t.Helper()
	b.stopOnce.Do(func() {
		if b.tab != nil {
			for _, browserError := range b.tab.TakeConsoleErrors() {
				b.t.Error("browser error: " + browserError)
			}
		}
		// kubectl replaces itself with the plugin by exec, so the signal reaches the plugin.
		_ = b.cmd.Process.Signal(syscall.SIGINT)
		if err := b.cmd.Wait(); err != nil {
			b.t.Errorf("after Ctrl-C: %v", err)
		}
	})
}

func encodeKey(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }

// send sends an API request for a target. params alternates query names and values; send encodes the values of "key"
// and "prefix".
func (b *browser) send(ctx context.Context, method, target, endpoint string, body any, params ...string) (*http.Response, error) {
	query := url.Values{}
	for i := 0; i < len(params); i += 2 {
		if name := params[i]; name == "key" || name == "prefix" {
			query.Set(name, encodeKey(params[i+1]))
		} else {
			query.Set(name, params[i+1])
		}
	}
	payload, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, method, b.apiURL+target+"/"+endpoint+"?"+query.Encode(), bytes.NewReader(payload))
	if err != nil {
		return nil, err
	}
	return b.http.Do(request)
}

// fetch sends a request and returns the status code and the complete body.
func (b *browser) fetch(method, target, endpoint string, body any, params ...string) (status int, text string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), mediumTimeout)
	defer cancel()
	resp, err := b.send(ctx, method, target, endpoint, body, params...)
	if err != nil {
		b.t.Fatalf("%s %s %v: %v", method, endpoint, params, err)
	}
	defer func() { _ = resp.Body.Close() }()
	content, err := io.ReadAll(resp.Body)
	if err != nil {
		b.t.Fatalf("%s %s %v: %v", method, endpoint, params, err)
	}
	return resp.StatusCode, string(content)
}

// mustGet returns the body of a GET request, and fails the test unless the status is 200.
func (b *browser) mustGet(target, endpoint string, params ...string) string {
	b.t.Helper()
	status, text := b.fetch(http.MethodGet, target, endpoint, nil, params...)
	if status != http.StatusOK {
		b.t.Fatalf("%s %v answers %d: %.500s", endpoint, params, status, text)
	}
	return text
}

// parseJSONLines parses a response that has one JSON value on each line.
func parseJSONLines[T any](b *browser, text string) []T {
	b.t.Helper()
	var values []T
	for line := range strings.Lines(text) {
		values = append(values, parseJSON[T](b, line))
	}
	return values
}

func parseJSON[T any](b *browser, text string) T {
	b.t.Helper()
	var value T
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		b.t.Fatalf("%v: %.500s", err, text)
	}
	return value
}
