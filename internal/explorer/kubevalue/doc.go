// Package kubevalue decodes and edits the values that a Kubernetes API server stores in etcd.
//
// Most values are protobuf, which is not human-readable; custom resources are JSON, and some are
// encrypted. Read detects the format and renders the object as YAML. Edit takes the changed YAML
// and returns the bytes to store.
//
// An edit never loses unknown fields, such as those of a newer Kubernetes version: a value that
// does not survive a round trip is read-only. Secrets are masked unless the caller asks to
// reveal them.
//
//	value := kubevalue.Read(stored, kubevalue.Masked)
//	fmt.Println(value.Format, value.Kind, value.YAML)
//
// The package imports client-go's scheme, and performs no I/O.
package kubevalue
