package explorer

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
)

// What a Secret says stays here, whichever way it is asked for and in whatever it is, until it is revealed.
func TestSecretsAreMasked(t *testing.T) {
	t.Parallel()
	place, etcd, _ := cluster(t, "a")
	hidden := place
	hidden.ID, hidden.Reveals = "hidden", false
	b := open(t, &Local{Places: []Place{place, hidden}, AllowRegistryWrites: true})
	const folder, elsewhere = "/registry/secrets/x/", "/api/v1/targets/hidden/"
	quoted := func(value string) string {
		return `{"apiVersion":"v1","kind":"Secret","data":{"a":"` + base64.StdEncoding.EncodeToString([]byte(value)) + `"}}`
	}
	for name, as := range map[string]func(string) string{
		"secret":     func(value string) string { return secret(t, value, 0) },
		"large":      func(value string) string { return secret(t, value, maxShown) },
		"damaged":    func(value string) string { return "k8s\x00" + value },
		"list":       func(value string) string { return `{"apiVersion":"v1","kind":"List","items":[` + quoted(value) + `]}` },
		"array":      func(value string) string { return "[" + quoted(value) + "]" },
		"yaml":       func(value string) string { return "kind: Secret\nstringData: {a: " + value + "}\n" },
		"annotation": func(value string) string { return configMap(t, "a", quoted(value)) },
		"encoded": func(value string) string {
			return configMap(t, "a", base64.StdEncoding.EncodeToString([]byte(quoted(value))))
		},
		"large list": func(value string) string { return "[" + quoted(value) + strings.Repeat(",1", maxShown/2) + "]" },
	} {
		key := folder + name
		first := putKey(t, etcd, key, as("hunter1"))
		last := putKey(t, etcd, key, as("hunter2"))
		edit := Edit{Key: encode(key), Modified: first, Text: "x"}
		move := Move{Key: encode(key), Modified: last, Name: encode("copy")}
		for _, of := range []struct {
			method, path string
			body         any
		}{
			{"GET", at("value", "key", key), nil},
			{"GET", at("value", "key", key, "revision", fmt.Sprint(first)), nil},
			{"GET", at("history", "key", key), nil},
			{"GET", at("download", "key", key), nil},
			{"GET", at("search", "text", name), nil},
			{"PUT", at("value"), edit},
			{"POST", elsewhere + "preview", Edit{Key: encode(key), Modified: last, Text: "x"}},
			{"POST", elsewhere + "copy", move},
			{"POST", elsewhere + "rename", move},
			{"GET", strings.Replace(at("value", "key", key, "reveal", "true"), "/etcd/", "/hidden/", 1), nil},
		} {
			_, text := b.ask(of.method, of.path, of.body)
			if told := tells(text); told != "" {
				t.Errorf("%s: %s %s tells the secret, as %s:\n%.600s", name, of.method, of.path, told, text)
			}
		}
		if v := get[Value](b, "value", "key", key); !v.Masked || v.Revealed || v.Refusal == "" {
			t.Errorf("%s: it is masked without a word: %.600v", name, v)
		}
	}
	if log := b.log.String(); strings.Contains(log, "reveal") || strings.Contains(log, "hunter") {
		t.Errorf("nothing was revealed, and the log says:\n%s", log)
	}
	v := get[Value](b, "value", "key", folder+"secret", "reveal", "true")
	if !strings.Contains(v.Text, "aHVudGVyMg==") || v.Masked || !v.Revealed || v.Refusal != "" {
		t.Errorf("revealed, it is %v", v)
	}
	if log := b.log.String(); !strings.Contains(log, `verb=reveal`) || !strings.Contains(log, folder+"secret") {
		t.Errorf("the log does not say that it was revealed:\n%s", log)
	}
	b.change("PUT", "value", Edit{Key: v.Key, Modified: v.Modified, Text: strings.ReplaceAll(v.Text, "aHVudGVyMg==", "bmV3")})
}

// tells is how a text has "hunter" in it: as it is, or in base64, also within longer one and twice.
func tells(text string) string {
	for layer := 0; len(text) > 0 && layer < 3; layer++ {
		if strings.Contains(text, "hunter") {
			return fmt.Sprintf("base64, %d times", layer)
		}
		var below strings.Builder
		for _, run := range regexp.MustCompile(`[A-Za-z0-9+/_-]{8,}`).FindAllString(text, -1) {
			run = strings.NewReplacer("-", "+", "_", "/").Replace(run)
			plain, _ := base64.RawStdEncoding.DecodeString(run)
			below.Write(plain)
			below.WriteByte('\n')
		}
		text = below.String()
	}
	return ""
}

// configMap is one with an annotation, as Kubernetes stores it.
func configMap(t *testing.T, name, annotation string) string {
	t.Helper()
	object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{corev1.LastAppliedConfigAnnotation: annotation}}}
	object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	return stored(t, object)
}

// secret is a Secret as Kubernetes stores it.
func secret(t *testing.T, value string, size int) string {
	t.Helper()
	object := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "y", Namespace: "x"}, Data: map[string][]byte{"a": []byte(value), "b": make([]byte, size)}}
	object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	return stored(t, object)
}

func stored(t *testing.T, object runtime.Object) string {
	t.Helper()
	stored, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), object)
	must(t, err)
	return string(stored)
}
