package idle

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestReportFieldsAreClassified fails for a new field of the report. If the field changes while clients use a healthy
// cluster, clear it in withoutMeasurements, because every poll would otherwise cause a reconcile. Then add it to a list here.
func TestReportFieldsAreClassified(t *testing.T) {
	measurements := strings.Fields(`Etcd.Index Etcd.AppliedIndex Etcd.Revision Etcd.Position Etcd.DBSize Etcd.DBSizeInUse Etcd.VolumeSize
		Etcd.VolumeAvailable Etcd.SyncLatency Etcd.Compacted Etcd.Hashes Etcd.Comparing Etcd.Usage Archive
		Etcd.Clients.Plaintext Etcd.Clients.Certificates Etcd.Sending`)
	compared := strings.Fields(`Member State Reason Message Advice Confirmed Binary AgentVersion VolumeFormat Upgrade Snapshot Log Database LocalMembers
		Volume.ID Volume.Contents Volume.EmptyStarts Volume.RestartWouldCount Volume.Authorization Volume.UpgradeSnapshot Volume.Halted
		Volume.Survived Volume.ForkShortfall Volume.LastStop.Revision Volume.LastStop.WrittenUnix
		Trust.OnDisk Trust.Loaded Trust.Control Trust.Leaves
		Etcd.ClusterID Etcd.MemberID Etcd.Leader Etcd.Stalled Etcd.IsLearner Etcd.Voters Etcd.Term Etcd.Quota Etcd.Version Etcd.Storage
		Etcd.Downgrade Etcd.Alarms Etcd.Auth.Enabled Etcd.Auth.Revision Etcd.Isolated Etcd.Corrupt Etcd.NoSpace Etcd.NoProgress
		Etcd.VolumeNearlyFull Etcd.Defragmenting Etcd.Defragmented Etcd.Ready Etcd.Drained Etcd.Clients.Policy Etcd.Fences Etcd.Receiving
		PendingStart Volume.Provenance Volume.KeepsNode Etcd.ColdStart Etcd.WriteStop Etcd.Withheld Etcd.Differences`)
	newReport := func() *memberapi.Report { return &memberapi.Report{Etcd: &memberapi.Etcd{}, Trust: &memberapi.Trust{}} }
	report := newReport()
	var visit func(prefix string, parent reflect.Value)
	visit = func(prefix string, parent reflect.Value) {
		for i := range parent.NumField() {
			name, field := prefix+parent.Type().Field(i).Name, parent.Field(i)
			if nested := reflect.Indirect(field); nested.Kind() == reflect.Struct {
				visit(name+".", nested)
				continue
			}
			setNonZero(field)
			isIgnored := reflect.DeepEqual(withoutMeasurements(report), newReport())
			if isIgnored != slices.Contains(measurements, name) || isIgnored == slices.Contains(compared, name) {
				t.Errorf("%s is not in the right list; withoutMeasurements clears it: %v", name, isIgnored)
			}
			field.SetZero()
		}
	}
	visit("", reflect.ValueOf(report).Elem())
}

func setNonZero(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	default:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}

// TestFastWriterPreventsIdling verifies that 1 MiB/s on a quota of 256 MiB is not left to polls, and that 1 KiB/s is.
func TestFastWriterPreventsIdling(t *testing.T) {
	observeRate := func(bytesPerSecond int64) *observe.Result {
		usage := &memberapi.Usage{Revision: 9, HistoryBytes: 64 << 20, BytesPerSecond: bytesPerSecond}
		report := &memberapi.Report{Etcd: &memberapi.Etcd{Quota: 256 << 20, Usage: usage}}
		return &observe.Result{Observation: state.Observation{Members: []state.Member{{Agent: report}}}}
	}
	for rate, isFast := range map[int64]bool{1 << 10: false, 1 << 20: true} {
		observed := observeRate(rate)
		_, changed := NewBaseline(observeRate(0), state.History{}).withReports([]*memberapi.Report{observed.Observation.Members[0].Agent})
		if isIdle := NewBaseline(observed, state.History{}) != nil; changed != isFast || isIdle == isFast {
			t.Errorf("at %d bytes per second, a poll causes a reconcile: %t; the cluster becomes idle: %t", rate, changed, isIdle)
		}
	}
}
