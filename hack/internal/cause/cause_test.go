package cause

import (
	"io"
	"strings"
	"testing"
)

func TestOutputScanner(t *testing.T) {
	const outOfMemory = "The machine ran out of memory."
	for output, want := range map[string]string{
		"write /root/.cache/go-build/ab/cd-d: no space left on device":                                                                  "The disk is full.",
		"k8s.io/api/core/v1: /usr/local/go/pkg/tool/linux_amd64/compile: signal: killed":                                                outOfMemory,
		`go: example.com/a@v1: Get "https://proxy.golang.org/example.com/a/@v/v1.zip": dial tcp: lookup proxy.golang.org: no such host`: "A download failed.",
		"W: Failed to fetch http://deb.debian.org/debian/InRelease  Temporary failure resolving 'deb.debian.org'":                       "A download failed.",
		`go: example.com/a@v1: reading https://proxy.golang.org/example.com/a/@v/v1.zip: 503 Service Unavailable`:                       "A download failed.",
		`go: example.com/a@v1: verifying module: Get "https://sum.golang.org/lookup/example.com/a@v1": EOF`:                             "A download failed.",
		`go: example.com/a@v9: reading https://proxy.golang.org/example.com/a/@v/v9.info: 404 Not Found`:                                "",
		"go: go.mod requires go >= 1.27.0 (running go 1.22.1; GOTOOLCHAIN=local)":                                                       "Go is too old.",
		"./main.go:3:1: syntax error: non-declaration statement outside function body":                                                  "",
		"    backup_test.go:12: write /data/member/snap/db: no space left on device":                                                    "",
		`    dial_test.go:9: Get "https://10.0.0.1:2382/report": dial tcp 10.0.0.1:2382: connect: connection refused`:                   "",
	} {
		scanner := &outputScanner{out: io.Discard}
		for chunk := range strings.SplitAfterSeq("first line\n"+output+"\nlast line\n", "o") {
			if _, err := io.WriteString(scanner, chunk); err != nil {
				t.Fatal(err)
			}
		}
		if !strings.HasPrefix(scanner.advice, want) || want == "" && scanner.advice != "" {
			t.Errorf("%s\n got %q\nwant %q...", output, scanner.advice, want)
		}
	}
}

func TestDownloadsAreLeftOut(t *testing.T) {
	var out strings.Builder
	scanner := &outputScanner{out: &out}
	for _, text := range []string{"one\ngo: downloading a v1\ngo: downloading b v1\ntw", "o\n", "go: downloading c v1\n", "three"} {
		if n, err := io.WriteString(scanner, text); n != len(text) || err != nil {
			t.Fatal(n, err)
		}
	}
	if got, want := out.String(), "one\ntwo\nthree"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
