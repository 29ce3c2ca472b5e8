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
	for given, want := range map[string]string{
		"no space left on /data (größer)": "no space left on /data (größer)",
		"a\r\nb\x1b[2Jc\u202ed":           "a  b [2Jc d",
		"a\xffb":                          "a\ufffdb",
		strings.Repeat("ä", MaxText):      strings.Repeat("ä", (MaxText-3)/2) + "...",
		strings.Repeat("\xff", MaxText):   strings.Repeat("\ufffd", (MaxText-3)/3) + "...",
	} {
		if got := Text(given); got != want || len(got) > MaxText || !utf8.ValidString(got) {
			t.Errorf("%.50q became %.50q", given, got)
		}
	}
	err := Error(context.DeadlineExceeded)
	if !errors.Is(err, context.DeadlineExceeded) || Error(nil) != nil {
		t.Error("an error is another one than before")
	}
}

// A connection that brings more than it was asked for ends, and with it what is kept of it.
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
	began := time.Now()
	n, err := io.Copy(io.Discard, c)
	if most := int64(burst + perSecond*(time.Since(began).Seconds()+1)); !errors.Is(err, errFlood) || n < burst/2 || n > most {
		t.Errorf("%d bytes came, not at most %d: %v", n, most, err)
	}
}

func TestAnswerIsBounded(t *testing.T) {
	type item struct{ Names []string }
	for text, want := range map[string]string{
		`[{"names":["a\nb"]}]`:                              "",
		"[" + strings.Repeat("{},", MaxItems) + "{}]":       "it has a list of 65 items",
		"[" + strings.Repeat("{},", MaxParts+1) + "{}]":     "it has more than 2048 parts",
		`[{"names":["` + strings.Repeat("a", MaxAnswer):     "it is longer than 65536 bytes",
		`[{"names":[` + strings.Repeat(`"",`, 64) + `""]}]`: "it has a list of 65 items",
	} {
		var got []item
		err := Decode(strings.NewReader(text), &got)
		if (err == nil) != (want == "") || err != nil && err.Error() != want {
			t.Errorf("%.30s: %v, not %q", text, err, want)
		}
		if err == nil && got[0].Names[0] != "a b" {
			t.Errorf("a text in it is %q", got[0].Names[0])
		}
	}
}
