// Package clientconn tracks the connections of a member's client port. It bounds what a client without a certificate can cost
// before it logs in, and reports who uses plaintext and which certificates are in use.
//
// See docs/decisions/0071-users.md#clients-without-a-certificate.
package clientconn
