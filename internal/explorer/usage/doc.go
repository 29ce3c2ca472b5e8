// Package usage sums the sizes of keys by prefix, and by Kubernetes kind and namespace. Its memory does not depend on
// the number of keys: it keeps only the largest sums, and each of them is exact. It never sees a value.
//
// The package imports kubevalue.
package usage
