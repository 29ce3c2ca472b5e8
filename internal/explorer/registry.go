package explorer

import (
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// isRegistry reports whether a Kubernetes API server keeps this key. OpenShift's has other folders.
func isRegistry(key string) bool {
	folders := []string{"/registry/", "/kubernetes.io/", "/openshift.io/"}
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(key, folder) })
}

// isProtected reports whether nobody may change a key here, because Kubernetes keeps it.
func (s *Server) isProtected(key string) bool { return isRegistry(key) && !s.AllowRegistryWrites }

// registryRefusal names the way that passes by admission and validation.
func registryRefusal(v Value) string {
	const why = "Kubernetes manages this key. A change here would bypass its admission and validation."
	if command := kubectlEdit(v); command != "" {
		return why + " Use: " + command
	}
	return why + " Use kubectl."
}

// plain is what a shell takes as it stands, and no longer than a name in Kubernetes.
var plain = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.:_-]{0,252}$`)

// kubectlEdit is the command that edits a Kubernetes object; empty if it is none, or has a name that a shell
// could take for something else.
func kubectlEdit(v Value) string {
	_, below, found := strings.Cut("\n"+v.Text, "\nmetadata:\n")
	if !found || v.Kind == "" {
		return ""
	}
	// The whole text may have a megabyte.
	var metadata strings.Builder
	for line := range strings.Lines(below) {
		if !strings.HasPrefix(line, " ") && !strings.HasPrefix(line, "-") {
			break
		}
		metadata.WriteString(line)
	}
	var of metav1.ObjectMeta
	if yaml.Unmarshal([]byte(metadata.String()), &of) != nil {
		return ""
	}
	kind := v.Kind
	if group, version, found := strings.Cut(v.APIVersion, "/"); found {
		kind += "." + version + "." + group
	}
	if !plain.MatchString(kind) || !plain.MatchString(of.Name) {
		return ""
	}
	command := "kubectl edit " + strings.ToLower(kind) + " " + of.Name
	if of.Namespace != "" {
		if !plain.MatchString(of.Namespace) {
			return ""
		}
		command += " -n " + of.Namespace
	}
	return command
}
