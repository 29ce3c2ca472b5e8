package server

import (
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/protoadapt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// readAlarms reads the active alarms from the database, and separates the fences from them. EtcdServer.Alarms is not safe to
// call, because etcd replaces its alarm store without a lock while it applies a snapshot.
func (s *Server) readAlarms() (alarms []*etcdserverpb.AlarmMember, fences []etcd.Fence) {
	tx := s.Server.Backend().ReadTx()
	tx.RLock()
	defer tx.RUnlock()
	_ = tx.UnsafeForEach(etcdline.AlarmBucket, func(key, _ []byte) error { // fails only if this function fails
		if fence := DecodeFence(key); fence != 0 {
			fences = append(fences, fence)
		} else {
			alarms = append(alarms, decodeAlarm(key))
		}
		return nil
	})
	return alarms, fences
}

func decodeAlarm(key []byte) *etcdserverpb.AlarmMember {
	alarm := &etcdserverpb.AlarmMember{}
	_ = proto.Unmarshal(key, protoadapt.MessageV2Of(alarm)) // etcd does not start with an invalid alarm
	return alarm
}

// DecodeFence returns the fence that a key in etcd's bucket of alarms stands for, or zero for another alarm.
func DecodeFence(key []byte) etcd.Fence {
	if alarm := decodeAlarm(key); alarm.GetAlarm() == etcdserverpb.AlarmType_CORRUPT {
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
