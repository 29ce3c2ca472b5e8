package health

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
)

func TestAssess(t *testing.T) {
	membership := []ListedMember{{ID: 3, Name: "c", ClientURLs: []string{"url3"}}, {ID: 1, Name: "a"}, {ID: 2, Name: "b"}}
	up := func(id etcd.MemberID, changes ...func(*Report)) Report {
		r := Report{Endpoint: "url" + id.String(), ID: id, ClusterID: 7, Leader: 1, Term: 5, CommittedIndex: 9000, AppliedIndex: 9000, Membership: membership}
		for _, change := range changes {
			change(&r)
		}
		return r
	}
	down := func(endpoint string, id etcd.MemberID) Report {
		return Report{Endpoint: endpoint, ID: id, Error: "refused"}
	}
	for name, tc := range map[string]struct {
		reports []Report
		want    string
	}{
		"small lag": {[]Report{up(1), up(2), up(3, func(r *Report) { r.AppliedIndex = 8990 })}, "leader 1, 1 may fail, a healthy, b healthy, c healthy by 10"},
		"far behind": {[]Report{up(3, func(r *Report) { r.CommittedIndex, r.AppliedIndex = 1000, 1000 }), up(1), up(2)},
			"leader 1, 0 may fail, a healthy, b healthy, c lagging by 8000"},
		"deposed leader": {[]Report{up(1), up(2), up(3, func(r *Report) { r.Leader, r.Term = 3, 4 })}, "leader 1, 0 may fail, a healthy, b healthy, c noLeader"},
		"isolated candidate": {[]Report{up(3, func(r *Report) { r.Leader, r.Term = 0, 9 }), up(1), up(2)},
			"leader 1, 0 may fail, a healthy, b healthy, c noLeader"},
		"matched by ID and by URL": {[]Report{up(1, func(r *Report) { r.Leader = 0 }), down("tunnel", 2), down("url3", 0)},
			"leader 0, 0 may fail, a noLeader, b unreachable, c unreachable"},
		"removed, duplicate and wrong endpoints": {
			[]Report{down("alias", 1), up(1), up(2), up(3), down("removed", 4), down("typo", 0), up(9, func(r *Report) { r.ClusterID, r.CommittedIndex = 8, 1e6 })},
			"leader 1, 1 may fail, a healthy, b healthy, c healthy, typo unreachable, url9 foreign"},
		"learner": {[]Report{up(1, func(r *Report) { r.Membership = []ListedMember{{ID: 1, Name: "a"}, {ID: 4, Learner: true}} })},
			"leader 1, 0 may fail, 4 unknown, a healthy"},
		"one endpoint": {[]Report{up(1, func(r *Report) { r.Metrics.ActivePeers = map[etcd.MemberID]bool{2: true} })},
			"leader 1, 0 may fail, a healthy, b connected, c disconnected"},
		"one endpoint without metrics": {[]Report{up(1)}, "leader 1, a healthy, b unknown, c unknown"},
		"no member list":               {[]Report{up(2, func(r *Report) { r.Membership = nil })}, "leader 1, url2 healthy"},
	} {
		c := Assess(tc.reports)
		got := "leader " + c.Leader.String()
		if c.Voters != nil {
			got += fmt.Sprintf(", %d may fail", c.Voters.MayFail)
		}
		for _, m := range c.Members {
			if got += fmt.Sprintf(", %s %s", m.Name, m.State); m.Lag != nil && *m.Lag > 0 {
				got += fmt.Sprint(" by ", *m.Lag)
			}
		}
		if got != tc.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, tc.want)
		}
	}
}

func TestParseMetrics(t *testing.T) {
	const valid = `etcd_disk_wal_fsync_duration_seconds_sum 0.25
etcd_disk_wal_fsync_duration_seconds_count 10
etcd_disk_backend_commit_duration_seconds_sum NaN
etcd_disk_backend_commit_duration_seconds_count 1e999
etcd_network_active_peers{Local="1",Remote="a"} 1
etcd_network_active_peers{Local="1",Remote="b"} 0
etcd_server_quota_backend_bytes 2.147483648e+09
`
	for text, want := range map[string]Metrics{
		valid: {Fsync: Timing{10, 0.25}, Quota: 2 << 30, ActivePeers: map[etcd.MemberID]bool{10: true}},
		valid + strings.Repeat("# comment\n", maxMetricsBytes/10): {},
		"404 page not found": {},
	} {
		if got := ParseMetrics(strings.NewReader(text)); !reflect.DeepEqual(got, want) {
			t.Errorf("%d bytes: got %+v, want %+v", len(text), got, want)
		}
	}
}

func TestFenceIsNoCorruption(t *testing.T) {
	alarms := []Alarm{{Name: "CORRUPT", MemberID: etcd.MemberID(etcd.FenceOf("uid"))}, {Name: "CORRUPT", MemberID: 1}}
	if got := Assess([]Report{{ID: 1, Alarms: alarms}}).Alarms; len(got) != 2 || got[0].Member != "1" || got[1].Name != AlarmMove {
		t.Errorf("the alarms are %v", got)
	}
}
