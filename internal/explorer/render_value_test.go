package explorer

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

func TestReasonForBinaryValue(t *testing.T) {
	for stored, want := range map[string]string{
		"\x00\xff\xfe\x01": "the byte 0x00 at offset 0 is a NUL character",
		"a\xff\x00":        "the byte 0xff at offset 1 is not UTF-8 text",
	} {
		if got := renderValue(keyspace.KeyValue{Key: "a", Value: stored}, kubevalue.Masked).ReadOnlyReason; !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", stored, got, want)
		}
	}
}
