package certificates

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReconnectRenewedClients separates the clients that read a renewed certificate from those that would fail after its expiry.
func ReconnectRenewedClients(c *state.Cluster) *decision.Decision {
	for _, m := range c.Members {
		if m.RenewalDrainID != "" && m.ClientState == state.ClientsServed {
			return decision.Act(action.ReconnectClients{Name: m.Name, DrainID: m.RenewalDrainID}, reason.ReconnectingClients,
				fmt.Sprintf("Clients of %s connected before their certificate was renewed. Asking them to reconnect with the new one.", m.Name))
		}
	}
	return nil
}
