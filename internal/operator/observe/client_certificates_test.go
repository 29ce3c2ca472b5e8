package observe

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestClientCertificateExpiry verifies when clients are asked to reconnect, and when they are reported. Unless a case says
// otherwise, the certificate is valid from day 0 to day 90, and renewed on day 60.
func TestClientCertificateExpiry(t *testing.T) {
	const day = 24 * time.Hour
	start := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	certificate := func(connected time.Duration, isOpen bool) memberapi.ClientCertificate {
		c := memberapi.ClientCertificate{
			User: "app", Address: "10.0.0.5", NotBefore: start.UnixMilli(), NotAfter: start.Add(90 * day).UnixMilli(), LastConnected: start.Add(connected).UnixMilli(),
		}
		if isOpen {
			c.OpenSince = c.LastConnected
		}
		return c
	}
	expiredNeighbour, yearLong := certificate(day, true), certificate(300*day, true)
	expiredNeighbour.User, expiredNeighbour.NotAfter = "neighbour", start.Add(30*day).UnixMilli()
	yearLong.NotAfter = start.Add(365 * day).UnixMilli()
	external, justDue := pki.Plan{Sources: pki.Sources{pki.PeerSource: "own"}}, 60*day+65*time.Minute
	for name, c := range map[string]struct {
		plan                  pki.Plan
		now                   time.Duration
		certificate           memberapi.ClientCertificate
		neighbours            []memberapi.ClientCertificate
		drained               string
		reconnect, isReported bool
	}{
		"before the renewal":              {now: 59 * day, certificate: certificate(day, true)},
		"while the Secret propagates":     {now: 60*day + 30*time.Minute, certificate: certificate(60*day+time.Minute, true)},
		"an old connection":               {now: justDue, certificate: certificate(day, true), reconnect: true},
		"asked once":                      {now: justDue, certificate: certificate(day, true), drained: "renewal 2030-03-02T01:00:00Z"},
		"closed in time":                  {now: justDue, certificate: certificate(60*day+59*time.Minute, false)},
		"back with the old certificate":   {now: justDue, certificate: certificate(justDue, true), isReported: true},
		"short connections":               {now: 70 * day, certificate: certificate(70*day, false), isReported: true},
		"never asked, as while paused":    {now: 61 * day, certificate: certificate(day, true), reconnect: true, isReported: true},
		"expired, and still connected":    {now: 91 * day, certificate: certificate(day, true), isReported: true},
		"expired, and refused":            {now: 91 * day, certificate: certificate(91*day, false), isReported: true},
		"a drain would cut off another":   {now: justDue, certificate: certificate(day, true), neighbours: []memberapi.ClientCertificate{expiredNeighbour}},
		"a late renewal":                  {plan: pki.Plan{RenewBefore: day}, now: 88 * day, certificate: certificate(88*day, true)},
		"an own certificate, early":       {plan: external, now: 301 * day, certificate: yearLong},
		"an own certificate, in its last": {plan: external, now: 340 * day, certificate: yearLong, reconnect: true, isReported: true},
	} {
		report := &memberapi.Report{Etcd: &memberapi.Etcd{Drained: &c.drained, Clients: memberapi.Clients{Certificates: append(c.neighbours, c.certificate)}}}
		res := &Result{PKI: c.plan, Observation: state.Observation{Members: []state.Member{{Agent: report}, {}, {Agent: report}}}}
		res.observeClientCertificates(start.Add(c.now))
		o := res.Observation
		if reconnect := o.Members[0].RenewalDrainID != ""; reconnect != c.reconnect || (len(o.ExpiringClients) == len(c.neighbours)+1) != c.isReported {
			t.Errorf("%s: reconnect %q, reported %+v", name, o.Members[0].RenewalDrainID, o.ExpiringClients)
		}
	}
}
