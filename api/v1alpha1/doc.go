// Package v1alpha1 is the API of Quorate: the types of group etcd.quorate.dev,
// their validation (CEL markers, enforced by the API server without a
// webhook), and the names of conditions, labels and annotations. Package
// reason declares the reasons.
//
// The package imports only apimachinery and the core Kubernetes types, so
// that other projects can import it easily.
//
// +kubebuilder:object:generate=true
// +groupName=etcd.quorate.dev
// +kubebuilder:ac:generate=true
// +kubebuilder:ac:output:package="../applyconfiguration"
package v1alpha1
