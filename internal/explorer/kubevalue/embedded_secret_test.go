package kubevalue

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/tier"
)

const (
	secretYAML    = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: login\ndata:\n  password: aHVudGVyMg==\n"
	secretJSON    = `{"apiVersion":"v1","data":{"password":"}\"{"},"kind":"Secret"}`
	referenceYAML = "secretRef: {kind: Secret, name: login}\ndata:\n  colour: blue\n"
)

func gzipped(text string) string {
	var out bytes.Buffer
	writer, _ := gzip.NewWriterLevel(&out, gzip.BestCompression) // as Helm does; the default leaves a short text uncompressed
	_, _ = writer.Write([]byte(text))
	_ = writer.Close()
	return out.String()
}

func inBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func quoted(text string) string {
	out, _ := json.Marshal(text)
	return string(out)
}

func prefixLines(prefix, text string) string {
	return prefix + strings.ReplaceAll(text, "\n", "\n"+prefix)
}

func helmRelease(manifest string) string {
	return inBase64(inBase64(gzipped(`{"name":"shop","manifest":` + quoted("---\n# Source: shop/a.yaml\n"+manifest) + `}`)))
}

// csvOfSize returns rows with at least this many bytes.
func csvOfSize(size int) string {
	var rows strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&rows, "%d,a Secret Santa gift,shipped,19.90\n", i)
	}
	return strings.Repeat(rows.String(), size/rows.Len()+1)
}

func TestEmbeddedSecrets(t *testing.T) {
	tier.Declare(t, 42*tier.Seconds)
	csv := csvOfSize(20 << 20)
	for name, stored := range map[string]string{
		"manifest":                   secretYAML,
		"with CRLF":                  strings.ReplaceAll(secretYAML, "\n", "\r\n"),
		"kind last":                  "stringData:\n  password: hunter2\nkind: 'Secret' # the login",
		"after a reference":          referenceYAML + "---\n" + secretYAML,
		"after invalid YAML":         referenceYAML + "---\n\t{\n---\n" + secretYAML,
		"in a list":                  "items:\n- kind: Secret\n  data:\n    a: Yg==\n",
		"SecretList":                 "kind: SecretList\nitems:\n- data: {a: Yg==}\n",
		"merged fields":              "base: &base\n  data: {a: Yg==}\nlogin:\n  <<: *base\n  kind: Secret\n",
		"in a block of text":         referenceYAML + "manifest: |\n" + prefixLines("  ", secretYAML),
		"commented out":              referenceYAML + prefixLines("# ", strings.Replace(secretYAML, "\ndata", "\n\ndata", 1)),
		"template":                   "{{- if .Values.login }}\nkind: Secret\ndata: {{ toYaml .Values.login }}\n{{- end }}\n",
		"script":                     "#!/bin/sh\nkubectl apply -f - <<EOF\n" + secretYAML + "EOF\n",
		"diff":                       prefixLines("+", secretYAML),
		"log":                        prefixLines("12:00 ", secretYAML),
		"JSON in a log":              "level=info applied " + secretJSON + " in 3ms",
		"map in a log":               "cannot apply map[data:map[password:aHVudGVyMg==] kind:Secret metadata:map[name:a]]",
		"on one line":                strings.ReplaceAll(secretYAML, "\n", " "),
		"truncated JSON":             strings.TrimSuffix(secretJSON, "}"),
		"between binary bytes":       "\x00\xff" + secretJSON + "\x00",
		"last-applied annotation":    "kind: App\nmetadata:\n  annotations:\n    last-applied: " + quoted(secretJSON) + "\n" + referenceYAML,
		"quoted many times":          quoted(quoted(quoted(quoted(secretJSON)))),
		"Helm release":               helmRelease(referenceYAML + "---\n" + secretYAML),
		"at the end of a large gzip": gzipped(csv + secretYAML),
		"across two windows":         gzipped(csv[:windowBytes-1<<20] + "\nkind: Secret\n" + csv[:1<<20+1<<19] + "\ndata:\n  a: Yg==\n"),
		"base64 across windows":      gzipped("a " + inBase64(csv[:2*windowBytes]+"\n"+secretYAML)),
		"too slow to inspect":        gzipped(strings.Repeat("a kind of Secret\n", 1<<20)),
		"too large to inspect":       gzipped(gzipped(strings.Repeat("\n", 4*minDecodedBytes))),
	} {
		if !HasSecrets([]byte(stored)) {
			t.Errorf("%s: the Secret is not found", name)
		}
	}
}

