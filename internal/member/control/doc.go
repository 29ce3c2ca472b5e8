// Package control is the server of the protocol in internal/member/memberapi: it reports the member's state and
// handles the operator's requests. Each handler checks that its request still applies, and persists the outcome before
// it responds.
package control
