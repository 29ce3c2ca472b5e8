package pki

import (
	"crypto/x509"
	"time"
)

// maxExternalWarning is how early a client is reported whose certificate Quorate does not issue. It may be renewed by hand.
const maxExternalWarning = 30 * 24 * time.Hour

// ClientDeadlines returns two times for a certificate that a client presents, both before its expiry. At due, the renewed one has
// reached the client's pod. At overdue, the client has also had time to reconnect.
func (p Plan) ClientDeadlines(notBefore, notAfter time.Time) (due, overdue time.Time) {
	remaining := notAfter.Sub(renewAt(&x509.Certificate{NotBefore: notBefore, NotAfter: notAfter}, notAfter.Sub(notBefore), p.RenewBefore))
	if p.Sources[PeerSource] != "" {
		remaining = min(remaining, maxExternalWarning)
	}
	// The operator reads a Secret every five minutes, and a kubelet needs up to two. renewBefore is at least ten.
	propagation := min(time.Hour, remaining/4*3)
	due = notAfter.Add(propagation - remaining)
	return due, due.Add(propagation / 4)
}
