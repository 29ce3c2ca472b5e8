//go:build envtest

package api

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// TestStoredObjects verifies that package kubevalue reads the values that this kube-apiserver stores in etcd, and that
// an edit without changes returns the same value.
func TestStoredObjects(t *testing.T) {
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "app"}}}}
	pod.Namespace, pod.Name = createNamespace(t, "stored"), "app"
	if err := server.client.Create(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{server.etcdURL}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = etcd.Close() }()
	response, err := etcd.Get(t.Context(), "/registry/", clientv3.WithPrefix())
	if err != nil {
		t.Fatal(err)
	}
	formats, readOnlyKeys := map[kubevalue.Format]int{}, []string{}
	for _, kv := range response.Kvs {
		v := kubevalue.Read(kv.Value, kubevalue.Revealed)
		formats[v.Format]++
		if v.ReadOnly != "" {
			readOnlyKeys = append(readOnlyKeys, fmt.Sprintf("%s: %s", kv.Key, v.ReadOnly))
			continue
		}
		reencoded, err := kubevalue.Edit(kv.Value, v.YAML)
		if err != nil || !isSameValue(v.Format, kv.Value, reencoded) {
			t.Errorf("%s does not come back unchanged: %v", kv.Key, err)
		}
		if _, err := kubevalue.Edit(kv.Value, v.YAML+"unknownField: 1\n"); err == nil && v.Format == kubevalue.Protobuf {
			t.Errorf("%s accepts a field that would be lost", kv.Key)
		}
	}
	t.Logf("%d keys, stored as %v; %d cannot be edited", len(response.Kvs), formats, len(readOnlyKeys))
	if len(response.Kvs) < 100 || 20*len(readOnlyKeys) > len(response.Kvs) {
		t.Errorf("of %d keys, %d cannot be edited:\n%s", len(response.Kvs), len(readOnlyKeys), strings.Join(readOnlyKeys, "\n"))
	}
}

// isSameValue compares bytes, except that it ignores the order of fields in JSON.
// Protobuf from an older API server may grow, because fields that were added since are written with their zero values.
func isSameValue(format kubevalue.Format, a, b []byte) bool {
	if format == kubevalue.Protobuf && len(b) > len(a) {
		before, _, errBefore := scheme.Codecs.UniversalDeserializer().Decode(a, nil, nil)
		after, _, errAfter := scheme.Codecs.UniversalDeserializer().Decode(b, nil, nil)
		return errBefore == nil && errAfter == nil && reflect.DeepEqual(before, after)
	}
	if format != kubevalue.JSON {
		return bytes.Equal(a, b)
	}
	var before, after map[string]any
	return utiljson.Unmarshal(a, &before) == nil && utiljson.Unmarshal(b, &after) == nil && reflect.DeepEqual(before, after)
}
