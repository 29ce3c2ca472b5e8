package observe

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// maxExpiringClients bounds the series of a metric.
const maxExpiringClients = 16

// observeClientCertificates stores which clients have not replaced a renewed certificate.
//
// A connection outlives its certificate, also that of a client which reads the new one. So a member first asks its clients to
// reconnect, and a client is reported if it comes back with the old certificate, or does not reconnect in time.
func (res *Result) observeClientCertificates(now time.Time) {
	var expiring []state.ExpiringClient
	for i := range res.Observation.Members {
		if m := &res.Observation.Members[i]; m.Agent != nil && m.Agent.Etcd != nil {
			expiring = append(expiring, res.assessClients(m, now)...)
		}
	}
	slices.SortFunc(expiring, func(a, b state.ExpiringClient) int {
		return cmp.Or(cmp.Compare(a.NotAfter, b.NotAfter), cmp.Compare(a.User, b.User), cmp.Compare(a.Address, b.Address))
	})
	for _, c := range expiring {
		listed := res.Observation.ExpiringClients
		if len(listed) < maxExpiringClients && !slices.ContainsFunc(listed, func(other state.ExpiringClient) bool { return other.User == c.User }) {
			res.Observation.ExpiringClients = append(listed, c)
		}
	}
}

// assessClients returns the expiring clients of one member, and sets its RenewalDrainID.
func (res *Result) assessClients(m *state.Member, now time.Time) (expiring []state.ExpiringClient) {
	var lastDue time.Time
	hasExpired := false
	for _, c := range m.Agent.Etcd.Clients.Certificates {
		notAfter := time.UnixMilli(c.NotAfter)
		due, overdue := res.PKI.ClientDeadlines(time.UnixMilli(c.NotBefore), notAfter)
		isOpen, isExpired := c.OpenSince != 0, now.After(notAfter)
		if c.LastConnected > due.UnixMilli() || isOpen && now.After(overdue) {
			expiring = append(expiring, state.ExpiringClient{
				User: bounds.Truncate(c.User, memberapi.MaxUserBytes), Address: bounds.Truncate(c.Address, memberapi.MaxAddressBytes),
				NotAfter: notAfter.Unix(), Expired: isExpired,
			})
		}
		if isOpen && c.OpenSince < due.UnixMilli() && now.After(due) && due.After(lastDue) {
			lastDue = due
		}
		hasExpired = hasExpired || isOpen && isExpired
	}
	id, drained := "renewal "+lastDue.UTC().Format(time.RFC3339), m.Agent.Etcd.Drained
	if !lastDue.IsZero() && drained != nil && *drained != id && !hasExpired { // A client with an expired certificate could not come back.
		m.RenewalDrainID = id
	}
	return expiring
}
