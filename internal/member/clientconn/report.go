package clientconn

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// recentPeriod is how long a client is reported after it has opened a connection. So one with short connections does not come
	// and go. The period exceeds gRPC's longest pause between two attempts to connect, which is two minutes.
	recentPeriod = 3 * time.Minute
	maxRecent    = 1024
)

// client is what the report says about a connection.
type client struct {
	user, address       string
	plaintext           bool
	notBefore, notAfter int64
}

// describe returns false for a connection that is not reported: it has neither a certificate, nor was it served without TLS.
func (c *Conn) describe() (client, bool) {
	user, described := c.user.Load(), client{plaintext: c.plaintext}
	described.address, _, _ = net.SplitHostPort(c.address.String())
	if user != nil {
		described.user = *user
	}
	if c.certificate != nil {
		described.user = cmp.Or(described.user, c.certificate.Subject.CommonName)
		described.notBefore, described.notAfter = c.certificate.NotBefore.UnixMilli(), c.certificate.NotAfter.UnixMilli()
	}
	described.user = bounds.Truncate(described.user, memberapi.MaxUserBytes)
	return described, c.certificate != nil || c.plaintext && user != nil
}

// remember needs the table's lock.
func (t *Table) remember(c *Conn) {
	described, isReported := c.describe()
	if last, isKnown := t.recent[described]; isReported && c.opened.After(last) && (isKnown || len(t.recent) < maxRecent) {
		t.recent[described] = c.opened
	}
}

// Report describes the clients, and forgets those that are no longer recent. It does not set the Policy.
func (t *Table) Report(now time.Time) memberapi.Clients {
	t.mu.Lock()
	maps.DeleteFunc(t.recent, func(_ client, opened time.Time) bool { return now.Sub(opened) > recentPeriod })
	recent, open := maps.Clone(t.recent), slices.Collect(maps.Keys(t.open))
	t.mu.Unlock()

	s := summary{addresses: map[string][]string{}, certificates: map[string]memberapi.ClientCertificate{}}
	for described, opened := range recent {
		s.add(described, opened.UnixMilli(), false)
	}
	for _, c := range open {
		isOpen := c.plaintext || !c.drained.Load()
		if described, isReported := c.describe(); isReported && (isOpen || now.Sub(c.opened) <= recentPeriod) {
			s.add(described, c.opened.UnixMilli(), isOpen)
		}
	}
	return s.finish()
}

// summary groups connections by user.
type summary struct {
	addresses    map[string][]string // of plaintext connections
	certificates map[string]memberapi.ClientCertificate
}

func (s summary) add(c client, opened int64, isOpen bool) {
	if c.plaintext {
		s.addresses[c.user] = append(s.addresses[c.user], c.address)
		return
	}
	first, isKnown := s.certificates[c.user]
	switch {
	case !isKnown || c.notAfter < first.NotAfter:
		first = memberapi.ClientCertificate{User: c.user, Address: c.address, NotBefore: c.notBefore, NotAfter: c.notAfter}
	case c.notAfter > first.NotAfter:
		return
	}
	first.Address, first.LastConnected = min(first.Address, c.address), max(first.LastConnected, opened)
	if isOpen && (first.OpenSince == 0 || opened < first.OpenSince) {
		first.OpenSince = opened
	}
	s.certificates[c.user] = first
}

func (s summary) finish() (report memberapi.Clients) {
	for _, user := range firstOf(slices.Sorted(maps.Keys(s.addresses)), memberapi.MaxPlaintextUsers) {
		slices.Sort(s.addresses[user])
		addresses := firstOf(slices.Compact(s.addresses[user]), memberapi.MaxPlaintextAddresses)
		report.Plaintext = append(report.Plaintext, memberapi.PlaintextUser{User: user, Addresses: addresses})
	}
	report.Certificates = firstOf(slices.SortedFunc(maps.Values(s.certificates), func(a, b memberapi.ClientCertificate) int {
		return cmp.Or(cmp.Compare(a.NotAfter, b.NotAfter), cmp.Compare(a.User, b.User))
	}), memberapi.MaxClientCertificates)
	return report
}

func firstOf[T any](list []T, count int) []T { return list[:min(len(list), count)] }
