package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
)

// refusesOperator: etcd answers, but not to the operator. With a certificate the operator is the user root, which
// exists wherever authentication is enabled by etcd's own rules; without TLS nothing says who it is.
func refusesOperator(w *planner) *Decision {
	if !w.Etcd.Unauthorized {
		return nil
	}
	return blocked(reason.EtcdRefusesOperator, fmt.Sprintf("etcd refuses the operator (%s): etcd's own authentication is enabled and has no user for it. Clients may still be served, but Quorate cannot manage the cluster. With TLS, the operator is the user root: create that user, with the role root. Without TLS (spec.tls.disabled) it has no name: turn authentication off with etcdctl --user root auth disable.", strings.TrimSuffix(w.Etcd.Error, ".")))
}
