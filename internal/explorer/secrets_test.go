package explorer

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
)

// TestSecretsAreMasked verifies that no endpoint leaks Secret data, in any encoding, unless the user reveals it.
func TestSecretsAreMasked(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	noReveal := target
	noReveal.ID, noReveal.CanReveal = "hidden", false
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target, noReveal}, AllowRegistryWrites: true})
	const prefix, noRevealPath = "/registry/secrets/x/", "/api/v1/targets/hidden/"
	secretJSON := func(value string) string {
		return `{"apiVersion":"v1","kind":"Secret","data":{"a":"` + base64.StdEncoding.EncodeToString([]byte(value)) + `"}}`
	}
	for name, embed := range map[string]func(string) string{
		"secret":  func(value string) string { return storedSecret(t, value, 0) },
		"large":   func(value string) string { return storedSecret(t, value, maxDisplayBytes) },
		"damaged": func(value string) string { return "k8s\x00" + value },
		"list": func(value string) string {
			return `{"apiVersion":"v1","kind":"List","items":[` + secretJSON(value) + `]}`
		},
		"array":      func(value string) string { return "[" + secretJSON(value) + "]" },
		"yaml":       func(value string) string { return "kind: Secret\nstringData: {a: " + value + "}\n" },
		"annotation": func(value string) string { return storedConfigMap(t, "a", secretJSON(value)) },
		"encoded": func(value string) string {
			return storedConfigMap(t, "a", base64.StdEncoding.EncodeToString([]byte(secretJSON(value))))
		},
		"large list": func(value string) string {
			return "[" + secretJSON(value) + strings.Repeat(",1", maxDisplayBytes/2) + "]"
		},
	} {
		key := prefix + name
		firstRevision := putKey(t, etcd, key, embed("hunter1"))
		lastRevision := putKey(t, etcd, key, embed("hunter2"))
		edit := Edit{Key: encodeBase64(key), Modified: firstRevision, Text: "x"}
		move := Move{Key: encodeBase64(key), Modified: lastRevision, Name: encodeBase64("copy")}
		for _, request := range []struct {
			method, path string
			body         any
		}{
			{"GET", apiPath("value", "key", key), nil},
			{"GET", apiPath("value", "key", key, "revision", fmt.Sprint(firstRevision)), nil},
			{"GET", apiPath("history", "key", key), nil},
			{"GET", apiPath("download", "key", key), nil},
			{"GET", apiPath("search", "text", name), nil},
			{"GET", apiPath("export", "prefix", key, "reveal", "true"), nil},
			{"GET", apiPath("sizes", "prefix", key, "reveal", "true"), nil},
			{"GET", apiPath("keys", "prefix", key), nil},
			{"POST", apiPath("writes/diff"), Write{Key: edit.Key, Modified: lastRevision, Source: "etcd", Revision: firstRevision}},
			{"POST", apiPath("writes/apply"), Write{Key: edit.Key, Modified: firstRevision}},
			{"PUT", apiPath("value"), edit},
			{"POST", noRevealPath + "preview", Edit{Key: encodeBase64(key), Modified: lastRevision, Text: "x"}},
			{"POST", noRevealPath + "copy", move},
			{"POST", noRevealPath + "rename", move},
			{"GET", strings.Replace(apiPath("value", "key", key, "reveal", "true"), "/etcd/", "/hidden/", 1), nil},
		} {
			_, text := b.fetch(request.method, request.path, request.body)
			if encoding := findLeak(text); encoding != "" {
				t.Errorf("%s: %s %s leaks the secret, as %s:\n%.600s", name, request.method, request.path, encoding, text)
			}
		}
		if v := getJSON[Value](b, "value", "key", key); !v.Masked || v.Revealed || v.ReadOnlyReason == "" || v.RevealToEdit == (v.EditCommand != "") {
			t.Errorf("%s: the value is not reported as masked: %.600v", name, v)
		}
	}
	if log := b.log.String(); strings.Contains(log, "reveal") || strings.Contains(log, "hunter") {
		t.Errorf("nothing was revealed, and the log says:\n%s", log)
	}
	v := getJSON[Value](b, "value", "key", prefix+"secret", "reveal", "true")
	if !strings.Contains(v.Text, "aHVudGVyMg==") || v.Masked || !v.Revealed || v.ReadOnlyReason != "" {
		t.Errorf("revealed, it is %v", v)
	}
	if log := b.log.String(); !strings.Contains(log, `verb=reveal`) || !strings.Contains(log, prefix+"secret") {
		t.Errorf("the log does not say that it was revealed:\n%s", log)
	}
	b.mustWrite("PUT", "value", Edit{Key: v.Key, Modified: v.Modified, Text: strings.ReplaceAll(v.Text, "aHVudGVyMg==", "bmV3")})
}

// findLeak searches text for "hunter" through up to two layers of base64. It returns the encoding of the match, or ""
// if there is none.
func findLeak(text string) string {
	for layer := 0; len(text) > 0 && layer < 3; layer++ {
		if strings.Contains(text, "hunter") {
			return fmt.Sprintf("base64, %d times", layer)
		}
		var nextLayer strings.Builder
		for _, match := range regexp.MustCompile(`[A-Za-z0-9+/_-]{8,}`).FindAllString(text, -1) {
			match = strings.NewReplacer("-", "+", "_", "/").Replace(match)
			plain, _ := base64.RawStdEncoding.DecodeString(match)
			nextLayer.Write(plain)
			nextLayer.WriteByte('\n')
		}
		text = nextLayer.String()
	}
	return ""
}

// storedConfigMap returns a ConfigMap with a last-applied annotation, in the storage format of Kubernetes.
func storedConfigMap(t *testing.T, name, annotation string) string {
	t.Helper()
	object := &corev1.ConfigMap{Name: name, Annotations: map[string]string{corev1.LastAppliedConfigAnnotation: annotation}}
	object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	return encodeProtobuf(t, object)
}

// storedSecret returns a Secret in the storage format of Kubernetes.
func storedSecret(t *testing.T, value string, paddingBytes int) string {
	t.Helper()
	object := &corev1.Secret{Name: "y", Namespace: "x",
		Data: map[string][]byte{"a": []byte(value), "b": make([]byte, paddingBytes)}}
	object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	return encodeProtobuf(t, object)
}

func encodeProtobuf(t *testing.T, object runtime.Object) string {
	t.Helper()
	stored, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), object)
	must(t, err)
	return string(stored)
}
