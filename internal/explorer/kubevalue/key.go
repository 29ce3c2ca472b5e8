package kubevalue

import (
	"cmp"
	"strings"
)

// RegistryPrefixes are the default storage prefixes of Kubernetes API servers. The last two are OpenShift's.
var RegistryPrefixes = []string{"/registry/", "/kubernetes.io/", "/openshift.io/"}

// CutRegistryPrefix returns key without the storage prefix of a Kubernetes API server, and reports whether it has one.
func CutRegistryPrefix(key string) (rest string, found bool) {
	for _, prefix := range RegistryPrefixes {
		if rest, found = strings.CutPrefix(key, prefix); found {
			break
		}
	}
	return rest, found
}

// Location is the part of an object's identity that its key shows. It is also known for encrypted values.
type Location struct {
	// Resource is the name that kubectl accepts, such as "pods" or "certificates.cert-manager.io".
	Resource string
	// Folder is the key prefix of all objects of the resource.
	Folder string
	// Namespace is empty for a cluster-scoped object.
	Namespace string
}

// resourceByFolder is the inverse of SpecialDefaultResourcePrefixes in kube-apiserver.
var resourceByFolder = map[string]string{
	"minions": "nodes", "controllers": "replicationcontrollers", "ingress": "ingresses",
	"services/specs": "services", "services/endpoints": "endpoints",
}

// ParseKey parses a key of the form /registry/[GROUP/]RESOURCE/[NAMESPACE/]NAME. It returns false for other keys.
func ParseKey(key string) (Location, bool) {
	path, isRegistry := CutRegistryPrefix(key)
	resource, rest, isFolder := strings.Cut(path, "/")
	if !isRegistry || !isFolder {
		return Location{}, false
	}
	if second, below, found := strings.Cut(rest, "/"); found && (resource == "services" || strings.Contains(resource, ".")) {
		resource, rest = second+"."+resource, below
	}
	location := Location{Resource: cmp.Or(resourceByFolder[path[:len(path)-len(rest)-1]], resource), Folder: key[:len(key)-len(rest)]}
	if namespace, _, found := strings.Cut(rest, "/"); found {
		location.Namespace = namespace
	}
	return location, true
}
