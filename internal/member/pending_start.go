package member

import (
	"context"
	"time"
	"uuid"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/peerstatus"
	"github.com/quorate/quorate/internal/member/server"
)

// Only the operator can tell a volume from its copy, and etcd votes as soon as it runs. So the start waits for the first of these:
//
//   - A quorum of the other voters has every acknowledged write. No vote of this member can then lose one.
//   - The operator allows the start, or holds the member.
//   - The wait ends, because members must restart without the operator.

// deferStart reports a pending start, and waits in the background, so that the operator's requests are served meanwhile.
func (m *Member) deferStart(decision boot.Decision, members etcd.Members) {
	pending := control.PendingStart{ID: uuid.New().String(), Since: time.Now()}
	m.SetState(memberapi.StateStarting, "", decision.Message, "")
	m.UpdateView(func(v *control.View) { v.PendingStart, v.Members = pending, members })

	go m.startWithoutOperator(pending.ID, members, m.Peers())
}

// startWithoutOperator starts etcd once the other voters do not need this member, or the wait is over.
func (m *Member) startWithoutOperator(id string, members etcd.Members, peers peerstatus.Peers) {
	ctx, cancel := context.WithTimeout(context.Background(), m.Config.ColdStart.MaxStartDelay())
	defer cancel()

	isPending := func() bool { return m.View().PendingStart.ID == id }
	hasQuorum := server.AwaitCurrentQuorum(ctx, peers, members, isPending)

	start := func() error {
		pending, isCurrent := m.TakePendingStart(id)
		switch {
		case !isCurrent:
			return nil
		case hasQuorum:
			m.Log.Info("a quorum of the other voters has all writes")
		default:
			m.Log.Warn("the operator has not checked the identity of the volume in time, so etcd starts without that")
		}
		return m.StartPending(pending)
	}
	select {
	case m.tasks <- start:
	case <-m.quit:
	}
}

// StartPending implements control.Lifecycle.
func (m *Member) StartPending(pending control.PendingStart) error {
	return m.startEtcd(startOptions{isGated: true, waited: time.Since(pending.Since)})
}
