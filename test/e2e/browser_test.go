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

// browser is a person who looks at the explorer that `kubectl quorate ui` serves. What a page shows of many keys is asked
// for as the page does it, with its cookie.
type browser struct {
	t    *testing.T
	tab  *chromium.Tab
	http *http.Client
	base string // URL of the API
	cmd  *exec.Cmd
	once sync.Once
}

var explorerLink = regexp.MustCompile(`http://127\.0\.0\.1:\d+/\?token=\S+`)

// explorer runs a command of the plugin that serves the explorer, and opens its link.
func (s *space) explorer(args ...string) *browser {
	s.t.Helper()
	jar, err := cookiejar.New(nil)
	must(s.t, err)
	b := &browser{t: s.t, http: &http.Client{Jar: jar}, cmd: s.plugin(patiently(s.t), append(args, "--no-browser")...)}
	var said bytes.Buffer
	b.cmd.Stderr = &said
	out, err := b.cmd.StdoutPipe()
	must(s.t, err)
	must(s.t, b.cmd.Start())
	s.t.Cleanup(b.end)
	link := ""
	for lines := bufio.NewScanner(out); link == "" && lines.Scan(); {
		link = explorerLink.FindString(lines.Text())
	}
	if link == "" {
		b.end()
		s.t.Fatalf("%v gives no link: %s", args, said.String())
	}
	at, err := url.Parse(link)
	must(s.t, err)
	b.base = "http://" + at.Host + "/api/v1/targets/"
	b.tab = chromium.Launch(s.t, link)
	jar.SetCookies(at, b.tab.Cookies())
	return b
}

// end is Ctrl-C, while the page is open.
func (b *browser) end() {
	b.t.Helper()
	b.once.Do(func() {
		if b.tab != nil {
			for _, complaint := range b.tab.Complained() {
				b.t.Error("the browser complains: " + complaint)
			}
		}
		// kubectl has become the plugin: it runs it in its own place.
		_ = b.cmd.Process.Signal(syscall.SIGINT)
		if err := b.cmd.Wait(); err != nil {
			b.t.Errorf("after Ctrl-C: %v", err)
		}
	})
}

func encoded(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }

// ask sends a request to a target. Pairs are names and values of the query: those of keys and prefixes are written as they are.
func (b *browser) ask(ctx context.Context, method, target, what string, body any, pairs ...string) (*http.Response, error) {
	query := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		if name := pairs[i]; name == "key" || name == "prefix" {
			query.Set(name, encoded(pairs[i+1]))
		} else {
			query.Set(name, pairs[i+1])
		}
	}
	sent, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, method, b.base+target+"/"+what+"?"+query.Encode(), bytes.NewReader(sent))
	if err != nil {
		return nil, err
	}
	return b.http.Do(request)
}

// answer is the whole answer to a request.
func (b *browser) answer(method, target, what string, body any, pairs ...string) (status int, text string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), medium)
	defer cancel()
	answer, err := b.ask(ctx, method, target, what, body, pairs...)
	if err != nil {
		b.t.Fatalf("%s %s %v: %v", method, what, pairs, err)
	}
	defer func() { _ = answer.Body.Close() }()
	all, err := io.ReadAll(answer.Body)
	if err != nil {
		b.t.Fatalf("%s %s %v: %v", method, what, pairs, err)
	}
	return answer.StatusCode, string(all)
}

// read gives what must be there.
func (b *browser) read(target, what string, pairs ...string) string {
	b.t.Helper()
	status, text := b.answer(http.MethodGet, target, what, nil, pairs...)
	if status != http.StatusOK {
		b.t.Fatalf("%s %v answers %d: %.500s", what, pairs, status, text)
	}
	return text
}

// linesAs reads an answer that has one value a line.
func linesAs[T any](b *browser, text string) []T {
	b.t.Helper()
	var all []T
	for line := range strings.Lines(text) {
		all = append(all, parsed[T](b, line))
	}
	return all
}

func parsed[T any](b *browser, text string) T {
	b.t.Helper()
	var into T
	if err := json.Unmarshal([]byte(text), &into); err != nil {
		b.t.Fatalf("%v: %.500s", err, text)
	}
	return into
}
