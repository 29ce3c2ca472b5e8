// Package pki manages each cluster's own PKI: three CAs (peer, client, control), their leaf certificates, and the
// decision when to reissue them. It imports only the standard library, and uses neither the clock nor the API server:
// the time and the contents of the Secrets are inputs.
//
// Keys come from crypto/rand, because since Go 1.26 crypto/ecdsa ignores any other source.
//
// The package follows three rules:
//
//   - It never creates a CA implicitly. A bootstrapped cluster must not get a new CA outside a rotation,
//     so NewCA is a separate function, for a caller that knows the cluster's state.
//   - A leaf whose CA cannot sign is left unchanged. Issue renews the other leaves and keeps this one byte for byte.
//   - Only the operator has a client certificate with the common name root; users and members do not.
//     With etcd authentication enabled, that name is the administrator.
package pki
