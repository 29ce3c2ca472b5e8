//go:build envtest

package api

import (
	"encoding/json"
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// TestValuesAsPeopleTypeThem verifies that a mistake is refused with an example, and that a name from another tool is accepted.
func TestValuesAsPeopleTypeThem(t *testing.T) {
	const cluster = "version: '3.7', storage: {size: 1Gi}, storeName: s, "
	times := []string{"2026-11-03T02:30:00Z", "2028-02-29T02:30:00.25+01:00"}
	wrongTimes := []string{"2026-11-03 02:30:00", "2026-11-03T02:30:00", "2026-11-03T02:30Z", "2026-11-03T02:30:00+0100", "2026-02-29T02:30:00Z"}

	namespace := createNamespace(t, "typed")
	for _, c := range []struct {
		kind, spec, example string
		accepted, refused   []string
	}{
		{"EtcdCluster", cluster + "bootstrap: {restore: {at: %s}}", "2026-01-31T12:00:00Z", times, wrongTimes},
		{"EtcdCluster", cluster + "update: {restartAfter: %s}", "2026-01-31T12:00:00Z", times, wrongTimes},
		{"EtcdRestore", "clusterName: demo, source: Backup, backup: {at: %s}", "2026-01-31T12:00:00Z", times, wrongTimes},
		{
			"EtcdBackup", "storeName: s, external: {secretName: s, endpoints: [%s]}", "https://10.0.0.10:2379",
			[]string{"https://10.0.0.5:2379", "http://[fd00::1]:2379", "https://etcd-0.example:2379"},
			[]string{"10.0.0.5:2379", "https://10.0.0.5:2379/", "https://etcd.example", "https://a:2379,https://b:2379"},
		},
		{
			"EtcdCluster", cluster + "podTemplate: {resources: {requests: {memory: %s}}}", "512Mi",
			[]string{"0", "1.5Gi", "1181116006400m", "1E", "1Ei"}, []string{"512MB", "2gi", "1 Gi", "129e6", "1e-999999999"},
		},
		{
			"EtcdCluster", cluster + "bootstrap: {restore: {file: %s}}", "snapshots/etcd.db",
			[]string{"a/../b.db", "env=prod/etcd-2026-11-03T02:30:00+01:00.db", "Zürich (1) 100%.db"}, []string{"/a.db", "a//b.db", "a\nb", "a\u202eb"},
		},
		{
			"EtcdBackupStore", "url: %s", "s3://backups/env=prod",
			[]string{"s3://b", "gs://b/a_b.c-d/", "s3://b/env=prod/Zürich (a+b)", "volume://claim/team@example"},
			[]string{"https://b/a", "s3://b/a?x", "s3://b/a#x", "s3://b/%2e%2e", "s3://b/../a", `s3://b/a\b`, "s3://b/a\n"},
		},
	} {
		create := func(t *testing.T, value string) error {
			quoted, _ := json.Marshal(value)
			manifest := fmt.Sprintf("{apiVersion: etcd.quorate.dev/v1alpha1, kind: %s, metadata: {name: demo, namespace: %s}, spec: {%s}}",
				c.kind, namespace, fmt.Sprintf(c.spec, quoted))
			object := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(manifest), object); err != nil {
				t.Fatal(err)
			}
			return server.client.Create(t.Context(), object, client.DryRunAll)
		}

		for _, value := range c.accepted {
			if err := create(t, value); err != nil {
				t.Errorf("%q: %v", value, err)
			}
		}
		for _, value := range c.refused {
			t.Run(value, func(t *testing.T) { requireRejected(t, create(t, value), []string{"such as " + c.example}) })
		}
	}
}
