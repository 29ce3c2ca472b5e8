package explorer

import (
	"regexp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// isRegistryKey reports whether a Kubernetes API server manages key.
func isRegistryKey(key string) bool {
	_, found := kubevalue.CutRegistryPrefix(key)
	return found
}

// isProtected reports whether key is read-only because Kubernetes manages it.
func (s *Server) isProtected(key string) bool { return isRegistryKey(key) && !s.AllowRegistryWrites }

const managedKeyReason = "Kubernetes manages this key. A change here would bypass its admission and validation. Use kubectl."

// shellSafeName matches names that need no shell quoting and fit the length limit of Kubernetes names.
var shellSafeName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.:_-]{0,252}$`)

// kubectlEditCommand returns the command that edits v. It returns "" if v is not a Kubernetes object, or if a name is
// not safe in a shell.
func kubectlEditCommand(v Value) string {
	_, rest, found := strings.Cut("\n"+v.Text, "\nmetadata:\n")
	if !found || v.Kind == "" {
		return ""
	}
	// Parse only the metadata, because the complete YAML can be a megabyte long.
	var metadata strings.Builder
	for line := range strings.Lines(rest) {
		if !strings.HasPrefix(line, " ") && !strings.HasPrefix(line, "-") {
			break
		}
		metadata.WriteString(line)
	}
	var objectMeta metav1.ObjectMeta
	if yaml.Unmarshal([]byte(metadata.String()), &objectMeta) != nil {
		return ""
	}
	kind := v.Kind
	if group, version, found := strings.Cut(v.APIVersion, "/"); found {
		kind += "." + version + "." + group
	}
	if !shellSafeName.MatchString(kind) || !shellSafeName.MatchString(objectMeta.Name) {
		return ""
	}
	command := "kubectl edit " + strings.ToLower(kind) + " " + objectMeta.Name
	if objectMeta.Namespace != "" {
		if !shellSafeName.MatchString(objectMeta.Namespace) {
			return ""
		}
		command += " -n " + objectMeta.Namespace
	}
	return command
}
