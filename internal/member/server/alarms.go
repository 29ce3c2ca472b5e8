package server

import (
	"cmp"
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/protoadapt"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// readAlarms returns the active alarms, and separates the fences from them. Both are sorted, because etcd keeps them in a map.
func (s *Server) readAlarms() (alarms []*etcdserverpb.AlarmMember, fences []etcd.Fence) {
	for _, alarm := range s.Server.Alarms() {
		if fence := fenceOf(alarm); fence != 0 {
			fences = append(fences, fence)
		} else {
			alarms = append(alarms, alarm)
		}
	}
	slices.SortFunc(alarms, func(a, b *etcdserverpb.AlarmMember) int { return cmp.Compare(a.GetAlarm(), b.GetAlarm()) })
	slices.Sort(fences)
	return alarms, fences
}

// DecodeFence returns the fence that a key in etcd's bucket of alarms stands for, or zero for another alarm.
func DecodeFence(key []byte) etcd.Fence {
	alarm := &etcdserverpb.AlarmMember{}
	_ = proto.Unmarshal(key, protoadapt.MessageV2Of(alarm)) // etcd does not start with an invalid alarm
	return fenceOf(alarm)
}

func fenceOf(alarm *etcdserverpb.AlarmMember) etcd.Fence {
	if alarm.GetAlarm() == etcdserverpb.AlarmType_CORRUPT {
		return etcd.MemberID(alarm.GetMemberID()).Fence()
	}
	return 0
}

// alarmNames returns the distinct types of the alarms.
func alarmNames(alarms []*etcdserverpb.AlarmMember) []string {
	var names []string
	for _, a := range alarms {
		if name := a.GetAlarm().String(); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// membersWithAlarm returns the sorted, distinct IDs of the members that have an alarm of the given kind.
func membersWithAlarm(alarms []*etcdserverpb.AlarmMember, kind etcdserverpb.AlarmType) []etcd.MemberID {
	var ids []etcd.MemberID
	for _, a := range alarms {
		if id := etcd.MemberID(a.GetMemberID()); a.GetAlarm() == kind && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids) // etcd keeps them in a map
	return ids
}
