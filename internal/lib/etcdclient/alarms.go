package etcdclient

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// alarmPattern matches an alarm in a status, which has it only as text. The member ID is absent if it is zero.
var alarmPattern = regexp.MustCompile(`(?:` + etcd.AlarmMemberLabel + `\s*(\d+)\s+)?` + etcd.AlarmTypeLabel + `\s*(\w+)`)

// Alarm is an alarm of etcd. Type is CORRUPT or NOSPACE.
type Alarm struct {
	Member etcd.MemberID
	Type   string
}

// Alarms returns the alarms that the member has applied.
func (s MemberStatus) Alarms() (alarms []Alarm) {
	for _, problem := range s.Problems {
		if match := alarmPattern.FindStringSubmatch(problem); match != nil {
			id, _ := strconv.ParseUint(match[1], 10, 64)
			alarms = append(alarms, Alarm{etcd.MemberID(id), match[2]})
		}
	}
	return alarms
}

// alarmPollInterval adds to the pause of a move. A status is local, and adds nothing to the raft log.
const alarmPollInterval = 50 * time.Millisecond

// AwaitAlarm returns the status of the first voter that shows an alarm. A member that is down does not delay it. It fails if no
// member answers for a while.
func (r *Reader) AwaitAlarm(ctx context.Context) (MemberStatus, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	const patience = 3 * bounds.EtcdReadTimeout
	silence := time.AfterFunc(patience, func() { cancel(errors.New("no member answers")) })
	defer silence.Stop()
	found := make(chan MemberStatus, len(r.members))
	for endpoint, member := range r.members {
		go func() {
			maintenance := etcdserverpb.NewMaintenanceClient(member.ActiveConnection()) // clientv3 would connect anew for each status.
			for tick := time.Tick(alarmPollInterval); ctx.Err() == nil; <-tick {
				resp, err := maintenance.Status(ctx, &etcdserverpb.StatusRequest{})
				if IsUnauthorized(rpctypes.Error(err)) {
					cancel(rpctypes.Error(err)) // Otherwise each poll would try the password again.
				}
				if err != nil || resp.IsLearner {
					continue
				}
				silence.Reset(patience)
				if status := convertStatus(resp, endpoint); len(status.Alarms()) > 0 {
					found <- status
					return
				}
			}
		}()
	}
	select {
	case status := <-found:
		return status, nil
	case <-ctx.Done():
		return MemberStatus{}, fmt.Errorf("wait for an alarm: %w", context.Cause(ctx))
	}
}
