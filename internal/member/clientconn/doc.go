// Package clientconn tracks the connections of a member's client port. It bounds what a client without a certificate can cost
// before it logs in, and reports who uses plaintext and which certificates are in use.
//
// See docs/decisions/0072-tls-settings-and-tokens.md.
package clientconn
