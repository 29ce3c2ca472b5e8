package explorer

import (
	"strconv"
	"strings"
	"testing"
)

func TestSearchOptions(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	for key, value := range map[string]string{
		"Äpfel": "", "text": "grüne ÄPFEL", "binary": "\x00\xffA", "object": storedConfigMap(t, "web", ""),
		"masked": storedSecret(t, "hunter2", 0), "manifest": "kind: Secret\nstringData: {a: hunter2}\n",
	} {
		putKey(t, etcd, key, value)
	}
	for _, test := range []struct {
		text               string
		values, ignoreCase bool
		want               string
	}{
		{"äpfel", true, false, ""}, {"äpfel", false, true, "Äpfel"}, {"ÄPFEL", true, false, "text"}, {"äPfel", true, true, "text Äpfel"},
		{"\xffa", true, true, "binary"}, {"\xfea", true, true, ""}, {"name: web", true, false, "object"},
		{"namespace: x", true, false, "masked"}, {"hunter", true, true, ""}, {"aHVudGVy", true, false, ""},
	} {
		lines := getLines[SearchLine](b, "search", "text", test.text, "reveal", "true",
			"values", strconv.FormatBool(test.values), "ignoreCase", strconv.FormatBool(test.ignoreCase))
		var keys []string
		for _, line := range lines {
			for _, encoded := range line.Keys {
				key, err := decodeBase64("key", encoded)
				must(t, err)
				keys = append(keys, key)
			}
		}
		if last := lines[len(lines)-1]; strings.Join(keys, " ") != test.want || !last.Done || (last.Masked == 2) != test.values {
			t.Errorf("%+v: found %q, and ended with %+v", test, keys, last)
		}
	}
}
