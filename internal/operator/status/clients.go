package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// maxNamedClients is how many clients a message names.
const maxNamedClients = 5

// listRunningEtcds returns the status of each member whose etcd runs.
func listRunningEtcds(o *state.Observation) (running []*memberapi.Etcd) {
	for _, m := range o.Members {
		if m.Agent != nil && m.Agent.Etcd != nil {
			running = append(running, m.Agent.Etcd)
		}
	}
	return running
}

// mergePlaintextClients combines the members' lists, so that the result does not depend on which member a client uses.
func mergePlaintextClients(o *state.Observation) (clients []v1alpha1.PlaintextClient) {
	addresses := map[string][]string{}
	for _, e := range listRunningEtcds(o) {
		for _, u := range e.Clients.Plaintext {
			name := bounds.Truncate(u.User, memberapi.MaxUserBytes)
			for _, address := range u.Addresses {
				addresses[name] = append(addresses[name], bounds.Truncate(address, memberapi.MaxAddressBytes))
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(addresses)) {
		distinct := slices.Compact(slices.Sorted(slices.Values(addresses[name])))
		clients = append(clients, v1alpha1.PlaintextClient{User: name, Addresses: distinct[:min(len(distinct), memberapi.MaxPlaintextAddresses)]})
	}
	return clients[:min(len(clients), memberapi.MaxPlaintextUsers)]
}

// describePlaintext returns "" only if neither the spec nor a running member allows plaintext.
func describePlaintext(v View) string {
	policy, isAuthOff := v.Desired.Plaintext, false
	for _, e := range listRunningEtcds(&v.Observation) {
		if policy == "" || e.Clients.Policy == memberapi.PlaintextAnonymous {
			policy = e.Clients.Policy
		}
		isAuthOff = isAuthOff || e.Ready && !e.Auth.Enabled
	}
	var risk string
	switch {
	case policy == "":
		return ""
	case policy == memberapi.PlaintextWithPassword && isAuthOff:
		return "spec.tls.plaintext is WithPassword, but authentication is off, so clients without TLS are refused. " +
			"Set spec.auth.mode to Enabled, or spec.tls.plaintext to Never."
	case policy == memberapi.PlaintextWithPassword:
		risk = "Port 2379 also serves clients without TLS. Their passwords and data cross the network unencrypted."
	case isAuthOff:
		risk = "Port 2379 also serves clients without TLS, and authentication is off. Whoever reaches it can read and change all data."
	default:
		risk = "Port 2379 also serves clients without TLS. Their traffic is unencrypted, and they need no password whenever authentication is off."
	}
	clients := list.Map(mergePlaintextClients(&v.Observation), func(c v1alpha1.PlaintextClient) string { return describeClient(c.User, c.Addresses...) })
	switch {
	case v.Desired.Plaintext == "":
		return risk + " That ends once all members have restarted with spec.tls.plaintext: Never."
	case len(clients) == 0:
		return risk + " No such client has sent a request recently. To close it, set spec.tls.plaintext to Never."
	default:
		return fmt.Sprintf("%s In use by %s. Once they use TLS, set spec.tls.plaintext to Never.", risk, joinClients(clients))
	}
}

// clientCertificateCondition returns false if no client is expiring.
func clientCertificateCondition(v View) (metav1.Condition, bool) {
	clients := list.Map(v.Observation.ExpiringClients, func(c state.ExpiringClient) string {
		verb := "expires"
		if c.Expired {
			verb = "expired"
		}
		return fmt.Sprintf("%s, whose certificate %s %s", describeClient(c.User, c.Address), verb, time.Unix(c.NotAfter, 0).UTC().Format(time.RFC3339))
	})
	next := "Restart these clients, so that they read their Secrets again. To need that less often, give each an EtcdUser with a long spec.validity."
	if v.Observation.Certificates.UsesSecretRefs {
		next = "Renew these certificates, and restart the clients."
	}
	return metav1.Condition{
		Type: v1alpha1.ConditionClientCertificateExpiring, Status: metav1.ConditionTrue, Reason: string(reason.ClientCertificateNotRenewed),
		Message: fmt.Sprintf("Clients still present a certificate that is past its renewal: %s. After the expiry, they cannot reconnect. %s",
			joinClients(clients), next),
	}, len(clients) > 0
}

func describeClient(user string, addresses ...string) string {
	if user == "" {
		return "a client without a user at " + strings.Join(addresses, ", ")
	}
	return fmt.Sprintf("user %s at %s", user, strings.Join(addresses, ", "))
}

func joinClients(clients []string) string {
	if len(clients) > maxNamedClients {
		return strings.Join(clients[:maxNamedClients], "; ") + "; and more"
	}
	return strings.Join(clients, "; ")
}
