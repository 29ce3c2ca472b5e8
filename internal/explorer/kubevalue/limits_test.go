package kubevalue

import (
	"runtime"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
)

func withSpec(spec string) string {
	return `{"apiVersion":"a/v1","kind":"B","metadata":{"name":"c"},"spec":` + spec + `}`
}

func wireField(number protowire.Number, value string) string {
	return string(protowire.AppendString(protowire.AppendTag(nil, number, protowire.BytesType), value))
}

func podWithSpec(spec string) string {
	return "k8s\x00" + wireField(1, wireField(1, "v1")+wireField(2, "Pod")) + wireField(2, wireField(2, spec))
}

// takesLittleMemory counts garbage too.
func takesLittleMemory(t *testing.T, do func()) {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	if mib := (after.TotalAlloc - before.TotalAlloc) >> 20; mib > 64 {
		t.Errorf("it allocated %d MiB", mib)
	}
}

// A tenant's value of 1 MB once took 1.5 GiB, in an explorer that all tenants share.
func TestValuesThatWouldFillTheMemory(t *testing.T) {
	containers := strings.Repeat(wireField(2, ""), 500_000)
	deep := func(text string) string {
		return withSpec(strings.Repeat(`{"a":`, 95) + `"` + text + `"` + strings.Repeat("}", 95))
	}
	for name, c := range map[string]struct{ stored, says string }{
		"numbers":                    {withSpec("[" + strings.Repeat("0,", 500_000) + "0]"), "too many"},
		"maps after a quote":         {withSpec(`["\"",` + strings.Repeat(`{"":0},`, 140_000) + "0]"), "too many"},
		"containers":                 {podWithSpec(containers), "too many"},
		"containers after a group":   {podWithSpec("\xfb\x07\x0c" + containers), "too many"},
		"containers after overflows": {podWithSpec("\xf8\x07" + strings.Repeat("\xff", 9) + "\x7f" + containers), "too many"},
		"packed numbers":             {podWithSpec(wireField(14, wireField(4, strings.Repeat("\x01", 500_000)))), "too many"},
		"8 MB of packed numbers":     {podWithSpec(wireField(14, wireField(4, strings.Repeat("\x01", 8_000_000)))), "more than 2 MiB"},
		"CBOR":                       {"\xd9\xd9\xf7\xa1as\x9f" + strings.Repeat("\xa1\x60\x00", 300_000) + "\xff", "too many"},
		"indented lines":             {deep(strings.Repeat(`a\n`, 300_000)), "too deeply"},
		"indented words":             {deep(strings.Repeat("a ", 500_000) + "a"), "too deeply"},
	} {
		t.Run(name, func(t *testing.T) {
			takesLittleMemory(t, func() {
				TypeOf([]byte(c.stored))
				if v := Read([]byte(c.stored), Masked); v.YAML != "" || !strings.Contains(v.ReadOnly, c.says) {
					t.Errorf("it has %d bytes of YAML, and says %q", len(v.YAML), v.ReadOnly)
				}
			})
		})
	}
}

func TestEditsThatWouldFillTheMemory(t *testing.T) {
	for says, spec := range map[string]string{
		"too large": "[" + strings.Repeat("0,", 1_000_000) + "0]",
		"too many":  "[" + strings.Repeat("0,", 100_000) + "0]",
		"alias":     "[&a " + strings.Repeat("x", 1<<20) + strings.Repeat(", *a", 90) + "]",
	} {
		takesLittleMemory(t, func() {
			if _, err := Edit([]byte(withSpec("0")), withSpec(" "+spec)); err == nil || !strings.Contains(err.Error(), says) {
				t.Errorf("got %v, want %q", err, says)
			}
		})
	}
}

func TestLargeValuesAreStillEdited(t *testing.T) {
	for name, stored := range map[string]string{
		"many items":      withSpec("[" + strings.Repeat("0,", maxElements-10) + "0]"),
		"JSON in a text":  withSpec(`"` + strings.Repeat(`    \"title\": \"some panel\",\n`, 30_000) + `"`),
		"a long Pod text": podWithSpec(wireField(3, strings.Repeat("x", 1_000_000))),
	} {
		if _, err := Edit([]byte(stored), Read([]byte(stored), Revealed).YAML); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestSecretsAmongTooManyElements(t *testing.T) {
	for last, want := range map[string]bool{
		`"no secret"`: false,
		`"\\","\"",{"apiVersion":"v1","kind":"Secret","data":{"a":"Yg=="}}`:     true,
		`{"apiVersion":"v1","kind":"\u0053ecret","data":{"a":"Yg=="}}`:          true,
		`{"apiVersion":"v1","kind":"SecretList","items":[{"data":{"a":"Yg"}}]}`: true,
		`"kind: Secret\ndata:\n  a: Yg=="`:                                      true,
	} {
		if got := HasSecrets([]byte("[" + strings.Repeat("0,", maxElements) + last + "]")); got != want {
			t.Errorf("%s: got %t", last, got)
		}
	}
}
