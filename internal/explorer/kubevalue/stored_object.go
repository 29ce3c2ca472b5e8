package kubevalue

import (
	"path"
	"strings"
)

// IsStoredObject reports whether a key and its value look like an object of a Kubernetes API server with any --etcd-prefix.
// Only an API server writes the protobuf envelope and encrypted values. Applications also store manifests, so JSON and
// CBOR count only in the folder that an API server would choose for their kind.
func IsStoredObject(key string, stored []byte) bool {
	if !strings.HasPrefix(key, "/") { // kube-apiserver adds the slash to its prefix
		return false
	}
	v := TypeOf(stored)
	if v.Format.IsOnlyKubernetes() {
		return true
	}
	folder := path.Dir(key)
	return v.APIVersion != "" && v.Kind != "" && (isFolderOfKind(folder, v) || isFolderOfKind(path.Dir(folder), v))
}

// IsOnlyKubernetes reports whether only an API server writes values of this format.
func (f Format) IsOnlyKubernetes() bool { return f == Protobuf || f == Encrypted }

// isFolderOfKind reports whether folder ends with GROUP/RESOURCE, as for a custom resource, or with the resource of a built-in kind.
func isFolderOfKind(folder string, v Value) bool {
	parent, name := path.Base(path.Dir(folder)), path.Base(folder)
	if group, _, found := strings.Cut(v.APIVersion, "/"); found && strings.Contains(group, ".") && parent == group {
		return true
	}
	kind := strings.ToLower(v.Kind)
	for _, resource := range []string{name, resourceByFolder[name], resourceByFolder[parent+"/"+name]} {
		switch resource {
		case kind, kind + "s", kind + "es", strings.TrimSuffix(kind, "y") + "ies":
			return true
		}
	}
	return false
}

// maxPrefixDepth is the number of segments of the longest prefix that MarkerKeys considers.
const maxPrefixDepth = 3

// MarkerKeys returns the key of the namespace kube-system for each --etcd-prefix under which key could be an object.
// Every kube-apiserver creates that namespace, and refuses to delete it.
func MarkerKeys(key string) (markers []string) {
	segments := strings.SplitN(key, "/", maxPrefixDepth+3)
	for end := 2; segments[0] == "" && end <= len(segments)-2; end++ {
		markers = append(markers, strings.Join(segments[:end], "/")+"/namespaces/kube-system")
	}
	return markers
}
