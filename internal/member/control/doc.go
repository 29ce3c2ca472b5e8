// Package control is what a member tells the operator, and what the operator can ask
// of it: the server of the protocol in internal/member/memberapi. Each request checks whether
// it still fits, makes its outcome durable, and is answered then.
package control
