// Package pki creates the cluster's certificates, service account key and kubeconfigs. Existing certificates and keys
// are kept.
package pki
