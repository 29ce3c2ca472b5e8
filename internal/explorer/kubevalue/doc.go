// Package kubevalue reads what a Kubernetes API server keeps in etcd, and writes it back.
//
// Most values are protobuf, which no person can read; custom resources are JSON, and some are
// encrypted. Read tells which, and shows the object as YAML. Edit takes that YAML back, changed,
// and gives the bytes to store.
//
// An edit never loses what this program does not know: a newer Kubernetes has fields of its own,
// and what would not come back as it was is read-only. Secrets are masked unless somebody asks to
// reveal them.
//
//	value := kubevalue.Read(stored, kubevalue.Masked)
//	fmt.Println(value.Format, value.Kind, value.YAML)
//
// It imports client-go's scheme, and speaks to nobody.
package kubevalue
