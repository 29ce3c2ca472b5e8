package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	operators "github.com/operator-framework/api/pkg/operators/v1alpha1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

const (
	packageName = "quorate"
	apiGroup    = "etcd.quorate.dev"
	channel     = "candidate"
)

// bundle holds the inputs of an OLM bundle.
type bundle struct {
	objects  []*unstructured.Unstructured
	chart    chartMetadata
	icon     []byte
	images   []operators.RelatedImage
	examples string
}

// chartMetadata holds the fields of Chart.yaml that the bundle uses.
type chartMetadata struct {
	AppVersion, Description, Home, KubeVersion string
	Keywords                                   []string
	Maintainers                                []struct{ Name, Email, URL string }
	Annotations                                map[string]string
}

// bundleAnnotations describe the bundle's layout, package and channel to OLM's tools. They are written to
// metadata/annotations.yaml, and as labels to the Dockerfile.
var bundleAnnotations = map[string]string{
	"operators.operatorframework.io.bundle.mediatype.v1":       "registry+v1",
	"operators.operatorframework.io.bundle.manifests.v1":       "manifests/",
	"operators.operatorframework.io.bundle.metadata.v1":        "metadata/",
	"operators.operatorframework.io.bundle.package.v1":         packageName,
	"operators.operatorframework.io.bundle.channels.v1":        channel,
	"operators.operatorframework.io.bundle.channel.default.v1": channel,
}

// olmManagedKinds are the kinds that OLM creates from the ClusterServiceVersion.
var olmManagedKinds = []string{"Namespace", "Deployment", "ServiceAccount", "ClusterRoleBinding", "RoleBinding"}

// unsupportedKinds are the kinds that OLM does not install from a bundle.
var unsupportedKinds = []string{"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"}

func (b *bundle) write(out string) error {
	if err := os.RemoveAll(out); err != nil {
		return err
	}
	csv, inlinedRoles, err := b.buildClusterServiceVersion()
	if err != nil {
		return err
	}
	files := map[string]any{
		"manifests/" + packageName + ".clusterserviceversion.yaml": csv,
		"metadata/annotations.yaml":                                map[string]any{"annotations": bundleAnnotations},
	}
	for _, o := range b.objects {
		if slices.Contains(slices.Concat(olmManagedKinds, unsupportedKinds), o.GetKind()) || slices.Contains(inlinedRoles, o.GetKind()+"/"+o.GetName()) {
			continue
		}
		o.SetNamespace("") // OLM installs into a namespace of the user's choice
		files["manifests/"+strings.ToLower(o.GetName()+"."+o.GetKind())+".yaml"] = o.Object
	}
	for file, content := range files {
		text, err := yaml.Marshal(content)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		if err := writeFile(filepath.Join(out, file), text); err != nil {
			return err
		}
	}
	return writeFile(filepath.Join(out, "Dockerfile"), renderDockerfile())
}

func renderDockerfile() []byte {
	lines := []string{"FROM scratch"}
	for key, value := range bundleAnnotations {
		lines = append(lines, "LABEL "+key+"="+value)
	}
	slices.Sort(lines[1:])
	return []byte(strings.Join(append(lines, "COPY manifests /manifests/", "COPY metadata /metadata/"), "\n") + "\n")
}

func writeFile(file string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o644)
}