func TestSecretsInJSON(t *testing.T) {
	const secret = `{"kind":"Secret","metadata":{"name":"a"},"data":{"pw":"aHVudGVyMg=="}}`
	for name, stored := range map[string]string{
		"without apiVersion":      secret,
		"nested":                  `{"o":` + secret + `}`,
		"in a List":               `{"apiVersion":"v1","kind":"List","items":[` + secret + `]}`,
		"in a SecretList":         `{"kind":"SecretList","items":[{"data":{"pw":"aHVudGVyMg=="}}]}`,
		"another apiVersion":      `{"apiVersion":"v2","kind":"Secret","stringData":{"pw":"aHVudGVyMg=="}}`,
		"inside a reference":      `{"o":{"apiVersion":"v1","kind":"Secret","copy":` + secret + `}}`,
		"inside a Secret":         `{"apiVersion":"v1","kind":"Secret","data":{"a":"Yg=="},"copy":` + secret + `}`,
		"under a duplicate field": `{"o":` + secret + `,"o":1}`,
		"with a duplicate kind":   `{"apiVersion":"v1","kind":"Secret","data":{"pw":"aHVudGVyMg=="},"kind":"App"}`,
	} {
		value, summary := Read([]byte(stored), Masked), Summarize([]byte(stored))
		if !value.HasSecrets || !summary.Masked || strings.Contains(value.YAML+summary.Text, "aHVudGVyMg") {
			t.Errorf("%s: the Secret is not masked: %+v, %+v", name, value, summary)
		}
	}
}

func TestValuesThatAreNoSecrets(t *testing.T) {
	manyElements := "[" + strings.Repeat("0,", maxElements)
	for name, stored := range map[string]string{
		"large gzip":                 gzipped(csvOfSize(20 << 20)),
		"sentence":                   "if kind: Secret is missing, restore the data",
		"sentence before a list":     "if kind: Secret is missing, restore the data:\n  etcdctl put a b\n",
		"runbook":                    "Look for\nkind: Secret\nand then restore the data: see the wiki.\n",
		"Markdown":                   "An object with `kind: Secret` has its values in `data:`.",
		"reference":                  referenceYAML,
		"reference in JSON":          `{"kind":"Secret","name":"a","metadata":{"annotations":{"a":"b"}}}`,
		"nested reference in JSON":   `{"ref":{"kind":"Secret"},"data":{"colour":"blue"}}`,
		"duplicate reference":        `{"o":{"kind":"Secret"},"o":{},"data":[]}`,
		"reference with items":       "from:\n- kind: Secret\n  items: [a]\ndata:\n  colour: blue\n",
		"reference in a JSON string": `{"values":` + quoted(referenceYAML) + `}`,
		"reference in base64":        inBase64(referenceYAML),
		"reference in a release":     helmRelease(referenceYAML),
		"separate documents":         "kind: Secret\nname: a\n---\nkind: ConfigMap\ndata:\n  colour: blue\n",
		"words in a comment":         "# needs kind: Secret\ndata:\n  colour: blue\n",
		"words in a string":          "hint: 'use kind: Secret'\ndata:\n  colour: blue\n",
		"word among many elements":   manyElements + `"Secret"]`,
		"reference among many":       manyElements + `{"ref":{"kind":"Secret"},"data":{"colour":"blue"}}]`,
	} {
		if HasSecrets([]byte(stored)) {
			t.Errorf("%s counts as a Secret", name)
		}
	}
}

func TestLargeGzipIsNotHeldInMemory(t *testing.T) {
	tier.Declare(t, 26*tier.Seconds)
	stored := []byte(gzipped(csvOfSize(80 << 20)))
	checkAllocationLimit(t, func() {
		if HasSecrets(stored) {
			t.Error("it counts as a Secret")
		}
	})
}
