package act

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// buildUserGate returns the gate with which a new timeline begins, or nil if Quorate does not manage the cluster's users.
// spec.auth.mode: Disabled gets one too, because authentication stays on while the cluster has EtcdUsers.
func (s *Scope) buildUserGate() (*memberapi.UserGate, error) {
	if !s.Cluster.Spec.Auth.IsManaged() {
		return nil, nil
	}
	config, err := pki.EtcdTLS(s.OperatorSecret)
	if err != nil {
		return nil, fmt.Errorf("read the operator's common name: %w", err)
	}
	return &memberapi.UserGate{Operator: config.Certificates[0].Leaf.Subject.CommonName}, nil
}
