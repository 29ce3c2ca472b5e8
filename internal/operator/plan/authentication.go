package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
)

// reportOperatorUnauthorized reports that etcd's authentication rejects the operator. With TLS, the operator's
// certificate identifies it as the user root, which etcd requires before it enables authentication. Without TLS, the
// operator has no identity.
func reportOperatorUnauthorized(p *planner) *Decision {
	if !p.Etcd.Unauthorized {
		return nil
	}
	return blocked(reason.EtcdRefusesOperator, p.operatorUnauthorizedMessage())
}

func (p *planner) operatorUnauthorizedMessage() string {
	return fmt.Sprintf(
		"etcd refuses the operator (%s): etcd's own authentication is enabled and has no user for it. Clients may still be served, "+
			"but Quorate cannot manage the cluster. With TLS, the operator is the user root: create that user, with the role root. "+
			"Without TLS (spec.tls.disabled) it has no name: turn authentication off with etcdctl --user root auth disable.",
		strings.TrimSuffix(p.Etcd.Error, "."))
}
