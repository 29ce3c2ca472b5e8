package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// reconnectRenewedClients separates the clients that read a renewed certificate from those that would fail after its expiry.
func reconnectRenewedClients(p *planner) *Decision {
	for _, m := range p.Members {
		if m.RenewalDrainID != "" && m.ClientState == state.ClientsServed {
			return act(action.ReconnectClients{Name: m.Name, DrainID: m.RenewalDrainID}, reason.ReconnectingClients,
				fmt.Sprintf("Clients of %s connected before their certificate was renewed. Asking them to reconnect with the new one.", m.Name))
		}
	}
	return nil
}
