package decision

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportOperatorUnauthorized reports that etcd's authentication rejects the operator. The operator's certificate
// identifies it as the user root, which etcd requires before it enables authentication.
func ReportOperatorUnauthorized(c *state.Cluster) *Decision {
	if !c.Etcd.Unauthorized {
		return nil
	}
	return Blocked(reason.EtcdRefusesOperator, operatorUnauthorizedMessage(c))
}

func operatorUnauthorizedMessage(c *state.Cluster) string {
	return fmt.Sprintf(
		"etcd refuses the operator (%s): etcd's own authentication is enabled and has no user for it. Clients may still be served, "+
			"but Quorate cannot manage the cluster. The operator is the user root: create that user, with the role root.",
		strings.TrimSuffix(c.Etcd.Error, "."))
}
