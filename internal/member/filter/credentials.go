package filter

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// identify returns the current caller of a screened request.
func (f *Filter) identify(ctx context.Context, method string) authn.Caller {
	c := f.Auth.Refresh(membudget.CallOf(ctx).Caller)
	if c.Refusal == nil || audiences[method] == everybody {
		return c
	}
	return f.Auth.Confirm(ctx, c)
}

// reauthorize repeats the checks of access if the users have changed while a request has waited.
func (f *Filter) reauthorize(r *request) error {
	if r.caller.State == f.Auth.State() || r.releasesLock {
		return nil
	}
	r.caller = f.identify(r.ctx, r.method)
	r.ctx = authn.PresentCaller(r.ctx, &r.caller)
	if err := f.checkCredentials(r); err != nil {
		return err
	}
	return f.checkPermissions(r)
}

// shortCatchUp is how long a request waits for a quorum if it may go on without one.
const shortCatchUp = time.Second

// confirmAdministrator keeps a revoked administrator from acting through a member that is behind. etcd notices an old auth revision
// only for keys. Methods that concern only this member stay available without a quorum, because a rescue needs them.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestRevokedWhileWaiting/on_a_lagging_follower.
func (f *Filter) confirmAdministrator(r *request) error {
	isPermanent := !r.caller.HasToken && r.caller.Name == etcd.Root
	switch audience := audiences[r.method]; {
	case !r.caller.Authenticated || !r.caller.IsRoot || isPermanent:
		return nil
	case audience == localRoot:
		f.Auth.CatchUp(r.ctx, shortCatchUp)
	case audience == onlyRoot || r.method == etcdrpc.AlarmMethod || r.method == etcdrpc.RevokeMethod:
		if err := f.Auth.RequireCatchUp(r.ctx); err != nil {
			return err
		}
	default:
		return nil
	}
	return f.reauthorize(r)
}

var errGated = status.Error(codes.Unavailable, "etcdserver: the cluster was restored, and serves clients once its users are reconciled; retry later")

// checkGate keeps clients away from the users of a backup, in which authentication may even be off.
func (f *Filter) checkGate(r *request) error {
	if f.member.IsGated(r.caller.CommonName) {
		return errGated
	}
	return nil
}

// checkCredentials limits a stranger to the public methods. etcd asks whether a user still exists only for
// keys and administration.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestHostileClient/deleted_user.
func (f *Filter) checkCredentials(r *request) error {
	if audiences[r.method] == everybody {
		return nil
	}
	refusal := r.caller.Refusal
	if refusal == nil {
		r.caller.Conn.SetUser(r.caller.Name)
		return nil
	}
	r.caller.Conn.RequireLogin()
	return refusal
}
