//go:build envtest

package api

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
)

// TestByteUnits verifies that every number of bytes in every spec is rejected with a wrong or missing unit.
func TestByteUnits(t *testing.T) {
	namespace := createNamespace(t, "units")
	quantities := map[string]bool{}
	forEachField(t, func(path string, field apiextensionsv1.JSONSchemaProps) { quantities[path] = field.XIntOrString })
	tested := 0
	for _, field := range findFuzzFields(t) {
		switch {
		case field.inStatus, strings.HasSuffix(field.path, ".divisor"):
		case quantities[strings.ToLower(field.kind.name)+field.path]:
			requireUnitChecked(t, namespace, field, "must be")
			tested++
		case strings.Contains(field.path, ".resources.") && strings.HasSuffix(field.path, "{}"):
			for _, name := range []string{"memory", "ephemeral-storage"} {
				requireUnitChecked(t, namespace, withMapKey(field, name), name+" must be at least")
				tested++
			}
		}
	}
	if tested < 27 {
		t.Errorf("only %d fields were tested", tested)
	}
}

func requireUnitChecked(t *testing.T, namespace string, field fuzzField, want string) {
	t.Run(field.kind.name+field.path, func(t *testing.T) {
		mistakes := []string{`"512m"`, `"512"`, `512`, `"0.5"`}
		if !strings.HasSuffix(field.path, "PerSecond") { // A rate of a few kilobytes is plausible, but no size is.
			mistakes = append(mistakes, `"4k"`)
		}
		for _, value := range rawJSON(mistakes...) {
			object, err := field.buildObject(namespace, value)
			if err != nil {
				t.Fatal(err)
			}
			requireRejected(t, server.client.Create(t.Context(), object, client.DryRunAll), []string{want})
		}
	})
}

// withMapKey returns the field for one key of a map that is nested only in objects.
func withMapKey(field fuzzField, key string) fuzzField {
	field.path = strings.TrimSuffix(field.path, "{}") + "." + key
	field.wrap = func(value any) any {
		for _, name := range slices.Backward(strings.Split(field.path, ".")[1:]) {
			value = map[string]any{name: value}
		}
		return value
	}
	return field
}

// TestSettingsAgreeWithMember verifies that the API server accepts exactly the settings that the member accepts, and
// names the setting that it rejects.
func TestSettingsAgreeWithMember(t *testing.T) {
	namespace := createNamespace(t, "settings")
	compare := func(line, name, value string) {
		c := &v1alpha1.EtcdCluster{}
		c.Namespace, c.Name, c.Spec.Version, c.Spec.Storage.Size = namespace, "demo", line+".40", resource.MustParse("1Gi")
		c.Spec.Etcd.ExtraConfig = map[string]string{name: value}
		t.Run(fmt.Sprintf("%s %s=%s", line, name, value), func(t *testing.T) {
			err := server.client.Create(t.Context(), c, client.DryRunAll)
			if etcdsettings.Check(line, name, value) != nil {
				requireRejected(t, err, []string{strings.TrimPrefix(name, etcdsettings.ExperimentalPrefix)})
			} else if err != nil {
				t.Error(err)
			}
		})
	}
	for _, prefix := range etcdsettings.ReservedPrefixes {
		compare("3.5", prefix, "true")
	}
	for _, s := range etcdsettings.Allowed {
		v := s.Values
		values := append(slices.Clone(v.Choices), v.Format(v.Min), v.Format(v.Min/2), v.Format(v.Max), v.Format(v.Max*2), "0", "-1", "010", "1d", "")
		for _, line := range []string{"3.5", "3.7"} {
			compare(line, s.Name, values[0])
			compare(line, etcdsettings.ExperimentalPrefix+s.Name, values[0])
			if name := s.NameIn(line); name != "" && !testing.Short() {
				for _, value := range values[1:] {
					compare(line, name, value)
				}
			}
		}
	}
}

// TestRemoveStorageClass verifies that storageClassName can be removed only until the cluster has formed.
func TestRemoveStorageClass(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name, c.Spec.Version = createNamespace(t, "class"), "demo", "3.7.3"
	c.Spec.Storage = v1alpha1.Storage{Size: resource.MustParse("1Gi"), StorageClassName: new("fsat")}
	if err := server.client.Create(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	removeClass := func() error {
		changed := c.DeepCopy()
		changed.Spec.Storage.StorageClassName, changed.Status = nil, v1alpha1.EtcdClusterStatus{}
		return server.client.Update(t.Context(), changed, client.DryRunAll)
	}
	if err := removeClass(); err != nil {
		t.Errorf("before the cluster has formed: %v", err)
	}
	c.Status.ClusterID = "c1"
	if err := server.client.Status().Update(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	requireRejected(t, removeClass(), []string{"spec.storage.storageClassName cannot be removed", "set it back"})
}
