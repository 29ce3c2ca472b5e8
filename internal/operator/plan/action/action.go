package action

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Action is one step towards the desired state. Only the types of this package implement it.
type Action interface {
	describe() Description
}

// Description holds all that code needs to know about an action without knowing its type.
// The zero value of each flag is the safe choice.
type Description struct {
	// Name is the name of the action's type. It appears in Events, metrics and status.record.intent.
	Name string
	// Target describes the arguments for people, such as "from 3 to 4". It may be empty.
	Target string
	// Members are the members that the action affects directly.
	Members []etcd.MemberName
	// AllowCached lets the action run on an observation from the informer cache. Without it, the controller observes
	// again from the API server, and acts only if the planner decides on an equal action.
	// Never set it for an action that destroys data or changes the membership.
	AllowCached bool
	// Deferrable lets later rules run while the API server rejects this action. Set it only if no later rule depends
	// on the action. For example, an unrepaired StatefulSet may start a pod without its volume, which looks like data loss.
	Deferrable bool
	// Background marks a Deferrable action that runs between the steps of any operation. It has an Event, but changes
	// no condition, and frees no rollout slot. Any error defers it for a few seconds.
	Background bool
	// ContinuesIntent marks an action that only lets the previous one take effect. Its intent has a new number, but still
	// names that action, because later rules ask what has stopped the members.
	ContinuesIntent bool
}

// Describe returns the description of an action, or the zero Description for nil.
func Describe(a Action) Description {
	if a == nil {
		return Description{}
	}
	return a.describe()
}

// String returns the name and the target, as logs and stories show them.
func (d Description) String() string {
	if d.Target == "" {
		return d.Name
	}
	return d.Name + " " + d.Target
}

func memberTarget(name etcd.MemberName, id etcd.MemberID) string {
	return string(name) + " " + id.String()
}

func joinVolumes(members []state.BootstrapMember) string {
	return list.Join(list.Map(members, func(m state.BootstrapMember) string { return string(m.Name) + "=" + m.VolumeID }))
}
