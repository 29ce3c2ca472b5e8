package explorer

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

func TestValuePreviews(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	pod := &corev1.Pod{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		Spec: corev1.PodSpec{NodeName: "worker-1"}, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
	secretYAML := "kind: Secret\nstringData: {a: b}\n"
	cases := map[string]struct {
		value string
		want  *kubevalue.Summary
	}{
		"text":        {" one\r\n\ttwo\n", &kubevalue.Summary{Text: "one two"}},
		"empty":       {"", &kubevalue.Summary{Label: "empty"}},
		"long":        {strings.Repeat("ä", maxPreviewedBytes/2), &kubevalue.Summary{Text: strings.Repeat("ä", 120) + "…"}},
		"too large":   {strings.Repeat("x", maxPreviewedBytes+1), nil},
		"controls":    {"a\x1b[2J\u202eb", &kubevalue.Summary{Text: "a\ufffd[2J\ufffdb"}},
		"json":        {"{\n  \"a\": [1, 2]\n}", &kubevalue.Summary{Text: `{"a":[1,2]}`}},
		"binary":      {strings.Repeat("\xff", 17), &kubevalue.Summary{Label: "binary", Text: strings.Repeat("ff ", 16) + "…"}},
		"encrypted":   {"k8s:enc:aescbc:v1:key1:\x8f", &kubevalue.Summary{Label: "encrypted", Text: "aescbc:v1:key1"}},
		"pod":         {encodeProtobuf(t, pod), &kubevalue.Summary{Label: "Pod", Text: "phase: Running, nodeName: worker-1"}},
		"custom":      {`{"apiVersion":"a/v1","kind":"B\n\u202e","spec":{"size":3}}`, &kubevalue.Summary{Label: "B \ufffd", Text: `spec: {"size":3}`}},
		"unknown":     {"k8s\x00\n\x18\n\x0eexample.org/v1\x12\x06Widget\x12\x02\x10\x07", &kubevalue.Summary{Label: "Widget"}},
		"secret":      {storedSecret(t, "b", 0), &kubevalue.Summary{Label: "Secret", Masked: true}},
		"late secret": {strings.Repeat("# comment\n", 1000) + secretYAML, &kubevalue.Summary{Masked: true}},
		"folder/key":  {"below", nil},
	}
	for name, c := range cases {
		putKey(t, etcd, "p/"+name, c.value)
	}
	rows := getJSON[Sizes](b, "sizes", "prefix", "p/", "reveal", "true").Rows
	if len(rows) != len(cases) {
		t.Fatalf("got %d rows, want %d", len(rows), len(cases))
	}
	for _, row := range rows {
		name, _ := decodeBase64("", row.Name)
		if got, want := fmt.Sprintf("%+v", row.Preview), fmt.Sprintf("%+v", cases[name].want); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

// TestPreviewsHaveBudget uses small values that are slow to check for Secret data, because they unpack to megabytes.
func TestPreviewsHaveBudget(t *testing.T) {
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	_, _ = writer.Write(make([]byte, 4<<20))
	must(t, writer.Close())
	slow := keyspace.SizedRow{Value: base64.StdEncoding.EncodeToString(packed.Bytes())}
	previews, isComplete := summarizeValues([]keyspace.SizedRow{slow, slow, slow}, time.Microsecond)
	if previews[2] != nil || isComplete {
		t.Errorf("all values were decoded, although the budget was used up: %v", previews)
	}
}
