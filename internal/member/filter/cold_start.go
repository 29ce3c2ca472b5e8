package filter

import (
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

var errUnchecked = status.Error(codes.Unavailable, "etcdserver: the cluster has just started, and serves clients once its data is checked; retry later")

// servedBeforeCheck has the prefixes of the methods and HTTP paths that neither reveal nor change a key or a lease. The
// operator needs them for its check, and to keep the users.
var servedBeforeCheck = []string{
	"/etcdserverpb.Cluster/", "/etcdserverpb.Auth/", "/etcdserverpb.Maintenance/Status", etcdrpc.AlarmMethod, "/version", "/metrics", "/livez",
}

func needsNoKeys(method string) bool {
	return slices.ContainsFunc(servedBeforeCheck, func(prefix string) bool { return strings.HasPrefix(method, prefix) })
}

// awaitColdStart keeps every caller, also root, from data that may not be the newest.
func (f *Filter) awaitColdStart(r *request) error {
	if !f.member.AwaitsCheck() {
		return nil
	}

	if needsNoKeys(r.method) || f.member.AwaitAdmission(r.ctx) {
		return nil
	}
	return errUnchecked
}
