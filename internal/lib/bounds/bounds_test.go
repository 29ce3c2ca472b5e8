package bounds

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

func TestText(t *testing.T) {
	for input, want := range map[string]string{
		"no space left on /data (größer)":    "no space left on /data (größer)",
		"a\r\nb\x1b[2Jc\u202ed":              "a  b [2Jc d",
		"a\xffb":                             "a\ufffdb",
		strings.Repeat("ä", MaxTextBytes):    strings.Repeat("ä", (MaxTextBytes-3)/2) + "...",
		strings.Repeat("\xff", MaxTextBytes): strings.Repeat("\ufffd", (MaxTextBytes-3)/3) + "...",
	} {
		if got := SanitizeText(input); got != want || len(got) > MaxTextBytes || !utf8.ValidString(got) {
			t.Errorf("%.50q became %.50q", input, got)
		}
	}
	err := SanitizeError(context.DeadlineExceeded)
	if !errors.Is(err, context.DeadlineExceeded) || SanitizeError(nil) != nil {
		t.Error("sanitizing changed the identity of an error")
	}
}

// TestFlood verifies that a connection is closed when the peer exceeds the rate limit.
func TestFlood(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	go func() {
		c, err := l.Accept()
		for err == nil {
			_, err = c.Write(make([]byte, 64<<10))
		}
	}()
	c, err := Dial(t.Context(), l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	start := time.Now()
	n, err := io.Copy(io.Discard, c)
	if maxBytes := int64(burstBytes + bytesPerSecond*(time.Since(start).Seconds()+1)); !errors.Is(err, errFlood) || n < burstBytes/2 || n > maxBytes {
		t.Errorf("read %d bytes, want at most %d: %v", n, maxBytes, err)
	}
}

func TestAnswerIsBounded(t *testing.T) {
	type item struct{ Names []string }
	for text, want := range map[string]string{
		`[{"names":["a\nb"]}]`:                                 "",
		"[" + strings.Repeat("{},", MaxItems) + "{}]":          "it has a list of 65 items",
		"[" + strings.Repeat("{},", MaxValues+1) + "{}]":       "it has more than 2048 parts",
		`[{"names":["` + strings.Repeat("a", MaxResponseBytes): "it is longer than 65536 bytes",
		`[{"names":[` + strings.Repeat(`"",`, 64) + `""]}]`:    "it has a list of 65 items",
	} {
		var got []item
		err := Decode(strings.NewReader(text), &got)
		if (err == nil) != (want == "") || err != nil && err.Error() != want {
			t.Errorf("%.30s: %v, want %q", text, err, want)
		}
		if err == nil && got[0].Names[0] != "a b" {
			t.Errorf("the decoded string %q is not sanitized", got[0].Names[0])
		}
	}
}
