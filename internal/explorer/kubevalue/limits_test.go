package kubevalue

import (
	"runtime"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
)

func jsonWithSpec(spec string) string {
	return `{"apiVersion":"a/v1","kind":"B","metadata":{"name":"c"},"spec":` + spec + `}`
}

func wireField(number protowire.Number, value string) string {
	return string(protowire.AppendString(protowire.AppendTag(nil, number, protowire.BytesType), value))
}

func podWithSpec(spec string) string {
	return "k8s\x00" + wireField(1, wireField(1, "v1")+wireField(2, "Pod")) + wireField(2, wireField(2, spec))
}

// checkAllocationLimit fails the test if fn allocates more than 64 MiB, including garbage.
func checkAllocationLimit(t *testing.T, fn func()) {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	fn()
	runtime.ReadMemStats(&after)
	if mib := (after.TotalAlloc - before.TotalAlloc) >> 20; mib > 64 {
		t.Errorf("it allocated %d MiB", mib)
	}
}

// TestValuesThatWouldFillTheMemory verifies the decoding limits. Without them, a tenant's 1 MB value can take 1.5 GiB
// in the shared explorer.
func TestValuesThatWouldFillTheMemory(t *testing.T) {
	containers := strings.Repeat(wireField(2, ""), 500_000)
	nestDeeply := func(text string) string {
		return jsonWithSpec(strings.Repeat(`{"a":`, 95) + `"` + text + `"` + strings.Repeat("}", 95))
	}
	for name, tc := range map[string]struct{ stored, wantReason string }{
		"numbers":                    {jsonWithSpec("[" + strings.Repeat("0,", 500_000) + "0]"), "too many"},
		"maps after a quote":         {jsonWithSpec(`["\"",` + strings.Repeat(`{"":0},`, 140_000) + "0]"), "too many"},
		"containers":                 {podWithSpec(containers), "too many"},
		"containers after a group":   {podWithSpec("\xfb\x07\x0c" + containers), "too many"},
		"containers after overflows": {podWithSpec("\xf8\x07" + strings.Repeat("\xff", 9) + "\x7f" + containers), "too many"},
		"packed numbers":             {podWithSpec(wireField(14, wireField(4, strings.Repeat("\x01", 500_000)))), "too many"},
		"8 MB of packed numbers":     {podWithSpec(wireField(14, wireField(4, strings.Repeat("\x01", 8_000_000)))), "more than 2 MiB"},
		"CBOR":                       {"\xd9\xd9\xf7\xa1as\x9f" + strings.Repeat("\xa1\x60\x00", 300_000) + "\xff", "too many"},
		"indented lines":             {nestDeeply(strings.Repeat(`a\n`, 300_000)), "too deeply"},
		"indented words":             {nestDeeply(strings.Repeat("a ", 500_000) + "a"), "too deeply"},
	} {
		t.Run(name, func(t *testing.T) {
			checkAllocationLimit(t, func() {
				TypeOf([]byte(tc.stored))
				if v := Read([]byte(tc.stored), Masked); v.YAML != "" || !strings.Contains(v.ReadOnly, tc.wantReason) {
					t.Errorf("got %d bytes of YAML and the reason %q", len(v.YAML), v.ReadOnly)
				}
			})
		})
	}
}

func TestEditsThatWouldFillTheMemory(t *testing.T) {
	for wantErr, spec := range map[string]string{
		"too large": "[" + strings.Repeat("0,", 1_000_000) + "0]",
		"too many":  "[" + strings.Repeat("0,", 100_000) + "0]",
		"alias":     "[&a " + strings.Repeat("x", 1<<20) + strings.Repeat(", *a", 90) + "]",
	} {
		checkAllocationLimit(t, func() {
			if _, err := Edit([]byte(jsonWithSpec("0")), jsonWithSpec(" "+spec)); err == nil || !strings.Contains(err.Error(), wantErr) {
				t.Errorf("got %v, want %q", err, wantErr)
			}
		})
	}
}

func TestLargeValuesAreStillEdited(t *testing.T) {
	for name, stored := range map[string]string{
		"many items":      jsonWithSpec("[" + strings.Repeat("0,", maxElements-10) + "0]"),
		"JSON in a text":  jsonWithSpec(`"` + strings.Repeat(`    \"title\": \"some panel\",\n`, 30_000) + `"`),
		"a long Pod text": podWithSpec(wireField(3, strings.Repeat("x", 1_000_000))),
	} {
		if _, err := Edit([]byte(stored), Read([]byte(stored), Revealed).YAML); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestSecretsAmongTooManyElements(t *testing.T) {
	for lastItem, want := range map[string]bool{
		`"no secret"`: false,
		`"\\","\"",{"apiVersion":"v1","kind":"Secret","data":{"a":"Yg=="}}`:     true,
		`{"apiVersion":"v1","kind":"\u0053ecret","data":{"a":"Yg=="}}`:          true,
		`{"apiVersion":"v1","kind":"SecretList","items":[{"data":{"a":"Yg"}}]}`: true,
		`"kind: Secret\ndata:\n  a: Yg=="`:                                      true,
	} {
		if got := HasSecrets([]byte("[" + strings.Repeat("0,", maxElements) + lastItem + "]")); got != want {
			t.Errorf("%s: got %t", lastItem, got)
		}
	}
}
