package decision

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportOperatorUnauthorized reports that etcd's authentication rejects the operator. The operator's certificate
// identifies it as the user root, which etcd requires before it enables authentication.
func ReportOperatorUnauthorized(c *state.Cluster) *Decision {
	if !c.Etcd.Unauthorized {
		return nil
	}
	return Blocked(reason.EtcdRefusesOperator, fmt.Sprintf("etcd refuses the operator (%s). Its authentication is enabled, and does not admit the "+
		"operator's user, root. Clients may still be served, but Quorate cannot manage the cluster", message.Clause(c.Etcd.Error)), advice.CreateRootUser)
}
