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
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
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

// describePlaintext is empty only if neither the spec nor a running member allows plaintext.
func describePlaintext(v View) message.Message {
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
		return message.Message{}
	case policy == memberapi.PlaintextWithPassword && isAuthOff:
		return message.New("spec.tls.plaintext is WithPassword, but authentication is off, so clients without TLS are refused", advice.EnableAuth,
			advice.ClosePlaintext)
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
		return message.New(risk).Note("That ends once all members have restarted with spec.tls.plaintext: Never")
	case len(clients) == 0:
		return message.New(risk, advice.ClosePlaintext).Note("No such client has sent a request recently")
	default:
		return message.New(risk, advice.ClosePlaintext).Note("In use by " + joinClients(clients))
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
	return metav1.Condition{
		Type: v1alpha1.ConditionClientCertificateExpiring, Status: metav1.ConditionTrue, Reason: string(reason.ClientCertificateNotRenewed),
		Message: v.printer.Print(message.Newf("Clients still present a certificate that is past its renewal: %s. After the expiry, they cannot reconnect",
			joinClients(clients)).Advise(advice.RestartClients)),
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
