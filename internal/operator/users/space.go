package users

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

const (
	// lowSpacePercent is the use of spec.limits.space from which the condition SpaceLow is true.
	lowSpacePercent = 80
	// measuringInterval replaces pollInterval while the space of a user is unknown.
	measuringInterval = 2 * time.Second
	// maxSpaceBytes is the largest valid spec.limits.space.
	maxSpaceBytes = 128 << 30
)

// enforcement is what the members say about the limits on space and reads.
type enforcement struct {
	// outdated lists the members that ignore these limits.
	outdated []string
	// usedBytes has the measured users, by their names in etcd.
	usedBytes map[string]int64
}

// needsCurrentAgents reports whether an EtcdUser has a limit that earlier agents ignore.
func needsCurrentAgents(u *v1alpha1.EtcdUser) bool {
	return !u.Spec.Suspend && (u.Spec.Limits.Space != nil || u.Spec.Limits.ReadBytesPerSecond != nil)
}

// observeEnforcement asks all agents, because a client can choose any member. One that does not answer counts as it did before.
func (p *pass) observeEnforcement(ctx context.Context) (enforcement, error) {
	agents, err := p.listAgents(ctx)
	if err != nil {
		return enforcement{}, err
	}

	answers, errs := make([]memberapi.UserSpace, len(agents)), make([]error, len(agents))
	var calls sync.WaitGroup
	for i, agent := range agents {
		calls.Go(func() {
			client := memberclient.New(agent.Address, agent.ServerName, agent.TLS, bounds.EtcdReadTimeout)
			defer client.Close()
			answers[i], errs[i] = client.UserSpace(ctx)
		})
	}
	calls.Wait()

	e := enforcement{usedBytes: map[string]int64{}}
	for i, agent := range slices.Backward(agents) { // The leader's figures are the newest, so they come last.
		wasOutdated := slices.Contains(p.memory.outdatedMembers, agent.member)
		if errors.Is(errs[i], memberclient.ErrUnknownPath) || errs[i] != nil && wasOutdated {
			e.outdated = append(e.outdated, agent.member)
		}
		maps.Copy(e.usedBytes, answers[i].UsedBytes)
	}
	slices.Sort(e.outdated)
	p.memory.outdatedMembers = e.outdated
	return e, nil
}

func (e enforcement) describeOutdatedMembers() Outcome {
	return stalled(reason.LimitsNotEnforced, "The limits on space and reads are not in force, because these members need an update: %s. "+
		"The credentials and the other limits work.", strings.Join(e.outdated, ", ")).advise(advice.RestartMembers)
}

// judgeSpace returns the state of the condition SpaceLow. Its text has no measured size, so that writes do not change the status.
func (e enforcement) judgeSpace(u *v1alpha1.EtcdUser) Outcome {
	limit := u.Spec.Limits.Space
	used, isMeasured := e.usedBytes[u.Username()]
	doubled := resource.NewQuantity(min(2*limit.Value(), maxSpaceBytes), resource.BinarySI)
	raise := advice.RaiseSpaceLimit.With("user", u.Name, "size", doubled.String())

	switch {
	case !isMeasured:
		return waiting(reason.MeasuringSpace, "No member has measured the keys of this user yet. Until then, its writes are not limited by space.")
	case used >= limit.Value():
		return Outcome{Reason: reason.SpaceLimitReached, Message: message.Newf(
			"The keys of this user take all of its limit of %s. Its writes fail if they would take more.", limit).Advise(raise)}
	case used*100 >= limit.Value()*lowSpacePercent:
		return Outcome{Reason: reason.NearSpaceLimit, Message: message.Newf(
			"The keys of this user take at least %d%% of its limit of %s.", lowSpacePercent, limit).Advise(raise)}
	default:
		return Outcome{Reason: reason.WithinSpaceLimit, Message: message.Newf(
			"The keys of this user take less than %d%% of its limit of %s.", lowSpacePercent, limit)}
	}
}
