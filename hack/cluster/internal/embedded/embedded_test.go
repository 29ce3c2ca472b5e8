package embedded

import (
	"bytes"
	"fmt"
	"io"
	"net/url"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
)

func TestRewriteArgument(t *testing.T) {
	mounts := map[string]string{"/work": "/work/my clone #1/a", "/work/inner": "/b"}
	for arg, want := range map[string]string{
		"--dir=/work":              "--dir=/work/my clone #1/a",
		"/work/inner/file":         "/b/file",
		"--dir=/workshop":          "--dir=/workshop",
		"--store=file:///work/db":  "--store=file:///work/my%20clone%20%231/a/db",
		"--store=s3://work/db":     "--store=s3://work/db",
		"--etcd=name=/work":        "--etcd=name=/work",
		"--listen=:2379":           "--listen=127.64.8.1:2379",
		`{"listen":":2383","n":1}`: `{"listen":"127.64.8.1:2383","n":1}`,
		":8080":                    "127.64.8.1:28080",
	} {
		if got := rewriteArgument(arg, "127.64.8.1", mounts); got != want {
			t.Errorf("%s: got %s, want %s", arg, got, want)
		}
	}
}

func TestExpandVariables(t *testing.T) {
	const text, want = "$(A) $$(A) $$$(A) $(B) $A", "a $(A) $a $(B) $A"
	if got := expandVariables(text, map[string]string{"A": "a"}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLogOptions(t *testing.T) {
	const old = "2020-01-01T00:00:00.000000000Z old\n"
	log := bytes.NewBufferString(old)
	writer := &timestampWriter{out: log}
	for _, chunk := range []string{"first li", "ne\nsecond line\n"} {
		_, _ = io.WriteString(writer, chunk)
	}
	for query, want := range map[string]string{
		"":                               "old\nfirst line\nsecond line\n",
		"tailLines=1":                    "second line\n",
		"sinceSeconds=3600":              "first line\nsecond line\n",
		"sinceTime=2999-01-01T00:00:00Z": "",
		"timestamps=true":                log.String(),
	} {
		values, _ := url.ParseQuery(query)
		if got := string(selectLines(log.Bytes(), parseLogOptions(values))); got != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
}

func TestResolveName(t *testing.T) {
	newIndexer := func(objects ...any) cache.Indexer {
		indexer := cache.NewIndexer(cache.MetaNamespaceKeyFunc, cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc})
		if err := indexer.Replace(objects, ""); err != nil {
			t.Fatal(err)
		}
		return indexer
	}
	labels := map[string]string{"app": "etcd"}
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "prod", Name: name, Labels: labels}
	}
	n := &nodeRuntime{
		services: listers.NewServiceLister(newIndexer(
			&corev1.Service{ObjectMeta: meta("client"), Spec: corev1.ServiceSpec{ClusterIP: "127.64.4.2", Selector: labels}},
			&corev1.Service{ObjectMeta: meta("ready"), Spec: corev1.ServiceSpec{ClusterIP: "None", Selector: labels}},
			&corev1.Service{ObjectMeta: meta("peers"), Spec: corev1.ServiceSpec{ClusterIP: "None", Selector: labels, PublishNotReadyAddresses: true}},
		)),
		pods: listers.NewPodLister(newIndexer(
			&corev1.Pod{ObjectMeta: meta("m-0"), Spec: corev1.PodSpec{Hostname: "m-0", Subdomain: "peers"}, Status: corev1.PodStatus{PodIP: "127.64.8.1"}},
		)),
	}
	for name, want := range map[string]string{
		"client.":                        "[127.64.4.2] true",
		"client.prod.":                   "[127.64.4.2] true",
		"client.prod.svc.cluster.local.": "[127.64.4.2] true",
		"m-0.peers.prod.svc.":            "[127.64.8.1] true",
		"m-1.peers.prod.svc.":            "[] true",
		"ready.prod.svc.":                "[] true",
		"s3.example.com.":                "[] false",
	} {
		if got := fmt.Sprint(n.resolveName(name, "prod")); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
