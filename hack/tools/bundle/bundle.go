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
	name    = "quorate"
	group   = "etcd.quorate.dev"
	channel = "candidate"
)

// bundle is what one is made of.
type bundle struct {
	objects  []*unstructured.Unstructured
	chart    chart
	icon     []byte
	images   []operators.RelatedImage
	examples string
}

// chart is what the Helm chart says of itself.
type chart struct {
	AppVersion, Description, Home, KubeVersion string
	Keywords                                   []string
	Maintainers                                []struct{ Name, URL string }
	Annotations                                map[string]string
}

// facts tell OLM's tools what the folders are. They stand in metadata, and as labels in the Dockerfile.
var facts = map[string]string{
	"operators.operatorframework.io.bundle.mediatype.v1":       "registry+v1",
	"operators.operatorframework.io.bundle.manifests.v1":       "manifests/",
	"operators.operatorframework.io.bundle.metadata.v1":        "metadata/",
	"operators.operatorframework.io.bundle.package.v1":         name,
	"operators.operatorframework.io.bundle.channels.v1":        channel,
	"operators.operatorframework.io.bundle.channel.default.v1": channel,
}

// byItself are the kinds that OLM makes from the ClusterServiceVersion.
var byItself = []string{"Namespace", "Deployment", "ServiceAccount", "ClusterRoleBinding", "RoleBinding"}

// unsupported are the kinds that OLM does not install from a bundle.
var unsupported = []string{"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"}

func (b *bundle) write(out string) error {
	if err := os.RemoveAll(out); err != nil {
		return err
	}
	version, permitted, err := b.clusterServiceVersion()
	if err != nil {
		return err
	}
	files := map[string]any{
		"manifests/" + name + ".clusterserviceversion.yaml": version,
		"metadata/annotations.yaml":                         map[string]any{"annotations": facts},
	}
	for _, o := range b.objects {
		if slices.Contains(slices.Concat(byItself, unsupported), o.GetKind()) || slices.Contains(permitted, o.GetKind()+"/"+o.GetName()) {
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
		if err := write(filepath.Join(out, file), text); err != nil {
			return err
		}
	}
	return write(filepath.Join(out, "Dockerfile"), dockerfile())
}

func dockerfile() []byte {
	lines := []string{"FROM scratch"}
	for key, value := range facts {
		lines = append(lines, "LABEL "+key+"="+value)
	}
	slices.Sort(lines[1:])
	return []byte(strings.Join(append(lines, "COPY manifests /manifests/", "COPY metadata /metadata/"), "\n") + "\n")
}

func write(file string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o644)
}
