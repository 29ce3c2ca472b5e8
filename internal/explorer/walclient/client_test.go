package walclient

import (
	"crypto/rand"
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestHostileResponses(t *testing.T) {
	for name, body := range map[string]io.Reader{
		"endless":         rand.Reader,
		"no entries":      strings.NewReader(`{}`),
		"many entries":    strings.NewReader(`{"entries": [` + strings.Repeat("{},", 1000) + `{}]}`),
		"many operations": strings.NewReader(`{"entries": [{"operations": [` + strings.Repeat("{},", 100_000) + `{}]}]}`),
	} {
		if _, err := decodeResponse(http.StatusOK, body); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	if _, err := decodeResponse(http.StatusFound, rand.Reader); err == nil || !strings.Contains(err.Error(), "302") {
		t.Errorf("a redirect gives %v", err)
	}
}
