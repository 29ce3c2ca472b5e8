package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
)

// reportOperatorUnauthorized reports that etcd's authentication rejects the operator. The operator's certificate
// identifies it as the user root, which etcd requires before it enables authentication.
func reportOperatorUnauthorized(p *planner) *Decision {
	if !p.Etcd.Unauthorized {
		return nil
	}
	return blocked(reason.EtcdRefusesOperator, p.operatorUnauthorizedMessage())
}

func (p *planner) operatorUnauthorizedMessage() string {
	return fmt.Sprintf(
		"etcd refuses the operator (%s): etcd's own authentication is enabled and has no user for it. Clients may still be served, "+
			"but Quorate cannot manage the cluster. The operator is the user root: create that user, with the role root.",
		strings.TrimSuffix(p.Etcd.Error, "."))
}
